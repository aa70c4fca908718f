using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Gathers the items of a batch's results, and writes them behind the header once it is known how the batch ended.</summary>
internal sealed class BatchResultWriter
{
    private const int MaxItemHeadSize = 2 + (3 * sizeof(ulong)) + (2 * sizeof(uint));

    private readonly ResultBuffer _items = new();
    private uint _count;

    /// <summary>The bytes that <see cref="WriteTo"/> writes.</summary>
    public int Size => BatchResultFormat.HeaderSize + _items.WrittenCount;

    /// <summary>Adds an item. If its payload is in <paramref name="callResult"/>, that buffer may lose its contents.</summary>
    public void Add(in ApplyResult result, bool hasPayload, ResultBuffer callResult)
    {
        long number = result.Number != 0 ? result.Number : result.Deleted;
        StoredItemFlags flags = If(result.Found, StoredItemFlags.Found)
            | If(result.Created, StoredItemFlags.Created)
            | If(result.Changed, StoredItemFlags.Changed)
            | If(result.Revision != Revision.None, StoredItemFlags.HasRevision)
            | If(number != 0, StoredItemFlags.HasNumber)
            | If(result.Length != 0, StoredItemFlags.HasLength)
            | If(result.DeadlineMs != 0, StoredItemFlags.HasDeadline)
            | If(hasPayload, StoredItemFlags.HasPayload);
        var writer = new ByteWriter(_items.GetSpan(MaxItemHeadSize));
        writer.Byte((byte)result.Status);
        writer.Byte((byte)flags);
        if (result.Revision != Revision.None)
        {
            writer.UInt64(result.Revision.Value);
        }

        if (number != 0)
        {
            writer.UInt64((ulong)number);
        }

        if (result.Length != 0)
        {
            writer.UInt32((uint)result.Length);
        }

        if (result.DeadlineMs != 0)
        {
            writer.UInt64(result.DeadlineMs);
        }

        if (hasPayload)
        {
            writer.UInt32((uint)result.Payload.Length);
        }

        _items.Advance(writer.Written);
        if (hasPayload)
        {
            _items.Insert(_items.WrittenCount, result.Payload, callResult);
        }

        _count++;
    }

    private static StoredItemFlags If(bool condition, StoredItemFlags flag) => condition ? flag : StoredItemFlags.None;

    /// <summary>Forgets the items.</summary>
    public void Reset()
    {
        _items.ResetWrittenCount();
        _count = 0;
    }

    /// <summary>Call it between batches.</summary>
    public void ReleaseScratch(int keptBytes) => _items.ReleaseIfLarger(keptBytes);

    public void WriteTo(IBufferWriter<byte> output, ApplyStatus status, int failedAt, Revision revision)
    {
        WriteHeader(output, status, failedAt, _count, revision);
        _items.MoveTo(output);
    }

    public static void WriteHeader(IBufferWriter<byte> output, ApplyStatus status, int failedAt, uint count, Revision revision)
    {
        Span<byte> header = output.GetSpan(BatchResultFormat.HeaderSize);
        header[0] = BatchResultFormat.Version;
        header[1] = (byte)status;
        BinaryPrimitives.WriteUInt16LittleEndian(header[2..], 0);
        BinaryPrimitives.WriteUInt32LittleEndian(header[4..], failedAt < 0 ? BatchResultFormat.NoneFailed : (uint)failedAt);
        BinaryPrimitives.WriteUInt32LittleEndian(header[8..], count);
        BinaryPrimitives.WriteUInt64LittleEndian(header[12..], revision.Value);
        output.Advance(BatchResultFormat.HeaderSize);
    }
}
