using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Gathers the operations of a batch in stored form. It may be used again for the next batch. One thread.</summary>
public sealed class StoredBatch(BatchMode mode)
{
    /// <summary>The most operations that a batch may have.</summary>
    public const int MaxOperations = Api.Limits.MaxBatchOperations;

    private ArrayBufferWriter<byte> _operations = new();
    private bool _afterChecks;

    /// <summary>What the batch does about operations that fail.</summary>
    public BatchMode Mode { get; private set; } = mode;

    /// <summary>How many operations were added.</summary>
    public int Count { get; private set; }

    /// <summary>The bytes of the operations added.</summary>
    public int Bytes => _operations.WrittenCount;

    /// <summary>Writes an operation in stored form.</summary>
    public static void Write(in Command operation, IBufferWriter<byte> operations)
    {
        int size = CommandCodec.SizeOf(operation);
        Span<byte> output = operations.GetSpan(sizeof(uint) + size);
        BinaryPrimitives.WriteInt32LittleEndian(output, size);
        CommandCodec.Encode(operation, output[sizeof(uint)..]);
        operations.Advance(sizeof(uint) + size);
    }

    /// <summary>Begins a new batch.</summary>
    public void Reset(BatchMode mode)
    {
        Mode = mode;
        Count = 0;
        _afterChecks = false;
        _operations.ResetWrittenCount();
    }

    /// <summary>Drops the buffer if it is larger than this. Call it between batches.</summary>
    public void ReleaseScratch(int keptBytes) => _operations = _operations.Capacity > keptBytes ? new() : _operations;

    /// <summary>
    /// Adds an operation: a put, append, delete, increment, expire, get, measure, check, copy or rename, without a stamp or an
    /// origin: the batch has those. The checks of a sequential batch come before all else.
    /// </summary>
    /// <exception cref="InvariantViolationException">It is something else, or one more than <see cref="MaxOperations"/>.</exception>
    public void Add(in Command operation)
    {
        Admit(operation);
        Write(operation, _operations);
    }

    /// <summary>Checks and counts an operation that the caller writes itself.</summary>
    public void Admit(in Command operation)
    {
        Invariant.Require(Count < MaxOperations, "a batch is within its limit of operations");
        Invariant.Require(
            BatchOperations.MayHold(operation.Kind) && operation.StampMs == 0 && operation.Origin.IsNone,
            "an operation of a batch is about keys alone");
        Invariant.Require(
            Mode != BatchMode.Sequential || operation.Kind != CommandKind.Check || !_afterChecks, "checks come first in a sequential batch");
        _afterChecks |= operation.Kind != CommandKind.Check;
        Count++;
    }

    /// <summary>The batch: its spans point into this builder, so it is good until the next change of it.</summary>
    public Command ToCommand() => Command.Batch(Mode, Count).WithContents(_operations.WrittenSpan);

    /// <summary>The bytes that <see cref="WriteCount"/> writes.</summary>
    internal static int SizeOfCount(uint count) => sizeof(ushort) + (count > ushort.MaxValue ? sizeof(uint) : 0);

    /// <summary>Writes the number of operations. No batch is empty, so zero announces a count that needs more than 16 bits.</summary>
    internal static void WriteCount(uint count, ref ByteWriter writer)
    {
        writer.UInt16(count > ushort.MaxValue ? default : (ushort)count);
        if (count > ushort.MaxValue)
        {
            writer.UInt32(count);
        }
    }

    /// <summary>Reads the number of operations; zero if it is malformed.</summary>
    internal static uint ReadCount(ref ByteReader reader)
    {
        uint count = reader.UInt16();
        return count > 0 ? count : reader.Remaining >= 2 * sizeof(uint) && reader.UInt32() is > ushort.MaxValue and var wide ? wide : 0;
    }
}
