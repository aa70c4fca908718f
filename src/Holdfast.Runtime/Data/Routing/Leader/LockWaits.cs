using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Scripting;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Routing.Leader;

/// <summary>
/// Queues the reads and writes that need a key which a transaction has locked or a script has reserved (docs/adr/0033, docs/adr/0049),
/// and the writes whose time has not come yet.
/// </summary>
internal sealed class LockWaits(EngineOptions options, KeyReservations reservations, ClusterClock clock)
{
    private static readonly TransactionAge Youngest = new(ulong.MaxValue, ulong.MaxValue);

    private ulong _firstScheduledMs = ulong.MaxValue;

    /// <summary>Whether a transaction waits for an older one, and has to give way if the lock isn't released soon.</summary>
    public bool HasTimedWaiters { get; set; }

    /// <summary>Whether a write waits for its <see cref="Request.TimeMs"/>.</summary>
    public bool HasScheduled => _firstScheduledMs != ulong.MaxValue;

    /// <summary>Whether the time of such a write has come. The caller must then route all waiting requests again.</summary>
    public bool TakeIsDue()
    {
        bool isDue = HasScheduled && _firstScheduledMs <= clock.UnixMs;
        _firstScheduledMs = isDue ? ulong.MaxValue : _firstScheduledMs;
        return isDue;
    }

    /// <summary>Queues a write until its <see cref="Request.TimeMs"/>. Logging it sooner would expire keys early.</summary>
    public bool TryQueueForTime(in LeaderRequest write)
    {
        bool waits = write.Request.TimeMs > clock.UnixMs;
        if (waits)
        {
            _firstScheduledMs = Math.Min(_firstScheduledMs, write.Request.TimeMs);
            write.Replica.Wait(write.Keep(), LockClaim.Shared);
        }

        return waits;
    }

    /// <summary>Queues a request if an earlier request of the same client is waiting.</summary>
    public bool TryQueueBehindClient(in LeaderRequest call)
    {
        bool waits = call.Replica.Locks.IsBehindWaiter(call.Session, call.Request) && !options.Bugs.OvertakesLockWaiters;
        if (waits)
        {
            call.Replica.Locks.WaitBehind(call.Keep());
        }

        return waits;
    }

    /// <summary>Queues a request if a key is locked or reserved. A transaction that must give way is refused instead.</summary>
    public bool TryQueueForLocks(in LeaderRequest call, long nowMicros)
    {
        bool isReserved = !reservations.IsEmpty && IsReserved(call);
        switch (call.Replica.Locks.Judge(call.Request, isReserved, nowMicros))
        {
            case LockVerdict.Passes:
                return false;
            case LockVerdict.GivesWay:
                string detail = isReserved ? PartitionLocks.ReservedError : "a key is locked by an older transaction";
                call.Session.Refuse(options.Self, call.Request.Id, FaultCode.Overloaded, Outcome.NotApplied, detail);
                return true;
            default:
                HasTimedWaiters |= call.Replica.Locks.HasImpatient;
                call.Replica.Wait(call.Keep(), isReserved ? LockClaim.None : LockClaim.Full);
                if (isReserved)
                {
                    reservations.AddWaiter(call.Replica);
                }

                return true;
        }
    }

    private bool IsReserved(in LeaderRequest call)
    {
        // Below that level, a script's own commit has no age and would wait for the script. A write whose client is unknown can't wait
        // without claiming its keys, because the client's next write would overtake it.
        bool mayWait = RequestAges.Of(call.Request) is not null
            ? call.Replica.Machine.State.FeatureLevel >= FeatureLevels.LeaderScripts
            : call.Request.Operation.IsWrite() && !call.Request.IsOnSpace() && ClientKey.Of(call.Session, call.Request) is not null;
        return mayWait
            && reservations.IsReservedByOlder(call.Replica.Locks.AgeOf(call.Session, call.Request) ?? Youngest, call.Request);
    }
}
