using System.Buffers;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Groups;

/// <content>Reads of all keys, as they are now or were at an earlier moment.</content>
internal sealed partial class PartitionMachine
{
    /// <summary>So many keys of 4 KiB are a page. Longer keys may fill ten pages.</summary>
    private const int ScannedAtATime = Limits.PageBytes / Limits.MaxShortKeyBytes;

    /// <summary>A page of an earlier moment may have nothing but newer keys to look at: then it says where to go on.</summary>
    private const int MaxPassedOver = 10_000;

    /// <summary>What it costs to fetch a key from memory, in bytes that are copied.</summary>
    private const int CostOfKey = 512;

    /// <summary>The most keys of a database that a scan reads whole for each page.</summary>
    private const int MaxSparseKeys = 2048;

    private int _shown;

    /// <summary>What the last page took besides copying it, in bytes that are copied.</summary>
    public long PageWork { get; private set; }

    private void List(in Request request, ref Reply reply)
    {
        reply.Revision = RevisionOfRead(request);
        if (DatabaseProbes.IsProbe(request))
        {
            PageWork = 0;
            reply.Flags = RecentChanges.MayHaveChanged(State, request.Revision, request.Key) ? ReplyFlags.More : ReplyFlags.None;
            reply.TimeToLiveMs = State.TimeMs;
            return;
        }

        _page.ResetWrittenCount();
        bool keysOnly = request.Flags.HasFlag(RequestFlags.KeysOnly);
        int shownBytes = request.Revision == Revision.None ? int.MaxValue : (int)Math.Min(request.Revision.Value, Limits.MaxPreviewBytes);
        bool stringsOnly = !keysOnly && request.Collections is null;
        bool withElements = !keysOnly && request.Collections is { WithElements: true } && shownBytes == int.MaxValue;
        var query = new ListQuery
        {
            Start = request.Key,
            StartExclusive = request.Flags.HasFlag(RequestFlags.AfterStart),
            End = request.Value,
            Limit = request.Argument is > 0 and < int.MaxValue ? (int)request.Argument : int.MaxValue,
            MaxBytes = Limits.PageBytes,
            ShownBytes = shownBytes,
            KeysOnly = keysOnly,
            StringsOnly = stringsOnly,
            WithElements = withElements,
            WithSpaces = withElements && request.Collections is { WithSpaces: true },
            MaxSkipped = request.Cut.IsNone && !(stringsOnly && State.HasCollections) ? int.MaxValue : MaxPassedOver,
        };
        var page = new PageWriter(this, keysOnly, request)
        {
            ShownBytes = shownBytes,
            WithElements = withElements,
        };
        ListResult result;
        if (request.Cut.IsNone || Bugs.ShowsNowForMoments)
        {
            result = request.Writer == 0 ? State.List(query, ref page) : State.ListStored(query, ref page);
        }
        else if (State.Cuts.List(request.Cut, query, ref page, out result) is { } loss)
        {
            SayGone(loss, ref reply);
            return;
        }

        if (page.HasTooLongValue)
        {
            RefuseLength(ref reply);
            return;
        }

        if (page.MissesPart)
        {
            (reply.Fault, reply.Outcome) = (FaultCode.SnapshotGone, Outcome.NotApplied);
            reply.Payload =
                "the key changed while its elements were being read; read the key again from the start, or read from a snapshot"u8;
            return;
        }

        if (result.Count == 0 && result.More)
        {
            _page.Write(result.NextKey.Span);
        }

        PageWork = (result.Count + (result.NextKey.IsEmpty ? 0L : MaxPassedOver)) * CostOfKey;
        reply.Number = result.Count;

        // Backups add the times to live to this, to get the exact deadlines.
        reply.TimeToLiveMs = query.WithSpaces ? NowMs : 0;
        reply.Flags = result.More || page.HasMore ? ReplyFlags.More : ReplyFlags.None;
        reply.Payload = _page.WrittenSpan;
    }

    private void Count(in Request request, ref Reply reply)
    {
        int? database = request.Argument > 0 ? (int)request.Argument - 1 : null;
        if (request.Cut.IsNone)
        {
            reply.Number = database is { } now ? State.CountIn(now) : State.Count;
            reply.Revision = State.Revision;
            bool hasChanged = DatabaseProbes.IsProbe(request) && RecentChanges.MayHaveRemoved(State, request.Revision, database);
            reply.Flags = hasChanged ? ReplyFlags.More : ReplyFlags.None;
        }
        else if (State.Cuts.Count(request.Cut, out Revision revision, database) is { } count)
        {
            reply.Number = count;
            reply.Revision = revision;
        }
        else
        {
            SayGone(CutLoss.Unknown, ref reply);
        }
    }

    private Revision RevisionOfRead(in Request request) => request.Cut.IsNone ? State.Revision : Revision.None;

    private static void SayGone(CutLoss loss, ref Reply reply)
    {
        reply.Fault = FaultCode.SnapshotGone;
        reply.Outcome = Outcome.NotApplied;
        reply.Payload = loss == CutLoss.TooMuchChanged
            ? "the snapshot was dropped because too much of the partition changed during the read; read faster, or read a smaller range"u8
            : "the snapshot has expired, because it was unused for several minutes or the partition's leader changed; "u8
                + "start the read again"u8;
    }

    private void CountRange(in Request request, ref Reply reply)
    {
        _page.ResetWrittenCount();
        Invariant.Require(CountedKeys.TryRead(request.Value, out CountedKeys counted), "what a count asks for was read before");
        State.CountRange(request.Key, request.Flags.HasFlag(RequestFlags.AfterStart), counted, request.Argument).Write(_page);
        reply.Payload = _page.WrittenSpan;
    }

    /// <summary>Whether a request to list or scan keys doesn't continue an earlier page of this partition.</summary>
    public bool IsFirstPage(in Request request) => request.Operation == Operation.Scan
        ? (ulong)Math.Max(request.Argument, 0) <= ScanCursor.AtSlot(Slots.RangeFrom(default)?.First ?? default).Value
        : (request.Flags & RequestFlags.AfterStart) == RequestFlags.None && request.Collections is not { From: > 0 };

    private void Scan(in Request request, ref Reply reply)
    {
        PageWork = 0;
        reply.Revision = RevisionOfRead(request);
        _page.ResetWrittenCount();
        if (RangeFrom((ulong)Math.Max(request.Argument, 0)) is not { } slots)
        {
            return;
        }

        ScanCursor first = ScanCursor.AtSlot(slots.First);
        var from = new ScanCursor(Math.Max((ulong)Math.Max(request.Argument, 0), first.Value));
        ScanCursor end = ScanCursor.AfterSlot(slots.Last);
        if (from.Value < end.Value)
        {
            int database = (int)(request.Revision.Value >> 32) - 1;
            int wanted = (int)Math.Clamp((uint)request.Revision.Value, 1, 10_000);
            var page = new PageWriter(this, keysOnly: true, request) { Database = database };
            _shown = 0;

            // Those of a database may be few among many.
            int? sparse = request.Cut.IsNone && IsSparse(database, wanted) ? database : null;
            int left = database < 0 || sparse is not null ? wanted : MaxPassedOver / 2;
            do
            {
                int count = Math.Min(left, ScannedAtATime);
                if (request.Cut.IsNone)
                {
                    from = State.Scan(from, end, count, ref page, sparse);
                }
                else if (State.Cuts.Scan(request.Cut, from, end, count, ref page, out from) is { } loss)
                {
                    SayGone(loss, ref reply);
                    return;
                }

                PageWork += (sparse is null ? count : State.CountIn(database)) * CostOfKey;
                left -= ScannedAtATime;
            }
            while (left > 0 && _shown < wanted && from != ScanCursor.Zero && _page.WrittenCount < Limits.PageBytes);

            // A page stays within one range. The partition's next range follows it.
            reply.Number = (long)(from == ScanCursor.Zero && RangeFrom(end.Value) is { } next ? ScanCursor.AtSlot(next.First) : from).Value;
        }

        reply.Flags = reply.Number != 0 ? ReplyFlags.More : ReplyFlags.None;
        reply.Payload = _page.WrittenSpan;
    }

    // Whether it is faster to read all keys of a database than to pass over those of the others until a page is full.
    private bool IsSparse(int database, int wanted) => database is >= 0 and < KeyDatabase.Count && State.Count > ScannedAtATime
        && State.CountIn(database) is <= MaxSparseKeys and var keys && 2 * keys * keys < Math.Min(wanted, keys + 1) * State.Count;

    private SlotRange? RangeFrom(ulong cursor)
    {
        foreach (SlotRange range in Slots.Ranges)
        {
            if (cursor < ScanCursor.AfterSlot(range.Last).Value)
            {
                return range;
            }
        }

        return null;
    }

    private ref struct PageWriter(PartitionMachine machine, bool keysOnly, Request request) : IPairVisitor
    {
        private readonly CollectionsAsked? _collections = request.Collections;
        private readonly ReadOnlySpan<byte> _start = request.Key;
        private readonly ulong _timeMs = request.TimeMs;

        // Tools that list all keys take each marked one for a hash.
        private readonly bool _isOneKey = request.Argument == 1;
        private long _from = request.Collections?.From ?? 0;

        public int ShownBytes { get; init; } = int.MaxValue;

        public bool WithElements { get; init; }

        /// <summary>The numbered database whose keys are shown; negative: all.</summary>
        public int Database { get; init; } = -1;

        /// <summary>Whether the last collection or string has more parts.</summary>
        public bool HasMore { get; private set; }

        /// <summary>Whether a value exceeds <see cref="MaxReadBytes"/>. The page is then incomplete.</summary>
        public bool HasTooLongValue { get; private set; }

        /// <summary>Whether the page was to go on within a collection that isn't there any more as it was.</summary>
        public readonly bool MissesPart => WithElements && _from > 0;

        public void Visit(PairView pair)
        {
            if (Database >= 0 && KeyDatabase.Of(pair.Key) != Database)
            {
                return;
            }

            machine._shown++;
            var item = new PageItem
            {
                Key = pair.Key,
                Revision = pair.Entry.Revision,
                TimeToLiveMs = _timeMs == 0 ? machine.TimeToLive(pair.Entry.DeadlineMs) : TimeToLive(pair.Entry.EndMs, _timeMs),
            };
            if (pair.Entry.Type == KeyType.String && !keysOnly)
            {
                ReadString(pair, ref item);
            }
            else if (pair.Entry.Type != KeyType.String && _collections is not null)
            {
                (item.Type, item.Elements) = (pair.Entry.Type, pair.Entry.Elements);
                if (WithElements)
                {
                    Describe(pair, ref item);
                }
                else if (keysOnly && _collections.Value.WithElements && (_isOneKey || item.Type == KeyType.Hash)
                    && pair.Entry.NeedsNewerRdbType)
                {
                    item.Value = "\u0001"u8;
                }
            }

            PageItem shown = item.Preview(ShownBytes);
            HasTooLongValue |= shown.Value.Length > machine.MaxReadBytes;
            if (!HasTooLongValue)
            {
                shown.Write(machine._page);
            }
        }

        private void ReadString(PairView pair, ref PageItem item)
        {
            int length = pair.StringLength;
            (int from, int count) = (0, Math.Min(length, ShownBytes));
            item.Omitted = length - count;
            if (length > PageItem.StringPartBytes && WithElements && _collections!.Value.WithStringParts)
            {
                from = (int)Math.Min(TakeStart(pair), length);
                count = Math.Min(length - from, PageItem.StringPartBytes);
                HasMore = from + count < length;
                (item.Elements, item.Next) = (length, HasMore ? from + count : 0);
            }

            HasTooLongValue |= count > machine.MaxReadBytes;
            item.Value = HasTooLongValue ? default : pair.ReadString(from, count, machine._results);
        }

        // Where the request continues within a key, if that is still unchanged.
        private long TakeStart(scoped PairView pair)
        {
            long from = _from > 0 && pair.Key.SequenceEqual(_start) && pair.Entry.Revision == _collections!.Value.Of ? _from : 0;
            _from -= from;
            return from;
        }

        private void Describe(PairView pair, ref PageItem item)
        {
            machine._results.ResetWrittenCount();
            item.Next = pair.Entry.Describe(TakeStart(pair), Limits.PageBytes, machine._results);
            item.Value = machine._results.WrittenSpan;
            HasMore = item.Next > 0;
        }
    }
}
