using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Redis;

/// <summary>Reads a stream of Redis 5 to 8.8 in small pieces, so that a file's reader can stop after any of them.</summary>
/// <param name="type">How it is written.</param>
internal sealed class RdbStreamReader(RdbType type)
{
    private readonly HashSet<byte[]> _groups = new(BytesComparer.Instance);
    private readonly HashSet<byte[]> _consumers = new(BytesComparer.Instance);

    // A group's pending entries come before the consumers that own them.
    private readonly Dictionary<StreamId, (ulong TimeMs, long Deliveries)> _unowned = [];
    private Piece _next;
    private ulong _left;
    private ulong _groupsLeft;
    private ulong _consumersLeft;
    private byte[] _group = [];
    private byte[] _consumer = [];
    private StreamProgress _progress;
    private StreamId _first;
    private StreamId _last;
    private long _length;
    private bool _hasReturned;
    private ulong _returned;

    private enum Piece
    {
        NodeCount,
        Node,
        Counters,
        Group,
        Pending,
        ConsumerCount,
        Consumer,
        Owned,
        ReturnedCount,
        Producers,
        End,
    }

    /// <summary>Whether all of it was read.</summary>
    public bool IsDone => _next == Piece.End;

    /// <summary>Whether it was refused for a name above <see cref="StreamItem.MaxNameBytes"/>.</summary>
    public bool HasLongName { get; private set; }

    /// <summary>Whether an idempotent ID was left out, because it or its producer ID is too long.</summary>
    public bool HasLongProducer { get; private set; }

    /// <summary>Reads the next piece; false when it is damaged. When the reader fails for want of bytes, nothing has changed.</summary>
    public bool TryReadPiece(ref RdbReader reader, RdbContent content) => _next switch
    {
        Piece.NodeCount => ReadCount(ref reader, ref _left, Piece.Node),
        Piece.Node => ReadNode(ref reader, content),
        Piece.Counters => ReadCounters(ref reader, content),
        Piece.Group => ReadGroup(ref reader, content),
        Piece.Pending => ReadPending(ref reader),
        Piece.ConsumerCount => ReadCount(ref reader, ref _consumersLeft, Piece.Consumer),
        Piece.Consumer => ReadConsumer(ref reader, content),
        Piece.Owned => ReadOwned(ref reader, content),
        Piece.ReturnedCount => ReadReturned(ref reader),
        _ => ReadProducers(ref reader, content),
    };

    /// <summary>Ends a part after which entries follow with counters that fit it, so that the key is a sound stream if the rest never comes.</summary>
    public void EndPart(RdbContent content)
    {
        if (_next is Piece.Node or Piece.Counters)
        {
            content.AddForNow(new StreamItem { Part = StreamPart.Counters, Id = _last, Count = _length });
        }
    }

    private static StreamId ReadId(ref RdbReader reader) => new(reader.Length(), reader.Length());

    private static ulong ReadTime(ref RdbReader reader) => (ulong)Math.Max(0, reader.Int64());

    private bool ReadCount(ref RdbReader reader, ref ulong left, Piece next)
    {
        left = reader.Length();
        return reader.Failed || GoTo(next);
    }

    private bool ReadNode(ref RdbReader reader, RdbContent content)
    {
        ReadOnlySpan<byte> origin = reader.String();
        ReadOnlySpan<byte> packed = reader.String();
        if (reader.Failed)
        {
            return true;
        }

        _left--;
        return origin.Length == RdbStreamNode.IdBytes && RdbStreamNode.TryRead(RdbStreamNode.IdOf(origin), packed, entry => Add(entry, content)) && GoTo(Piece.Node);
    }

    private bool Add(RdbEntry entry, RdbContent content)
    {
        bool rises = entry.Id > _last;
        (_first, _last, _length) = (_length == 0 ? entry.Id : _first, entry.Id, _length + 1);
        return rises && content.Add(new StreamItem { Part = StreamPart.Entry, Id = entry.Id, Fields = entry.Fields });
    }

    private bool ReadCounters(ref RdbReader reader, RdbContent content)
    {
        ulong length = reader.Length();
        var counters = new StreamItem { Part = StreamPart.Counters, Id = ReadId(ref reader), Count = _length };
        if (type >= RdbType.Stream2)
        {
            // The first entry's ID.
            ReadId(ref reader);
            counters = counters with { MaxDeletedId = ReadId(ref reader), Count = Math.Max(_length, unchecked((long)reader.Length())) };
        }

        _progress = new StreamProgress(counters, _first, _length);
        _groupsLeft = reader.Length();
        return reader.Failed || (length == (ulong)_length && counters.Id >= _last && content.Add(counters) && GoTo(Piece.Group));
    }

    private bool ReadGroup(ref RdbReader reader, RdbContent content)
    {
        _group = reader.String().ToArray();
        StreamId delivered = ReadId(ref reader);
        var group = new StreamItem
        {
            Part = StreamPart.Group,
            Group = _group,
            Id = delivered,
            Count = type >= RdbType.Stream2 ? Math.Max(StreamItem.UnknownCount, unchecked((long)reader.Length())) : _progress.Estimate(delivered),
        };
        _left = reader.Length();
        if (reader.Failed)
        {
            return true;
        }

        _groupsLeft--;
        _consumers.Clear();
        _hasReturned = false;
        return IsNew(_group, _groups) && content.Add(group) && GoTo(Piece.Pending);
    }

    private bool ReadPending(ref RdbReader reader)
    {
        StreamId id = RdbStreamNode.IdOf(reader.Bytes(RdbStreamNode.IdBytes));
        (ulong, long) delivery = (ReadTime(ref reader), (long)Math.Min(reader.Length(), long.MaxValue));
        if (reader.Failed)
        {
            return true;
        }

        _left--;
        return _unowned.TryAdd(id, delivery) && GoTo(Piece.Pending);
    }

    private bool ReadConsumer(ref RdbReader reader, RdbContent content)
    {
        _consumer = reader.String().ToArray();
        ulong seenMs = ReadTime(ref reader);

        // Older formats lack the active time, and Redis then uses the seen time too.
        long activeMs = type >= RdbType.Stream3 ? Math.Max(StreamItem.NeverActive, reader.Int64()) : (long)seenMs;
        _left = reader.Length();
        if (reader.Failed)
        {
            return true;
        }

        _consumersLeft--;

        // In the format of Redis 7.0, released entries are written as those of a consumer without a name.
        var consumer =
            new StreamItem { Part = StreamPart.Consumer, Group = _group, Consumer = _consumer, TimeMs = seenMs, ActiveMs = activeMs };
        return IsNew(_consumer, _consumers) && (consumer.IsReleased || content.Add(consumer)) && GoTo(Piece.Owned);
    }

    private bool ReadOwned(ref RdbReader reader, RdbContent content)
    {
        StreamId id = RdbStreamNode.IdOf(reader.Bytes(RdbStreamNode.IdBytes));
        if (reader.Failed)
        {
            return true;
        }

        _left--;
        bool isPending = _unowned.Remove(id, out (ulong TimeMs, long Deliveries) delivery);
        var pending = new StreamItem { Part = StreamPart.Pending, Group = _group, Id = id, Consumer = _consumer };
        return isPending
            && content.Add(pending with { TimeMs = _hasReturned ? _returned++ : delivery.TimeMs, Count = delivery.Deliveries })
            && GoTo(Piece.Owned);
    }

    // Entries that XNACK released have no owner.
    private bool ReadReturned(ref RdbReader reader)
    {
        _left = reader.Length();
        if (reader.Failed)
        {
            return true;
        }

        (_consumer, _hasReturned) = ([], true);
        return GoTo(Piece.Owned);
    }

    // Two settings, the producers with the IDs that each has sent, and two counters.
    private bool ReadProducers(ref RdbReader reader, RdbContent content)
    {
        (ulong duration, ulong maxMessages) = (reader.Length(), reader.Length());
        List<(byte[] Producer, byte[] Message, StreamId Id)> messages = [];
        for (ulong left = reader.Length(); left > 0 && !reader.Failed; left--)
        {
            byte[] producer = reader.String().ToArray();
            for (ulong entries = reader.Length(); entries > 0 && !reader.Failed; entries--)
            {
                messages.Add((producer, reader.String().ToArray(), ReadId(ref reader)));
            }
        }

        var state = new StreamIdempotency(duration, maxMessages, reader.Length(), reader.Length());
        if (reader.Failed || (state == StreamIdempotency.Default && messages.Count == 0))
        {
            return reader.Failed || GoTo(Piece.End);
        }

        HasLongProducer = messages.RemoveAll(known => Math.Max(known.Producer.Length, known.Message.Length) > StreamItem.MaxNameBytes) > 0;
        return state.IsValid && content.Add(new StreamItem { Part = StreamPart.Idempotency, Idempotency = state })
            && messages.TrueForAll(known => content.Add(
                new StreamItem { Part = StreamPart.Produced, Producer = known.Producer, Message = known.Message, Id = known.Id }))
            && GoTo(Piece.End);
    }

    private bool IsNew(byte[] name, HashSet<byte[]> names)
    {
        HasLongName = name.Length > StreamItem.MaxNameBytes;
        return !HasLongName && names.Add(name);
    }

    // Goes on with a piece, or with what follows when none of its kind is left. False when a group ends with pending entries that nobody owns.
    private bool GoTo(Piece piece)
    {
        _next = piece;
        switch (piece)
        {
            case Piece.Node when _left == 0:
                return GoTo(Piece.Counters);
            case Piece.Pending when _left == 0:
                return GoTo(Piece.ConsumerCount);
            case Piece.Owned when _left == 0:
                return GoTo(Piece.Consumer);
            case Piece.Consumer when _consumersLeft == 0:
                return type >= RdbType.Stream5 && !_hasReturned ? GoTo(Piece.ReturnedCount) : _unowned.Count == 0 && GoTo(Piece.Group);
            case Piece.Group when _groupsLeft == 0:
                return GoTo(type >= RdbType.Stream4 ? Piece.Producers : Piece.End);
            default:
                return true;
        }
    }
}
