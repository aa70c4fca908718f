using System.Buffers;
using Holdfast.Api;

namespace Holdfast.Json;

/// <summary>Converts between a document's text and the steps of an <see cref="EditLog"/> that builds it.</summary>
public static class DocumentLog
{
    /// <summary>Adds the steps that build a document in an empty key.</summary>
    /// <exception cref="DocumentException">The JSON is invalid.</exception>
    public static void Write(ReadOnlySpan<byte> json, IBufferWriter<byte> log, Action<long>? meter = null) =>
        new DocumentWriter(new LogWriter(log), Unlimited(meter)).PutRoot(JsonParser.Normalize(json, Unlimited(meter)));

    /// <summary>The text of the document that a log builds. The log must have the steps of all parts.</summary>
    /// <exception cref="DocumentException">The items don't form a document.</exception>
    public static byte[] ReadText(ReadOnlySpan<byte> log, Action<long>? meter = null)
    {
        var budget = new Budget(maxDocumentBytes: log.Length, long.MaxValue, meter);
        var document = new Document(new LoggedItems(log, budget), budget);
        return document.TextOf(document.Root);
    }

    /// <summary>The length of the text that a log of valid steps builds.</summary>
    public static long TextBytesOf(ReadOnlySpan<byte> log)
    {
        long bytes = 0;
        for (var reader = new EditReader(log); reader.TryRead(out EditItem step);)
        {
            if (step is { Step: EditStep.Put, Name: [ItemLayout.Head] })
            {
                bytes = DocumentWriter.TextBytesOf(ItemLayout.ReadHead(step.Value, out _, out long containerBytes)) + containerBytes;
            }
        }

        return bytes;
    }

    private static Budget Unlimited(Action<long>? meter) => new(Budget.Unlimited.MaxDocumentBytes, long.MaxValue, meter);

    private sealed class LogWriter(IBufferWriter<byte> log) : IItemWriter
    {
        private readonly ArrayBufferWriter<byte> _value = new();

        public void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, ReadOnlySpan<byte> rest = default)
        {
            _value.ResetWrittenCount();
            _value.Write(value);
            _value.Write(rest);
            EditLog.Add(new EditItem { Step = EditStep.Put, Name = key, Value = _value.WrittenSpan }, log);
        }

        public void Remove(ReadOnlySpan<byte> prefix) => EditLog.Add(new EditItem { Step = EditStep.Take, Name = prefix }, log);
    }

    private sealed class LoggedItems : IItemReader
    {
        private readonly ArrayBufferWriter<byte> _bytes;
        private readonly List<Range> _items = [];

        public LoggedItems(ReadOnlySpan<byte> log, Budget budget)
        {
            _bytes = new ArrayBufferWriter<byte>(log.Length);
            bool isSorted = true;
            for (var reader = new EditReader(log); reader.TryRead(out EditItem step);)
            {
                budget.CountCopy(step.Value.Length);
                if (step is { Step: EditStep.Put, Name: [not ItemLayout.Names, ..] })
                {
                    isSorted &= Count == 0 || this[Count - 1].SequenceCompareTo(step.Name) < 0;
                    int start = _bytes.WrittenCount;
                    _bytes.Write(step.Name);
                    _bytes.Write(step.Value);
                    _items.Add(start.._bytes.WrittenCount);
                }
            }

            if (!isSorted)
            {
                _items.Sort((left, right) => _bytes.WrittenSpan[left].SequenceCompareTo(_bytes.WrittenSpan[right]));
            }
        }

        public long Count => _items.Count;

        public ReadOnlySpan<byte> this[long index] => _bytes.WrittenSpan[_items[(int)index]];

        public long IndexOf(scoped ReadOnlySpan<byte> prefix, out bool found)
        {
            long low = 0;
            for (long high = Count; low < high;)
            {
                long middle = (low + high) / 2;
                (low, high) = this[middle].SequenceCompareTo(prefix) < 0 ? (middle + 1, high) : (low, middle);
            }

            found = low < Count && this[low].StartsWith(prefix);
            return low;
        }
    }
}
