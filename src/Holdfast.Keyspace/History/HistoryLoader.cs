using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Builds a history from the changes of a snapshot, and finds out whether they are what a history can be.</summary>
internal sealed unsafe class HistoryLoader(ChangeHistory history)
{
    // By the revision of its last change, each chain.
    private readonly Dictionary<Revision, nint> _chains = [];
    private HistorySums? _announced;
    private ulong _lastTimeMs;
    private Change _change;
    private int _valueRead;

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
        Check(head, limit);
        _lastTimeMs = head.TimeMs;
        _valueRead = 0;
        if (head.Base != Revision.None)
        {
            GoOn(head);
        }
        else if (ChangeHistory.HasLongKey(key) || (head.Kind is ChangeKind.Put or ChangeKind.Edit or ChangeKind.Events
            && ValueChain.IsLong(Record.HeadSize + key.Length + (int)head.ValueLength)))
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
        SnapshotFormatException.Require(
            history.Count > 0 && _change.IsLong && _change.Fields.Kind == ChangeKind.Put && _change.Delta.IsEmpty,
            "it contains a partial value that belongs to no change");
        SnapshotFormatException.Require(
            length is > 0 and <= KeyspaceOptions.MaxValueBytesLimit && length <= _announced!.Value.Bytes - history.Bytes
                && _change.Chained.DeltaAt <= KeyspaceOptions.MaxValueBytesLimit,
            "it contains a partial value with an invalid length");
        history.AddDelta(length);
        _valueRead = 0;
    }

    /// <summary>Takes bytes of the value or the delta and moves past them. True at its end.</summary>
    public bool FeedValue(ref ReadOnlySpan<byte> chunk, out ReadOnlySpan<byte> taken)
    {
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
            history.Last == revision && history.Count == announced.Count && history.Bytes == announced.Bytes,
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
        SnapshotFormatException.Require(_announced is not null && history.Count < _announced.Value.Count,
            "it contains more changes than its header specifies");
        bool sharesRevision = head.Revision == history.Last && history.Count > 0
            && (head.Kind == ChangeKind.Delete || _change.Fields.Kind == ChangeKind.Events);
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
            _ => false,
        };
        isWellFormed &= limit.FeatureLevel >= FeatureLevels.KeyEvents || (head.Stamp == head.TimeMs && head.Kind != ChangeKind.Events);
        SnapshotFormatException.Require(isWellFormed, "it contains a malformed change");
        SnapshotFormatException.Require(
            head.Base != Revision.None || head.KeyLength + head.ValueLength <= _announced.Value.Bytes - history.Bytes,
            "it contains a change that exceeds the declared history size");
    }

    // A change whose value begins with that of the one before in its chain.
    private void GoOn(in SnapshotChangeHead head)
    {
        bool isKnown = _chains.Remove(head.Base, out nint address);
        var chain = (ValueChain*)address;
        SnapshotFormatException.Require(
            isKnown && head.ValueLength >= chain->Length && head.ValueLength - chain->Length <= _announced!.Value.Bytes - history.Bytes,
            "it contains a change that refers to a missing value");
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
