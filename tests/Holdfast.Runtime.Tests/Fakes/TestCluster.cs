using System.Buffers;
using Google.Protobuf;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Storage;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Tests.Fakes;

/// <summary>Nodes over a network, disks and a clock that a test holds in its hands: a step is a millisecond, unless it says otherwise.</summary>
internal sealed class TestCluster : IDisposable
{
    private const int MaxSteps = 60_000;

    private readonly Dictionary<uint, CrashableDisk> _disks = [];
    private readonly Dictionary<uint, EngineOptions> _options = [];
    private SeededRandom _random = new(20);
    private long _nowMicros = 1_000_000;

    public TestNetwork Network { get; } = new();

    /// <summary>While set, a node without input is given its turn when it asks for it, and not each step.</summary>
    public bool SleepsWhenIdle { get; set; }

    /// <summary>How much time a step is.</summary>
    public int StepMicros { get; set; } = 1000;

    /// <summary>How often nodes were given their turn.</summary>
    public int Wakes { get; private set; }

    /// <summary>What all randomness comes from. Nodes that go on from another cluster's disks need another one, or they draw again what those drew.</summary>
    public ulong Seed
    {
        init => _random = new SeededRandom(value);
    }

    /// <summary>
    /// While set, batches that write and have no idempotency key are not held during a move, as if their node had missed it.
    /// </summary>
    public bool IgnoresMoves { get; set; }

    public long NowMs => _nowMicros / 1000;

    public long SegmentBytes { get; init; } = 1 << 20;

    public TestNode this[uint id] => Network.Nodes[AddressOf(id)];

    public IEnumerable<TestNode> Nodes => Network.Nodes.Values;

    public static string AddressOf(uint id) => $"node{id}:1";

    /// <summary>A cluster of so many nodes that has formed, with a leader for each partition, which stays.</summary>
    public static TestCluster Formed(int nodes, int partitions, Func<EngineOptions, EngineOptions>? change = null, long segmentBytes = 1 << 20)
    {
        var cluster = new TestCluster { SegmentBytes = segmentBytes };
        for (uint id = 0; id < nodes; id++)
        {
            EngineOptions options = cluster.Options(id, nodes, partitions);
            cluster.Start(id, change is null ? options : change(options));
        }

        // First leaders hand over to those that placement prefers within a tenth of a second, and within one all nodes tell of themselves.
        cluster.Until(() => cluster.HasLeaders(partitions));
        cluster.Steps(1_100);
        cluster.Until(() => cluster.HasLeaders(partitions));
        return cluster;
    }

    public EngineOptions Options(uint id, int nodes, int partitions) => new()
    {
        Self = new NodeId(id),
        Address = AddressOf(id),
        Peers = [.. Enumerable.Range(0, nodes).Where(other => other != id).Select(other => AddressOf((uint)other))],
        Partitions = partitions,
        Replicas = Math.Min(3, nodes),
    };

    /// <summary>Sends a request in a session of its own.</summary>
    public void Submit(uint node, byte[] encoded, IReplySink sink)
    {
        Engine engine = this[node].Engine;
        if (IgnoresMoves && Request.TryRead(encoded, out Request batch, out _) == OperationStatus.Done
            && batch is { Operation: Operation.Batch, Token.IsEmpty: true } && !BatchCheck.OnlyReads(batch))
        {
            Request.Bind(encoded, engine.Layout!.PartitionOf(SlotHash.Of(batch.Key)), Binding.Home);
            new EngineSession(engine.Router, sink, isForwarder: false).Submit(encoded);
            return;
        }

        engine.Open(sink).Submit(encoded);
    }

    public TestNode Start(uint id, EngineOptions options)
    {
        _options[id] = options;
        _disks.TryAdd(id, new CrashableDisk());
        var node = new TestNode(Network, _disks[id], options, _random.NextUInt64(), _nowMicros, SegmentBytes);
        Network.Nodes[options.Address] = node;
        return node;
    }

    /// <summary>The node's machine loses its power; <see cref="Restart"/> brings it back.</summary>
    public void Crash(uint id)
    {
        TestNode node = this[id];
        Network.Nodes.Remove(node.Address);
        Network.Break(node.Address);
        _disks[id].Crash(_random);
        node.Dispose();
    }

    public TestNode Restart(uint id) => Start(id, _options[id]);

    /// <summary>The options with which a node was last started.</summary>
    public EngineOptions OptionsOf(uint id) => _options[id];

    /// <summary>Starts a proxy that is told of one node.</summary>
    public TestProxy StartProxy(string address, uint join, Func<EngineOptions, EngineOptions>? change = null)
    {
        var proxy = new TestProxy(Network, address, AddressOf(join), _random.NextUInt64(), _nowMicros, change);
        Network.Proxies[address] = proxy;
        return proxy;
    }

    /// <summary>The process of a proxy is killed.</summary>
    public void Kill(TestProxy proxy)
    {
        Network.Proxies.Remove(proxy.Address);
        Network.Break(proxy.Address);
        proxy.Dispose();
    }

    /// <summary>The node's directory is emptied.</summary>
    public void Wipe(uint id) => _disks[id] = new CrashableDisk();

    /// <summary>A copy of the node's directory as it is now.</summary>
    public CrashableDisk CopyDisk(uint id) => _disks[id].Copy();

    /// <summary>Gives a node that is down another directory; returns the one that it had.</summary>
    public CrashableDisk ReplaceDisk(uint id, CrashableDisk disk)
    {
        CrashableDisk before = _disks[id];
        _disks[id] = disk.Copy();
        return before;
    }

    /// <summary>Makes a node that is down take its cluster for one that was founded by another version.</summary>
    public void SetFoundingLevel(uint id, uint level)
    {
        Manifest manifest = Manifest.Parser.ParseFrom(ManifestStore.Read(_disks[id]).Content.Span);
        manifest.Map.FoundingLevel = level;
        manifest.NewestMap?.FoundingLevel = level;
        ManifestStore.Write(manifest.ToByteArray()).Execute(_disks[id]);
    }

    /// <summary>The nodes that are up give up their applied entries, so that a replica that lacks one needs a snapshot.</summary>
    public void DropLogs()
    {
        foreach (RaftNode raft in Nodes.SelectMany(static node => node.Engine.Replicas).Select(static replica => replica.Raft))
        {
            raft.Compact(raft.Applied);
            raft.ForgetStored(raft.Applied);
        }
    }

    public long DiskBytes(uint id) => _disks[id].Names.Sum(name => (long)_disks[id].Bytes(name).Length);

    /// <summary>The partition's leader by the word of all nodes that are up; null while they do not agree.</summary>
    public uint? LeaderOf(int partition)
    {
        uint?[] words = [.. Nodes.Select(node => node.LeaderOf(partition)).Distinct()];
        return words.Length == 1 ? words[0] : null;
    }

    public bool HasLeaders(int partitions) => Enumerable.Range(0, partitions).All(partition => LeaderOf(partition) is not null);

    public void Step()
    {
        _nowMicros += StepMicros;
        Network.Deliver(_nowMicros);
        foreach (TestProxy proxy in Network.Proxies.Values.ToArray())
        {
            proxy.Step(_nowMicros);
        }

        foreach (TestNode node in Nodes.ToArray())
        {
            if (!SleepsWhenIdle || node.IsAwake(_nowMicros))
            {
                Wakes++;
                node.Step(_nowMicros);
            }
        }
    }

    public void Steps(int count)
    {
        for (int i = 0; i < count; i++)
        {
            Step();
        }
    }

    /// <summary>Goes on until something is so; a minute of the cluster's time is enough for anything.</summary>
    public void Until(Func<bool> condition)
    {
        for (int i = 0; !condition(); i++)
        {
            Assert.True(i < MaxSteps, "what was waited for did not come about");
            Step();
        }
    }

    public void Dispose()
    {
        foreach (TestNode node in Nodes)
        {
            node.Dispose();
        }
    }
}
