using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Builds a history from the changes of a snapshot, and finds out whether they are what a history can be.</summary>
/// <remarks>A node with more memory may have written the snapshot, so changes that won't be kept are skipped, not loaded.</remarks>
internal sealed unsafe class HistoryLoader(ChangeHistory history, long maxBytes)
{
    /// <summary>So much more than is kept is loaded, because a kept change may continue the value of a slightly older one.</summary>
    private const long ExtraBytes = 1 << 20;

    // By the revision of its last change, each chain, or the length of its value if it was skipped.
    private readonly Dictionary<Revision, nint> _chains = [];
    private readonly Dictionary<Revision, int> _skippedChains = [];
    private HistorySums? _announced;
    private long _skippedCount;
    private long _skippedBytes;
    private ulong _lastTimeMs;
    private ChangeKind _lastKind;
    private bool _mayHaveDelta;
    private Change _change;
    private int _valueRead;

    // What is left of the value or delta of a skipped change; null if the last change was loaded.
    private int? _bytesToSkip;

    private long ReadCount => _skippedCount + history.Count;

    private long UnreadBytes => _announced!.Value.Bytes - _skippedBytes - history.Bytes;

    /// <summary>Takes the head of the history in a snapshot of a revision.</summary>
    public void ReadHead(HistorySums announced, Revision revision)
    {
        SnapshotFormatException.Require(
            _announced is null && announced is { Count: > 0, Bytes: > 0 } && announced.Floor < revision,
            "its history header is duplicated or invalid");
        _announced = announced;
        history.BeginAt(announced.Floor);
    }

    /// <summary>
    /// Takes what goes before a change's value; whether the rest of the value is to be fed. <paramref name="limit"/> has the revision and
    /// time that no change can be after.
    /// </summary>
    public bool Begin(in SnapshotChangeHead head, ReadOnlySpan<byte> key, in SnapshotBeginning limit)
    {
        if (head.Kind == ChangeKind.Slots && head.Revision > history.Last)
        {
            history.SkipBefore(head.Revision);
        }

        Check(head, limit);
        bool isLong = head.Base != Revision.None || ChangeHistory.HasLongKey(key)
            || (head.Kind is ChangeKind.Put or ChangeKind.Edit or ChangeKind.Events
                && ValueChain.IsLong(Record.HeadSize + key.Length + (int)head.ValueLength));
        (_lastTimeMs, _lastKind, _mayHaveDelta) = (head.TimeMs, head.Kind, isLong && head.Kind == ChangeKind.Put);
        (_valueRead, _bytesToSkip) = (0, null);
        if (UnreadBytes - ExtraBytes > maxBytes || head.Revision == history.Floor || _skippedChains.ContainsKey(head.Base))
        {
            Skip(head, key.Length, isLong);
            return _bytesToSkip > 0;
        }

        if (head.Base != Revision.None)
        {
            GoOn(head);
        }
        else if (isLong)
        {
            SnapshotFormatException.Require(head.Slot < Slot.Count, "it contains a change with an invalid slot");
            Record record = history.Chains.Records.Create(new Slot(head.Slot), key, (int)head.ValueLength);
            AddTo(history.Chains.NewOwner(record), head);
        }
        else
        {
            _change = history.LoadShort(head, key);
        }

        return _valueRead < head.ValueLength;
    }

    /// <summary>Takes the head of the last change's delta, whose bytes are fed like those of a value.</summary>
    public void BeginDelta(int length)
    {
        SnapshotFormatException.Require(_mayHaveDelta, "it contains a partial value that belongs to no change");
        SnapshotFormatException.Require(
            length is > 0 and <= KeyspaceOptions.MaxValueBytesLimit && length <= UnreadBytes
                && (_bytesToSkip is not null || _change.Chained.DeltaAt <= KeyspaceOptions.MaxValueBytesLimit),
            "it contains a partial value with an invalid length");
        (_mayHaveDelta, _valueRead) = (false, 0);
        if (_bytesToSkip is null)
        {
            history.AddDelta(length);
        }
        else
        {
            _bytesToSkip = length;
            _skippedBytes += DeltaLog.EntryHeadSize + length;
        }
    }

    /// <summary>Takes bytes of the value or the delta and moves past them. True at its end.</summary>
    public bool FeedValue(ref ReadOnlySpan<byte> chunk, out ReadOnlySpan<byte> taken)
    {
        if (_bytesToSkip is { } left)
        {
            taken = chunk[..Math.Min(chunk.Length, left)];
            chunk = chunk[taken.Length..];
            _bytesToSkip = left - taken.Length;
            return _bytesToSkip == 0;
        }

        Span<byte> rest = ValueToFill[_valueRead..];
        taken = chunk[..Math.Min(chunk.Length, rest.Length)];
        taken.CopyTo(rest);
        _valueRead += taken.Length;
        chunk = chunk[taken.Length..];
        bool isDone = taken.Length == rest.Length;
        SnapshotFormatException.Require(
            !isDone || ValueDelta.IsWellFormed(_change.Delta, _change.Fields.ValueLength), "it contains a malformed partial value");
        return isDone;
    }

    /// <summary>
    /// Ends the history of a snapshot of a revision: values that keys still have are shared with them, and no more is kept than the options
    /// allow.
    /// </summary>
    public void Complete(RecordTable keys, Revision revision)
    {
        if (_announced is not { } announced)
        {
            history.BeginAt(revision);
            return;
        }

        SnapshotFormatException.Require(
            history.Last == revision && ReadCount == announced.Count && UnreadBytes == 0,
            "its history does not match the history header");
        foreach ((Revision last, nint address) in _chains)
        {
            var chain = (ValueChain*)address;
            Record own = chain->Record;
            Record stored = keys.Find(keys.PlaceOf(own), own.Slot, own.Key);
            if (stored.IsNone || stored.Revision != last)
            {
                chain->Record = history.Chains.Records.Trim(own);
                continue;
            }

            SnapshotFormatException.Require(stored.ValueLength == chain->Length, "its history and its keys contradict each other");
            history.Chains.Restore(chain, stored);
        }

        history.TrimAll();
    }

    private Span<byte> ValueToFill
    {
        get
        {
            int length = _change.Fields.ValueLength;
            return !_change.Delta.IsEmpty ? _change.Delta
                : _change.IsLong ? _change.Chained.Chain->Record.Resize(length)
                : new Span<byte>(_change.Payload + _change.Fields.KeyLength, length);
        }
    }

    private void Check(in SnapshotChangeHead head, in SnapshotBeginning limit)
    {
        SnapshotFormatException.Require(_announced is not null && ReadCount < _announced.Value.Count,
            "it contains more changes than its header specifies");
        bool sharesRevision = head.Revision == history.Last && ReadCount > 0
            && (head.Kind == ChangeKind.Delete || _lastKind == ChangeKind.Events);
        SnapshotFormatException.Require(
            (head.Revision == history.Last.Next || sharesRevision) && head.Revision <= limit.Keys.Revision,
            "it contains a change whose revision is out of order");
        SnapshotFormatException.Require(
            head.TimeMs >= _lastTimeMs && head.TimeMs <= limit.TimeMs, "it contains a change whose time is out of order");
        bool hasKey = head.KeyLength is >= 1 and <= KeyspaceOptions.MaxKeyBytesLimit;
        bool isWellFormed = head.Kind switch
        {
            ChangeKind.Put => hasKey != (head.Base != Revision.None) && head.ValueLength <= KeyspaceOptions.MaxValueBytesLimit,
            ChangeKind.Edit or ChangeKind.Events =>
                hasKey && head.ValueLength is > 0 and <= KeyspaceOptions.MaxValueBytesLimit && head.Base == Revision.None,
            ChangeKind.Delete or ChangeKind.Expire or ChangeKind.Evict => hasKey && head is { ValueLength: 0, DeadlineMs: 0, Base.Value: 0 },
            ChangeKind.Flush => head is { KeyLength: 0, ValueLength: 0, DeadlineMs: 0, Base.Value: 0 },
            ChangeKind.Slots => limit.Rules.HasHandOvers
                && head is { KeyLength: 0, ValueLength: SlotMove.Size + sizeof(ulong), DeadlineMs: 0, Base.Value: 0 },
            _ => false,
        };
        isWellFormed &= limit.Rules.RecordsCauses || (head.Stamp == head.TimeMs && head.Kind != ChangeKind.Events);
        SnapshotFormatException.Require(isWellFormed, "it contains a malformed change");
        SnapshotFormatException.Require(
            head.Base != Revision.None || head.KeyLength + head.ValueLength <= UnreadBytes,
            "it contains a change that exceeds the declared history size");
    }

    /// <summary>Counts a change without storing it. A history has no holes, so the changes before it are dropped.</summary>
    private void Skip(in SnapshotChangeHead head, int keyLength, bool isLong)
    {
        foreach ((Revision last, nint chain) in _chains)
        {
            _skippedChains[last] = ((ValueChain*)chain)->Length;
        }

        _chains.Clear();
        int baseLength = 0;
        if (head.Base != Revision.None)
        {
            RequireBase(head, _skippedChains.Remove(head.Base, out baseLength) ? baseLength : null);
        }

        if (isLong && head.Kind == ChangeKind.Put)
        {
            _skippedChains[head.Revision] = (int)head.ValueLength;
        }

        _bytesToSkip = (int)head.ValueLength - baseLength;
        int payload = keyLength + _bytesToSkip.Value;
        _skippedCount += history.Count + 1;
        _skippedBytes += history.Bytes + (isLong ? Change.LongSize + payload : Change.SizeFor(payload));
        _skippedBytes += head.Transaction.IsNone ? 0 : TransactionId.Size;
        history.SkipTo(head.Revision);
        history.TrimAll();
    }

    private void RequireBase(in SnapshotChangeHead head, int? baseLength) => SnapshotFormatException.Require(
        baseLength is { } length && head.ValueLength >= length && head.ValueLength - length <= UnreadBytes,
        "it contains a change that refers to a missing value");

    // A change whose value begins with that of the one before in its chain.
    private void GoOn(in SnapshotChangeHead head)
    {
        bool isKnown = _chains.Remove(head.Base, out nint address);
        var chain = (ValueChain*)address;
        RequireBase(head, isKnown ? chain->Length : null);
        _valueRead = chain->Length;
        AddTo(chain, head);
    }

    private void AddTo(ValueChain* chain, in SnapshotChangeHead head)
    {
        _change = history.LoadLong(head, chain);
        if (head.Kind == ChangeKind.Put)
        {
            _chains.Add(head.Revision, (nint)chain);
        }
    }
}
