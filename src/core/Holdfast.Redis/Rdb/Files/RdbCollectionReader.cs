using System.Buffers.Text;
using Holdfast.Api;

namespace Holdfast.Redis;

/// <summary>Reads a collection of an RDB file in parts.</summary>
/// <param name="item">The key.</param>
/// <param name="type">How it is written.</param>
/// <param name="nowMs">Hash fields that have expired by this time are skipped; zero keeps all.</param>
/// <param name="templates">The templates of the file; null for a DUMP payload.</param>
internal sealed class RdbCollectionReader(RdbFileItem item, RdbType type, long nowMs = 0, RdbHashTemplates? templates = null)
{
    private const int PartBytes = 1 << 20;

    private readonly KeyType _keyType = RdbValueReader.TypeOf(type)!.Value;
    private readonly RdbStreamReader? _stream = RdbValueReader.TypeOf(type) == KeyType.Stream ? new RdbStreamReader(type) : null;
    private ulong _left = 1;
    private long _count;
    private long _earliestMs;

    /// <summary>The field names of a compact hash; null if they are damaged.</summary>
    private List<byte[]>? _names;

    /// <summary>The key.</summary>
    public byte[] Key => item.Key;

    /// <summary>What it is.</summary>
    public string TypeName => _keyType.Name();

    /// <summary>Why it was refused.</summary>
    public string Problem => _stream is { HasLongName: true } ? $"has a group or consumer whose name is longer than {StreamItem.MaxNameBytes} bytes" : "is damaged";

    // Whether it is written as one string, with all elements in it.
    private bool IsPacked => type is not (RdbType.List or RdbType.Set or RdbType.SortedSetOfDigits or RdbType.Hash or RdbType.SortedSet or RdbType.ListOfZipLists or RdbType.ListOfListPacks
        or RdbType.HashOfFieldsThatExpire or RdbType.EarlyHashOfFieldsThatExpire or RdbType.ValkeyHashOfFieldsThatExpire
        or RdbType.CompactHash or RdbType.TemplateHash);

    /// <summary>Reads how many elements there are.</summary>
    public void Begin(ref RdbReader reader)
    {
        if (type is RdbType.HashOfFieldsThatExpire or RdbType.HashListPackOfFieldsThatExpire)
        {
            _earliestMs = reader.Int64();
        }

        _names = type is RdbType.CompactHash or RdbType.CompactHashListPack ? RdbHashTemplates.ReadNames(ref reader)
            : type == RdbType.TemplateHash ? templates?.Find(reader.Length())
            : null;
        _left = IsPacked || _stream is not null ? 1
            : type is RdbType.CompactHash or RdbType.TemplateHash ? (ulong)(_names?.Count ?? 1)
            : reader.Length();
    }

    /// <summary>Reads some elements; null when there isn't even one whole.</summary>
    public RdbFileItem? ReadPart(ref RdbReader reader, out bool isSound)
    {
        isSound = true;
        RdbContent part = new RdbContent(_keyType, int.MaxValue).Begin(_count);
        int bytesBefore = reader.LeftBytes;
        while (_left > 0 && part.Length < PartBytes)
        {
            RdbReader next = reader;
            isSound = _stream?.TryReadPiece(ref next, part) ?? TryReadOne(ref next, part);
            if (!isSound || next.IsTooLarge)
            {
                reader = next;
                return null;
            }

            if (next.Failed)
            {
                break;
            }

            reader = next;
            _left -= _stream is { IsDone: false } ? 0UL : 1;
        }

        bool isLast = _left == 0;
        if (!isLast && reader.LeftBytes == bytesBefore)
        {
            reader.Fail();
            return null;
        }

        // Redis has written empty collections at times, which are no keys.
        bool saysNothing = isLast ? part.Count == 0 : part.Count == _count;
        _count = part.Count;
        _stream?.EndPart(part);
        return saysNothing ? new RdbFileItem(RdbItemKind.None) { IsLast = isLast } : item with
        {
            Type = _keyType,
            Value = part.ToArray(),
            IsLast = isLast,
            Left = isLast && _stream is { HasLongProducer: true } ? "idempotent IDs longer than 1024 bytes" : "",
        };
    }

    /// <summary>Reads all elements at once; false if they are damaged.</summary>
    public bool TryReadAll(ref RdbReader reader, RdbContent content)
    {
        bool isSound = true;
        for (Begin(ref reader); _left > 0 && isSound && !reader.Failed; _left -= _stream is { IsDone: false } ? 0UL : 1)
        {
            isSound = _stream?.TryReadPiece(ref reader, content) ?? TryReadOne(ref reader, content);
        }

        return isSound;
    }

    private bool TryReadOne(ref RdbReader reader, RdbContent part)
    {
        if (IsPacked)
        {
            ReadOnlySpan<byte> packed = reader.String();
            return reader.Failed || type switch
            {
                RdbType.HashListPackOfFieldsThatExpire or RdbType.EarlyHashListPackOfFieldsThatExpire => TryReadFields(packed, part),
                RdbType.CompactHashListPack or RdbType.TemplateHashListPack => TryReadValues(packed, part),
                _ => RdbValueReader.ReadPacked(packed, type, part),
            };
        }

        switch (type)
        {
            case RdbType.ListOfZipLists or RdbType.ListOfListPacks:
                ulong kind = type == RdbType.ListOfListPacks ? reader.Length() : RdbValueReader.PackedElements;
                ReadOnlySpan<byte> some = reader.String();
                return reader.Failed || RdbValueReader.ReadNode(some, kind, type, part);
            case RdbType.SortedSet:
                ReadOnlySpan<byte> member = reader.String();
                double score = reader.Double();
                return reader.Failed || part.AddMember(member, score);
            case RdbType.SortedSetOfDigits:
                ReadOnlySpan<byte> old = reader.String();
                double oldScore = RdbValueReader.ReadScore(ref reader);
                return reader.Failed || part.AddMember(old, oldScore);
            case RdbType.Hash or RdbType.HashOfFieldsThatExpire or RdbType.EarlyHashOfFieldsThatExpire or RdbType.ValkeyHashOfFieldsThatExpire:
                ulong deadline = type is RdbType.HashOfFieldsThatExpire or RdbType.EarlyHashOfFieldsThatExpire ? reader.Length() : 0;
                ReadOnlySpan<byte> field = reader.String();
                ReadOnlySpan<byte> value = reader.String();
                long deadlineMs = type switch
                {
                    RdbType.ValkeyHashOfFieldsThatExpire => reader.Int64(),
                    RdbType.HashOfFieldsThatExpire when deadline > 0 => _earliestMs + (long)deadline - 1,
                    _ => (long)deadline,
                };
                return reader.Failed || AddField(part, field, value, deadlineMs);
            case RdbType.CompactHash or RdbType.TemplateHash:
                ReadOnlySpan<byte> next = reader.String();
                return _names is not null && (reader.Failed || part.AddPair(_names[^(int)_left], next));
            default:
                ReadOnlySpan<byte> element = reader.String();
                return reader.Failed || part.Add(element);
        }
    }

    private bool AddField(RdbContent part, ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, long deadlineMs) =>
        deadlineMs <= 0 ? part.AddPair(field, value)
        : deadlineMs <= nowMs || (part.AddPair(field, value) && part.AddDeadline(field, deadlineMs));

    // A template's ID, and a value for each name.
    private bool TryReadValues(ReadOnlySpan<byte> packed, RdbContent part)
    {
        var pack = new ListPackReader(packed);
        if (!pack.TryRead(out RdbElement id)
            || (type == RdbType.TemplateHashListPack ? templates?.Find(id.Value) : _names) is not { } names)
        {
            return false;
        }

        foreach (byte[] name in names)
        {
            if (!pack.TryRead(out RdbElement value) || !part.AddPair(name, value.Value))
            {
                return false;
            }
        }

        return !pack.TryRead(out _) && !pack.Failed;
    }

    // Field, value and deadline.
    private bool TryReadFields(ReadOnlySpan<byte> packed, RdbContent part)
    {
        var pack = new ListPackReader(packed);
        while (pack.TryRead(out RdbElement field))
        {
            if (!pack.TryRead(out RdbElement value) || !pack.TryRead(out RdbElement deadline)
                || !Utf8Parser.TryParse(deadline.Value, out long deadlineMs, out _)
                || !AddField(part, field.Value, value.Value, deadlineMs))
            {
                return false;
            }
        }

        return !pack.Failed;
    }
}
