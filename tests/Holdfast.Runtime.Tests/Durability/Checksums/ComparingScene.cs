using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Durability.Checksums;

/// <summary>One partition, whose state a test can spoil on any node.</summary>
internal sealed class ComparingScene : IDisposable
{
    private static readonly GroupId Group = new PartitionId(0).Group;

    private readonly RecordingSink _sink = new();
    private ulong _id;

    public ComparingScene(int nodes = 3, Func<EngineOptions, EngineOptions>? change = null)
    {
        Cluster = TestCluster.Formed(
            nodes, partitions: 1, options => (change ?? (same => same))(options) with { CompareMicros = 1_000_000 });
        Cluster.Until(() => Nodes.All(node => Of(node).IsOpen));
        Put("before", "0");
        Cluster.Steps(3_000);
    }

    public TestCluster Cluster { get; }

    public PartitionReplica Leader => Nodes.Select(Of).Single(replica => replica.IsLeader);

    public uint[] Nodes => [.. Cluster.Nodes.Select(node => uint.Parse(node.Address[4..^2], System.Globalization.CultureInfo.InvariantCulture)).Order()];

    public PartitionReplica Of(uint node) => (PartitionReplica)Cluster[node].Engine.FindReplica(Group)!;

    /// <summary>The state of one replica gets another value, as no entry says.</summary>
    public void Spoil(uint node, string key, string value)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(key);
        var result = default(ApplyResult);
        Of(node).Machine.State.Apply(Command.Put(SlotHash.Of(bytes), bytes, Encoding.UTF8.GetBytes(value)), ref result);
    }

    /// <summary>A replica gets another value that no comparison shows yet, and hears nothing of the others from then on.</summary>
    public void SpoilAndCutOff(uint node, string key, string value)
    {
        uint asked = Nodes.First(other => other != node);
        Put("compared", "1", asked);
        Cluster.Until(() => Of(node).Comparison.Sums.Own is var own && own.Index == Of(node).StateIndex && own.Checksum == Of(node).Machine.State.Checksum);
        Put("not compared", "1", asked);
        Cluster.Until(() => Of(node).StateIndex > Of(node).Comparison.Sums.Own.Index);
        Cluster.Network.CutOff(Cluster[node].Address);
        Spoil(node, key, value);
    }

    /// <summary>One of three replicas is removed; returns the nodes of the others, the leader's first.</summary>
    public uint[] KeepTwo()
    {
        PartitionReplica leader = Leader;
        ReplicaId removed = leader.Raft.Configuration.Voters.Last(voter => voter != leader.Raft.Id);
        uint[] kept = [leader.Raft.Id.Node.Value, .. Nodes.Where(node => node != removed.Node.Value && node != leader.Raft.Id.Node.Value)];
        Assert.True(Cluster[kept[0]].Engine.TryConfigure(leader, new ConfigurationChange { Expected = leader.Raft.ConfigurationIndex, Remove = [removed] }));
        Cluster.Until(() => kept.All(node => Of(node).Raft.Configuration.Voters.Count == 2 && Of(node).StateIndex == leader.Raft.LastIndex));
        return kept;
    }

    /// <summary>A bit flips in the memory of one replica.</summary>
    public void FlipBit(uint node, string key)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(key);
        Assert.True(Of(node).Machine.State.TryGet(SlotHash.Of(bytes), bytes, out ValueView value));
        MemoryMarshal.GetReference(MemoryMarshal.CreateSpan(ref Unsafe.AsRef(in value.Value[0]), 1)) ^= 1;
    }

    public KeptReply Put(string key, string value, uint? at = null) => Ask(at ?? Nodes[0], id => Fakes.Requests.Put(id, key, value, timeoutMs: 30_000));

    public string Get(string key, uint at) => Ask(at, id => Fakes.Requests.Get(id, key, timeoutMs: 30_000)).Payload;

    public string GetStale(string key, uint at) => Ask(at, id => Fakes.Requests.Get(id, key, timeoutMs: 30_000, flags: RequestFlags.Stale)).Payload;

    public string[] Problems(uint at) => [.. Cluster[at].Engine.View.Current.Problems.Select(problem => problem.Code)];

    public void AssertEqualStates()
    {
        Cluster.Until(() => Nodes.Select(node => Of(node).StateIndex).Distinct().Count() == 1);
        Assert.Single(Nodes.Select(node => Of(node).Machine.State.Checksum).Distinct());
    }

    public void Dispose() => Cluster.Dispose();

    private KeptReply Ask(uint at, Func<ulong, byte[]> request)
    {
        ulong id = ++_id;
        using IRequestSession session = Cluster[at].Engine.Open(_sink);
        session.Submit(request(id));
        Cluster.Until(() => _sink.Find(id) is not null);
        return _sink.Find(id)!;
    }
}
