using System.Buffers;

namespace Holdfast.Primitives;

/// <summary>A connection's output that can send long payloads from where they are.</summary>
public interface IDirectWriter : IBufferWriter<byte>
{
    /// <summary>Writes bytes after all before them. Only what the kernel doesn't take at once is copied.</summary>
    void WriteLong(ReadOnlySpan<byte> bytes);

    /// <summary>Writes bytes after all before them, but fetches each part only when the previous one is sent.</summary>
    /// <param name="parts">The bytes. A part stays valid until the next one is fetched.</param>
    /// <param name="heldBytes">The memory that they come from. It counts as unsent output until the last part is sent.</param>
    void WriteLater(IEnumerable<ReadOnlyMemory<byte>> parts, int heldBytes);
}
