using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>One call on the space, and what its client learned.</summary>
/// <param name="InvokedAt">When it was sent, in µs.</param>
/// <param name="Floor">The highest revision that any client had seen by then.</param>
internal sealed record SpaceAttempt(long InvokedAt, long Floor)
{
    public SpaceTxn? Txn { get; init; }

    public bool IsStale { get; init; }

    /// <summary>Null unless it succeeded.</summary>
    public SpaceHeader? Header { get; set; }

    public SpaceTxnResult? Result { get; set; }

    public SpaceError Error { get; set; }

    /// <summary>Whether it may have taken effect without a successful reply.</summary>
    public bool IsUnknown { get; set; } = true;

    public override string ToString() => $"the call at {InvokedAt} µs (after revision {Floor}, reply {Header})";
}

/// <summary>Sends the clients' calls on the space to random nodes, and records them.</summary>
internal sealed class SpaceHistory(World world, SeededRandom random)
{
    private const uint TimeoutMs = 1500;

    private static readonly SpaceName Space = SpaceName.Default;

    public List<SpaceAttempt> Attempts { get; } = [];

    /// <summary>The highest revision that any client has seen.</summary>
    public long Seen { get; private set; } = 1;

    /// <summary>The highest revision that any client has tried to compact.</summary>
    public long MaxCompacted { get; set; }

    public static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);

    public static string Text(ReadOnlyMemory<byte> bytes) => Encoding.Latin1.GetString(bytes.Span);

    public static string Text(SpaceKeyValue? item) => item is null ? "none"
        : $"{Text(item.Key)}={Text(item.Value)}(c{item.CreateRevision} m{item.ModRevision} v{item.Version} l{item.Lease})";

    public static string Text(SpaceEvent item) => $"{Text(item.Item)}<{Text(item.Previous)}";

    public void See(long revision) => Seen = Math.Max(Seen, revision);

    public SimHost? PickHost() =>
        world.Hosts.Where(host => host is { Node: not null, IsKnown: true, IsReturning: false, HasLeft: false }).ToArray() is [_, ..] up
            ? random.Pick(up)
            : null;

    /// <summary>Runs a transaction. Half of the linearizable reads go to a replica.</summary>
    public void Run(SpaceTxn txn, Action<SpaceAttempt> then, bool isStale = false)
    {
        var attempt = new SpaceAttempt(world.Now, Seen) { Txn = txn, IsStale = isStale };
        Send(SpaceCalls.Txn(Space, txn), attempt, result =>
        {
            attempt.Result = result;
            then(attempt);
        });
    }

    /// <summary>Sends a call. The result is the default unless the attempt has a header.</summary>
    public void Call<T>(SpaceCall<T> call, Action<SpaceAttempt, T?> then, bool isStale = false)
    {
        var attempt = new SpaceAttempt(world.Now, Seen) { IsStale = isStale };
        Send(call, attempt, result => then(attempt, result));
    }

    private void Send<T>(SpaceCall<T> call, SpaceAttempt attempt, Action<T?> then)
    {
        if (PickHost() is not { } host)
        {
            world.After(50 * VirtualTime.Millisecond, () => then(default));
            return;
        }

        Attempts.Add(attempt);
        Request request = call.ToRequest();
        (request.Id, request.TimeoutMs) = (1, TimeoutMs);
        request.Flags |= attempt.IsStale ? RequestFlags.Stale : RequestFlags.None;
        request.MaxStalenessMs = !call.IsWrite && !attempt.IsStale && random.Chance(0.5) ? 0 : null;
        bool isOver = false;
        SingleRequest.Send(world, host, 20 + random.LongTailed(100), request, (in Reply reply) =>
        {
            SpaceReply<T>? answer = reply.Fault == FaultCode.None ? call.Read(reply.Payload.ToArray()) : null;
            (attempt.Error, attempt.IsUnknown) = (SpaceErrors.Of(reply), answer is null && reply.Outcome == Outcome.Unknown);
            world.Record(TraceKind.Respond, host.Index, (long)reply.Fault, Crc32C.Compute(reply.Payload), attempt);
            if (isOver)
            {
                attempt.IsUnknown |= answer is not null;
                return;
            }

            (isOver, attempt.Header) = (true, answer?.Header);
            See(answer?.Header.Revision ?? 0);
            then(answer is { } done ? done.Result : default);
        });
        world.After((TimeoutMs + 200) * VirtualTime.Millisecond, () =>
        {
            if (!isOver)
            {
                isOver = true;
                then(default);
            }
        });
    }
}
