using Holdfast.Api;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Scripting;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Routing.Leader;

/// <summary>
/// Queues the reads and writes that need a key which a transaction has locked or a script has reserved (docs/adr/0033, docs/adr/0049),
/// those that come after a blocked client, and the writes whose time has not come yet.
/// </summary>
internal sealed class LockWaits(EngineOptions options, KeyReservations reservations, ClusterClock clock, SlowHolders slowHolders)
{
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

    /// <summary>Queues a request if a key is locked or reserved. A request that must give way is refused instead.</summary>
    public bool TryQueueForLocks(in LeaderRequest call, long nowMicros)
    {
        PartitionLocks locks = call.Replica.Locks;

        // A woken client ignores reservations and waiting requests, because they may be waiting for it.
        bool isWoken = BlockedClients.RankOf(call.Request) != 0;
        TransactionAge? reserver = reservations.IsEmpty || isWoken ? null : FindOlderReserver(call);
        bool isReserved = reserver is not null;
        bool mustWait = isReserved || call.Replica.Blocked.MustWait(call.Request);
        LockVerdict verdict = locks.Judge(call.Request, mustWait, nowMicros, out LockConflicts conflicts);
        if (verdict == LockVerdict.Passes)
        {
            return false;
        }

        bool isBlocked = slowHolders.Find(call.Replica, conflicts.Holder, conflicts.Waiter, reserver) is { } slow
            && SlowHolders.Blocks(slow, locks.AgeOf(call.Session, call.Request) ?? RequestAges.Youngest);
        bool delaysOthers = DelaysOthers(call);
        if (isBlocked && delaysOthers)
        {
            verdict = call.Request.Row().IsStep ? locks.GiveWay(StepRequest.BodyOf(call.Request).Id) : LockVerdict.GivesWay;
        }

        if (verdict == LockVerdict.GivesWay)
        {
            string detail = isReserved ? PartitionLocks.ReservedError : PartitionLocks.LockedError;

            // Its coordinator may not find the blocked key, and each retry is much work for the other partitions.
            uint retryAfterMs = isBlocked && RequestAges.Of(call.Request) is { } age && RequestAges.IsLarge(age) ? 100U : 0;
            call.Session.Refuse(options.Self, call.Request.Id, FaultCode.Overloaded, Outcome.NotApplied, detail, retryAfterMs);
            return true;
        }

        HasTimedWaiters |= locks.HasImpatient;
        locks.NeedsReview |= delaysOthers;
        bool claimsNothing = isReserved || (isBlocked && (call.Request.Row().IsHandOver || !NeedsClaimForOrder(call)));
        call.Replica.Wait(call.Keep(), claimsNothing ? LockClaim.None : LockClaim.Full);
        if (isReserved)
        {
            reservations.AddWaiter(call.Replica);
        }

        return true;
    }

    // A step's transaction has locks in other partitions, and a commit may hold scripts on other keys.
    private static bool DelaysOthers(in LeaderRequest call) => call.Request.Row().IsStep
        ? call.Encoded.Length < RoundLimits.MaxSharedCommitBytes
        : RoundLimits.MayBeShared(call.Request) && !call.Replica.Machine.IsRetry(call.Request);

    // If a write's client is unknown, only the claim keeps that client's next write from overtaking it.
    private static bool NeedsClaimForOrder(in LeaderRequest call) =>
        call.Request.Operation.IsWrite() && RequestAges.Of(call.Request) is null && ClientKey.Of(call.Session, call.Request) is null;

    private TransactionAge? FindOlderReserver(in LeaderRequest call)
    {
        bool mayWait = RequestAges.Of(call.Request) is not null
            || (call.Request.Operation.IsWrite() && !call.Request.IsOnSpace() && !NeedsClaimForOrder(call));
        return mayWait && reservations.OldestOn(call.Request) is { } oldest
            && oldest < (call.Replica.Locks.AgeOf(call.Session, call.Request) ?? RequestAges.Youngest) ? oldest : null;
    }
}
