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

    private static readonly Dictionary<RdbType, KeyType> KeyTypes = TypeTable.All.OfType<CollectionType>()
        .SelectMany(static type => type.RdbTypes.Select(form => (form, type.Number))).ToDictionary();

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

        bool isSound = true;
        RdbContent? collection = type == RdbType.Module ? ReadModule(ref reader, maxBytes) : null;
        if (TypeOf(type) is { } keyType)
        {
            collection = new RdbContent(keyType, maxBytes, reader.Meter).Begin();
            isSound = new RdbCollectionReader(new RdbFileItem(RdbItemKind.Key), type).TryReadAll(ref reader, collection);
        }

        isSound &= collection is { Count: > 0, Problem: null };
        content = collection?.ToArray() ?? [];
        return collection is null ? RdbStatus.Unknown : StatusOf(reader, isSound, collection.IsTooLarge);
    }

    /// <summary>Reads the ID of a module's value, and the value if a type has that ID; otherwise null.</summary>
    public static RdbContent? ReadModule(ref RdbReader reader, int maxBytes)
    {
        ulong id = reader.Length();
        RdbContent? content = null;
        for (int i = 0; i < TypeTable.All.Count && content is null; i++)
        {
            content = (TypeTable.All[i] as CollectionType)?.ReadModule(id, ref reader, maxBytes);
        }

        return content;
    }

    private static RdbStatus StatusOf(in RdbReader reader, bool isSound, bool isTooLarge) =>
        isTooLarge || reader.IsTooLarge ? RdbStatus.TooLarge
        : !isSound || reader.Failed ? RdbStatus.Broken
        : RdbStatus.Done;

    /// <summary>What is written so; null for what is no collection.</summary>
    public static KeyType? TypeOf(RdbType type) => KeyTypes.TryGetValue(type, out KeyType keyType) ? keyType : null;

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

    /// <summary>Reads a part of a list: an element, or several in one string.</summary>
    public static bool ReadNode(ReadOnlySpan<byte> part, ulong kind, RdbType type, RdbContent collection) => !part.IsEmpty && kind switch
    {
        PlainElement => collection.Add(part),
        PackedElements => ReadPacked(part, type, collection),
        _ => false,
    };

    /// <summary>Reads a collection, or a part of one, that is written as one string.</summary>
    public static bool ReadPacked(ReadOnlySpan<byte> source, RdbType type, RdbContent collection)
    {
        bool inPairs = collection.Type.Collection() is ElementType { HasValues: true };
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
