using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;

namespace Holdfast.Redis;

/// <summary>How reading a value in the format of RDB files ended.</summary>
public enum RdbStatus : byte
{
    /// <summary>It was read.</summary>
    Done,

    /// <summary>It is of a later version, or not as it was written.</summary>
    Unsound,

    /// <summary>It is not what it has to be.</summary>
    Broken,

    /// <summary>It is of a type that there is none of here.</summary>
    Unknown,

    /// <summary>It is longer than allowed.</summary>
    TooLarge,
}

/// <summary>
/// What DUMP gives and RESTORE takes: a value as RDB files have it, with its type (u8) before it, the format's version (u16) and a
/// <see cref="Crc64"/> of all that (u64, little-endian).
/// </summary>
public static class DumpPayload
{
    /// <summary>The version that is written: that of Redis 7.0.</summary>
    public const int Version = 10;

    /// <summary>The version of a hash with field deadlines: that of Redis 7.4.</summary>
    private const int VersionOfFieldDeadlines = 12;

    /// <summary>The version of a stream with idempotent producers or released entries: that of Redis 8.8.</summary>
    private const int VersionOfIdempotentStreams = 14;

    /// <summary>Redis 8.10 replicates HIMPORT as a RESTORE whose checksum is zero.</summary>
    private const int VersionOfOptionalChecksums = 15;

    private const int FooterBytes = sizeof(ushort) + sizeof(ulong);

    /// <summary>Makes one.</summary>
    /// <param name="content">The value as <see cref="Function.Describe"/> tells it.</param>
    /// <param name="meter">Receives the steps of the work. It may block or throw.</param>
    public static ReadOnlySpan<byte> Write(ReadOnlySpan<byte> content, Action<long>? meter = null)
    {
        var output = new ArrayBufferWriter<byte>(content.Length + 32);
        RdbValueWriter.Write(content, meter is null ? output : new MeteredWriter(output, meter));
        int version = (RdbType)output.WrittenSpan[0] switch
        {
            RdbType.HashOfFieldsThatExpire => VersionOfFieldDeadlines,
            RdbType.Stream5 => VersionOfIdempotentStreams,
            _ => Version,
        };
        return End(output, version, meter);
    }

    /// <summary>Ends one.</summary>
    internal static ReadOnlySpan<byte> End(ArrayBufferWriter<byte> output, int version = Version, Action<long>? meter = null)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(output.GetSpan(sizeof(ushort)), (ushort)version);
        output.Advance(sizeof(ushort));
        ulong sum = Crc64.Metered(output.WrittenSpan, meter);
        BinaryPrimitives.WriteUInt64LittleEndian(output.GetSpan(sizeof(ulong)), sum);
        output.Advance(sizeof(ulong));
        return output.WrittenSpan;
    }

    /// <summary>Reads one.</summary>
    /// <param name="payload">It.</param>
    /// <param name="maxBytes">The most bytes that its value may have.</param>
    /// <param name="content">The value as <see cref="Function.Describe"/> tells it.</param>
    /// <param name="meter">Receives the steps of the work. It may block or throw.</param>
    public static RdbStatus Read(ReadOnlySpan<byte> payload, int maxBytes, out byte[] content, Action<long>? meter = null)
    {
        content = [];
        if (!TryTakeEnd(ref payload, out int version, meter))
        {
            return RdbStatus.Unsound;
        }

        var reader = new RdbReader(payload, maxBytes) { Meter = meter };
        bool isValkey = version == RdbVersions.Valkey;
        if (!isValkey && payload is [(byte)RdbCode.KeyMetadata, ..])
        {
            reader.Byte();
            RdbSkips.SkipKeyMetadata(ref reader);
        }

        RdbType? type = RdbVersions.TypeOf(reader.Byte(), isValkey);
        return reader.Failed ? RdbStatus.Broken
            : type is null ? RdbStatus.Unknown
            : RdbValueReader.Read(ref reader, type.Value, maxBytes, out content);
    }

    /// <summary>Takes the end off; false when it isn't that of the bytes before it, or of a later version.</summary>
    internal static bool TryTakeEnd(ref ReadOnlySpan<byte> payload, out int version, Action<long>? meter = null)
    {
        int end = payload.Length - FooterBytes;
        version = end < 0 ? int.MaxValue : BinaryPrimitives.ReadUInt16LittleEndian(payload[end..]);
        bool isSound = version is <= RdbVersions.NewestOfRedis or RdbVersions.Valkey
            && BinaryPrimitives.ReadUInt64LittleEndian(payload[^sizeof(ulong)..]) is var sum
            && ((sum == 0 && version is >= VersionOfOptionalChecksums and not RdbVersions.Valkey)
                || sum == Crc64.Metered(payload[..^sizeof(ulong)], meter));
        payload = isSound ? payload[..end] : payload;
        return isSound;
    }
}
