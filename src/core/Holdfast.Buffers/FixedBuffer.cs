using System.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Buffers;

/// <summary>Fills memory whose size and place the caller has chosen.</summary>
public sealed class FixedBuffer(Memory<byte> memory) : IBufferWriter<byte>
{
    private Memory<byte> _free = memory;

    /// <inheritdoc/>
    public void Advance(int count) => _free = _free[count..];

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        Invariant.Require(Math.Max(sizeHint, 1) <= _free.Length, "a fixed buffer was measured for all that is written to it");
        return _free;
    }
}
