using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.Scripts;

namespace Holdfast.Resp.Tests.Fakes;

/// <summary>A clock that a test sets.</summary>
public sealed class FakeClock : IRespClock
{
    public long UnixTimeMicroseconds { get; set; } = 1_700_000_000_123_456;

    public long MonotonicMs { get; set; } = 5_000;

    /// <summary>How much time passes with each look at the clock.</summary>
    public long MsPerLook { get; set; }

    public bool MeasuresCpuTime { get; set; }

    public long MonotonicMicros => (MonotonicMs += MsPerLook) * 1000;
}

/// <summary>A cluster of one node and one partition with ten keys.</summary>
public sealed class FakeCluster : IClusterViewSource
{
    public ClusterView Current { get; set; } = new()
    {
        Epoch = 1,
        Version = "0.1.0",
        Self = 0,
        Replicas = 1,
        PartitionBy = "key",
        System = new SystemView(0, 1, [0]),
        FeatureLevel = new FeatureLevelView(FeatureLevels.Newest, FeatureLevels.Newest, []),
        Problems = [],
        Nodes =
        [
            new NodeView
            {
                Id = 0, Address = "localhost:8000", State = NodeState.Up, Weight = 1, Leaders = 1, Replicas = 1, MemoryBytes = 3 * 1024 * 1024,
                Disk = new DiskView(DiskState.Ok, 1, 1),
            },
        ],
        Partitions =
        [
            new PartitionView
            {
                Id = 0, FirstSlot = 0, LastSlot = 16383, Leader = 0, Term = 1, Commit = 1, Keys = 10, Bytes = 100,
                State = PartitionState.Ok, Replicas = [], Databases = [new(0, 10, 0, 0)],
            },
        ],
    };
}

/// <summary>What the sessions of a test share.</summary>
public sealed class FakeNode
{
    public FakeNode(
        int partitions = 4, IClusterViewSource? cluster = null, IRouteMap? routes = null, AccessControl? access = null,
        IMemoryControl? memory = null, long clientIdBase = 0, bool syncsWrites = true, long budgetBytes = BufferBudget.AmpleBytes,
        ScriptLimits? scriptLimits = null, FlushGate? flushGate = null, (string Name, string NewName)[]? renames = null,
        ISlowWorker? computeWorker = null)
    {
        Gate = new FakeGate(partitions) { NowMs = () => Clock.UnixTimeMicroseconds / 1_000 };
        var identity = new RespIdentity { RunId = new string('a', 40), Port = 8000, Memory = memory, ClientIdBase = clientIdBase };
        identity = identity with { MemoryParts = () => MemoryParts, RequestStop = () => StopRequests++ };
        identity = identity with { RenamedCommands = renames ?? [] };
        Server = new RespServer(Gate, cluster ?? new FakeCluster(), Clock, identity with { SyncsWrites = syncsWrites })
        {
            Access = access ?? AccessControl.Open,
            Budget = new BufferBudget(budgetBytes),
            ScriptLimits = scriptLimits ?? ScriptLimits.Default,
            Routes = routes,
            FlushGate = flushGate,
            Libraries = () => Gate.Libraries,
            SharedSettings = () => Gate.Settings,
            FoundingLevel = () => FoundingLevel,
            Worker = Worker,
            ComputeWorker = computeWorker,
            ScriptLog = (level, text) => ScriptMessages.Add($"{level}: {text}"),
        };
    }

    /// <summary>What scripts have logged.</summary>
    public List<string> ScriptMessages { get; } = [];

    public FakeGate Gate { get; }

    public uint FoundingLevel { get; set; } = FeatureLevels.Newest;

    public List<MemoryPart> MemoryParts { get; } = [];

    public int StopRequests { get; private set; }

    public FakeWorker Worker { get; } = new();

    public FakeClock Clock { get; } = new();

    public RespServer Server { get; }

    /// <summary>Two nodes that get each other's broadcasts. The second one's client IDs start at 101.</summary>
    public static (FakeNode, FakeNode) Pair(AccessControl? access = null)
    {
        (FakeNode one, FakeNode other) = (new(access: access), new(access: access, clientIdBase: 100));
        one.Gate.Others.Add(other.Server.NodeService);
        other.Gate.Others.Add(one.Server.NodeService);
        return (one, other);
    }

    /// <summary>Lets time pass.</summary>
    public void Tick(long ms)
    {
        Clock.MonotonicMs += ms;
        Server.NodeService.Tick(isIdle: false);
    }

    public FakeConnection Connect(RespOptions? options = null, string remote = "127.0.0.1:5000") =>
        new(this, options ?? new RespOptions(), new Caller(remote, IsLocal: true, "resp"));
}
