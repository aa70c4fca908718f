using Holdfast.Redis;
using Holdfast.Transfer.Eviction;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Following;

/// <summary>Applies changes to a cluster, and keeps the record of the migration with them.</summary>
internal sealed class ChangeApplier : IReplayTarget
{
    private const int MaxLeftOutNames = 20;

    private readonly FollowedCluster _cluster;
    private readonly SkipReport _skipReport;
    private readonly TimeProvider _clock;
    private readonly Replayer _replayer;
    private string _history = "";

    /// <summary>The state to return to after a command that takes several transactions.</summary>
    private MigrationState? _interrupted;

    public ChangeApplier(FollowedCluster cluster, Migration record, SkipReport skipReport, EvictionReport evictions, TimeProvider clock)
    {
        (_cluster, Record, _skipReport, Evictions, _clock) = (cluster, record, skipReport, evictions, clock);
        Guard = new EvictionGuard(this, evictions);
        _replayer = new Replayer(Guard, new PostponedDeadlines(record.LaterMs), skipReport, isPropagated: true, clock);
    }

    /// <summary>The record as it is now.</summary>
    public Migration Record { get; private set; }

    /// <summary>What the cluster has evicted.</summary>
    public EvictionReport Evictions { get; }

    /// <summary>It is on only after a copy that this process made while the cluster had an eviction policy.</summary>
    public EvictionGuard Guard { get; }

    /// <summary>Whether keys were evicted while the guard was off. Only a new copy can repair that.</summary>
    public bool HasUnguardedEvictions => !Guard.IsOn && Evictions.State is { } state && state.Total != Record.Evictions
        && (state.Total > 0 || Record.Evictions < 0);

    /// <summary>How many changes were applied.</summary>
    public long Applied { get; private set; }

    /// <summary>Changes the record alone.</summary>
    /// <exception cref="MigrationChangedException">Somebody else has changed it.</exception>
    public Task SetAsync(Func<Migration, Migration> change, CancellationToken cancellationToken) =>
        WriteAsync([], change, cancellationToken);

    /// <summary>Deletes all keys for a new copy.</summary>
    /// <exception cref="MigrationChangedException">Somebody else has changed the record.</exception>
    public async Task ClearAsync(CancellationToken cancellationToken)
    {
        _interrupted = null;
        _skipReport.Clear();
        ReplayCommand flush = new([CommandWords.Word("FLUSHALL")], 0);
        Guard.Begin();
        ReplayOutcome outcome = await WriteAsync(
            [flush],
            record => record with
            {
                State = MigrationState.Copying,
                SkipReport = null,
                Unstorable = null,
                HasMoreMissing = false,
                Evictions = Evictions.State?.Total ?? 0,
            },
            cancellationToken);
        if (outcome.Replies is null)
        {
            throw new TransferException($"can't start the copy, because the cluster refused FLUSHALL: {_cluster.Refusal}");
        }
    }

    /// <summary>Applies all that the other server did up to a position.</summary>
    /// <exception cref="MigrationChangedException">Somebody else applies its changes, or has started over.</exception>
    public async Task ApplyAsync(
        IReadOnlyList<ReplayCommand> commands, string history, ReplayPosition through, CancellationToken cancellationToken)
    {
        (_history, _replayer.Documents) = (history, Record.Documents);
        await _replayer.ApplyAsync(commands, through, cancellationToken);
        Applied += commands.Count;
    }

    /// <summary>Checks that the record is still this follower's, while there is nothing to apply.</summary>
    /// <exception cref="MigrationChangedException">Somebody else has changed it.</exception>
    public async Task LookAsync(CancellationToken cancellationToken)
    {
        Migration? now = await _cluster.ReadAsync(cancellationToken);
        if (now != Record)
        {
            throw new MigrationChangedException(now);
        }
    }

    /// <summary>Without a position the record says that a copy is in progress, so a follower that starts there copies everything.</summary>
    async Task<ReplayOutcome> IReplayTarget.ApplyAsync(
        IReadOnlyList<ReplayCommand> commands, ReplayPosition? after, CancellationToken cancellationToken)
    {
        MigrationState state = _interrupted ?? Record.State;
        ReplayOutcome outcome = await WriteAsync(
            commands,
            record => after is not { } position ? record with { State = MigrationState.Copying } : record with
            {
                State = state,
                Place = new ReplicationPosition(_history, position.Offset, position.Database).ToString(),
                AppliedAtMs = _clock.GetUtcNow().ToUnixTimeMilliseconds(),
            },
            cancellationToken);
        _interrupted = Record.State == state ? null : state;
        return outcome;
    }

    Task<IReadOnlyList<RedisReply>> IReplayTarget.CallAsync(int database, IReadOnlyList<byte[][]> commands,
        CancellationToken cancellationToken) =>
        _cluster.CallAsync(database, commands, cancellationToken);

    bool IReplayTarget.IsOwn(SourceKey key) => key == new SourceKey(0, Migration.Key) || key == new SourceKey(0, Migration.SwitchKey);

    void IReplayTarget.CheckFailure(ReplayCommand command, string error)
    {
        // All keys of the cluster are copies, so none is lost by leaving it out.
    }

    private async Task<ReplayOutcome> WriteAsync(
        IReadOnlyList<ReplayCommand> commands, Func<Migration, Migration> change, CancellationToken cancellationToken)
    {
        Migration next = change(Record);
        next = Evictions.State?.Total > next.Evictions ? next with { Evictions = -1 } : next;
        string names = string.Join(' ', (next.SkipReport?.Split(' ') ?? []).Union(_skipReport.Names).Take(MaxLeftOutNames));
        string? missing = _skipReport.Missing.ToText(_skipReport.Damaged);
        next = _skipReport.Missing.IsTruncated(missing, _skipReport.Damaged) ? next with { HasMoreMissing = true } : next;
        next = next with { Step = Record.Step + 1, Missing = missing, SkipReport = names.Length > 0 ? names : null };
        next = _skipReport.Unstorable is [_, ..] keys ? next with { Unstorable = string.Join('\n', keys) } : next;
        ReplayOutcome outcome = await _cluster.ApplyAsync(commands, next, cancellationToken);
        Record = outcome.Replies is null ? Record : next;
        return outcome;
    }
}
