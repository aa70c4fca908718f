using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Tests.Fakes;

/// <summary>A cluster with numbered keys, whose number of partitions a test changes.</summary>
internal sealed class ResizeScene(TestCluster cluster) : IDisposable
{
    private readonly Dictionary<string, string> _written = [];
    private ulong _id;

    public TestCluster Cluster => cluster;

    public ClusterView View => cluster.Nodes.Last().Engine.BuildView();

    /// <summary>The newest layout that any node knows.</summary>
    public SlotLayout Layout =>
        cluster.Nodes.Select(static node => node.Engine.Layout).OfType<SlotLayout>().MaxBy(static one => (one.Version, one.Move?.Id))!;

    public static ResizeScene Formed(int nodes, int partitions, Func<EngineOptions, EngineOptions>? change = null) =>
        new(TestCluster.Formed(nodes, partitions, change));

    public static OperationView Read(KeptReply reply)
    {
        Assert.True(reply.IsDone, reply.Payload);
        return JsonSerializer.Deserialize(reply.Payload, PlacementJson.Default.OperationView)!;
    }

    public IEnumerable<PartitionReplica> ReplicasOf(PartitionId partition) => cluster.Nodes
        .SelectMany(static node => node.Engines).Select(engine => engine.FindReplica(partition.Group)).OfType<PartitionReplica>();

    /// <summary>Requests a resize, and doesn't wait for it.</summary>
    public OperationView Begin(int partitions, long? maxSlotBytes = null) =>
        Read(Place(new PlacementChange { Kind = PlacementChangeKind.Resize, Partitions = partitions, MaxSlotBytes = maxSlotBytes }));

    public void Resize(int partitions, long? maxSlotBytes = null)
    {
        Begin(partitions, maxSlotBytes);
        AwaitEnd();
    }

    /// <summary>Waits until all nodes know that the resize has ended.</summary>
    public void AwaitEnd() => cluster.Until(() => cluster.NowMs % 20 == 0
        && cluster.Nodes.All(static node => node.Engine.BuildView().Resize is { SlotsLeft: 0 }));

    public void Write(int count, int valueBytes = 10)
    {
        string[] keys = [.. Enumerable.Range(_written.Count, count).Select(static number => $"key {number}")];
        Write(keys.Select(key => (key, key.PadRight(valueBytes, '.'))));
    }

    public void Write(IEnumerable<(string Key, string Value)> pairs)
    {
        (string Key, string Value)[] all = [.. pairs];
        Array.ForEach(all, pair => _written[pair.Key] = pair.Value);
        byte[][] requests = [.. all.Select(pair => Requests.Put(++_id, pair.Key, pair.Value, timeoutMs: 30_000))];
        Assert.All(Send(cluster.Nodes.Last().Engine, requests), static reply => Assert.True(reply.IsDone, reply.Payload));
    }

    /// <summary>Reads each key through a node or a proxy.</summary>
    public void CheckKeys(IEngine? through = null)
    {
        byte[][] requests = [.. _written.Keys.Select(key => Requests.Get(++_id, key, timeoutMs: 30_000))];
        Assert.Equal(_written.Values, Send(through ?? cluster.Nodes.Last().Engine, requests).Select(static reply => reply.Payload));
    }

    /// <summary>Checks that the map and all replicas have even ranges, and that each key exists once.</summary>
    public void CheckEven(int partitions)
    {
        Assert.Equal(new SlotLayout(partitions).Runs, Layout.Runs);
        CheckOwners();
        CheckKeys();
        cluster.Until(() => View.Partitions.Sum(static partition => partition.Keys) == _written.Count);
    }

    /// <summary>Waits until all replicas own the slots that the map gives them.</summary>
    public void CheckOwners() => cluster.Until(() => Layout is { Move: null } layout
        && Enumerable.Range(0, layout.Partitions).Select(static number => new PartitionId((uint)number)).All(partition =>
            ReplicasOf(partition).Any()
            && ReplicasOf(partition).All(replica => replica.Machine.Slots.Ranges.SequenceEqual(layout.SlotsOf(partition).Ranges))));

    public KeptReply Place(PlacementChange change, IEngine? through = null)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(change, PlacementJson.Default.PlacementChange);
        var request = new Request { Id = ++_id, Operation = Operation.Place, Value = json, TimeoutMs = 30_000 };
        return Send(through ?? cluster.Nodes.Last().Engine, Requests.Encode(request))[0];
    }

    public void Dispose() => cluster.Dispose();

    private KeptReply[] Send(IEngine engine, params byte[][] requests)
    {
        var sink = new RecordingSink { IsPipelined = true };
        using IRequestSession session = engine.Open(sink);
        Array.ForEach(requests, request => session.Submit(request));
        cluster.Until(() => sink.Replies.Count == requests.Length);
        return [.. sink.Replies.OrderBy(static reply => reply.Id)];
    }
}
