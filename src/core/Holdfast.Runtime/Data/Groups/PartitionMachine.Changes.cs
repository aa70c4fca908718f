using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Groups;

/// <content>Telling what changed.</content>
internal sealed partial class PartitionMachine
{
    /// <summary>The most bytes of history that one request looks at, so that it holds up nobody.</summary>
    private const long ScannedAtOnce = 1L << 20;

    private Revision _skipped;
    private Revision _begunWith;
    private bool _wasWatched;

    /// <summary>Whether somebody asked for changes since the last call.</summary>
    public bool TakeWasWatched()
    {
        bool wasWatched = _wasWatched;
        _wasWatched = false;
        return wasWatched;
    }

    /// <summary>Answers a request for changes from the history as it is, after a revision that may be later than the one it names.</summary>
    public Reply ReadChanges(in Request request, Revision after)
    {
        if (!this.Serves(request, slot: default))
        {
            return Replies.Moved(self, request.Id, partition);
        }

        var reply = new Reply { Id = request.Id, ServedBy = self, Partition = partition };
        ReadChanges(request, after, ref reply);
        return reply;
    }

    private void ReadChanges(in Request request, Revision after, ref Reply reply)
    {
        _wasWatched = true;
        reply.Revision = State.Revision;
        reply.Number = (long)State.Revision.Value;
        _page.ResetWrittenCount();
        if ((request.Flags & RequestFlags.FromNow) != RequestFlags.None)
        {
            foreach (BulkDeletion deletion in request.Value.SequenceEqual(BulkDeletion.Query) ? State.Deletions.Since(after.Value) : [])
            {
                deletion.Write(_page);
            }

            if (request.Value.SequenceEqual(HistoryUse.Query))
            {
                State.HistoryUse.Write(_page);
            }

            reply.Payload = _page.WrittenSpan;
            return;
        }

        var filter = StringFilter.Of(request.Value);
        var query = new ChangeQuery
        {
            MaxStringBytes = (int)Math.Min(filter.MaxValueBytes, MaxReadBytes),
            LastOnlyUntil = filter.LastOnlyUntil,
            After = after < _skipped ? _skipped : after,
            Prefix = request.Key,
            WithEvents = ChangeItem.RequestsCauses(request.Value),
            MaxBytes = Limits.PageBytes,
            MaxScannedBytes = ScannedAtOnce,
        };
        bool isBrief = request.Value.StartsWith(ChangeItem.AskForEditsInBrief);
        bool tellsEdits = isBrief || request.Value.StartsWith(ChangeItem.AskForEdits);
        var page = new ChangeWriter(this, request.Value.StartsWith(ChangeItem.AskForTransactions), tellsEdits, isBrief, ChangeItem.AsksForEvictions(request.Value))
        {
            WithFieldExpiry = ChangeItem.AsksForFieldExpiry(request.Value),
            WithCauses = query.WithEvents,
            WithTimes = ChangeItem.RequestsTimes(request.Value),
            WithSpaces = request.Collections is { WithSpaces: true },
            NeedsLongStrings = filter.MaxValueBytes > MaxReadBytes,
        };
        ChangesResult result = State.ReadChanges(query, ref page);
        bool mayLackMarkers = result.HasGap && State.SlotVersion > 0;
        if (page.TooLong != Revision.None)
        {
            // The page ends before that change, and the next request gets a gap that covers it.
            bool isFirst = page.EarlierBytes == 0;
            result = new ChangesResult(isFirst ? page.TooLong : new Revision(page.TooLong.Value - 1), More: true, HasGap: isFirst);
        }

        reply.Number = (long)result.Through.Value;
        reply.Flags = (result.More ? ReplyFlags.More : ReplyFlags.None) | (result.HasGap ? ReplyFlags.Gap : ReplyFlags.None);
        reply.Flags |= mayLackMarkers ? ReplyFlags.NotKept : ReplyFlags.None;
        reply.Payload = page.TooLong == Revision.None ? _page.WrittenSpan : _page.WrittenSpan[..page.EarlierBytes];
    }

    // The state does not know which partition it is.
    private TransactionId Complete(TransactionId transaction) =>
        transaction is { High: 0, IsNone: false } ? new TransactionId(partition.Value, transaction.Low) : transaction;

    private struct ChangeWriter(PartitionMachine machine, bool namesTransactions, bool tellsEdits, bool isBrief, bool marksEvictions)
        : IChangeVisitor
    {
        private Revision _current;

        public bool WithFieldExpiry { get; init; }

        public bool WithCauses { get; init; }

        public bool WithTimes { get; init; }

        public bool WithSpaces { get; init; }

        /// <summary>Whether the reader wants strings that exceed <see cref="MaxReadBytes"/>.</summary>
        public bool NeedsLongStrings { get; init; }

        /// <summary>The first change whose value is wanted but exceeds <see cref="MaxReadBytes"/>. Nothing is written after it.</summary>
        public Revision TooLong { get; private set; }

        /// <summary>The length of the page before the last visited revision.</summary>
        public int EarlierBytes { get; private set; }

        public void Visit(ChangeView change)
        {
            if (TooLong != Revision.None)
            {
                return;
            }

            if (change.Revision != _current)
            {
                (_current, EarlierBytes) = (change.Revision, machine._page.WrittenCount);
            }

            if ((change.Kind == ChangeKind.Edit && !tellsEdits) || (SpaceName.IsReserved(change.Key) && IsHidden(change)))
            {
                return;
            }

            ReadOnlySpan<byte> value = change.Kind == ChangeKind.Edit && change.Revision <= machine._begunWith ? change.Value[..1] : change.Value;
            if (change.Kind == ChangeKind.Edit && isBrief && value.Length > EditLog.BriefBytes)
            {
                machine._results.ResetWrittenCount();
                EditLog.Shorten(value, machine._results);
                value = machine._results.WrittenSpan;
            }

            if (value.Length > machine.MaxReadBytes || (change.LacksValue && NeedsLongStrings))
            {
                TooLong = change.Revision;
                return;
            }

            if (change.Kind == ChangeKind.Edit && !WithFieldExpiry && EditLog.HasFieldExpiry(value))
            {
                var plain = new ArrayBufferWriter<byte>(value.Length);
                EditLog.WithoutFieldExpiry(value, plain);
                value = plain.WrittenSpan;
            }

            new ChangeItem
            {
                Kind = change.Kind == ChangeKind.Evict ? ChangeKind.Delete : change.Kind,
                IsEvicted = change.Kind == ChangeKind.Evict && marksEvictions,
                LacksValue = change.LacksValue,
                Revision = change.Revision,
                DeadlineMs = change.DeadlineMs,
                TimeToLiveMs = WithTimes ? change.TimeMs : machine.TimeToLive(change.DeadlineMs),
                Cause = WithCauses ? change.Cause : default,
                Key = change.Key,
                Value = value,
                Transaction = namesTransactions ? machine.Complete(change.Transaction) : default,
            }.Write(machine._page);
        }

        // A space is only ever edited. A draft is also deleted, or expires.
        private readonly bool IsHidden(ChangeView change) =>
            SpaceDraft.IsKey(change.Key)
            || (!WithSpaces && change.Kind == ChangeKind.Edit && change.Value is [var type, ..] && ((KeyType)type).IsHidden());
    }
}
