using System.Buffers;
using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Runtime.Durability.Recovery;

namespace Holdfast.TestKit.Nodes;

/// <summary>
/// The real store for tests of front ends: one node whose disk is in memory, and whose time is the test's. A request is carried out before
/// the call returns.
/// </summary>
public sealed class MemoryStore : ITransport, IDiskLanes, IReplySink, IDisposable
{
    private const long SegmentBytes = 1 << 20;
    private const int MaxSteps = 1_000;
    private const int PromptSteps = 50;

    private readonly CrashableDisk _disk = new();
    private readonly Queue<DiskWork> _work = new();
    private readonly KeyspaceArena _arena = new();
    private readonly Engine _engine;
    private readonly IRequestSession _session;
    private readonly Func<long> _unixMs;
    private byte[]? _reply;
    private long _lastMicros;
    private long _aheadMicros;

    /// <summary>A store without keys, with a leader for each partition.</summary>
    /// <param name="partitions">How many partitions it has.</param>
    /// <param name="unixMs">The time, which may be moved on by any amount between requests.</param>
    /// <param name="change">Changes the options of its engine.</param>
    public MemoryStore(int partitions, Func<long> unixMs, Func<EngineOptions, EngineOptions>? change = null)
    {
        _unixMs = unixMs;
        var options = new EngineOptions
        {
            Self = new NodeId(2),
            Address = "memory:1",
            Peers = [],
            Partitions = partitions,
            Replicas = 1,
            MaxCommitDelayMicros = 0,
        };
        options = change?.Invoke(options) ?? options;
        var random = new SeededRandom(1);
        RecoveredNode recovered = NodeRecovery.Open(_disk, options, _arena, SegmentBytes, synced: true, random);

        // The election is over before the time that the test knows.
        _aheadMicros = -1_000_000;
        _engine = new Engine(options, recovered, this, this, random, NowMicros);
        _engine.ReportDisk(new DiskHealth(_disk.FreeBytes, _engine.SettledDiskBytes, 0, false));
        _session = _engine.Open(this);
        while (_aheadMicros < -10_001)
        {
            _aheadMicros += 10_000;
            Step();
        }

        _aheadMicros = 0;
    }

    /// <summary>Which keys are in which partition.</summary>
    public IRouteMap Routes => _engine.Routes;

    /// <summary>The owners of the slots.</summary>
    public SlotLayout Layout => _engine.Layout!;

    /// <summary>What the node says of itself.</summary>
    public ClusterView View => _engine.View.Current;

    /// <summary>The libraries of functions.</summary>
    public FunctionLibraries Libraries => _engine.Libraries;

    /// <summary>The memory that counts against the limit.</summary>
    public long UsedMemoryBytes => _engine.UsedMemoryBytes;

    private long NowMicros => (_unixMs() * 1_000) + _aheadMicros;

    /// <summary>Carries a request out; returns the encoded reply.</summary>
    public byte[] Carry(in Request request)
    {
        ArrayBufferWriter<byte> encoded = new();
        request.Write(encoded);
        if (NowMicros > _lastMicros + 1_000)
        {
            // What has expired meanwhile goes first.
            for (int i = 0; i < 5; i++)
            {
                Step();
            }
        }

        _reply = null;
        _session.Submit(encoded.WrittenSpan);
        return Answer();
    }

    /// <summary>Runs a program on keys; returns the encoded reply.</summary>
    public byte[] Run(ulong id, IKeyProgram program, IReadOnlyList<byte[]> keys)
    {
        _reply = null;
        Invariant.Require(_session.TryRun(id, program, keys, timeoutMs: 0), "a node runs programs");
        return Answer();
    }

    /// <summary>Changes the number of partitions. If it stops after some moves, they stay paused until the next call.</summary>
    public void Resize(int partitions, int maxMoves = int.MaxValue)
    {
        uint version = Layout.Version;
        var even = new SlotLayout(partitions);
        Place(new PlacementChange { Kind = PlacementChangeKind.Resize, Partitions = partitions });
        Place(new PlacementChange { Kind = PlacementChangeKind.Resume });
        StepUntil(() => Layout.Version - version >= maxMoves || Layout.Runs.SequenceEqual(even.Runs));
        Place(new PlacementChange { Kind = PlacementChangeKind.Pause });
        StepUntil(() => Layout.Move is null);
    }

    private void Place(PlacementChange change)
    {
        byte[] value = JsonSerializer.SerializeToUtf8Bytes(change, PlacementJson.Default.PlacementChange);
        _ = Reply.TryRead(Carry(new Request { Operation = Operation.Place, Value = value }), out Reply reply, out _);
        if (reply.Fault != FaultCode.None)
        {
            throw new InvalidOperationException(Encoding.UTF8.GetString(reply.Payload));
        }
    }

    private void StepUntil(Func<bool> isDone)
    {
        for (int i = 0; !isDone(); i++)
        {
            Invariant.Require(i < 100 * MaxSteps, "a store of one node ends its moves");
            _aheadMicros += 1_000;
            Step();
        }
    }

    private byte[] Answer()
    {
        for (int i = 0; _reply is null; i++)
        {
            Invariant.Require(i < MaxSteps, "a store of one node answers");

            // A transaction rests for some ms where another one is in its way.
            _aheadMicros += i < PromptSteps ? 0 : 1_000;
            Step();
        }

        return _reply;
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies) => _reply = replies.ToArray();

    /// <inheritdoc/>
    public void Submit(DiskLane lane, DiskWork work) => _work.Enqueue(work);

    /// <inheritdoc/>
    public PeerHandle Open(string address) => throw Invariant.Unreachable("there are no other nodes");

    /// <inheritdoc/>
    public void Close(PeerHandle peer)
    {
        // Nobody was reached.
    }

    /// <inheritdoc/>
    public bool Send(PeerHandle peer, TransportLane lane, ReadOnlySpan<byte> frame) => false;

    /// <inheritdoc/>
    public long Unsent(PeerHandle peer, TransportLane lane) => 0;

    /// <inheritdoc/>
    public void Dispose() => _engine.Dispose();

    // A microsecond, so that no time passes that the test would notice.
    private void Step()
    {
        _aheadMicros++;
        _lastMicros = NowMicros;
        for (int left = _work.Count; left > 0; left--)
        {
            DiskWork work = _work.Dequeue();
            work.Execute(_disk);
            _engine.Complete(work);
        }

        _engine.SetTime(_lastMicros);
        _engine.SetWallClock(_lastMicros / 1_000);
        _engine.Tick(_lastMicros);
        do
        {
            _engine.Flush();
        }
        while (_engine.HasWork);

        _engine.SubmitLog();
    }
}
