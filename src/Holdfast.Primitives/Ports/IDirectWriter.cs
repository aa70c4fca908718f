using System.Buffers;

namespace Holdfast.Primitives;

/// <summary>A connection's output that can send long payloads from where they are.</summary>
public interface IDirectWriter : IBufferWriter<byte>
{
    /// <summary>Writes bytes after all before them. Only what the kernel doesn't take at once is copied.</summary>
    void WriteLong(ReadOnlySpan<byte> bytes);
}
