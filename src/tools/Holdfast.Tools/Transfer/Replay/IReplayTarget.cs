using Holdfast.Redis;

namespace Holdfast.Transfer.Replay;

/// <summary>The outcome of a transaction.</summary>
/// <param name="Replies">The replies, which are empty if they were lost; null if the transaction was refused.</param>
/// <param name="RetryCount">After a refusal, how many of the first commands to try next.</param>
internal readonly record struct ReplayOutcome(IReadOnlyList<RedisReply>? Replies, int RetryCount = 0)
{
    /// <summary>The <see cref="ReplayCommand.Requires"/> that were absent, if the transaction was not sent for that reason.</summary>
    public IReadOnlyList<SourceKey>? Absent { get; init; }
}

/// <summary>A cluster that stores how far a replay is. Implementations retry after failures of nodes and connections.</summary>
internal interface IReplayTarget
{
    /// <summary>Applies commands exactly once, in one transaction with the position after them.</summary>
    /// <param name="commands">The commands; may be empty.</param>
    /// <param name="after">The position; null if a replay can't resume from there.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    Task<ReplayOutcome> ApplyAsync(IReadOnlyList<ReplayCommand> commands, ReplayPosition? after, CancellationToken cancellationToken);

    /// <summary>Runs commands outside a transaction, at least once.</summary>
    Task<IReadOnlyList<RedisReply>> CallAsync(int database, IReadOnlyList<byte[][]> commands, CancellationToken cancellationToken);

    /// <summary>Whether a key belongs to the replay itself.</summary>
    bool IsOwn(SourceKey key);

    /// <summary>Throws if the replay must stop at a command that failed. Otherwise the command's keys are left out.</summary>
    void CheckFailure(ReplayCommand command, string error);
}
