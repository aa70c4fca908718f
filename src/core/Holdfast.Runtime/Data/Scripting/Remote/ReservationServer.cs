using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Scripting.Remote;

/// <summary>
/// Serves <see cref="Operation.Reserve"/>, whose value is the holder's age (two u64), its <see cref="ReservationFlags"/>, and its keys
/// (u32+bytes each). An empty key announces the start and end of a range. A holder on another engine gets its reply once the earlier
/// writes to its keys are applied. It never waits for younger holders, so holders can't deadlock.
/// </summary>
internal sealed class ReservationServer(ScriptServices services)
{
    /// <summary>A reservation ends after this time, in case its holder has failed.</summary>
    public const long HoldMicros = 400_000;

    /// <summary>A request with only the age and the flags renews the earlier reservations.</summary>
    public const int HeaderBytes = (2 * sizeof(ulong)) + 1;

    /// <summary>The number in the reply to a holder that is still behind an older one. It repeats its request.</summary>
    public const long Queued = 1;

    /// <summary>The number in the reply to a renewal without keys, if the holder has reserved nothing in that partition.</summary>
    public const long Unknown = 2;

    // The engine of a large holder can't renew while it runs a script without pauses, or encodes very many keys.
    private const long LargeHoldMicros = 3_000_000;

    // A queued reply comes before the request times out, so that the holder can distinguish a queue from a failed leader.
    private const long MaxQueuedMicros = HoldMicros / 4;

    private readonly Dictionary<(long Id, PartitionId Partition), (ulong Round, long UntilMicros, int Bytes)> _holders = [];
    private readonly List<(EngineSession Session, ulong Id, long DeadlineMicros, long QueuedMicros, KeyReadiness Keys)> _waiting = [];

    /// <summary>Whether a reservation or a request is open.</summary>
    public bool IsBusy => _holders.Count + _waiting.Count > 0;

    /// <summary>Takes a request for a partition that this replica leads.</summary>
    public void Accept(EngineSession session, PartitionReplica replica, in Request request, long deadlineMicros)
    {
        var names = new ByteReader(request.Value);
        var age = new TransactionAge(names.UInt64(), names.UInt64());
        long untilMicros = services.NowMicros + (RequestAges.IsLarge(age) ? LargeHoldMicros : HoldMicros);
        (long, PartitionId) id = (request.Argument, request.Partition);
        bool isKnown = _holders.Remove(id, out (ulong Round, long UntilMicros, int Bytes) holder);
        if (request.Value.Length == HeaderBytes)
        {
            if (isKnown)
            {
                _holders.Add(id, holder with { UntilMicros = untilMicros });
            }

            session.Reply(new Reply { Id = request.Id, ServedBy = services.Self, Number = isKnown ? 0 : Unknown });
            return;
        }

        services.LeaderMemory.Remove(holder.Bytes);
        ulong round = isKnown ? holder.Round : services.NextRound();
        if (request.Value.IsEmpty)
        {
            services.Reservations.Release(round);
            session.Reply(new Reply { Id = request.Id, ServedBy = services.Self });
            return;
        }

        _holders.Add(id, (round, untilMicros, request.Value.Length));
        services.LeaderMemory.Add(request.Value.Length);
        var flags = (ReservationFlags)names.Byte();
        var keys = new KeyReadiness(services, flags.HasFlag(ReservationFlags.WaitsForOlder) ? age : KeyReservations.Oldest, deadlineMicros);
        while (!names.IsAtEnd && !names.Failed)
        {
            byte[] key = names.Bytes32().ToArray();
            if (key.Length > 0)
            {
                services.Reservations.Reserve(round, age, key);
                keys.Add(key, replica);
                continue;
            }

            (byte[] start, byte[] end) = (names.Bytes32().ToArray(), names.Bytes32().ToArray());
            keys.Add(start, end, replica);
            if (!isKnown)
            {
                services.Reservations.Reserve(round, age, start, end);
            }
        }

        if (flags.HasFlag(ReservationFlags.KeepsFields))
        {
            keys.KeepFields(round);
        }

        keys.AwaitProposed();
        _waiting.Add((session, request.Id, deadlineMicros, services.NowMicros + MaxQueuedMicros, keys));
    }

    /// <summary>Replies to the requests whose keys are ready, and ends the reservations that have expired.</summary>
    public void Advance()
    {
        for (int i = _waiting.Count - 1; i >= 0; i--)
        {
            (EngineSession session, ulong id, long deadlineMicros, long queuedMicros, KeyReadiness keys) = _waiting[i];
            if (keys.IsReady() || (keys.IsBehindOlder ? Math.Min(queuedMicros, deadlineMicros) : deadlineMicros) <= services.NowMicros)
            {
                _waiting.RemoveAt(i);
                session.Reply(new Reply { Id = id, ServedBy = services.Self, Number = keys.IsBehindOlder ? Queued : 0 });
            }
        }

        foreach (((long, PartitionId) holder, (ulong round, long untilMicros, int bytes)) in _holders)
        {
            if (untilMicros <= services.NowMicros)
            {
                _holders.Remove(holder);
                services.LeaderMemory.Remove(bytes);
                services.Reservations.Release(round);
            }
        }
    }
}
