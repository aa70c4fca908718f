using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Reads the operations of a batch, one after another: each a length (u32) and a command.</summary>
internal ref struct BatchOperations(ReadOnlySpan<byte> operations)
{
    private ByteReader _reader = new(operations);

    /// <summary>Whether all operations were read.</summary>
    public readonly bool IsAtEnd => _reader.IsAtEnd;

    /// <summary>The bytes of the operations that were not read yet.</summary>
    public readonly int Remaining => _reader.Remaining;

    /// <summary>Whether a batch may hold commands of a kind.</summary>
    public static bool MayHold(CommandKind kind) =>
        kind is (>= CommandKind.Put and <= CommandKind.Increment) or CommandKind.Expire or (>= CommandKind.Get and <= CommandKind.Rename)
            or CommandKind.Call or CommandKind.Effects or CommandKind.Listing;

    /// <summary>Why a batch can't be carried out, if it can't.</summary>
    public static CommandError Validate(in Command batch)
    {
        if (batch.Mode > BatchMode.Sequential || batch.Limit is 0 or > StoredBatch.MaxOperations)
        {
            return CommandError.OutOfRange;
        }

        var operations = new BatchOperations(batch.Value);
        bool afterChecks = false;
        for (uint i = 0; i < batch.Limit; i++)
        {
            if (!operations.TryRead(out Command operation, out CommandError error))
            {
                return error;
            }

            if (batch.Mode == BatchMode.Sequential && operation.Kind == CommandKind.Check && afterChecks)
            {
                return CommandError.OutOfRange;
            }

            afterChecks |= operation.Kind != CommandKind.Check;
        }

        return operations.IsAtEnd ? CommandError.None : CommandError.TrailingBytes;
    }

    /// <summary>Reads the next operation of a batch that was validated before.</summary>
    public void Read(out Command operation) => Invariant.Require(
        CommandCodec.TryDecodeOperation(ReadEncoded(), out operation, out _, validatesContent: false),
        "a batch that is applied holds valid operations");

    /// <summary>Reads the next operation without decoding it; empty if it is truncated.</summary>
    public ReadOnlySpan<byte> ReadEncoded() => _reader.Bytes32();

    /// <summary>Reads the next operation, or says why it is malformed.</summary>
    public bool TryRead(out Command operation, out CommandError error)
    {
        ReadOnlySpan<byte> bytes = ReadEncoded();
        if (_reader.Failed)
        {
            operation = default;
            error = CommandError.Truncated;
            return false;
        }

        return CommandCodec.TryDecodeOperation(bytes, out operation, out error);
    }
}
