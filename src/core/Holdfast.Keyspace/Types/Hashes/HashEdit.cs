using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// A hash, whose fields may have deadlines (docs/adr/0061). A field whose deadline has passed stays in <see cref="CollectionEdit.Items"/>
/// until it is removed or overwritten, so commands must use the members of this class to read it.
/// </summary>
internal sealed class HashEdit : MapEdit
{
    private readonly BlockTree _deadlines = new();
    private byte[] _entry = [];
    private ulong _timeMs;
    private long[]? _dueIndexes;
    private long _expiredFields;

    /// <inheritdoc/>
    public override unsafe CollectionHead Head => base.Head with { Members = _deadlines.Root.Address };

    /// <inheritdoc/>
    public override FieldTimes FieldTimes => Deadlines.TimesOf(Count);

    /// <summary>How many fields have not expired.</summary>
    public long LiveCount => HasDeadlines ? Count - Deadlines.CountDue(_timeMs) : Count;

    /// <inheritdoc/>
    protected override bool KeepsOrder => IsCompact;

    private bool HasDeadlines => _deadlines.Count > 0;

    private bool HasDueFields => HasDeadlines && IsDue(FieldDeadlines.DeadlineIn(_deadlines[0]));

    private FieldDeadlines Deadlines => new(_deadlines.Root);

    /// <inheritdoc/>
    public override bool TryGet(ReadOnlySpan<byte> field, out ReadOnlySpan<byte> value)
    {
        bool found = base.TryGet(field, out value) && !HasExpired(field);
        value = found ? value : default;
        return found;
    }

    /// <inheritdoc/>
    public override bool Contains(ReadOnlySpan<byte> field) => base.Contains(field) && !HasExpired(field);

    /// <summary>Whether a field is still stored although its deadline has passed.</summary>
    public bool HasExpired(ReadOnlySpan<byte> field) => HasDueFields && IsDue(DeadlineOf(field));

    /// <summary>A field's deadline; zero if it has none.</summary>
    public ulong DeadlineOf(ReadOnlySpan<byte> field)
    {
        if (!HasDeadlines)
        {
            return 0;
        }

        Meter.Add(WorkMeter.TreeSteps);
        return Deadlines.DeadlineOf(NameOf(field));
    }

    /// <summary>Sets a field's value and removes its deadline. True if the field is new.</summary>
    public override bool Put(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value = default)
    {
        ulong deadlineMs = DeadlineOf(field);
        if (IsDue(deadlineMs))
        {
            Drop(field, EditStep.Expire);
            Notify(KeyEvent.HExpired);
        }
        else
        {
            Reschedule(field, deadlineMs, nextMs: 0);
        }

        return base.Put(field, value);
    }

    /// <summary>Sets a field's value and keeps its deadline.</summary>
    public void Update(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value)
    {
        ulong deadlineMs = DeadlineOf(field);
        if (deadlineMs == 0 || IsDue(deadlineMs))
        {
            Put(field, value);
            return;
        }

        base.Put(field, value);
        Tell(EditItem.OfDeadline(field, deadlineMs, DeadlineCause.Kept));
    }

    /// <summary>Removes a field. False if it is absent or has expired.</summary>
    public override bool Remove(ReadOnlySpan<byte> field) => !HasExpired(field) && Drop(field, EditStep.Take);

    /// <summary>Removes a field that was given a deadline in the past. As in Redis, it is deleted, but counts as expired.</summary>
    public void RemoveAsExpired(ReadOnlySpan<byte> field) => _expiredFields += Remove(field) ? 1 : 0;

    /// <summary>Sets the deadline of a field, if that is stored. Zero removes the deadline.</summary>
    public void SetDeadline(ReadOnlySpan<byte> field, ulong deadlineMs, DeadlineCause cause = DeadlineCause.Changed)
    {
        if (!base.TryGet(field, out ReadOnlySpan<byte> value))
        {
            return;
        }

        Touch();
        Tell(deadlineMs == 0 ? new EditItem { Step = EditStep.Persist, Name = field, Value = value }
            : EditItem.OfDeadline(field, deadlineMs, cause, value));
        BecomeLarge();
        Reschedule(field, DeadlineOf(field), deadlineMs);
    }

    /// <summary>Applies a step of an <see cref="EditLog"/> that is about deadlines or removes a field, whatever the time is.</summary>
    public void Replay(in EditItem step)
    {
        if (step.Step is EditStep.Take or EditStep.Expire)
        {
            Drop(step.Name, step.Step);
            return;
        }

        // The field may have expired here under its previous deadline, as it does while an old backup is restored.
        if ((step.Step == EditStep.Persist || step.Cause == DeadlineCause.Changed) && !base.Contains(step.Name))
        {
            base.Put(step.Name, step.Value);
        }

        SetDeadline(step.Name, step.DeadlineMs, step.Cause);
    }

    /// <summary>See <see cref="Function.ShiftFieldDeadlines"/>.</summary>
    public int ShiftDeadlines(FieldDeadlineShift shift)
    {
        const int MaxFields = 2_000;
        const int BytesPerField = 256;
        int moved = 0;

        // Each step in the change history repeats the field's value.
        for (long left = (long)Math.Min(shift.MaxFields, MaxFields) * BytesPerField; left > 0 && HasDeadlines; moved++)
        {
            long index = Deadlines.CountDue(Math.Max(shift.ByMs, _timeMs));
            if (index >= _deadlines.Count / 2 || FieldDeadlines.DeadlineIn(_deadlines[index]) - shift.ByMs >= shift.LimitMs)
            {
                break;
            }

            byte[] item = _deadlines[index].ToArray();
            ReadOnlySpan<byte> field = item.AsSpan(FieldDeadlines.DeadlineSize);
            base.TryGet(field, out ReadOnlySpan<byte> value);
            left -= Math.Max(BytesPerField, item.Length + value.Length);
            SetDeadline(field, FieldDeadlines.DeadlineIn(item) - shift.ByMs);
        }

        return moved;
    }

    /// <summary>Removes expired fields, the earliest first, until either budget is used up.</summary>
    public void RemoveExpired(ref long fields, ref long bytes)
    {
        for (; fields > 0 && bytes > 0 && HasDueFields; fields--)
        {
            long before = Bytes;
            Drop(_deadlines[0][FieldDeadlines.DeadlineSize..].ToArray(), EditStep.Expire);
            bytes -= before - Bytes;
        }
    }

    /// <summary>As <see cref="MapEdit.FieldAt"/>, for an index below <see cref="LiveCount"/>. The hash must be unchanged.</summary>
    public ReadOnlySpan<byte> LiveFieldAt(long index, out ReadOnlySpan<byte> value)
    {
        // Finds how many expired fields come before it.
        long[] due = _dueIndexes ??= HasDueFields ? FindDue() : [];
        int low = 0;
        for (int high = due.Length; low < high;)
        {
            int middle = (low + high) >>> 1;
            (low, high) = due[middle] - middle <= index ? (middle + 1, high) : (low, middle);
        }

        return FieldAt(index + low, out value);
    }

    /// <summary>Adds an item of the second tree after the others, as a snapshot has them.</summary>
    public void LoadDeadline(ReadOnlySpan<byte> item)
    {
        _deadlines.Insert(_deadlines.Count, item);
        Weigh(item, isAdded: true);
    }

    /// <inheritdoc/>
    public override void End(bool isStored)
    {
        if (HasOwnItems(isStored))
        {
            _deadlines.Clear();
        }

        if (isStored && _expiredFields > 0)
        {
            Expired.CountFields(_expiredFields);
        }

        (_dueIndexes, _expiredFields) = (null, 0);
        base.End(isStored);
    }

    /// <inheritdoc/>
    protected override unsafe void OpenMembers(in CollectionHead head)
    {
        var root = new Block(head.Members);
        _deadlines.Open(Blocks, root, new FieldDeadlines(root).ItemCount);
        _timeMs = root.IsNone ? 0 : ReadGroupTime();
    }

    private bool IsDue(ulong deadlineMs) => deadlineMs != 0 && deadlineMs <= _timeMs;

    private bool Drop(ReadOnlySpan<byte> field, EditStep step)
    {
        Reschedule(field, DeadlineOf(field), nextMs: 0);
        long index = Find(NameOf(field), out bool found);
        if (found)
        {
            RemoveAt([index], step);
            _expiredFields += step == EditStep.Expire ? 1 : 0;
        }

        return found;
    }

    private void Reschedule(ReadOnlySpan<byte> field, ulong presentMs, ulong nextMs)
    {
        if (presentMs == nextMs)
        {
            return;
        }

        Touch();
        bool keptOrder = KeepsOrder;
        Index(field, presentMs, isAdded: false);
        Index(field, nextMs, isAdded: true);
        SortIfOutgrown(keptOrder);
    }

    private void Index(ReadOnlySpan<byte> field, ulong deadlineMs, bool isAdded)
    {
        if (deadlineMs == 0)
        {
            return;
        }

        ReadOnlySpan<byte> name = NameOf(field);
        int size = 1 + name.Length + FieldDeadlines.DeadlineSize;
        _entry = _entry.Length < size ? new byte[size] : _entry;
        Index(FieldDeadlines.WriteByTime(deadlineMs, field, _entry), isAdded);
        Index(FieldDeadlines.WriteByField(deadlineMs, name, _entry), isAdded);
    }

    private void Index(ReadOnlySpan<byte> item, bool isAdded)
    {
        Meter.Add(WorkMeter.TreeSteps);
        long index = _deadlines.Find(item, isBeginning: false, out _);
        if (isAdded)
        {
            _deadlines.Insert(index, item);
        }
        else
        {
            _deadlines.RemoveRange(index, 1);
        }

        Weigh(item, isAdded);
    }

    private long[] FindDue()
    {
        long[] indexes = new long[Count - LiveCount];
        for (ItemCursor due = _deadlines.From(0); due.MoveNext() && due.Index < indexes.Length;)
        {
            indexes[due.Index] = Find(NameOf(due.Current[FieldDeadlines.DeadlineSize..]), out _);
        }

        Array.Sort(indexes);
        return indexes;
    }
}
