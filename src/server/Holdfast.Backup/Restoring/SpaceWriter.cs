using System.Buffers;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;

namespace Holdfast.Backup.Restoring;

/// <summary>Restores one space into a draft, and publishes that at the end.</summary>
internal sealed class SpaceWriter(ClusterCalls calls, TimeProvider clock, SpaceName space)
{
    private const int MaxBufferedBytes = 1 << 20;

    /// <summary>The draft must not expire while other keys are being restored.</summary>
    private static readonly TimeSpan MaxIdle = TimeSpan.FromMilliseconds(SpaceDraft.LifetimeMs / 10);

    private readonly SpaceDraft _draft = new(space, (ulong)Random.Shared.NextInt64());
    private readonly WriteSession _session = new(calls, clock);

    // The steps of consecutive changes form one log.
    private readonly ArrayBufferWriter<byte> _log = new();
    private bool _hasDraft;

    /// <summary>Whether it is time to <see cref="SendAsync"/>.</summary>
    public bool IsDue => _log.WrittenCount >= MaxBufferedBytes || (_hasDraft && _session.Idle > MaxIdle);

    /// <summary>Adds the next change of the space.</summary>
    public void Add(in ChangeItem change)
    {
        if (EditScopes.Of(change) == EditScope.Whole)
        {
            // Only the first step of a log can clear the draft.
            _log.ResetWrittenCount();
        }

        _log.Write(change.Value[(_log.WrittenCount == 0 ? 0 : 1)..]);
    }

    /// <summary>Sends what was added.</summary>
    public async Task SendAsync(CancellationToken cancellation)
    {
        foreach (byte[] part in EditCalls.Split(_log.WrittenCount > 0 ? _log.WrittenSpan : [(byte)KeyType.Space]))
        {
            await _session.CallAsync(SpaceAdminCalls.Load(_draft, isFirst: !_hasDraft, part), cancellation);
            _hasDraft = true;
        }

        _log.ResetWrittenCount();
    }

    /// <summary>Frees the draft after a failure, because it may fill the cluster's memory.</summary>
    public Task DiscardAsync(CancellationToken cancellation) =>
        calls.CallAsync(SpaceAdminCalls.Discard(_draft), cancellation);

    /// <summary>Replaces the space by the draft, to which everything was sent.</summary>
    /// <param name="replaces">Whether the space may be in use.</param>
    /// <param name="floor">A revision that the space must exceed; zero if there is none.</param>
    /// <param name="cancellation">Cancels it.</param>
    public async Task PublishAsync(bool replaces, long floor, CancellationToken cancellation)
    {
        try
        {
            SpaceReply<bool> published =
                await _session.CallAsync(SpaceAdminCalls.Publish(_draft, replaces, floor), cancellation);
            if (floor > 0 && published.Header.Revision > floor + 1)
            {
                // The draft was above the floor, so no revisions were skipped for the writes that the backup lacks.
                await _session.CallAsync(SpaceAdminCalls.Bump(space), cancellation);
            }
        }
        catch (BackupRefusedException refused) when (refused.Fault.Code == FaultCode.ConditionFailed)
        {
            throw new BackupRefusedException(new Fault(
                FaultCode.AlreadyExists, Outcome.Unknown,
                $"clients wrote to the etcd keyspace '{space}' during the restore, so it was not replaced; repeat with --replace"));
        }
    }
}
