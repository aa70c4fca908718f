using System.Buffers;

namespace Holdfast.Keyspace;

/// <summary>Rebuilds the value that a string had at a change, if later changes have overwritten parts of it in place.</summary>
internal sealed unsafe class EarlierValues
{
    private byte[]? _buffer;

    /// <summary>The whole value of a change. It is valid until the next call.</summary>
    public ReadOnlySpan<byte> Of(Change change)
    {
        if (!change.IsOverwritten)
        {
            return change.StoredValue;
        }

        Release();
        _buffer = ArrayPool<byte>.Shared.Rent(change.Fields.ValueLength);
        Span<byte> value = _buffer.AsSpan(0, change.Fields.ValueLength);
        change.StoredValue.CopyTo(value);
        change.Chained.Chain->Deltas.RevertFrom(change.Chained.DeltaAt + change.DeltaBytes, value);
        return value;
    }

    /// <summary>Gives the buffer back.</summary>
    public void Release()
    {
        if (_buffer is not null)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = null;
        }
    }
}
