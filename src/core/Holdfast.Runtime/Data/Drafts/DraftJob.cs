using Holdfast.Api;
using Holdfast.Runtime.Data.Drafts.Copies;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>
/// A program of the engine itself. It runs like a script, but in a round of its own. A long one can pause inside a command, and runs to
/// its end once it has started.
/// </summary>
internal abstract class DraftJob : IKeyProgram
{
    /// <summary>The keys that it uses.</summary>
    public IReadOnlyList<byte[]> Keys { get; protected init; } = [];

    /// <summary>The time of its runs in ms since the Unix epoch; null for the current time.</summary>
    public ulong? TimeMs { get; protected init; }

    /// <summary>Whether it neither takes locks nor waits for those of drafts, because it may work for one of them.</summary>
    public bool TakesNoLocks { get; protected init; }

    /// <summary>The age of the transaction that commits it, if there is one.</summary>
    public TransactionAge? Age { get; init; }

    /// <summary>How many earlier jobs for the same request have had a conflict.</summary>
    public int EarlierAttempts { get; init; }

    /// <summary>If set, takes the commit instead of the round. It is called outside the runner's exception boundary.</summary>
    public Action<RoundCommit>? TakeCommit { get; init; }

    /// <summary>Whether its owner still needs it. After <see cref="TakeCommit"/>, its keys stay locked for that long.</summary>
    public Func<bool> IsWanted { get; init; } = static () => true;

    /// <inheritdoc/>
    public long Cost { get; private set; }

    /// <inheritdoc/>
    public abstract long ResultBytes { get; }

    /// <summary>Whether its caller has room for its result. It doesn't run until then.</summary>
    public virtual bool HasRoomForResult => true;

    /// <inheritdoc/>
    public void Run(IKeyCopies copies)
    {
        var workspace = (Workspace)copies;
        workspace.RunsJob = true;
        Run(workspace);
        Cost = workspace.Cost;
    }

    /// <summary>The round has committed the last run, or the outcome has a fault. Not called after <see cref="TakeCommit"/>.</summary>
    public abstract void End(in Reply outcome);

    /// <inheritdoc cref="IKeyProgram.Run"/>
    protected abstract void Run(Workspace workspace);
}
