using System.Text;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Durability.Startup;

/// <summary>A cluster whose nodes, once restarted, load their partitions when the test says so. Each partition has a key in its snapshot and one in the log.</summary>
internal sealed class LoadingScene : IDisposable
{
    private readonly RecordingSink _sink = new();
    private readonly int _partitions;
    private ulong _id;

    public LoadingScene(int nodes, int partitions, Func<EngineOptions, EngineOptions>? change = null, long segmentBytes = 1 << 20)
    {
        _partitions = partitions;
        Cluster = TestCluster.Formed(nodes, partitions, options => (change?.Invoke(options) ?? options) with { LoadedFirstBytes = 0 }, segmentBytes);
        PutInEach("early");
        foreach (TestNode node in Cluster.Nodes)
        {
            Array.ForEach<Replica>([.. node.Engine.Replicas], node.Engine.ForceSnapshot);
        }

        Cluster.Steps(200);
        PutInEach("late");

        // The log knows an entry to be committed only by a later one.
        PutInEach("last");
    }

    public TestCluster Cluster { get; }

    public IEnumerable<int> Partitions => Enumerable.Range(0, _partitions);

    public PartitionReplica Of(uint node, int partition = 0) => (PartitionReplica)Cluster[node].Engine.FindReplica(new PartitionId((uint)partition).Group)!;

    public ClusterView ViewOf(uint node) => Cluster[node].Engine.BuildView();

    public string KeyOf(int partition, string name) => Enumerable.Range(0, int.MaxValue)
        .Select(i => $"{name}{i}")
        .First(key => new SlotLayout(_partitions).PartitionOf(SlotHash.Of(Encoding.UTF8.GetBytes(key))).Value == partition);

    /// <summary>Some nodes lose their power together, and start again.</summary>
    public void Restart(params uint[] nodes)
    {
        Array.ForEach(nodes, Cluster.Crash);
        Array.ForEach(nodes, node => Cluster.Restart(node));
    }

    public KeptReply Put(uint at, string key, string value) => Await(Submit(at, id => Fakes.Requests.Put(id, key, value, timeoutMs: 10_000)));

    public KeptReply Get(uint at, string key, RequestFlags flags = RequestFlags.None) => Await(Submit(at, id => Fakes.Requests.Get(id, key, timeoutMs: 10_000, flags)));

    public ulong Submit(uint at, Func<ulong, byte[]> request)
    {
        Cluster[at].Engine.Open(_sink).Submit(request(++_id));
        return _id;
    }

    public bool IsAnswered(ulong id) => _sink.Find(id) is not null;

    public KeptReply Await(ulong id)
    {
        Cluster.Until(() => IsAnswered(id));
        return _sink.Find(id)!;
    }

    public void AssertWhole(uint at, int partition, RequestFlags flags = RequestFlags.None) =>
        Assert.All(["early", "late", "last"], name => Assert.Equal(name, Get(at, KeyOf(partition, name), flags).Payload));

    public void Dispose() => Cluster.Dispose();

    private void PutInEach(string name)
    {
        Assert.All(Partitions, partition => Assert.True(Put(0, KeyOf(partition, name), name).IsDone));
        Cluster.Steps(200);
    }
}
