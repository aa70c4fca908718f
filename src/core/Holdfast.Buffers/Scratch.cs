using System.Buffers;

namespace Holdfast.Buffers;

/// <summary>Keeps the buffers that are reused from request to request small, because every partition has several of them.</summary>
public static class Scratch
{
    /// <summary>The capacity above which a buffer is left to the garbage collector after use.</summary>
    public static int KeptBytes => (int)(BufferPool.MaxIdleBytes >> 6);

    /// <summary>Replaces a large buffer with an empty one. Spans of its contents stay valid.</summary>
    public static void ReleaseIfLarge(ref ArrayBufferWriter<byte> buffer)
    {
        if (buffer.Capacity > KeptBytes)
        {
            buffer = new ArrayBufferWriter<byte>();
        }
    }
}
