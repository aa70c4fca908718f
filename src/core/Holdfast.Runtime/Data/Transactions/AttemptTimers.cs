using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>The deadlines of transactions, and the timeouts and pauses of their attempts. All in the engine's time.</summary>
internal sealed class AttemptTimers(RequestPathSetup setup)
{
    /// <summary>The pause before a step is sent again.</summary>
    public const long ResendMicros = 100_000;

    /// <summary>How long the partitions may take to prepare in the first attempt. It doubles with each further one.</summary>
    private const long FirstAttemptMicros = 500_000;

    /// <summary>Partitions remember an attempt for this long after its deadline.</summary>
    private const ulong GraceMs = 10_000;

    private const int MaxBackOffMicros = 20_000;

    /// <summary>The current time.</summary>
    public long NowMicros { get; set; }

    /// <summary>The cluster's time, in ms since the Unix epoch.</summary>
    public ulong UnixMs => setup.WallClock.UnixMs;

    /// <summary>When a finish that is sent now is sent again.</summary>
    public long NextFinishMicros => NowMicros + setup.Clock.Timing.Extend(ResendMicros, roundTrips: 2);

    private Deadlines Deadlines => setup.Table.Deadlines;

    /// <summary>A transaction's deadline, which large work and elections can postpone.</summary>
    public long DeadlineOf(Transaction transaction) => Math.Min(
        transaction.LatestMicros,
        Deadlines.MayExtend(transaction.Request.DeadlineMicros)
            ? Deadlines.Extend(transaction.Request.DeadlineMicros, transaction.Partitions)
            : transaction.Request.DeadlineMicros);

    /// <summary>Whether that has passed.</summary>
    public bool IsLate(Transaction transaction) => DeadlineOf(transaction) <= NowMicros;

    /// <summary>The timeout of a step that must end at this time.</summary>
    public uint TimeoutMs(long untilMicros) => (uint)Math.Max(1, (untilMicros - NowMicros) / 1_000);

    /// <summary>Counts an attempt, and starts its timer.</summary>
    public void StartAttempt(Transaction transaction)
    {
        transaction.AttemptMicros = setup.Clock.Timing.Extend(FirstAttemptMicros, roundTrips: 6) << Math.Min(transaction.Attempts++, 6);
        Restart(transaction);
    }

    /// <summary>Gives the attempt its whole time again. That time is for slow partitions, and not for a draft or an earlier wave.</summary>
    public void Restart(Transaction transaction) =>
        transaction.NextMicros = Math.Min(NowMicros + transaction.AttemptMicros, transaction.Clients.Min(DeadlineOf));

    /// <summary>
    /// Sets the end of an attempt that has sent no step yet. Partitions refuse its steps after that time, and keep its record until then.
    /// So only a large or overdue transaction gets all the time by which its deadline can move.
    /// </summary>
    public void SetLifetime(Transaction transaction, bool isLarge)
    {
        bool isLong = transaction.Round is null && (isLarge || transaction.Request.DeadlineMicros <= NowMicros);
        long micros = Math.Clamp(isLong ? long.MaxValue : DeadlineOf(transaction) - NowMicros, 0, Deadlines.MaxExtensionMicros);
        transaction.EndMs = UnixMs + (ulong)(micros / 1_000) + GraceMs;
        transaction.PreparesUntilMicros = NowMicros + (isLong ? micros : 0);
    }

    /// <summary>Whether another attempt would only repeat large work. A small one is retried anyway: its step may be lost.</summary>
    public bool IsSlowedByLargeWork(Transaction transaction) => NowMicros < transaction.PreparesUntilMicros
        && Deadlines.MayExtend(NowMicros) && !Deadlines.Leaderless.Intersect(transaction.Partitions).Any();

    /// <summary>When a refused attempt is retried. The jitter keeps two transactions from meeting again.</summary>
    public long EndOfBackOff(uint atLeastMs) => NowMicros + (atLeastMs * 1_000L) + (long)(setup.Random.NextUInt64() % MaxBackOffMicros);

    /// <summary>Pacing ends halfway to the deadline, so that it causes no timeout. Huge waves move the deadline.</summary>
    public long EndOfPacing(Transaction transaction, long startMicros) =>
        transaction.Pacer is { IsHuge: true } ? long.MaxValue : startMicros + ((DeadlineOf(transaction) - startMicros) / 2);
}
