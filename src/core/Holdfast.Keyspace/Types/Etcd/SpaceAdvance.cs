using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>
/// The entry with which a leader ends due leases, compacts old history and frees compacted versions, a bounded amount at a time. All
/// that the leader decides is in the entry. The constants are part of what the log means, and never change.
/// </summary>
/// <param name="NowMs">The leader's time.</param>
/// <param name="ServingSinceMs">Since when the leader has been able to renew leases without a break, for <see cref="LeaseGrace"/>.</param>
/// <param name="HistoryMs">How long revisions stay readable; zero for ever.</param>
/// <param name="IsMemoryShort">
/// Whether to also free what the compacted revision replaced, as etcd always does. Its events then lack their previous values, but
/// deleting keys and compacting at that revision is enough to get below the memory limit.
/// </param>
public readonly record struct SpaceAdvance(long NowMs, long ServingSinceMs, long HistoryMs, bool IsMemoryShort)
{
    /// <summary>No further lease is started after this many leases and keys.</summary>
    private const int MaxLeaseWork = 500;

    private const long MaxSweptBytes = 4 << 20;

    /// <summary>Younger events are not swept, so that a compaction doesn't cancel the watches that are just about to read them.</summary>
    private const long MinEventAgeMs = 5_000;

    /// <summary>Compaction waits until the history is longer by this fraction, so that it doesn't follow every write.</summary>
    private const int HistorySlack = 10;

    /// <summary>Chooses the entry for the space with a key.</summary>
    public delegate SpaceAdvance Planner(ReadOnlySpan<byte> key, SpaceUsage usage);

    /// <summary>
    /// How much of the oldest history to free, however young it is. If <see cref="HistoryMs"/> is zero, only compacted history is freed.
    /// It needs <see cref="IsMemoryShort"/> and level 18.
    /// </summary>
    public long FreeBytes { get; init; }

    internal static FunctionImplementation Implementation { get; } = SpaceFunction.Of(Function.SpaceAdvance, Run, EffortOf);

    private bool FreesBySize => FreeBytes > 0 && HistoryMs > 0;

    /// <summary>When the next entry is due for any space of a partition; <see cref="long.MaxValue"/> if none ever is.</summary>
    /// <param name="state">The partition.</param>
    /// <param name="plan">Chooses the entry for each space.</param>
    /// <param name="advance">The entry that is due first.</param>
    /// <param name="slot">The slot of its space.</param>
    /// <param name="key">Its key, valid until the next change.</param>
    public static long FindDue(KeyspaceState state, Planner plan, out SpaceAdvance advance, out Slot slot, out ReadOnlySpan<byte> key)
    {
        long earliestMs = long.MaxValue;
        (advance, slot) = (default, default);
        key = default;
        TreeCursor cursor = state.Table.Seek(SpaceName.Prefix, exclusive: false);
        for (; cursor.Current is { IsNone: false } record && record.Key.StartsWith(SpaceName.Prefix); cursor.MoveNext())
        {
            if (record.Type == KeyType.Space && SpaceName.IsKey(record.Key) && plan(record.Key, SpaceUsage.Of(record)) is var planned
                && planned.DueMsOf(SpaceView.Of(record)) is var dueMs && dueMs < earliestMs)
            {
                (earliestMs, advance, slot) = (dueMs, planned, record.Slot);
                key = record.Key;
            }
        }

        return earliestMs;
    }

    /// <summary>Encodes the entry for a space.</summary>
    public void Encode(Slot slot, ReadOnlySpan<byte> key, IBufferWriter<byte> output)
    {
        var argument = new ArrayBufferWriter<byte>();
        var fields = new SpaceEncoder(argument);
        fields.Number(NowMs);
        fields.Number(ServingSinceMs);
        fields.Number(HistoryMs);
        fields.Flag(IsMemoryShort);
        if (FreeBytes > 0)
        {
            fields.Number(FreeBytes);
        }

        byte[] body = new byte[CallBody.HeaderBytes + CallBodyWriter.SizeOf(key) + CallBodyWriter.SizeOf(argument.WrittenSpan)];
        var writer = new CallBodyWriter(body, Function.SpaceAdvance, keys: 1, arguments: 2);
        writer.Add(key);
        writer.Add(argument.WrittenSpan);
        byte[] slots = new byte[sizeof(ushort)];
        BinaryPrimitives.WriteUInt16LittleEndian(slots, slot.Value);
        CommandCodec.Encode(Command.Call(body, slots) with { StampMs = (ulong)NowMs }, output);
    }

    private static SpaceAdvance? Decode(ReadOnlyMemory<byte> argument)
    {
        var input = new SpaceDecoder(argument);
        var advance = new SpaceAdvance(input.Number(), input.Number(), input.Number(), input.Flag());
        advance = input.IsComplete ? advance : advance with { FreeBytes = input.Number() };
        return input.IsComplete && advance is { NowMs: <= VersionId.MaxRevision, ServingSinceMs: >= 0, HistoryMs: >= 0, FreeBytes: >= 0 }
            && advance.ServingSinceMs <= advance.NowMs ? advance : null;
    }

    private static SpaceError Run(in CallContext call, SpaceEdit space, ReadOnlyMemory<byte> argument, SpaceOutput output)
    {
        if (Decode(argument) is not { } advance || (advance.FreeBytes > 0 && !call.Rules.HasBoundedSpaces))
        {
            return SpaceError.Malformed;
        }

        long pausedMs = space.View.HasLeases ? LeaseClock.Tick(call, space) : 0;
        for (long work = 0; work < MaxLeaseWork && advance.TryGetDue(space.View, rank: 0, pausedMs, out StoredLease lease); work++)
        {
            long graceEndMs = call.Rules.HasSpaceNotes ? 0 : LeaseGrace.EndMsOf(lease, advance.ServingSinceMs);
            if (call.Bugs.ProlongsLeasesForever)
            {
                space.SetLease(lease.RenewedAt(advance.NowMs - pausedMs));
            }
            else if (graceEndMs > advance.NowMs && !call.Bugs.SkipsLeaseGrace)
            {
                space.SetLease(lease with { DeadlineMs = graceEndMs });
            }
            else
            {
                work += space.Revoke(lease, (long)call.NowMs);
            }
        }

        if (advance.CompactionDueMsOf(space.View) <= advance.NowMs
            && space.View.RevisionAt(advance.NowMs - advance.HistoryMs) is > 0 and var revision)
        {
            Compact(call, space, revision);
        }

        if (advance.FreesBySize && advance.RevisionToFree(space.View) is var last && last > space.View.Head.Compacted)
        {
            Compact(call, space, last);
        }

        if (advance.SweepDueMsOf(space.View) <= advance.NowMs)
        {
            long throughMs = advance.FreeBytes > 0 ? long.MaxValue : advance.NowMs - MinEventAgeMs;
            space.Sweep(advance.SweepEndOf(space.View), MaxSweptBytes, throughMs);
        }

        return SpaceError.None;
    }

    private static void Compact(in CallContext call, SpaceEdit space, long revision)
    {
        if (call.Rules.HasSpaceNotes)
        {
            CompactedChanges.Keep(space);
        }

        space.Compact(revision);
    }

    private static long EffortOf(SpaceView view, ReadOnlyMemory<byte> argument)
    {
        long work = 0;
        SpaceAdvance advance = Decode(argument) ?? default;
        long pausedMs = LeaseClock.Of(view).PausedMs;
        for (long rank = 0; work < MaxLeaseWork && advance.TryGetDue(view, rank, pausedMs, out StoredLease lease); rank++)
        {
            work += 1 + view.KeysOf(lease.Id).Count;
        }

        // Leases in their grace period take little work, so a large one may follow those that were counted.
        return work >= MaxLeaseWork ? int.MaxValue : work;
    }

    // The revision through which one sweep frees enough, or as far as one sweep gets. Zero if all versions are swept.
    private long RevisionToFree(SpaceView view)
    {
        (long revision, long freed, long budget) = (0, 0, MaxSweptBytes);
        for (ItemCursor items = view.From(view.VersionsFrom(view.Head.Swept).Start); freed < FreeBytes && budget > 0 && items.MoveNext();)
        {
            var version = SpaceVersion.Read(items.Current);
            long bytes = view.TryGetPrevious(version, out SpaceEntry replaced) ? view.ItemOf(replaced).Length : 0;
            (revision, freed, budget) = (version.Id.Revision, freed + bytes, budget - bytes - SpaceEdit.VisitBytes);
        }

        return revision;
    }

    private bool TryGetDue(SpaceView view, long rank, long pausedMs, out StoredLease lease) =>
        view.TryGetDue(rank, out lease) && lease.DeadlineMs + pausedMs <= NowMs;

    // A sweep is never overdue, so that the leases of all spaces come first.
    private long DueMsOf(SpaceView view) => Math.Min(
        view.TryGetDue(rank: 0, out StoredLease lease) ? lease.DeadlineMs + LeaseClock.Of(view).PausedMs : long.MaxValue,
        Math.Min(CompactionDueMsOf(view), FreesBySize ? NowMs : Math.Max(SweepDueMsOf(view), NowMs)));

    private long CompactionDueMsOf(SpaceView view) =>
        HistoryMs is > 0 and < VersionId.MaxRevision / 2 && view.VersionsFrom(new VersionId(view.Head.Compacted + 1)) is { Count: > 0 } kept
            ? view.VersionAt(kept.Start).TimeMs + HistoryMs + (HistoryMs / HistorySlack)
            : long.MaxValue;

    private long SweepDueMsOf(SpaceView view) =>
        view.VersionsFrom(view.Head.Swept) is { Count: > 0 } left && view.VersionAt(left.Start) is var next
        && next.Id.IsBefore(SweepEndOf(view))
            ? FreeBytes > 0 ? NowMs : next.TimeMs + MinEventAgeMs
            : long.MaxValue;

    private VersionId SweepEndOf(SpaceView view) => new(view.Head.Compacted + (IsMemoryShort ? 1 : 0));
}
