using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Locks;

/// <summary>
/// The value of an <see cref="Operation.LockKeys"/>: the holder's age (two u64), flags (u8), its prefixes if a flag says so (a u32
/// count, and u32+bytes each), and its keys (u32+bytes each). An empty key stands for the whole partition. The reply's number is
/// <see cref="Granted"/> or <see cref="Queued"/>, and its payload lists <see cref="StuckKey"/>s.
/// </summary>
internal ref struct LockRequest
{
    public const long Granted = 0;
    public const long Queued = 1;

    /// <summary>A holder whose keys in a partition have more bytes locks the whole partition, so that renewals stay cheap.</summary>
    public const int MaxBytes = 64 << 10;

    private const int HeaderBytes = (2 * sizeof(ulong)) + 1;
    private const byte WaitsForOlderFlag = 2;
    private const byte StopsTimeFlag = 4;
    private const byte HasPrefixesFlag = 8;
    private const byte IsLooseFlag = 16;

    private ByteReader _keys;

    public TransactionAge Age { get; private init; }

    /// <summary>Whether the holder needs <see cref="DraftLocks.StoppedMs"/>.</summary>
    public bool StopsTime { get; private init; }

    /// <summary>The prefixes that the holder searches. Drafts search only from <see cref="FeatureLevels.AtomicSearches"/> on.</summary>
    public byte[][] Prefixes { get; private init; }

    /// <summary>Whether the prefixes hold only indexed keys (<see cref="PrefixLocks"/>).</summary>
    public bool IsLoose { get; private init; }

    public static LockRequest Read(ReadOnlySpan<byte> value)
    {
        var reader = new ByteReader(value);
        var age = new TransactionAge(reader.UInt64(), reader.UInt64());
        byte flags = reader.Byte();
        return new LockRequest
        {
            Age = age,
            StopsTime = (flags & StopsTimeFlag) != 0,
            IsLoose = (flags & IsLooseFlag) != 0,
            Prefixes = (flags & HasPrefixesFlag) != 0 && value.Length <= MaxBytes ? ReadPrefixes(ref reader) : [],
            _keys = value.Length > MaxBytes ? new(WholePartition) : reader,
        };
    }

    public static void WriteHeader(
        TransactionAge age, bool stopsTime, ArrayBufferWriter<byte> value, byte[][]? prefixes = null, bool isLoose = false)
    {
        prefixes ??= [];
        int prefixBytes = sizeof(uint) + prefixes.Sum(static prefix => sizeof(uint) + prefix.Length);
        var writer = new ByteWriter(value.GetSpan(HeaderBytes + prefixBytes));
        writer.UInt64(age.Ms);
        writer.UInt64(age.Tie);
        writer.Byte((byte)(WaitsForOlderFlag | (stopsTime ? StopsTimeFlag : 0) | (prefixes.Length > 0 ? HasPrefixesFlag : 0)
            | (isLoose ? IsLooseFlag : 0)));
        if (prefixes.Length > 0)
        {
            writer.UInt32((uint)prefixes.Length);
            foreach (byte[] prefix in prefixes)
            {
                writer.Bytes32(prefix);
            }
        }

        value.Advance(writer.Written);
    }

    /// <summary>False if the request would be too large.</summary>
    public static bool TryWriteKey(ReadOnlySpan<byte> key, ArrayBufferWriter<byte> value)
    {
        if (value.WrittenCount + sizeof(uint) + key.Length > MaxBytes)
        {
            return false;
        }

        var writer = new ByteWriter(value.GetSpan(sizeof(uint) + key.Length));
        writer.Bytes32(key);
        value.Advance(writer.Written);
        return true;
    }

    /// <summary>What follows the header in a request for the whole partition: an empty key, and the bounds of an unbounded range.</summary>
    public static ReadOnlySpan<byte> WholePartition => [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    public bool TryReadKey(out ReadOnlySpan<byte> key)
    {
        bool hasMore = !_keys.IsAtEnd;
        key = hasMore ? _keys.Bytes32() : default;
        return hasMore && !_keys.Failed;
    }

    private static byte[][] ReadPrefixes(scoped ref ByteReader reader)
    {
        List<byte[]> prefixes = [];
        for (uint left = reader.UInt32(); left > 0 && !reader.Failed; left--)
        {
            prefixes.Add(reader.Bytes32().ToArray());
        }

        return [.. prefixes];
    }
}

/// <summary>A key that a prepared transaction has locked, whose home partition has no leader.</summary>
/// <param name="Key">The key; empty for any key of the partition.</param>
/// <param name="Home">The home partition.</param>
/// <param name="BlocksReads">Whether the transaction writes the key. Otherwise only writes have to wait.</param>
internal sealed record StuckKey(byte[] Key, PartitionId Home, bool BlocksReads)
{
    public static StuckKey Read(ref ByteReader reader) =>
        new(reader.Bytes32().ToArray(), new PartitionId(reader.UInt32()), reader.Byte() != 0);

    public void Write(ArrayBufferWriter<byte> payload)
    {
        var writer = new ByteWriter(payload.GetSpan(Key.Length + (2 * sizeof(uint)) + 1));
        writer.Bytes32(Key);
        writer.UInt32(Home.Value);
        writer.Byte(BlocksReads ? (byte)1 : (byte)0);
        payload.Advance(writer.Written);
    }
}
