using System.Buffers;
using System.Buffers.Binary;

namespace Holdfast.Extensions;

/// <summary>
/// An entry of the cache as it is stored: a version, 1; in little-endian the milliseconds after which it expires unused, and the instant
/// after which it is gone in any case, in milliseconds since the Unix epoch, each 0 for none; and the data.
/// </summary>
internal readonly record struct CacheEntry(TimeSpan? Sliding, DateTimeOffset? End, ReadOnlyMemory<byte> Data)
{
    private const int HeaderBytes = 17;
    private const byte Version = 1;

    /// <summary>How long it is still to live when it is used now; null for ever, and not positive when it is over.</summary>
    public TimeSpan? LeftAt(DateTimeOffset now) => (Sliding, End - now) switch
    {
        ({ } sliding, { } rest) => sliding < rest ? sliding : rest,
        (var sliding, var rest) => sliding ?? rest,
    };

    /// <summary>The bytes to store for data with these ends.</summary>
    public static byte[] Write(TimeSpan? sliding, DateTimeOffset? end, in ReadOnlySequence<byte> data)
    {
        byte[] stored = new byte[HeaderBytes + data.Length];
        stored[0] = Version;
        BinaryPrimitives.WriteInt64LittleEndian(stored.AsSpan(1), (long)Math.Ceiling(sliding?.TotalMilliseconds ?? 0));
        BinaryPrimitives.WriteInt64LittleEndian(stored.AsSpan(9), end?.ToUnixTimeMilliseconds() ?? 0);
        data.CopyTo(stored.AsSpan(HeaderBytes));
        return stored;
    }

    /// <exception cref="InvalidDataException">Something else wrote the key.</exception>
    public static CacheEntry Read(ReadOnlyMemory<byte> stored)
    {
        ReadOnlySpan<byte> bytes = stored.Span;
        if (bytes.Length < HeaderBytes || bytes[0] != Version)
        {
            throw new InvalidDataException(
                "the value is not a cache entry: another application may be writing keys with this cache's prefix");
        }

        long sliding = BinaryPrimitives.ReadInt64LittleEndian(bytes[1..]);
        long end = BinaryPrimitives.ReadInt64LittleEndian(bytes[9..]);
        return new CacheEntry(
            sliding == 0 ? null : TimeSpan.FromMilliseconds(sliding),
            end == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(end),
            stored[HeaderBytes..]);
    }
}
