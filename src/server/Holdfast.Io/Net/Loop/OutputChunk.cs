namespace Holdfast.Net.Loop;

/// <summary>
/// A piece of output that waits. It is pinned only while it is sent: the pinned heap is never compacted, so a burst of output would
/// leave it full of holes that nothing else can use.
/// </summary>
internal sealed class OutputChunk(int size)
{
    internal const int StandardBytes = 16 * 1024;

    internal readonly byte[] Bytes = GC.AllocateUninitializedArray<byte>(size);
    internal int Sent;
    internal int Written;
    internal OutputChunk? Next;

    /// <summary>The output that this chunk stands for, if it has no bytes of its own.</summary>
    internal DeferredOutput? Deferred { get; init; }

    internal int Free => Bytes.Length - Written;

    internal int Pending => Written - Sent;
}

/// <summary>
/// Idle chunks of one loop. The one used last goes out first, since it is in the cache. Chunks of another than the standard size,
/// made for writers who ask for one large piece, are not kept.
/// </summary>
internal sealed class OutputChunkPool(int maxIdleBytes)
{
    private readonly int _maxIdle = maxIdleBytes / OutputChunk.StandardBytes;
    private OutputChunk? _idle;
    private int _idleCount;

    internal OutputChunk Rent(int minBytes)
    {
        if (minBytes > OutputChunk.StandardBytes)
        {
            return new OutputChunk(minBytes);
        }

        OutputChunk? chunk = _idle;
        if (chunk is null)
        {
            return new OutputChunk(OutputChunk.StandardBytes);
        }

        _idle = chunk.Next;
        _idleCount--;
        chunk.Next = null;
        return chunk;
    }

    internal void Return(OutputChunk chunk)
    {
        if (_idleCount == _maxIdle || chunk.Bytes.Length != OutputChunk.StandardBytes)
        {
            return;
        }

        chunk.Sent = 0;
        chunk.Written = 0;
        chunk.Next = _idle;
        _idle = chunk;
        _idleCount++;
    }

    internal void Clear() => (_idle, _idleCount) = (null, 0);
}
