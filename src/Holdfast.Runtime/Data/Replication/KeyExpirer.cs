using System.Buffers;
using Holdfast.Keyspace;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Data.Replication;

/// <summary>
/// Expires keys in the partitions that are led here, by proposing entries that advance group time: at most one per tick, and one
/// at a time. A partition without due deadlines writes nothing.
/// </summary>
internal sealed class KeyExpirer(GroupSet groups, ClusterClock clock, SpaceUpkeep spaces)
{
    /// <summary>Limits the work of one entry, so that it doesn't delay the entries behind it.</summary>
    private const uint MaxKeysPerEntry = 1_000;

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
            if (deadlineMs == 0)
            {
                continue;
            }

            _earliestMs = Math.Min(_earliestMs, deadlineMs);
            IsDueSoon |= deadlineMs <= nowMs + MaxSleepMs;
            if (deadlineMs <= nowMs)
            {
                _command.ResetWrittenCount();
                CommandCodec.Encode(Command.Advance(nowMs, MaxKeysPerEntry), _command);
                replica.LastAdvance = groups.ProposeOnce(replica, replica.LastAdvance, _command.WrittenSpan);
            }
        }
    }
}
