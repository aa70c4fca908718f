using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Holdfast.Keyspace;

/// <summary>Bytes outside the garbage-collected heap as a <see cref="Memory{T}"/>. Their owner must keep them meanwhile.</summary>
internal sealed unsafe class NativeBytes(ReadOnlySpan<byte> bytes) : MemoryManager<byte>
{
    private readonly byte* _start = (byte*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(bytes));
    private readonly int _length = bytes.Length;

    public override Span<byte> GetSpan() => new(_start, _length);

    public override MemoryHandle Pin(int elementIndex = 0) => new(_start + elementIndex);

    public override void Unpin()
    {
        // The bytes never move.
    }

    protected override void Dispose(bool disposing)
    {
        // It doesn't own them.
    }
}
