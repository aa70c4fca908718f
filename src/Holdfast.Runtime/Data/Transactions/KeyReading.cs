using System.Buffers.Binary;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>The keys of what is carried out on copies, with what they were when they were read.</summary>
internal sealed class KeyReading
{
    // By their bytes, one to a character. Nothing is ever removed, so they stay in the order of the operations.
    private readonly Dictionary<string, ReadKey> _keys = [];

    /// <summary>The keys, each once.</summary>
    public IReadOnlyCollection<ReadKey> Keys => _keys.Values;

    /// <summary>The size of the replies so far.</summary>
    public long Bytes { get; set; }

    /// <summary>Whether all answers have come.</summary>
    public bool IsDone => _keys.Values.All(key => key.IsDone);

    /// <summary>Whether of each key both answers are about one state.</summary>
    public bool IsSound => _keys.Values.All(key => key.IsOfOneMoment);

    /// <summary>The keys that a batch names.</summary>
    public static KeyReading Of(in Request batch)
    {
        var reading = new KeyReading();
        var collector = new Collector(reading._keys);
        RequestNames.Visit(batch, ref collector);
        return reading;
    }

    /// <summary>A key that the batch names.</summary>
    public ReadKey Find(ReadOnlySpan<byte> name) => _keys[Encoding.Latin1.GetString(name)];

    private readonly struct Collector(Dictionary<string, ReadKey> keys) : INameVisitor
    {
        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => keys.TryAdd(Encoding.Latin1.GetString(name), new ReadKey(name.ToArray()));

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten)
        {
            // Nothing has to be read of what is deleted with all others.
        }
    }
}

/// <summary>One key as it was read: its value, and apart from that when it expires.</summary>
internal sealed class ReadKey(byte[] name)
{
    private Revision? _ofValue;
    private Revision? _ofDeadline;

    /// <summary>The key.</summary>
    public byte[] Name => name;

    /// <summary>Its value, where it was there, or an <see cref="EditLog"/> that builds its collection.</summary>
    public ReadOnlyMemory<byte> Value { get; private set; }

    /// <summary>What it holds.</summary>
    public KeyType Type { get; private set; }

    /// <summary>When it expires, in ms since the Unix epoch; zero when never.</summary>
    public ulong DeadlineMs { get; private set; }

    /// <summary>The time by which its partition let keys expire, in ms since the Unix epoch; zero when it did not say.</summary>
    public ulong PartitionMs { get; private set; }

    /// <summary>Its revision; none when it was absent.</summary>
    public Revision Revision => _ofValue ?? Revision.None;

    /// <summary>Its <see cref="AbsenceMark"/>; none if it has none.</summary>
    public Revision Mark { get; private set; }

    /// <summary>Whether a <see cref="ScratchRun"/> has relied on <see cref="Mark"/>.</summary>
    public bool IsMarkChecked { get; set; }

    /// <summary>Whether all answers have come.</summary>
    public bool IsDone => _ofValue is not null && _ofDeadline is not null;

    /// <summary>Whether both answers are about one state of the key.</summary>
    public bool IsOfOneMoment => _ofValue == _ofDeadline;

    /// <summary>The revision of its copy in a <see cref="ScratchRun"/>; none when it was absent.</summary>
    public Revision Copy { get; set; }

    /// <summary>Takes an answer.</summary>
    public void Take(Operation operation, in Reply reply)
    {
        Revision revision = (reply.Flags & ReplyFlags.Found) != ReplyFlags.None ? reply.Revision : Revision.None;
        if (operation == Operation.Get)
        {
            Value = reply.Payload.ToArray();
            _ofValue = revision;
        }
        else if (operation == Operation.Query)
        {
            var reader = new ResultReader(reply.Payload);
            _ofValue = revision;
            if (reader.TryRead(out ResultNode content) && content.Kind == ResultKind.Bytes)
            {
                Type = (KeyType)content.Bytes[0];
                Value = (Type == KeyType.String ? content.Bytes[1..] : content.Bytes).ToArray();
            }
        }
        else
        {
            DeadlineMs = (ulong)reply.Number;
            PartitionMs = BinaryPrimitives.TryReadUInt64LittleEndian(reply.Payload, out ulong timeMs) ? timeMs : 0;
            _ofDeadline = revision;
            Mark = revision == Revision.None ? reply.Revision : Revision.None;
        }
    }
}
