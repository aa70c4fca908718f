using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.EtcdSnapshot;

/// <summary>
/// What etcd 3.4 and later store in bbolt. Numbers in keys are big-endian, and values are protobuf messages.
/// <code>
/// key    revision u64, '_', index in the revision u64, and 't' for a deletion: a KeyValue, which has only the key for a deletion
/// lease  ID u64: the ID, the TTL, and optionally the remaining TTL
/// meta   the names of the compacted revisions: a key as in the bucket "key"
/// </code>
/// </summary>
internal static class EtcdSchema
{
    public const string Keys = "key";
    public const string Leases = "lease";
    public const string Meta = "meta";

    public const int RevisionBytes = 17;
    public const int BytesType = 2;

    private const int VarintType = 0;

    public static IReadOnlyList<string> OtherBuckets { get; } = ["alarm", "cluster", "members", "members_removed"];

    public static ReadOnlySpan<byte> FinishedCompaction => "finishedCompactRev"u8;

    public static ReadOnlySpan<byte> ScheduledCompaction => "scheduledCompactRev"u8;

    /// <summary>Writes a key of the bucket <see cref="Keys"/> into a buffer of <see cref="RevisionBytes"/> + 1 bytes.</summary>
    public static ReadOnlySpan<byte> WriteRevision(Span<byte> buffer, long revision, long index = 0, bool isDeletion = false)
    {
        BinaryPrimitives.WriteInt64BigEndian(buffer, revision);
        buffer[sizeof(long)] = (byte)'_';
        BinaryPrimitives.WriteInt64BigEndian(buffer[(sizeof(long) + 1)..], index);
        buffer[RevisionBytes] = (byte)'t';
        return buffer[..(RevisionBytes + (isDeletion ? 1 : 0))];
    }

    /// <summary>Null if the key is malformed.</summary>
    public static (long Revision, bool IsDeletion)? ReadRevision(ReadOnlySpan<byte> key) =>
        key.Length >= RevisionBytes && key[sizeof(long)] == '_' && key[RevisionBytes..] is [] or [(byte)'t'] && key[0] < 0x20
            ? (BinaryPrimitives.ReadInt64BigEndian(key), key.Length > RevisionBytes)
            : null;

    public static void WriteKeyValue(SpaceKeyValue item, IBufferWriter<byte> output)
    {
        var fields = new ByteWriter(output.GetSpan(item.Key.Length + item.Value.Length + (6 * (1 + ByteWriter.MaxVarintSize))));
        WriteBytes(ref fields, 1, item.Key.Span);
        if (item.Version > 0)
        {
            WriteNumber(ref fields, 2, item.CreateRevision);
            WriteNumber(ref fields, 3, item.ModRevision);
            WriteNumber(ref fields, 4, item.Version);
            WriteBytes(ref fields, 5, item.Value.Span);
            WriteNumber(ref fields, 6, item.Lease);
        }

        output.Advance(fields.Written);
    }

    /// <summary>Null if the message is malformed. The result refers to it.</summary>
    public static SpaceKeyValue? ReadKeyValue(ReadOnlyMemory<byte> message)
    {
        var fields = new Fields(message);
        (var key, long created, long modified, long version) = (fields.Bytes(1), fields.Number(2), fields.Number(3), fields.Number(4));
        var item = new SpaceKeyValue(key, fields.Bytes(5), created, modified, version, fields.Number(6));
        return fields.IsComplete ? item : null;
    }

    public static byte[] KeyOf(SpaceLease lease)
    {
        byte[] key = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(key, lease.Id);
        return key;
    }

    public static byte[] ValueOf(SpaceLease lease)
    {
        byte[] message = new byte[2 * (1 + ByteWriter.MaxVarintSize)];
        var fields = new ByteWriter(message);
        WriteNumber(ref fields, 1, lease.Id);
        WriteNumber(ref fields, 2, lease.Seconds);
        return message[..fields.Written];
    }

    /// <summary>Null if the message is malformed.</summary>
    public static SpaceLease? ReadLease(ReadOnlyMemory<byte> message)
    {
        var fields = new Fields(message);
        (long id, long seconds, _) = (fields.Number(1), fields.Number(2), fields.Number(3));
        return fields.IsComplete ? new SpaceLease(id, seconds) : null;
    }

    private static void WriteNumber(ref ByteWriter fields, int field, long number)
    {
        if (number != 0)
        {
            fields.Byte((byte)((field << 3) | VarintType));
            fields.Varint((ulong)number);
        }
    }

    private static void WriteBytes(ref ByteWriter fields, int field, ReadOnlySpan<byte> bytes)
    {
        if (!bytes.IsEmpty)
        {
            fields.Byte((byte)((field << 3) | BytesType));
            fields.Varint((ulong)bytes.Length);
            fields.Bytes(bytes);
        }
    }

    /// <summary>Reads fields in the order in which etcd writes them. A protobuf library would skip a damaged field as unknown.</summary>
    private ref struct Fields(ReadOnlyMemory<byte> message)
    {
        private ByteReader _input = new(message.Span);

        public readonly bool IsComplete => _input is { IsAtEnd: true, Failed: false };

        public long Number(int field) => Take(field, VarintType) ? (long)_input.Varint() : 0;

        public ReadOnlyMemory<byte> Bytes(int field)
        {
            int length = Take(field, BytesType) ? _input.Bytes(_input.Varint()).Length : 0;
            return message.Slice(message.Length - _input.Remaining - length, length);
        }

        private bool Take(int field, int type)
        {
            ByteReader ahead = _input;
            bool isNext = ahead.Byte() == ((field << 3) | type);
            _input = isNext ? ahead : _input;
            return isNext;
        }
    }
}
