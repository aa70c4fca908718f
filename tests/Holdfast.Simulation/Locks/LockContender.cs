using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>When a client had the lock, by the time of the world: from when it was told so to when it released it, or could not be sure of it any more.</summary>
internal sealed record LockTenure(ulong Token, int Client, long From)
{
    /// <summary>Its end.</summary>
    public long Until { get; set; }
}

/// <summary>
/// A client that takes a lock again and again, as front ends and clients do, and writes with its token while it has it. Some stand still for so long that they lose it, and write all the same;
/// some are gone without releasing it.
/// </summary>
internal sealed class LockContender(World world, int number, TokenLog log, SeededRandom random)
{
    /// <summary>The lock's key.</summary>
    public const string Lock = "lock";

    /// <summary>What its holders append to; it is in another partition.</summary>
    public const string Log = "written under the lock";

    private const uint TimeoutMs = 2_000;
    private const long PatienceMicros = 2_500 * VirtualTime.Millisecond;
    private const long RestMicros = 50 * VirtualTime.Millisecond;

    /// <summary>What clients leave of a lock's time, since the cluster's clock may go faster than theirs.</summary>
    private const int MarginDivisor = 8;

    private readonly byte[] _key = Encoding.ASCII.GetBytes(Lock);
    private LockAttempt? _attempt;
    private long _milliseconds;
    private ulong _asked;
    private bool _isOver;
    private bool _hasLeft;

    /// <summary>When it had the lock.</summary>
    public List<LockTenure> Tenures { get; } = [];

    /// <summary>Whether it has ended.</summary>
    public bool IsIdle { get; private set; }

    /// <summary>Begins.</summary>
    public void Start() => world.After(random.Next(20_000), Begin);

    /// <summary>Takes the lock no more, once it has had it.</summary>
    public void Stop() => _isOver = true;

    /// <summary>Ends at once, whatever it waits for.</summary>
    public void Leave() => IsIdle = _hasLeft = true;

    /// <summary>Reads what all holders have written.</summary>
    public void ReadLog(Action<string> then) =>
        Ask(new Request { Operation = Operation.Get, Key = Encoding.ASCII.GetBytes(Log) }, (in Reply reply) => then(Encoding.ASCII.GetString(reply.Payload)), () => ReadLog(then));

    private void Begin()
    {
        if (_isOver)
        {
            IsIdle = true;
            return;
        }

        _milliseconds = random.Spread(1_000, 2);
        _attempt = new LockAttempt(_key, $"client {number}", _milliseconds, random.NextUInt64());
        Try();
    }

    private void Try()
    {
        LockAttempt attempt = _attempt!;
        long sent = world.Now;
        LockStep step = attempt.Next(long.MaxValue);
        Ask(
            new Request { Operation = step.Operation, Key = _key, Value = step.Value, Argument = step.Argument },
            (in Reply reply) =>
            {
                attempt.Take(step.Operation, reply.Flags, reply.Number, reply.Payload);
                if (attempt.Token == Revision.None)
                {
                    Try();
                    return;
                }

                Tenures.Add(new LockTenure(attempt.Token.Value, number, world.Now) { Until = SureUntil(sent) });
                Hold(random.Next(1, 5));
            },
            Try);
    }

    // The clocks of nodes that lead one after the other may differ by as much as those of healthy nodes do.
    private long SureUntil(long sent) => sent + ((_milliseconds - (_milliseconds / MarginDivisor)) * VirtualTime.Millisecond) - SimClock.SpreadMicros;

    private void Hold(int writes)
    {
        if (writes > 0)
        {
            // Now and then for longer than it has the lock; not at the end, which would then have no bound.
            long rest = !_isOver && random.Chance(0.1) ? 2 * _milliseconds * VirtualTime.Millisecond : random.Next(30_000);
            After(rest, () => Write(() => Hold(writes - 1)));
        }
        else if (random.Chance(0.3))
        {
            Renew();
        }
        else if (random.Chance(0.2))
        {
            Begin();
        }
        else
        {
            Release();
        }
    }

    private void Write(Action then)
    {
        Revision token = _attempt!.Token;
        (int write, string text) = log.Begin(token);
        var batch = new BatchBuilder();
        batch.Add(new Request { Operation = Operation.Query, Key = _key, Value = LockCall.Fence(_key, token) });
        batch.Add(new Request { Operation = Operation.Append, Key = Encoding.ASCII.GetBytes(Log), Value = Encoding.ASCII.GetBytes(text) });
        Ask(
            batch.ToRequest(_key),
            (in Reply _) =>
            {
                log.End(write, isDone: true);
                then();
            },
            then,
            () => log.End(write, isDone: false));
    }

    private void Renew()
    {
        long sent = world.Now;
        Ask(
            new Request { Operation = Operation.Call, Key = _key, Value = LockCall.Renew(_key, _attempt!.Token, _milliseconds) },
            (in Reply reply) =>
            {
                if (LockCall.TryRead(reply.Payload, out _))
                {
                    Tenures[^1].Until = SureUntil(sent);
                }

                Hold(1);
            },
            Release);
    }

    private void Release()
    {
        Tenures[^1].Until = Math.Min(Tenures[^1].Until, world.Now);
        Ask(new Request { Operation = Operation.Call, Key = _key, Value = LockCall.Unlock(_key, _attempt!.Token) }, (in Reply _) => Begin(), Release);
    }

    /// <summary>Asks any node.</summary>
    /// <param name="request">The request.</param>
    /// <param name="then">What to do when it was done.</param>
    /// <param name="otherwise">What to do when it was not, or nobody knows.</param>
    /// <param name="refused">What to do before that when a condition was not met.</param>
    private void Ask(Request request, ReplyAction then, Action otherwise, Action? refused = null)
    {
        ulong id = ++_asked;
        request.Id = id;
        request.TimeoutMs = TimeoutMs;
        SimHost[] up = [.. world.Hosts.Where(host => host is { Node: not null, IsKnown: true, HasLeft: false, IsReturning: false })];
        if (up.Length > 0)
        {
            SingleRequest.Send(world, random.Pick(up), 20 + random.LongTailed(100), request, (in Reply reply) =>
            {
                if (id != _asked || _hasLeft)
                {
                    return;
                }

                _asked++;
                if (reply.Fault == FaultCode.None)
                {
                    then(reply);
                    return;
                }

                if (reply.Fault == FaultCode.ConditionFailed)
                {
                    refused?.Invoke();
                }

                After(RestMicros, otherwise);
            });
        }

        After(PatienceMicros, () =>
        {
            if (id == _asked)
            {
                _asked++;
                otherwise();
            }
        });
    }

    private void After(long delay, Action then) => world.After(delay, () =>
    {
        if (!_hasLeft)
        {
            then();
        }
    });
}
