using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// The time in which the leases of a space have their deadlines. It is paused while they can't be renewed, so a break extends all of
/// them at once. Grants, renewals and <see cref="SpaceAdvance"/> are its ticks, and the leader adds an empty renewal when a tick is due.
/// A tick that comes late therefore shows a break, whatever caused it. The constants are part of what the log means, and never change.
/// </summary>
public readonly record struct LeaseClock
{
    internal const int Size = SpaceNotes.NameSize + (2 * sizeof(long));

    // A break is measured to within half an interval. The interval is this fraction of the time until the first deadline.
    private const int TicksPerDeadline = 32;
    private const long MinIntervalMs = 200;
    private const long MaxIntervalMs = 5_000;

    /// <summary>How late a tick may be without a break.</summary>
    private const long SlackMs = 200;

    /// <summary>A tick that follows the last one sooner is not stored.</summary>
    private const long MinStepMs = 50;

    /// <summary>By how much it is behind the group time.</summary>
    internal long PausedMs { get; private init; }

    /// <summary>The group time of the last tick; zero before the first.</summary>
    private long TickMs { get; init; }

    /// <summary>How long after it the next tick is due; zero if the space has no leases.</summary>
    private long IntervalMs { get; init; }

    /// <summary>Returns when the first tick of a partition's spaces is due, or <see cref="long.MaxValue"/>.</summary>
    /// <param name="state">The partition.</param>
    /// <param name="nowMs">The leader's time.</param>
    /// <param name="commands">Takes the commands for all ticks that are due.</param>
    public static long FindDue(KeyspaceState state, long nowMs, List<byte[]>? commands = null)
    {
        long earliestMs = long.MaxValue;
        TreeCursor cursor = state.Table.Seek(SpaceName.Prefix, exclusive: false);
        for (; cursor.Current is { IsNone: false } record && record.Key.StartsWith(SpaceName.Prefix); cursor.MoveNext())
        {
            if (record.Type == KeyType.Space && SpaceName.IsKey(record.Key) && Of(SpaceView.Of(record)) is { IntervalMs: > 0 } clock)
            {
                earliestMs = Math.Min(earliestMs, clock.TickMs + clock.IntervalMs);
                if (clock.TickMs + clock.IntervalMs <= nowMs)
                {
                    commands?.Add(EncodeTick(record, nowMs));
                }
            }
        }

        return earliestMs;
    }

    internal static LeaseClock Of(SpaceView view)
    {
        if (!view.TryGetDue(rank: 0, out StoredLease first))
        {
            return default;
        }

        ReadOnlySpan<byte> note = view.NoteOf(SpaceNote.LeaseClock);
        long tickMs = note.IsEmpty ? 0 : SpaceItems.Number(note, SpaceNotes.NameSize);
        long pausedMs = note.IsEmpty ? 0 : SpaceItems.Number(note, SpaceNotes.NameSize + sizeof(long));
        long intervalMs = Math.Clamp((first.DeadlineMs + pausedMs - tickMs) / TicksPerDeadline, MinIntervalMs, MaxIntervalMs);
        return new LeaseClock { TickMs = tickMs, PausedMs = pausedMs, IntervalMs = intervalMs };
    }

    /// <summary>Advances the clock of a space that has leases or is about to get one, and returns its <see cref="PausedMs"/>.</summary>
    internal static long Tick(in CallContext call, SpaceEdit space)
    {
        (LeaseClock last, long nowMs) = (Of(space.View), (long)call.NowMs);
        if (!call.Rules.HasSpaceNotes || nowMs - last.TickMs < MinStepMs)
        {
            return last.PausedMs;
        }

        long pausedMs = call.Bugs.SkipsLeaseGrace ? 0
            : last.TickMs == 0 && space.View.TryGetDue(rank: 0, out StoredLease first) ? LeaseGrace.FirstPauseMs(first, nowMs)
            : last.PausedMsAt(nowMs);
        Store(space, nowMs, pausedMs);
        return pausedMs;
    }

    /// <summary>Sets the clock to the group time, for a space whose leases all start again.</summary>
    internal static void Reset(in CallContext call, SpaceEdit space)
    {
        space.RemoveNotes(space.View.AllOf(SpaceNote.LeaseClock));
        if (call.Rules.HasSpaceNotes && space.View.HasLeases)
        {
            Store(space, (long)call.NowMs, pausedMs: 0);
        }
    }

    /// <summary>What <see cref="PausedMs"/> would be after a tick. On average, a break starts halfway between two ticks.</summary>
    internal long PausedMsAt(long nowMs) =>
        TickMs > 0 && nowMs - TickMs > IntervalMs + SlackMs ? PausedMs + nowMs - TickMs - (IntervalMs / 2) : PausedMs;

    private static void Store(SpaceEdit space, long tickMs, long pausedMs) =>
        space.SetNote(SpaceNotes.Begin(SpaceNote.LeaseClock, stackalloc byte[Size]).Add(tickMs).Add(pausedMs).Written);

    private static byte[] EncodeTick(Record space, long nowMs)
    {
        byte[] slots = new byte[sizeof(ushort)];
        BinaryPrimitives.WriteUInt16LittleEndian(slots, space.Slot.Value);
        var command = new ArrayBufferWriter<byte>();
        Request renewal = SpaceCalls.Renew(SpaceName.OfKey(space.Key)!, []).ToRequest();
        CommandCodec.Encode(Command.Call(renewal.Value, slots) with { StampMs = (ulong)nowMs }, command);
        return command.WrittenSpan.ToArray();
    }
}
