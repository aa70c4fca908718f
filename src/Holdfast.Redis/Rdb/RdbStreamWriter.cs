using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Redis;

/// <summary>Writes a stream as Redis 7.0 does (<see cref="RdbType.Stream2"/>).</summary>
internal sealed class RdbStreamWriter
{
    // The defaults of stream-node-max-entries and stream-node-max-bytes.
    private const int EntriesOfNode = 100;
    private const int BytesOfNode = 4096;

    private readonly ArrayBufferWriter<byte> _nodes = new();
    private readonly ListPackWriter _pack = new();
    private readonly List<RdbEntry> _open = [];
    private readonly OrderedDictionary<byte[], Group> _groups = new(BytesComparer.Instance);
    private (StreamId Last, StreamId MaxDeleted, long Added) _counters;
    private StreamId _first;
    private ulong _length;
    private ulong _nodeCount;
    private int _openBytes;

    // A stream that is written in parts has the same number of entries in each node, because the number of nodes comes first.
    private int? _entriesPerNode;

    /// <summary>Writes the value that follows the type.</summary>
    /// <param name="content">The stream as <see cref="Function.Describe"/> tells it.</param>
    /// <param name="output">Where it goes.</param>
    public static void Write(ReadOnlySpan<byte> content, IBufferWriter<byte> output)
    {
        var stream = new RdbStreamWriter();
        stream.Add(content);
        stream.CloseNode();
        WriteNumbers(output, stream._nodeCount);
        stream.End(output);
    }

    /// <summary>Starts a stream whose parts follow with <see cref="WritePart"/>, from the first one on.</summary>
    public static RdbStreamWriter Begin(ReadOnlySpan<byte> firstPart, long entries, IBufferWriter<byte> output)
    {
        long items = 0;
        for (var reader = new EditReader(firstPart); reader.TryRead(out _);)
        {
            items++;
        }

        int perNode = (int)Math.Clamp(BytesOfNode * items / firstPart.Length, 1, EntriesOfNode);
        WriteNumbers(output, (ulong)((entries + perNode - 1) / perNode));
        return new RdbStreamWriter { _entriesPerNode = perNode };
    }

    /// <summary>Writes the entries of a part. Groups and their pending entries are kept until <see cref="End"/>.</summary>
    public void WritePart(ReadOnlySpan<byte> part, IBufferWriter<byte> output)
    {
        Add(part);
        output.Write(_nodes.WrittenSpan);
        _nodes.ResetWrittenCount();
    }

    private void Add(ReadOnlySpan<byte> log)
    {
        for (var reader = new EditReader(log); reader.TryRead(out EditItem step);)
        {
            if (StreamItem.TryRead(step, out StreamItem item))
            {
                Add(item);
            }
        }
    }

    private void Add(in StreamItem item)
    {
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
                // The format of Redis 7.0 has no place for these.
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
    public void End(IBufferWriter<byte> output)
    {
        CloseNode();
        output.Write(_nodes.WrittenSpan);
        (StreamId last, StreamId deleted, long added) = _counters;
        WriteNumbers(output, _length, last.Ms, last.Sequence, _first.Ms, _first.Sequence, deleted.Ms, deleted.Sequence, (ulong)added, (ulong)_groups.Count);
        foreach ((byte[] name, Group group) in _groups)
        {
            RdbValueWriter.WriteString(name, output);
            group.Write(output);
        }
    }

    private static void WriteNumbers(IBufferWriter<byte> output, params ReadOnlySpan<ulong> numbers)
    {
        foreach (ulong number in numbers)
        {
            RdbValueWriter.WriteLength(number, output);
        }
    }

    private sealed class Group(StreamId delivered, long read)
    {
        private readonly List<(StreamId Id, ulong TimeMs, long Deliveries)> _pending = [];
        private readonly OrderedDictionary<byte[], (ulong SeenMs, List<StreamId> Owned)> _consumers = new(BytesComparer.Instance);

        /// <summary>Adds a consumer, or a pending entry.</summary>
        public void Add(in StreamItem item)
        {
            byte[] name = item.Consumer.ToArray();
            _consumers.TryAdd(name, (item.TimeMs, []));
            if (item.Part == StreamPart.Pending)
            {
                _pending.Add((item.Id, item.TimeMs, item.Count));
                _consumers[name].Owned.Add(item.Id);
            }
        }

        public void Write(IBufferWriter<byte> output)
        {
            WriteNumbers(output, delivered.Ms, delivered.Sequence, unchecked((ulong)read), (ulong)_pending.Count);
            foreach ((StreamId id, ulong timeMs, long deliveries) in _pending)
            {
                RdbStreamNode.WriteId(id, output);
                RdbValueWriter.WriteUInt64(timeMs, output);
                WriteNumbers(output, unchecked((ulong)deliveries));
            }

            WriteNumbers(output, (ulong)_consumers.Count);
            foreach ((byte[] name, (ulong seenMs, List<StreamId> owned)) in _consumers)
            {
                RdbValueWriter.WriteString(name, output);
                RdbValueWriter.WriteUInt64(seenMs, output);
                WriteNumbers(output, (ulong)owned.Count);
                owned.ForEach(id => RdbStreamNode.WriteId(id, output));
            }
        }
    }
}
