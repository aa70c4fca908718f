namespace Holdfast.Simulation;

/// <summary>A client's WATCH of a key, and the EXEC that followed.</summary>
internal sealed record WatchedTransaction(PipelinedCommand Watch, PipelinedCommand Exec)
{
    public bool IsCommitted => Exec is { Outcome: CommandOutcome.Done, Reply: not null };

    public bool IsAborted => Exec is { Outcome: CommandOutcome.Done, Reply: null };
}

/// <summary>A time in which a key existed: one command created it, and it was gone at the reply to the same or a later one.</summary>
internal sealed record KeyLife(PipelinedCommand Create, PipelinedCommand End)
{
    private bool IsAborted => Create is { Words: ["EXEC"], Outcome: CommandOutcome.Done, Reply: null };

    /// <summary>Whether the key was certainly created.</summary>
    public bool IsCertain => Create.Outcome == CommandOutcome.Done && !IsAborted;

    /// <summary>Whether the key may have existed between two times.</summary>
    public bool MayOverlap(long from, long to) => !IsAborted && Create is { SentAt: > 0, Outcome: not CommandOutcome.NotApplied }
        && Create.SentAt <= to && !(IsCertain && End.Outcome == CommandOutcome.Done && End.RepliedAt < from);
}

/// <summary>What some clients did with one key, which nobody had used before. It is judged by Redis's rule for WATCH.</summary>
internal sealed class ClaimRound
{
    public const string AbortRule = "EXEC fails if a watched key was created";
    public const string CommitRule = "EXEC succeeds if a watched key stayed absent";

    public List<WatchedTransaction> Transactions { get; } = [];

    public List<KeyLife> Lives { get; } = [];

    /// <summary>A transaction that committed although the key was created after its WATCH; null if there is none.</summary>
    public string? FindMissedCreation() => Transactions
        .Where(static transaction => transaction.IsCommitted)
        .SelectMany(transaction => Lives
            .Where(life => life.IsCertain && life.Create != transaction.Exec)
            .Where(life => IsBetween(life, transaction) || IsRival(life, transaction))
            .Select(life => $"{transaction.Watch}, then {transaction.Exec}, in spite of {life.Create}"))
        .FirstOrDefault();

    /// <summary>A transaction that aborted although the key never existed while it was watched; null if there is none.</summary>
    /// <param name="handOverTimes">When slots moved. A partition's absence marks don't survive that.</param>
    public string? FindSpuriousAbort(IReadOnlyList<long> handOverTimes) => Transactions
        .Where(one => !handOverTimes.Any(time => time >= one.Watch.SentAt && time <= one.Exec.RepliedAt))
        .Where(one => one.IsAborted && !Lives.Exists(life => life.MayOverlap(one.Watch.SentAt, one.Exec.RepliedAt)))
        .Select(static one => $"{one.Watch}, then {one.Exec}")
        .FirstOrDefault();

    private static bool IsBetween(KeyLife life, WatchedTransaction transaction) =>
        transaction.Watch.RepliedAt < life.Create.SentAt && life.Create.RepliedAt < transaction.Exec.SentAt;

    // Of two transactions that both watch the key and then create it, the second must abort, whichever that is.
    private bool IsRival(KeyLife life, WatchedTransaction transaction) => Lives.Exists(own => own.Create == transaction.Exec)
        && Transactions.Find(other => other.Exec == life.Create) is { } rival
        && rival.Watch.RepliedAt < transaction.Exec.SentAt && transaction.Watch.RepliedAt < rival.Exec.SentAt;
}
