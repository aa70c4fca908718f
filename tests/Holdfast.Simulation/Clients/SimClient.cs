using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// A client with one operation under way at a time, sent to any node. A write that the nodes would know again it sends again, to any node,
/// until it knows what came of it or gives it up. Others it never repeats: what it does not know, the history calls unknown.
/// </summary>
internal sealed class SimClient : IClient
{
    // Longer than a transaction whose coordinator was lost keeps keys locked: two seconds, and what it takes to ask its home.
    private const uint LocalTimeoutMs = 4000;
    private const uint TimeoutSlackMs = 100;

    private readonly World _world;
    private readonly History _history;
    private readonly IWorkload _workload;
    private readonly SeededRandom _random;
    private readonly ClientSession?[] _sessions;
    private readonly Dictionary<PartitionId, WriteSession> _writeSessions = [];
    private int _cutPartitions;
    private ClientOperation? _attempt;
    private Persistence? _persistence;
    private SimHost? _asked;
    private ulong _requests;
    private int _tokens;
    private bool _stopping;

    public SimClient(World world, History history, int number, IWorkload workload, SeededRandom random)
    {
        _world = world;
        _history = history;
        Number = number;
        _workload = workload;
        _random = random;
        _sessions = new ClientSession?[world.Hosts.Count];
        foreach (SimHost host in world.Hosts)
        {
            host.OnDown(WentDown);
        }
    }

    /// <inheritdoc/>
    public int Number { get; }

    /// <summary>Its waits for elements that ended with the process of a node which had left the cluster.</summary>
    public List<ClientOperation> WaitsAtLeftNodes { get; } = [];

    /// <summary>It has nothing under way and asks nothing more.</summary>
    public bool IsIdle { get; private set; }

    // On slow links each transaction keeps a hot key locked for about 300 ms, and all clients may be waiting for that key.
    private int Slowness => _world.Options.HasMixedTiming ? 3 : 1;

    private uint TimeoutMs => LocalTimeoutMs * (uint)Slowness;

    private long PatienceMicros => (TimeoutMs + 500) * VirtualTime.Millisecond;

    public void Start() => _world.After(_random.Next(20_000), Next);

    /// <summary>Lets the operation under way end and begins no other.</summary>
    public void Stop() => _stopping = true;

    /// <inheritdoc/>
    public void Answered(SimHost host, ClientAnswer answer, uint crc) =>
        _world.After(Latency(), () =>
        {
            if (answer.Id != _requests || _attempt is not { } attempt)
            {
                return;
            }

            // The reply is lost, so that the retry may follow a move.
            if (_world.Options.HasResizes && _persistence is { IsOpening: false } && _random.Chance(0.1))
            {
                return;
            }

            if (attempt.IsOfOneMoment && answer.Fault == FaultCode.None && NextPage(attempt, answer) is { } next)
            {
                Send(host, next, default, TimeoutMs, PatienceMicros);
            }
            else if (answer.Fault == FaultCode.Moved && attempt is { Operation: Operation.List, IsOfOneMoment: false }
                && _world.Now < attempt.InvokedAt + PatienceMicros)
            {
                // It named the version of an older layout.
                _world.After(Resizer.LayoutPollMicros, () => Repeat(answer.Id, host));
            }
            else
            {
                if (answer.Fault == FaultCode.Moved && attempt.Repetition != Repetition.Session && _persistence?.IsOpening != true)
                {
                    _world.SawMoved(attempt);
                }

                Conclude(answer.Complete(attempt), host.Index, crc);
            }
        });

    private void Repeat(ulong id, SimHost host)
    {
        if (_requests == id && _attempt is { } attempt)
        {
            Send(host, attempt, default, TimeoutMs, PatienceMicros);
        }
    }

    private void Next()
    {
        SimHost[] up = Up();
        if (up.Length == 0 && !_stopping)
        {
            _world.After(10 * VirtualTime.Millisecond, Next);
            return;
        }

        if (_stopping || _workload.Next(_history.NextMoment(_world.Now), _world.Now) is not { } operation)
        {
            IsIdle = true;
            return;
        }

        if (operation.Repetition == Repetition.None)
        {
            Send(_random.Pick(up), operation, default, TimeoutMs, PatienceMicros);
            return;
        }

        bool inSession = operation.Repetition == Repetition.Session;
        string? token = inSession ? null : string.Create(CultureInfo.InvariantCulture, $"c{Number}/{_tokens++}");
        _persistence = new Persistence(operation, inSession ? () => SessionFor(operation.Key) : null, token, _random, Slowness)
        {
            HasDelayedAttempts = !_world.Options.IsHealthy,
        };
        TryAgain();
    }

    // Some attempts are given up so soon that the next overtakes their answer.
    private void TryAgain()
    {
        SimHost[] up = Up();
        if (up.Length == 0)
        {
            Decide(_persistence!.AfterNobody(NowMs, out long delayMs), delayMs, -1, 0);
            return;
        }

        ClientOperation attempt = _persistence!.NextAttempt(out WriteIdentity identity);
        long timeoutMs = _random.Chance(0.2) ? _random.Next(2, 20) : _random.Spread(100, 3) * Slowness;
        Send(_random.Pick(up), attempt, identity, (uint)timeoutMs + TimeoutSlackMs, timeoutMs * VirtualTime.Millisecond);
    }

    private void Send(SimHost host, ClientOperation operation, WriteIdentity identity, uint timeoutMs, long patience)
    {
        _attempt = operation;
        _asked = host;
        ulong id = ++_requests;
        _world.Record(TraceKind.Invoke, host.Index, Number, id, operation);
        ClientSession session = _sessions[host.Index] is { IsUsable: true } usable
            ? usable
            : _sessions[host.Index] = new ClientSession(_world, host, this);
        session.Send(id, operation, timeoutMs, Latency(), identity);
        _world.After(patience, () => GiveUp(id, host, FaultCode.Timeout, 0));
    }

    private void WentDown(SimHost host)
    {
        if (_attempt is not null && _asked == host)
        {
            ulong id = _requests;
            _world.After(Latency(), () => GiveUp(id, host, FaultCode.Stopping, 1));
        }
    }

    private void GiveUp(ulong id, SimHost host, FaultCode fault, uint crc)
    {
        if (_requests == id && _attempt is { } attempt)
        {
            Conclude(attempt with { Fault = fault, Told = [] }, host.Index, crc);
        }
    }

    /// <summary>An attempt came to its end, whatever that is.</summary>
    private void Conclude(ClientOperation told, int host, uint crc)
    {
        _attempt = null;
        if (_world.Options.HasResizes && !told.Moment.IsNone)
        {
            EndCut(told.Moment);
        }

        if (_persistence is null)
        {
            Finish(told, host, crc);
            return;
        }

        Decide(_persistence.After(told, NowMs, out long delayMs), delayMs, host, crc);
    }

    /// <summary>Hand-overs wait until a cut has ended or timed out.</summary>
    private void EndCut(TransactionId cut)
    {
        SimHost[] up = Up();
        for (uint partition = 0; partition < _cutPartitions && up.Length > 0; partition++)
        {
            var end = new Request { Operation = Operation.EndCut, Id = 1, Partition = new PartitionId(partition), Cut = cut };
            SingleRequest.Send(_world, _random.Pick(up), Latency(), end, static (in Reply _) => { });
        }
    }

    private void Decide(ClientOperation? ended, long delayMs, int host, uint crc)
    {
        if (ended is null)
        {
            _world.After(delayMs * VirtualTime.Millisecond, TryAgain);
            return;
        }

        _persistence = null;
        Finish(ended, host, crc);
    }

    private void Finish(ClientOperation finished, int host, uint crc)
    {
        finished = AsOfItsState(finished);

        // What may still happen stays open: it has no moment after which it can't take effect.
        ClientOperation recorded = finished.Outcome == OperationOutcome.Unknown
            ? finished
            : finished with { Completed = _history.NextMoment(_world.Now), CompletedAt = _world.Now };
        _world.Record(TraceKind.Respond, host, Number, crc, recorded);
        _history.Add(recorded);
        if (recorded is { Operation: Operation.Await, Fault: FaultCode.Stopping } && _world.Hosts[host].HasLeft)
        {
            WaitsAtLeftNodes.Add(recorded);
        }

        _workload.Saw(recorded);

        // Bursts make operations overlap; the pauses let the nodes fall idle.
        const long BeatMicros = 100_000;
        long pause = _world.Options.HasBursts ? BeatMicros - (_world.Now % BeatMicros) + _random.Next(1_000)
            : _random.Chance(0.7) ? _random.Next(3_000)
            : _random.Next(200_000);
        _world.After(pause, Next);
    }

    /// <summary>
    /// A read that says how stale it may be is right when it would be so had it begun so much earlier. Clocks differ, and the answer counts in whole ms.
    /// </summary>
    private ClientOperation AsOfItsState(ClientOperation finished)
    {
        long from = finished.InvokedAt - (finished.StalenessMs * (VirtualTime.Millisecond + 10));
        return finished.StalenessMs == 0 ? finished : finished with { Invoked = Math.Min(finished.Invoked, _history.MomentFrom(from)), InvokedAt = from };
    }

    /// <summary>What to ask after an answer that shows a part of the moment; null once all partitions have.</summary>
    private ClientOperation? NextPage(ClientOperation attempt, ClientAnswer answer)
    {
        if (attempt.Moment.IsNone)
        {
            _cutPartitions = (Resizer.NewestLayout(_world.Hosts) ?? _world.Layout).Partitions;
            return attempt with { Moment = TransactionId.Read(Encoding.Latin1.GetBytes(answer.Payload[^TransactionId.Size..])) };
        }

        return attempt.ShownBy + 1 < _cutPartitions
            ? attempt with { ShownBy = attempt.ShownBy + 1, Told = [.. attempt.Told, .. KeyAnswer.OfPage(answer.Payload)] }
            : null;
    }

    private long NowMs => _world.Now / VirtualTime.Millisecond;

    private SimHost[] Up() => _world.Hosts.Where(h => h is { Node: not null, IsKnown: true, IsReturning: false, HasLeft: false }).ToArray();

    private WriteSession SessionFor(string key)
    {
        PartitionId partition = _world.PartitionOf(key);
        if (!_writeSessions.TryGetValue(partition, out WriteSession? session))
        {
            _writeSessions.Add(partition, session = new WriteSession(partition, _random.Fork()));
        }

        return session;
    }

    private long Latency() => 20 + _random.LongTailed(100);
}
