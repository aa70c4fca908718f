using System.Buffers.Binary;
using System.Buffers.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Redis;

/// <summary>Reads values as RDB files of Redis and Valkey have them: strings, lists, sets, sorted sets, hashes and streams.</summary>
internal static class RdbValueReader
{
    private const int PlainElement = 1;

    /// <summary>Stands before a part of a list that has several elements.</summary>
    public const int PackedElements = 2;

    private const int MaxDigits = 20;

    /// <summary>The status of a value that was read.</summary>
    /// <param name="reader">What the value follows in; behind it afterwards.</param>
    /// <param name="type">The byte that says what it is.</param>
    /// <param name="maxBytes">The most bytes that it may become.</param>
    /// <param name="content">The value as <see cref="Function.Describe"/> tells it.</param>
    public static RdbStatus Read(ref RdbReader reader, RdbType type, int maxBytes, out byte[] content)
    {
        content = [];
        if (type == RdbType.String)
        {
            ReadOnlySpan<byte> value = reader.String();
            content = [(byte)KeyType.String, .. value];
            return StatusOf(reader, isSound: true, isTooLarge: value.Length > maxBytes);
        }

        if (TypeOf(type) is not { } keyType)
        {
            return RdbStatus.Unknown;
        }

        RdbContent collection = new RdbContent(keyType, maxBytes).Begin();
        if (keyType == KeyType.Hash && type >= RdbType.EarlyHashOfFieldsThatExpire)
        {
            var hash = new RdbCollectionReader(new RdbFileItem(RdbItemKind.Key), type);
            bool isWhole = hash.TryReadAll(ref reader, collection);
            content = collection.ToArray();
            return StatusOf(reader, isWhole && collection.Count > 0, collection.IsTooLarge);
        }

        bool isSound = type switch
        {
            RdbType.ListOfZipLists or RdbType.ListOfListPacks => ReadParts(ref reader, type, collection),
            RdbType.List or RdbType.Set or RdbType.Hash or RdbType.SortedSet or RdbType.SortedSetOfDigits => ReadPlain(ref reader, type, collection),
            _ when keyType == KeyType.Stream => ReadStream(ref reader, type, collection),
            _ => ReadPacked(reader.String(), type, keyType, collection),
        };
        content = collection.ToArray();
        return StatusOf(reader, isSound && collection.Count > 0, collection.IsTooLarge);
    }

    private static RdbStatus StatusOf(in RdbReader reader, bool isSound, bool isTooLarge) =>
        isTooLarge || reader.IsTooLarge ? RdbStatus.TooLarge
        : !isSound || reader.Failed ? RdbStatus.Broken
        : RdbStatus.Done;

    /// <summary>What is written so; null for what is no collection.</summary>
    public static KeyType? TypeOf(RdbType type) => type switch
    {
        RdbType.List or RdbType.ListZipList or RdbType.ListOfZipLists or RdbType.ListOfListPacks => KeyType.List,
        RdbType.Set or RdbType.IntegerSet or RdbType.SetListPack => KeyType.Set,
        RdbType.SortedSet or RdbType.SortedSetOfDigits or RdbType.SortedSetZipList or RdbType.SortedSetListPack => KeyType.SortedSet,
        RdbType.Hash or RdbType.HashZipMap or RdbType.HashZipList or RdbType.HashListPack or RdbType.HashOfFieldsThatExpire or RdbType.HashListPackOfFieldsThatExpire
            or RdbType.EarlyHashOfFieldsThatExpire or RdbType.EarlyHashListPackOfFieldsThatExpire or RdbType.ValkeyHashOfFieldsThatExpire => KeyType.Hash,
        RdbType.Stream or RdbType.Stream2 or RdbType.Stream3 or RdbType.Stream4 or RdbType.Stream5 => KeyType.Stream,
        _ => null,
    };

    private static bool ReadStream(ref RdbReader reader, RdbType type, RdbContent collection)
    {
        var stream = new RdbStreamReader(type);
        bool isSound = true;
        while (isSound && !stream.IsDone && !reader.Failed)
        {
            isSound = stream.TryReadPiece(ref reader, collection);
        }

        return isSound;
    }

    private static bool ReadPlain(ref RdbReader reader, RdbType type, RdbContent collection)
    {
        bool isSound = true;
        for (ulong left = reader.Length(); left > 0 && isSound && !reader.Failed; left--)
        {
            ReadOnlySpan<byte> element = reader.String();
            isSound = !reader.Failed && type switch
            {
                RdbType.Hash => collection.AddPair(element, reader.String()),
                RdbType.SortedSet => collection.AddMember(element, reader.Double()),
                RdbType.SortedSetOfDigits => collection.AddMember(element, ReadScore(ref reader)),
                _ => collection.Add(element),
            };
        }

        return isSound;
    }

    /// <summary>A score in digits behind their length, or a number that stands for what has none.</summary>
    public static double ReadScore(ref RdbReader reader)
    {
        int length = reader.Byte();
        return length switch
        {
            255 => double.NegativeInfinity,
            254 => double.PositiveInfinity,
            253 => double.NaN,
            _ => Utf8Parser.TryParse(reader.Bytes((ulong)length), out double score, out int read) && read == length ? score : double.NaN,
        };
    }

    private static bool ReadParts(ref RdbReader reader, RdbType type, RdbContent collection)
    {
        bool isSound = true;
        for (ulong left = reader.Length(); left > 0 && isSound && !reader.Failed; left--)
        {
            ulong kind = type == RdbType.ListOfListPacks ? reader.Length() : PackedElements;
            ReadOnlySpan<byte> part = reader.String();
            isSound = ReadNode(part, kind, type, collection);
        }

        return isSound;
    }

    /// <summary>Reads a part of a list: an element, or several in one string.</summary>
    public static bool ReadNode(ReadOnlySpan<byte> part, ulong kind, RdbType type, RdbContent collection) => !part.IsEmpty && kind switch
    {
        PlainElement => collection.Add(part),
        PackedElements => ReadPacked(part, type, KeyType.List, collection),
        _ => false,
    };

    /// <summary>Reads a collection, or a part of one, that is written as one string.</summary>
    public static bool ReadPacked(ReadOnlySpan<byte> source, RdbType type, KeyType keyType, RdbContent collection)
    {
        bool inPairs = keyType is not (KeyType.List or KeyType.Set);
        switch (type)
        {
            case RdbType.IntegerSet:
                return ReadIntegers(source, collection);
            case RdbType.HashZipMap:
                var map = new ZipMapReader(source);
                while (map.TryRead(out RdbElement field))
                {
                    if (!map.TryRead(out RdbElement value) || !collection.AddPair(field.Value, value.Value))
                    {
                        return false;
                    }
                }

                return !map.Failed;
            case RdbType.HashListPack or RdbType.SortedSetListPack or RdbType.ListOfListPacks or RdbType.SetListPack:
                var pack = new ListPackReader(source);
                while (pack.TryRead(out RdbElement element))
                {
                    if (!(inPairs ? pack.TryRead(out RdbElement value) && collection.AddPair(element.Value, value.Value) : collection.Add(element.Value)))
                    {
                        return false;
                    }
                }

                return !pack.Failed;
            default:
                var list = new ZipListReader(source);
                while (list.TryRead(out RdbElement element))
                {
                    if (!(inPairs ? list.TryRead(out RdbElement value) && collection.AddPair(element.Value, value.Value) : collection.Add(element.Value)))
                    {
                        return false;
                    }
                }

                return !list.Failed;
        }
    }

    // The bytes of each (u32), how many there are (u32), and the numbers in their order.
    private static bool ReadIntegers(ReadOnlySpan<byte> source, RdbContent collection)
    {
        var reader = new ByteReader(source);
        uint size = reader.UInt32();
        uint count = reader.UInt32();
        if (reader.Failed || size is not (sizeof(short) or sizeof(int) or sizeof(long)) || (ulong)source.Length != (2 * sizeof(uint)) + ((ulong)size * count))
        {
            return false;
        }

        Span<byte> digits = stackalloc byte[MaxDigits];
        long before = long.MinValue;
        for (uint i = 0; i < count; i++)
        {
            ReadOnlySpan<byte> bytes = reader.Bytes(size);
            long number = size switch
            {
                sizeof(short) => BinaryPrimitives.ReadInt16LittleEndian(bytes),
                sizeof(int) => BinaryPrimitives.ReadInt32LittleEndian(bytes),
                _ => BinaryPrimitives.ReadInt64LittleEndian(bytes),
            };
            _ = Utf8Formatter.TryFormat(number, digits, out int length);
            if ((i > 0 && number <= before) || !collection.Add(digits[..length]))
            {
                return false;
            }

            before = number;
        }

        return true;
    }
}
