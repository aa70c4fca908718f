using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Redis;

/// <summary>The command that a listing serves, and what its result holds. Stored in the log: numbers are never changed or reused.</summary>
public enum ListingKind : byte
{
    /// <summary>DBSIZE. The result's number is the count.</summary>
    Count = 1,

    /// <summary>KEYS. The result's payload holds the names.</summary>
    Keys = 2,

    /// <summary>SCAN. The payload holds the names, and the number is the next position, or zero at the end.</summary>
    Scan = 3,

    /// <summary>RANDOMKEY. The payload holds one name, or none.</summary>
    Random = 4,
}

/// <summary>
/// The value of an <see cref="Operation.Listing"/>. Requests and the log share this form (little-endian):
/// <code>
/// kind u8, database u8, has type u8, type u8, position u64, max keys u32, max bytes u64, pattern u32+bytes,
/// partitions u16 and u16 for each, readable patterns u16 and u32+bytes for each
/// </code>
/// </summary>
/// <param name="Kind">The command.</param>
/// <param name="Database">The numbered database.</param>
public sealed record ListingQuery(ListingKind Kind, int Database)
{
    private const int FixedBytes = 4 + (2 * sizeof(ulong)) + (2 * sizeof(uint)) + (2 * sizeof(ushort));

    private static readonly byte[] AnyName = [(byte)'*'];

    /// <summary>The pattern that names must match.</summary>
    public byte[] Pattern { get; init; } = AnyName;

    /// <summary>The type that keys must have; null for any.</summary>
    public KeyType? Type { get; init; }

    /// <summary>The <see cref="ScanCursor"/> at which SCAN starts, or the random seed of RANDOMKEY.</summary>
    public long Position { get; init; }

    /// <summary>The limit of KEYS, the COUNT of SCAN, or how many different candidates a partition returns for RANDOMKEY.</summary>
    public int MaxKeys { get; init; } = 1;

    /// <summary>The limit of KEYS for the total length of the names.</summary>
    public long MaxBytes { get; init; }

    /// <summary>The partitions that it covers; empty for all.</summary>
    public IReadOnlyList<int> Partitions { get; init; } = [];

    /// <summary>The patterns of the names that the user may read.</summary>
    public IReadOnlyList<byte[]> Readable { get; init; } = [AnyName];

    /// <summary>What the stored keys of all matches start with. It is short enough to be a bound at every feature level.</summary>
    public byte[] Prefix
    {
        get
        {
            ReadOnlySpan<byte> database = KeyDatabase.Prefix(Database);
            ReadOnlySpan<byte> literal = GlobPattern.LiteralPrefix(Pattern);
            return [.. database, .. literal[..Math.Min(literal.Length, Limits.MaxShortKeyBytes - database.Length)]];
        }
    }

    /// <summary>The error of a KEYS that exceeds its limits.</summary>
    public string TooManyKeys => string.Create(
        CultureInfo.InvariantCulture, $"too many keys match: a KEYS reply is limited to {MaxKeys} keys and {MaxBytes} bytes; use SCAN");

    /// <summary>Decodes a query that was validated.</summary>
    public static ListingQuery Read(ReadOnlySpan<byte> source) =>
        TryRead(source, out ListingQuery? query) ? query : throw Invariant.Unreachable("a listing was validated");

    /// <summary>
    /// The same for an operation of a batch. Its <see cref="Request.SlotVersion"/> is that of the layout by which its partitions were
    /// chosen. If slots have moved since, it covers all partitions, so that it misses no key. Only DBSIZE doesn't, because clients add up
    /// the counts of the nodes.
    /// </summary>
    public static ListingQuery Read(in Request operation, SlotLayout layout)
    {
        ListingQuery query = Read(operation.Value);
        bool hasMoved = operation.SlotVersion is { } version && version != layout.Version;
        return hasMoved && query.Kind != ListingKind.Count ? query with { Partitions = [] } : query;
    }

    /// <summary>Decodes a query; false if it is malformed.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, [NotNullWhen(true)] out ListingQuery? query)
    {
        var reader = new ByteReader(source);
        var read = new ListingQuery((ListingKind)reader.Byte(), reader.Byte())
        {
            Type = (reader.Byte(), reader.Byte()) is (not 0, var type) ? (KeyType)type : null,
            Position = (long)reader.UInt64(),
            MaxKeys = (int)reader.UInt32(),
            MaxBytes = (long)reader.UInt64(),
            Pattern = reader.Bytes32().ToArray(),
        };
        List<int> partitions = [];
        for (int left = reader.UInt16(); left > 0 && !reader.Failed; left--)
        {
            partitions.Add(reader.UInt16());
        }

        List<byte[]> readable = [];
        for (int left = reader.UInt16(); left > 0 && !reader.Failed; left--)
        {
            readable.Add(reader.Bytes32().ToArray());
        }

        bool isValid = !reader.Failed && reader.IsAtEnd && (ulong)read.Position < ScanCursor.End.Value
            && read is { Kind: >= ListingKind.Count and <= ListingKind.Random, Database: < KeyDatabase.Count, MaxKeys: >= 0 };
        query = isValid ? read with { Partitions = partitions, Readable = readable } : null;
        return isValid;
    }

    /// <summary>Whether it covers a partition.</summary>
    public bool Covers(PartitionId partition) => Partitions.Count == 0 || Partitions.Contains((int)partition.Value);

    /// <summary>The operation for a batch.</summary>
    public Request ToRequest()
    {
        int listBytes = (Partitions.Count * sizeof(ushort)) + Readable.Sum(static pattern => sizeof(uint) + pattern.Length);
        byte[] value = new byte[FixedBytes + Pattern.Length + listBytes];
        var writer = new ByteWriter(value);
        writer.Byte((byte)Kind);
        writer.Byte((byte)Database);
        writer.Byte(Type is null ? (byte)0 : (byte)1);
        writer.Byte((byte)Type.GetValueOrDefault());
        writer.UInt64((ulong)Position);
        writer.UInt32((uint)MaxKeys);
        writer.UInt64((ulong)MaxBytes);
        writer.Bytes32(Pattern);
        writer.UInt16((ushort)Partitions.Count);
        foreach (int partition in Partitions)
        {
            writer.UInt16((ushort)partition);
        }

        writer.UInt16((ushort)Readable.Count);
        foreach (byte[] pattern in Readable)
        {
            writer.Bytes32(pattern);
        }

        return new Request { Operation = Operation.Listing, Value = value };
    }
}
