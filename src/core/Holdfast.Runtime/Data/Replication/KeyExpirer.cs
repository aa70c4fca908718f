using System.Buffers;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Data.Replication;

/// <summary>
/// Expires keys in the partitions that are led here, by proposing entries that advance group time: at most once per tick, and only
/// after the previous ones were applied. The same entries delete the keys that a flush has left. A partition with nothing to remove writes
/// nothing.
/// </summary>
internal sealed class KeyExpirer(GroupSet groups, ClusterClock clock, SpaceUpkeep spaces, int waveKeys)
{
    /// <summary>Limits the work of one entry, so that it doesn't delay the entries behind it.</summary>
    private const uint MaxKeysPerEntry = 1_000;

    /// <summary>A flush deletes one wave of keys in so many ticks. That leaves the engine time for other requests.</summary>
    private const int TicksPerWave = 4;

    private const ulong MaxSleepMs = EngineClock.MaxSleepTicks * EngineOptions.TickMicros / 1_000;

    private readonly ArrayBufferWriter<byte> _command = new(32);
    private ulong _earliestMs = ulong.MaxValue;

    /// <summary>Whether a deadline that the last <see cref="Tick"/> saw is close, or the clock has jumped past it.</summary>
    public bool HasNearDeadline => _earliestMs <= clock.UnixMs + (2 * MaxSleepMs);

    /// <summary>Whether a deadline would pass while an idle engine sleeps.</summary>
    public bool IsDueSoon { get; private set; }

    public void Tick()
    {
        ulong nowMs = clock.UnixMs;
        IsDueSoon = false;
        _earliestMs = ulong.MaxValue;
        uint? flushShare = null;
        foreach (PartitionReplica replica in groups.Partitions)
        {
            if (!replica.IsSound)
            {
                continue;
            }

            clock.Stamped(replica.Machine.State.TimeMs);
            if (replica.Machine.State.HasSpaces())
            {
                _earliestMs = Math.Min(_earliestMs, spaces.Tick(replica));
                IsDueSoon |= _earliestMs <= nowMs + MaxSleepMs;
            }

            ulong deadlineMs = clock.IsSettled && replica.IsLeader ? replica.Machine.State.NextDeadlineMs : 0;
            if (replica.IsLeader && replica.Machine.State.IsFlushing)
            {
                (_earliestMs, IsDueSoon) = (Math.Min(_earliestMs, nowMs), true);
                ContinueFlush(replica, stampMs: deadlineMs > 0 && deadlineMs <= nowMs ? nowMs : 0, flushShare ??= ShareOfTick());
                continue;
            }

            if (deadlineMs == 0)
            {
                continue;
            }

            _earliestMs = Math.Min(_earliestMs, deadlineMs);
            IsDueSoon |= deadlineMs <= nowMs + MaxSleepMs;
            if (deadlineMs <= nowMs && replica.Locks.Drafts.StoppedMs is null)
            {
                KeyspaceState state = replica.Machine.State;
                Propose(replica, Command.Advance(nowMs, MaxKeysPerEntry), state.HasExpiryBacklog ? state.LimitShares : 1);
            }
        }
    }

    // The engine applies the entries of the partitions that it follows too, so all of them share the keys of a tick.
    private uint ShareOfTick() =>
        (uint)Math.Max(1, waveKeys / TicksPerWave / groups.Partitions.Count(static replica => replica.Machine.State.IsFlushing));

    private void ContinueFlush(PartitionReplica replica, ulong stampMs, uint keys)
    {
        if (Propose(replica, Command.Advance(stampMs, keys), entries: 1))
        {
            // Requests for the flushed keys must not time out meanwhile.
            groups.LongWork.Progress.Note();
        }
    }

    private bool Propose(PartitionReplica replica, in Command advance, int entries)
    {
        _command.ResetWrittenCount();
        CommandCodec.Encode(advance, _command);
        EntryId previous = replica.LastAdvance;
        replica.LastAdvance = groups.ProposeOnce(replica, previous, _command.WrittenSpan);
        bool isProposed = replica.LastAdvance != previous;
        while (isProposed && --entries > 0 && replica.Propose(_command.WrittenSpan, out EntryId entry) == ProposeResult.Accepted)
        {
            replica.LastAdvance = entry;
        }

        return isProposed;
    }
}
