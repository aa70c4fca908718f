using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Durability.Startup;

namespace Holdfast.Simulation;

/// <summary>
/// The engines of one process, and what belongs to which of them. Letters between two of them keep their order, and take µs, or now and then as long as a thread
/// may wait for a core.
/// </summary>
internal sealed class EngineTeam : IDisposable
{
    private const int TypicalMicros = 60;
    private const int LongestWaitMicros = 80_000;
    private const int TypicalLoadMicros = 100_000;
    private const int LongestLoadMicros = 3_000_000;

    private readonly NodeEnvironment _environment;
    private readonly Dictionary<DiskWork, int> _byWork = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<PeerHandle, int> _opened = [];
    private readonly Action<Action> _run;

    /// <summary>Makes them.</summary>
    /// <param name="environment">The process.</param>
    /// <param name="options">What it was started with.</param>
    /// <param name="recovered">What its directory held.</param>
    /// <param name="transport">Its network.</param>
    /// <param name="run">Gives the node an input.</param>
    public EngineTeam(NodeEnvironment environment, EngineOptions options, RecoveredNode recovered, ITransport transport, Action<Action> run)
    {
        (_environment, _run) = (environment, run);
        var counts = new RequestCounts();
        long nowMicros = environment.Clock.MonotonicMicros;
        All = recovered.Others.Count == 0
            ? [new Engine(options, recovered, transport, environment.Lanes, environment.Random, nowMicros)]
            : [.. recovered.Others.Prepend(recovered).Select(Make)];
        foreach (StateLoad load in recovered.Loads)
        {
            LoadLater(load, LongestLoadMicros);
        }

        // An engine loads received snapshots one after another.
        int longestMicros = environment.LoadsSlowly ? LongestLoadMicros / environment.Partitions : TypicalLoadMicros;
        Array.ForEach(All, engine => engine.StartLoad = load => LoadLater(load, longestMicros));

        Engine Make(RecoveredNode part)
        {
            var ports = new Ports(this, part.EngineIndex, transport, part.EngineIndex.IsFirst ? environment.Lanes : environment.MoreLanes());
            return new Engine(options, part, ports, ports, environment.Random.Fork(), nowMicros, new InterEnginePorts(ports, part.EngineIndex.IsFirst ? counts : counts.AddPart()));
        }
    }

    /// <summary>The engines, by number.</summary>
    public Engine[] All { get; }

    /// <summary>The one that speaks for the node.</summary>
    public Engine First => All[0];

    /// <summary>The one that opened a connection.</summary>
    public Engine Of(PeerHandle peer) => All[_opened.GetValueOrDefault(peer)];

    /// <summary>The one that handed out disk work, which is back.</summary>
    public Engine Take(DiskWork work) => _byWork.Remove(work, out int engine) ? All[engine] : First;

    /// <summary>The one that a frame's connection is with.</summary>
    public Engine Of(ReadOnlySpan<byte> frame) => All.Length == 1 ? First : All[Engine.ReceiverOf(frame, All.Length)];

    /// <summary>Any, for a client.</summary>
    public Engine Draw() => All.Length == 1 ? First : _environment.Random.Pick(All);

    /// <inheritdoc/>
    public void Dispose() => Array.ForEach(All, static engine => engine.Dispose());

    /// <summary>The files are read at the last moment, when the engine has had the most time to change them.</summary>
    private void LoadLater(StateLoad load, int longestMicros) => _environment.Later(
        _environment.Random.Next(_environment.Random.Chance(0.5) ? TypicalLoadMicros : longestMicros),
        () => _run(() =>
        {
            load.Run();
            All[load.EngineIndex.Number].Complete(load);
        }));

    private sealed class Ports(EngineTeam team, EngineIndex seat, ITransport transport, IDiskLanes lanes) : ITransport, IDiskLanes, IEngineChannel
    {
        private readonly Queue<EngineMessage>[] _letters = [.. Enumerable.Range(0, seat.Count).Select(static _ => new Queue<EngineMessage>())];

        public PeerHandle Open(string address)
        {
            PeerHandle handle = transport.Open(address);
            team._opened[handle] = seat.Number;
            return handle;
        }

        public void Close(PeerHandle peer) => transport.Close(peer);

        public bool Send(PeerHandle peer, TransportLane lane, ReadOnlySpan<byte> frame) => transport.Send(peer, lane, frame);

        public bool SendInPieces(PeerHandle peer, ReadOnlyMemory<byte> head, ReadOnlyMemory<byte> rest) =>
            transport.SendInPieces(peer, head, rest);

        public long UnsentPieces(PeerHandle peer) => transport.UnsentPieces(peer);

        public long Unsent(PeerHandle peer, TransportLane lane) => transport.Unsent(peer, lane);

        public void Keep(PeerHandle peer, LifeSign sign, ReadOnlySpan<byte> frame) => transport.Keep(peer, sign, frame);

        public void Submit(DiskLane lane, DiskWork work)
        {
            team._byWork[work] = seat.Number;
            lanes.Submit(lane, work);
        }

        public void Send(int engine, EngineMessage letter)
        {
            _letters[engine].Enqueue(letter);
            if (_letters[engine].Count == 1)
            {
                SeededRandom random = team._environment.Random;
                team._environment.Later(random.Chance(0.002) ? random.Next(LongestWaitMicros) : random.LongTailed(TypicalMicros), () => team._run(() => Deliver(engine)));
            }
        }

        private void Deliver(int engine)
        {
            while (_letters[engine].TryDequeue(out EngineMessage? letter))
            {
                team.All[engine].Receive(letter);
            }
        }
    }
}
