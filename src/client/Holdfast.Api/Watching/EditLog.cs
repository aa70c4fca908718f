using System.Buffers;
using System.Runtime.CompilerServices;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>A step of what was done to a collection. The numbers are on the wire and in snapshots: never change or reuse one.</summary>
public enum EditStep : byte
{
    /// <summary>An element was added to a list, before that of an index: <see cref="EditItem.Index"/>, <see cref="EditItem.Value"/>.</summary>
    Insert = 1,

    /// <summary>Elements were removed from an index on, of a sorted set in the order of scores: <see cref="EditItem.Index"/>, <see cref="EditItem.Count"/>.</summary>
    Remove = 2,

    /// <summary>A list's element became another: <see cref="EditItem.Index"/>, <see cref="EditItem.Value"/>.</summary>
    Set = 3,

    /// <summary>A field or an item of a stream has a value, a member is there, or has a score (an f64, little-endian): <see cref="EditItem.Name"/>, <see cref="EditItem.Value"/>.</summary>
    Put = 4,

    /// <summary>A field or member is gone, or an item of a stream with all that belongs to it: <see cref="EditItem.Name"/>.</summary>
    Take = 5,

    /// <summary>What the key had before is gone; what follows is all that it has.</summary>
    Clear = 6,

    /// <summary>More was done than is told.</summary>
    Untold = 7,

    /// <summary>It is stored as a large collection from here on, whatever becomes of it.</summary>
    Enlarge = 8,

    /// <summary>
    /// First in a log, of a collection that is told in parts: what follows are its elements from an index on, in the place of those that it has from there on: <see cref="EditItem.Index"/>.
    /// </summary>
    Resume = 9,

    /// <summary>A stream has an item that it didn't have (<see cref="StreamItem"/>): <see cref="EditItem.Name"/>, <see cref="EditItem.Value"/>.</summary>
    Add = 10,

    /// <summary>A stream's entries up to one are gone, and that one too: <see cref="EditItem.Name"/>.</summary>
    Trim = 11,

    /// <summary>
    /// A hash field has a deadline: <see cref="EditItem.Name"/>, <see cref="EditItem.DeadlineMs"/>, <see cref="EditItem.Cause"/>. A
    /// <see cref="Put"/> removes a field's deadline, unless this step follows it.
    /// </summary>
    Deadline = 12,

    /// <summary>A hash field's deadline was removed: <see cref="EditItem.Name"/>, and its unchanged <see cref="EditItem.Value"/>.</summary>
    Persist = 13,

    /// <summary>A hash field was removed because its deadline had passed: <see cref="EditItem.Name"/>.</summary>
    Expire = 14,
}

/// <summary>Why an <see cref="EditStep.Deadline"/> is in a log. The numbers are on the wire and in snapshots.</summary>
public enum DeadlineCause
{
    /// <summary>Only the deadline was set. The step has the field's value, so that it can be replayed after the old deadline.</summary>
    Changed = 0,

    /// <summary>The deadline belongs to an earlier put in the log.</summary>
    Put = 1,

    /// <summary>The put before it left the deadline unchanged, as HINCRBY does.</summary>
    Kept = 2,
}

/// <summary>The names of steps.</summary>
public static class EditStepNames
{
    /// <summary>What watches call it.</summary>
    public static string Word(this EditStep step) => step.ToString().ToLowerInvariant();
}

/// <summary>One step.</summary>
public readonly ref struct EditItem
{
    /// <summary>What was done.</summary>
    public EditStep Step { get; init; }

    /// <summary>The index of the first element concerned.</summary>
    public long Index { get; init; }

    /// <summary>How many elements went.</summary>
    public long Count { get; init; }

    /// <summary>The field or member.</summary>
    public ReadOnlySpan<byte> Name { get; init; }

    /// <summary>The element, value or score.</summary>
    public ReadOnlySpan<byte> Value { get; init; }

    /// <summary>When the field of an <see cref="EditStep.Deadline"/> expires, in ms since the Unix epoch. Stored as the index.</summary>
    public ulong DeadlineMs => (ulong)Index;

    /// <summary>The cause of an <see cref="EditStep.Deadline"/>. Stored as the count.</summary>
    public DeadlineCause Cause => (DeadlineCause)Count;

    /// <summary>An <see cref="EditStep.Deadline"/>. The value is kept only for <see cref="DeadlineCause.Changed"/>.</summary>
    public static EditItem OfDeadline(
        ReadOnlySpan<byte> field, ulong deadlineMs, DeadlineCause cause, ReadOnlySpan<byte> value = default) =>
        new()
        {
            Step = EditStep.Deadline,
            Name = field,
            Index = (long)deadlineMs,
            Count = (long)cause,
            Value = cause == DeadlineCause.Changed ? value : default,
        };
}

/// <summary>
/// What one command did to a collection, as a <see cref="ChangeItem"/> of the kind <see cref="ChangeKind.Edit"/> has it in the place of a value: the type (u8), then the
/// steps in their order, each its number (u8) and what it says. Numbers are varints, and bytes follow their length.
/// </summary>
public static class EditLog
{
    /// <summary>The most bytes of names and values that a log has for who asks for it in brief (<see cref="ChangeItem.AskForEditsInBrief"/>).</summary>
    public const int BriefBytes = 2048;

    /// <summary>Begins a log.</summary>
    public static void Begin(KeyType type, IBufferWriter<byte> output)
    {
        output.GetSpan(1)[0] = (byte)type;
        output.Advance(1);
    }

    /// <summary>Writes a log anew without what is beyond <see cref="BriefBytes"/>: then <see cref="EditStep.Untold"/> is its last step.</summary>
    public static void Shorten(ReadOnlySpan<byte> log, IBufferWriter<byte> output)
    {
        var reader = new EditReader(log);
        Begin(reader.Type, output);
        int left = BriefBytes;
        while (reader.TryRead(out EditItem item))
        {
            // A step without bytes takes some, too.
            left -= item.Name.Length + item.Value.Length + sizeof(int);
            Add(left < 0 ? new EditItem { Step = EditStep.Untold } : item, output);
            if (left < 0)
            {
                return;
            }
        }
    }

    /// <summary>The latest deadline that Redis accepts for a field, in ms since the Unix epoch.</summary>
    public const long MaxFieldDeadlineMs = (1L << 46) - 1;

    /// <summary>Whether a log has steps that need level 15.</summary>
    public static bool HasFieldExpiry(ReadOnlySpan<byte> log)
    {
        for (var reader = new EditReader(log); reader.Type == KeyType.Hash && reader.TryRead(out EditItem item);)
        {
            if (item.Step is EditStep.Deadline or EditStep.Persist or EditStep.Expire)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Rewrites a log for a reader that doesn't know field deadlines: an expired field appears as a removed one.</summary>
    public static void WithoutFieldExpiry(ReadOnlySpan<byte> log, IBufferWriter<byte> output)
    {
        var reader = new EditReader(log);
        Begin(reader.Type, output);
        while (reader.TryRead(out EditItem item))
        {
            if (item.Step is not (EditStep.Deadline or EditStep.Persist))
            {
                Add(item.Step == EditStep.Expire ? item with { Step = EditStep.Take } : item, output);
            }
        }
    }

    /// <summary>The most members that a log removes from a sorted set by rank; null if it has no such step.</summary>
    public static long? CountRankRemovals(ReadOnlySpan<byte> log)
    {
        long? count = null;
        for (var reader = new EditReader(log); reader.Type == KeyType.SortedSet && reader.TryRead(out EditItem step);)
        {
            count = step.Step == EditStep.Remove ? (count ?? 0) + Math.Clamp(step.Count, 0, int.MaxValue) : count;
        }

        return count;
    }

    /// <summary>A copy of a log whose field deadlines are converted by a function.</summary>
    public static byte[] WithFieldDeadlines(ReadOnlySpan<byte> log, Func<long, long> convert)
    {
        var output = new ArrayBufferWriter<byte>(log.Length);
        var reader = new EditReader(log);
        Begin(reader.Type, output);
        while (reader.TryRead(out EditItem item))
        {
            Add(item.Step == EditStep.Deadline ? item with { Index = convert(item.Index) } : item, output);
        }

        return output.WrittenSpan.ToArray();
    }

    /// <summary>Adds a step.</summary>
    public static void Add(in EditItem item, IBufferWriter<byte> output)
    {
        var writer = new ByteWriter(output.GetSpan(1 + (4 * ByteWriter.MaxVarintSize) + item.Name.Length + item.Value.Length));
        writer.Byte((byte)item.Step);
        if (HasIndex(item.Step))
        {
            writer.Varint((ulong)item.Index);
        }

        if (HasCount(item.Step))
        {
            writer.Varint((ulong)item.Count);
        }

        if (HasName(item.Step))
        {
            writer.Varint((uint)item.Name.Length);
            writer.Bytes(item.Name);
        }

        if (HasValue(item.Step))
        {
            writer.Varint((uint)item.Value.Length);
            writer.Bytes(item.Value);
        }

        output.Advance(writer.Written);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static bool HasIndex(EditStep step) =>
        step is EditStep.Insert or EditStep.Remove or EditStep.Set or EditStep.Resume or EditStep.Deadline;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static bool HasCount(EditStep step) => step is EditStep.Remove or EditStep.Deadline;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static bool HasName(EditStep step) =>
        step is EditStep.Put or EditStep.Take or EditStep.Add or EditStep.Trim or EditStep.Deadline or EditStep.Persist or EditStep.Expire;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static bool HasValue(EditStep step) =>
        step is EditStep.Insert or EditStep.Set or EditStep.Put or EditStep.Add or EditStep.Deadline or EditStep.Persist;
}

/// <summary>Reads an <see cref="EditLog"/>, in place.</summary>
public ref struct EditReader
{
    private ByteReader _reader;

    /// <summary>A reader of a log.</summary>
    public EditReader(ReadOnlySpan<byte> log)
    {
        _reader = new ByteReader(log);
        Type = (KeyType)_reader.Byte();
    }

    /// <summary>What the key holds.</summary>
    public KeyType Type { get; }

    /// <summary>Whether what was read is no log, or one of a later version.</summary>
    public bool Failed { get; private set; }

    /// <summary>The next step; false at the end.</summary>
    public bool TryRead(out EditItem item)
    {
        item = default;
        if (_reader.IsAtEnd || _reader.Failed || Failed)
        {
            return false;
        }

        var step = (EditStep)_reader.Byte();
        ulong index = EditLog.HasIndex(step) ? _reader.Varint() : 0;
        ulong count = EditLog.HasCount(step) ? _reader.Varint() : 0;
        ReadOnlySpan<byte> name = EditLog.HasName(step) ? _reader.Bytes(_reader.Varint()) : default;
        ReadOnlySpan<byte> value = EditLog.HasValue(step) ? _reader.Bytes(_reader.Varint()) : default;
        Failed = _reader.Failed || step is < EditStep.Insert or > EditStep.Expire;
        item = new EditItem { Step = step, Index = (long)index, Count = (long)count, Name = name, Value = value };
        return !Failed;
    }
}
