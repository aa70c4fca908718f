using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Redis;

/// <summary>
/// Writes a stream as Redis 7.0 does (<see cref="RdbType.Stream2"/>), or as Redis 8.8 does (<see cref="RdbType.Stream5"/>).
/// </summary>
internal sealed class RdbStreamWriter(RdbType type)
{
    // The defaults of stream-node-max-entries and stream-node-max-bytes.
    private const int EntriesOfNode = 100;
    private const int BytesOfNode = 4096;

    private readonly ArrayBufferWriter<byte> _nodes = new();
    private readonly ListPackWriter _pack = new();
    private readonly List<RdbEntry> _open = [];
    private readonly OrderedDictionary<byte[], Group> _groups = new(BytesComparer.Instance);
    private readonly RdbProducers? _producers = type == RdbType.Stream5 ? new() : null;
    private (StreamId Last, StreamId MaxDeleted, long Added) _counters;
    private StreamId _first;
    private ulong _length;
    private ulong _nodeCount;
    private int _openBytes;

    // A stream that is written in parts has the same number of entries in each node, because the number of nodes comes first.
    private int? _entriesPerNode;

    /// <summary>Whether only <see cref="RdbType.Stream5"/> can hold an item.</summary>
    public static bool NeedsNewFormat(in StreamItem item) =>
        item is { Part: StreamPart.Idempotency or StreamPart.Produced } or { Part: StreamPart.Pending, IsReleased: true };

    /// <summary>Writes the type and the value.</summary>
    /// <param name="type">The format.</param>
    /// <param name="content">The stream as <see cref="Function.Describe"/> tells it.</param>
    /// <param name="output">Where it goes.</param>
    public static void Write(RdbType type, ReadOnlySpan<byte> content, IBufferWriter<byte> output)
    {
        var stream = new RdbStreamWriter(type);
        stream.Add(content, MeteredWriter.MeterOf(output));
        stream.CloseNode();
        output.Write([(byte)type]);
        WriteNumbers(output, stream._nodeCount);
        stream.End(output);
    }

    /// <summary>Starts a stream whose parts follow with <see cref="WritePart"/>, from the first one on.</summary>
    public static RdbStreamWriter Begin(RdbType type, ReadOnlySpan<byte> firstPart, long entries, IBufferWriter<byte> output)
    {
        long items = 0;
        for (var reader = new EditReader(firstPart); reader.TryRead(out _);)
        {
            items++;
        }

        int perNode = (int)Math.Clamp(BytesOfNode * items / firstPart.Length, 1, EntriesOfNode);
        WriteNumbers(output, (ulong)((entries + perNode - 1) / perNode));
        return new RdbStreamWriter(type) { _entriesPerNode = perNode };
    }

    /// <summary>Writes the entries of a part. Groups and their pending entries are kept until <see cref="End"/>.</summary>
    public void WritePart(in PageItem part, IBufferWriter<byte> output)
    {
        Add(part.Value, meter: null);
        output.Write(_nodes.WrittenSpan);
        _nodes.ResetWrittenCount();
        if (part.Next == 0)
        {
            End(output);
        }
    }

    private void Add(ReadOnlySpan<byte> log, Action<long>? meter)
    {
        for (var reader = new EditReader(log); reader.TryRead(out EditItem step);)
        {
            meter?.Invoke(MeteredWriter.StepsFor(step.Value.Length));
            if (StreamItem.TryRead(step, out StreamItem item))
            {
                Add(item);
            }
        }
    }

    private void Add(in StreamItem item)
    {
        if (_producers is null && NeedsNewFormat(item))
        {
            // The type was chosen by a leader of an older version, which doesn't look for these items.
            throw new FormatException("a long stream with idempotent producers or released entries needs Holdfast 0.5.0 on all nodes");
        }

        switch (item.Part)
        {
            case StreamPart.Entry:
                if (_open.Count == (_entriesPerNode ?? EntriesOfNode)
                    || (_entriesPerNode is null && _openBytes + item.Fields.Length > BytesOfNode))
                {
                    CloseNode();
                }

                _open.Add(new RdbEntry(item.Id, item.Fields.ToArray()));
                _openBytes += item.Fields.Length;
                _first = _length++ == 0 ? item.Id : _first;
                break;
            case StreamPart.Counters:
                _counters = (item.Id, item.MaxDeletedId, item.Count);
                break;
            case StreamPart.Group:
                _groups[item.Group.ToArray()] = new Group(item.Id, item.Count);
                break;
            case StreamPart.Idempotency or StreamPart.Produced:
                _producers!.Add(item);
                break;
            default:
                // A file that was written by hand may have imported members of no group.
                _groups.GetValueOrDefault(item.Group.ToArray())?.Add(item);
                break;
        }
    }

    private void CloseNode()
    {
        if (_open.Count > 0)
        {
            RdbStreamNode.Write(_open, _pack, _nodes);
            _open.Clear();
            (_openBytes, _nodeCount) = (0, _nodeCount + 1);
        }
    }

    /// <summary>Writes the remaining entries, the counters and the groups.</summary>
    private void End(IBufferWriter<byte> output)
    {
        CloseNode();
        output.Write(_nodes.WrittenSpan);
        (StreamId last, StreamId deleted, long added) = _counters;
        WriteNumbers(output, _length, last.Ms, last.Sequence, _first.Ms, _first.Sequence, deleted.Ms, deleted.Sequence, (ulong)added, (ulong)_groups.Count);
        foreach ((byte[] name, Group group) in _groups)
        {
            RdbValueWriter.WriteString(name, output);
            group.Write(output, isNewFormat: _producers is not null);
        }

        _producers?.Write(output);
    }

    /// <summary>Writes numbers without a sign.</summary>
    public static void WriteNumbers(IBufferWriter<byte> output, params ReadOnlySpan<ulong> numbers)
    {
        foreach (ulong number in numbers)
        {
            RdbValueWriter.WriteLength(number, output);
        }
    }

    private sealed class Group(StreamId delivered, long read)
    {
        private readonly List<Pending> _pending = [];
        private readonly OrderedDictionary<byte[], Consumer> _consumers = new(BytesComparer.Instance);

        /// <summary>Adds a consumer, or a pending entry.</summary>
        public void Add(in StreamItem item)
        {
            byte[] name = item.Consumer.ToArray();
            _consumers.TryAdd(name, new Consumer(item.TimeMs, item.ActiveMs, item.IsReleased, []));
            if (item.Part == StreamPart.Pending)
            {
                _pending.Add(new Pending(item.Id, item.TimeMs, item.Count, item.IsReleased));
                _consumers[name].Owned.Add(_pending[^1]);
            }
        }

        /// <summary>The new format lists the released entries after the consumers.</summary>
        public void Write(IBufferWriter<byte> output, bool isNewFormat)
        {
            WriteNumbers(output, delivered.Ms, delivered.Sequence, unchecked((ulong)read), (ulong)_pending.Count);
            foreach (Pending entry in _pending)
            {
                RdbStreamNode.WriteId(entry.Id, output);
                RdbValueWriter.WriteUInt64(entry.IsReleased ? 0 : entry.TimeMs, output);
                WriteNumbers(output, unchecked((ulong)entry.Deliveries));
            }

            KeyValuePair<byte[], Consumer>[] consumers = [.. _consumers.Where(consumer => !(isNewFormat && consumer.Value.IsPlaceholder))];
            WriteNumbers(output, (ulong)consumers.Length);
            foreach ((byte[] name, Consumer consumer) in consumers)
            {
                RdbValueWriter.WriteString(name, output);
                RdbValueWriter.WriteUInt64(consumer.SeenMs, output);
                if (isNewFormat)
                {
                    RdbValueWriter.WriteUInt64(unchecked((ulong)consumer.ActiveMs), output);
                }

                WriteIds([.. consumer.Owned.Where(static entry => !entry.IsReleased)], output);
            }

            if (isNewFormat)
            {
                WriteIds([.. _pending.Where(static entry => entry.IsReleased).OrderBy(static entry => entry.TimeMs)], output);
            }
        }

        private static void WriteIds(List<Pending> entries, IBufferWriter<byte> output)
        {
            WriteNumbers(output, (ulong)entries.Count);
            entries.ForEach(entry => RdbStreamNode.WriteId(entry.Id, output));
        }

        private readonly record struct Pending(StreamId Id, ulong TimeMs, long Deliveries, bool IsReleased);

        // A placeholder exists only to hold the released entries.
        private sealed record Consumer(ulong SeenMs, long ActiveMs, bool IsPlaceholder, List<Pending> Owned);
    }
}
