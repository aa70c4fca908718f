using Holdfast.Consensus;
using Holdfast.Primitives;

namespace Holdfast.Wire.Messages;

/// <summary>
/// Reads the messages of a frame's body one after the other (the format is <see cref="MessageWriter"/>'s). A message's
/// entries and data are valid until the next one is read. The object is reused from frame to frame. Not thread-safe.
/// </summary>
public sealed class MessageReader
{
    private readonly List<Entry> _entries = [];
    private Entry[] _entryArray = [];
    private ReadOnlyMemory<byte> _rest;

    /// <summary>Begins with a body, which must not change until <see cref="End"/>.</summary>
    public void Begin(ReadOnlyMemory<byte> body) => _rest = body;

    /// <summary>Drops all references to the body, which may be large.</summary>
    public void End()
    {
        _rest = default;
        ClearEntries();
    }

    /// <summary>Reads the next message. False at the end, and where the body is malformed: then <paramref name="malformed"/> is set.</summary>
    public bool TryRead(out GroupId group, out Message message, out bool malformed)
    {
        group = default;
        malformed = false;
        if (_rest.IsEmpty)
        {
            message = default;
            return false;
        }

        var reader = new ByteReader(_rest.Span);
        group = new GroupId(reader.UInt32());
        uint kindAndFlags = reader.UInt32();
        var kind = (MessageKind)(byte)kindAndFlags;
        (ulong from, ulong to, ulong term) = (reader.UInt64(), reader.UInt64(), reader.UInt64());
        var position = new EntryId(new Term(reader.UInt64()), new LogIndex(reader.UInt64()));
        (ulong x, ulong y, uint length) = (reader.UInt64(), reader.UInt64(), reader.UInt32());
        if (reader.Failed || length > reader.Remaining)
        {
            message = default;
            malformed = true;
            return false;
        }

        ReadOnlyMemory<byte> payload = _rest.Slice(MessageWriter.HeaderBytes, (int)length);
        _rest = _rest[(MessageWriter.HeaderBytes + (int)length)..];
        bool hasCommit = kind is MessageKind.Append or MessageKind.AppendResponse;
        bool hasOffset = kind is MessageKind.SnapshotChunk or MessageKind.SnapshotChunkResponse;
        bool isValid = true;

        // A message is a large struct, so the common kinds are built in one step.
        message = new Message
        {
            Kind = kind,
            From = new ReplicaId(from),
            To = new ReplicaId(to),
            Term = new Term(term),
            LogPosition = position,
            Reject = (kindAndFlags >> 8 & MessageWriter.RejectFlag) != 0,
            Transfer = (kindAndFlags >> 8 & MessageWriter.TransferFlag) != 0,
            Last = (kindAndFlags >> 8 & MessageWriter.LastFlag) != 0,
            Commit = new LogIndex(hasCommit ? x : 0),
            Offset = hasOffset ? x : 0,
            Round = hasCommit || hasOffset ? 0 : x,
            HeldByAll = new LogIndex(kind == MessageKind.Append ? y : 0),
            Entries = kind == MessageKind.Append ? ReadEntries(payload, out isValid) : default,
        };
        malformed = !(kind switch
        {
            MessageKind.Append => isValid,
            MessageKind.AppendResponse when message.Reject => TryReadHint(payload.Span, ref message),
            MessageKind.SnapshotChunk => TryReadSnapshotChunk(y, payload, ref message),
            _ => payload.IsEmpty && kind is >= MessageKind.PreVote and <= MessageKind.TimeoutNow,
        });
        return !malformed;
    }

    private static bool TryReadHint(ReadOnlySpan<byte> payload, ref Message message)
    {
        var reader = new ByteReader(payload);
        message = message with { Hint = new EntryId(new Term(reader.UInt64()), new LogIndex(reader.UInt64())) };
        return !reader.Failed && reader.Remaining == 0;
    }

    private ReadOnlyMemory<Entry> ReadEntries(ReadOnlyMemory<byte> payload, out bool ok)
    {
        ClearEntries();
        ok = EntryBlock.TryDecode(payload, _entries);
        if (_entryArray.Length < _entries.Count)
        {
            _entryArray = new Entry[Math.Max(_entries.Count, 64)];
        }

        _entries.CopyTo(_entryArray);
        return _entryArray.AsMemory(0, _entries.Count);
    }

    private void ClearEntries()
    {
        _entryArray.AsSpan(0, _entries.Count).Clear();
        _entries.Clear();
    }

    private static bool TryReadSnapshotChunk(ulong configurationLength, ReadOnlyMemory<byte> payload, ref Message message)
    {
        if (configurationLength > (ulong)payload.Length
            || !Configuration.TryDecode(payload.Span[..(int)configurationLength], out Configuration? configuration))
        {
            return false;
        }

        message = message with { Configuration = configuration, Data = payload[(int)configurationLength..] };
        return true;
    }
}
