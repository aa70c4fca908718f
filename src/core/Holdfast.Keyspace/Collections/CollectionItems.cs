using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The items of a record's collection, small or large.</summary>
internal static unsafe class CollectionItems
{
    /// <summary>Goes through all items.</summary>
    public static ItemCursor Of(Record record, long from = 0) => record.IsTree
        ? new ItemCursor(new Block(record.Collection.Items), record.Collection.Count, from, 1)
        : new ItemCursor(new Block(record.ValueAddress), new Block(record.ValueAddress).Count, from, 1);

    /// <summary>How many items there are.</summary>
    public static long CountOf(Record record) => record.IsTree ? record.Collection.Count : new Block(record.ValueAddress).Count;

    /// <summary>Whether the elements are within the default limits of Redis 7.0 for a listpack. Redis also counts removed ones.</summary>
    public static bool FitListpack(Record record, int maxEntries = 128)
    {
        const int MaxBytes = 64;
        bool fits = CountOf(record) <= maxEntries;
        for (ItemCursor items = Of(record); fits && items.MoveNext();)
        {
            ReadOnlySpan<byte> name = StoredTypes.Of(record.Type).Split(items.Current, out ReadOnlySpan<byte> value);
            fits = name.Length <= MaxBytes && value.Length <= MaxBytes;
        }

        return fits;
    }

    /// <summary>Writes an <see cref="EditLog"/> that builds the collection; false where that takes more than so many bytes, which are then not all.</summary>
    public static bool Describe(Record record, ulong timeMs, int maxBytes, ArrayBufferWriter<byte> output, WorkMeter meter)
    {
        bool isWhole = Describe(record, timeMs, 0, maxBytes, atLeastOne: false, output, meter) is null;
        if (!isWhole)
        {
            EditLog.Add(new EditItem { Step = EditStep.Untold }, output);
        }

        return isWhole;
    }

    /// <summary>Writes the part of such a log that has the elements from one on, about so many bytes of them and at least one; gives the next element, or zero at the end.</summary>
    public static long DescribePart(Record record, ulong timeMs, long from, int maxBytes, ArrayBufferWriter<byte> output) =>
        Describe(record, timeMs, from, maxBytes, atLeastOne: true, output, meter: null) ?? 0;

    // Gives the first element that is left out; null when none is. Fields that have expired by the time are skipped.
    private static long? Describe(
        Record record, ulong timeMs, long from, int maxBytes, bool atLeastOne, ArrayBufferWriter<byte> output, WorkMeter? meter)
    {
        EditLog.Begin(record.Type, output);
        EditLog.Add(from == 0 ? new EditItem { Step = EditStep.Clear } : new EditItem { Step = EditStep.Resume, Index = from }, output);
        StoredType type = StoredTypes.Of(record.Type);
        EditStep step = type.BuildStep;
        Span<byte> buffer = stackalloc byte[sizeof(double)];
        ItemCursor cursor = Of(record, from);

        // Deadlines come last, so that a reader that doesn't know them still gets all fields of the part.
        ArrayBufferWriter<byte>? deadlines = record.HasFieldDeadlines ? new() : null;
        while (cursor.MoveNext())
        {
            ReadOnlySpan<byte> name = type.Split(cursor.Current, out ReadOnlySpan<byte> stored);
            ReadOnlySpan<byte> value = type.ValueInLog(cursor.Current, stored, buffer);
            if (type.EndOfDerived(record, name) is { } next)
            {
                cursor = Of(record, next);
                continue;
            }

            long bytes = (long)output.WrittenCount + (deadlines?.WrittenCount ?? 0) + name.Length + value.Length;
            if (bytes > maxBytes && !(atLeastOne && cursor.Index == from))
            {
                output.Write(deadlines is null ? default : deadlines.WrittenSpan);
                return cursor.Index;
            }

            meter?.Add(deadlines is null ? 2 : WorkMeter.TreeSteps);
            if (deadlines is not null && FieldDeadlines.Of(record).DeadlineOf(cursor.Current[..^value.Length]) is > 0 and var deadlineMs)
            {
                if (deadlineMs <= timeMs)
                {
                    // A part can't be suspended, so skipped fields count against its size.
                    maxBytes -= atLeastOne ? cursor.Current.Length : 0;
                    continue;
                }

                EditLog.Add(EditItem.OfDeadline(name, deadlineMs, DeadlineCause.Put), deadlines);
            }

            EditLog.Add(new EditItem { Step = step, Index = cursor.Index, Name = name, Value = value }, output);
        }

        output.Write(deadlines is null ? default : deadlines.WrittenSpan);
        if (record.IsTree)
        {
            EditLog.Add(new EditItem { Step = EditStep.Enlarge }, output);
        }

        return null;
    }
}
