using Holdfast.Buffers;

namespace Holdfast.Resp;

/// <summary>
/// The memory that a huge command is about to be copied to. The first touch of new memory can cost ten times as much as the copy, so the
/// command waits while that is done in slices, with a turn for other clients after each (docs/adr/0076).
/// </summary>
/// <param name="context">The session.</param>
/// <param name="bytes">How much the command needs. A wrong expectation only costs time.</param>
internal sealed class CopyMemory(SessionContext context, int bytes)
{
    /// <summary>The most that is touched in one turn.</summary>
    public const int SliceBytes = 4 << 20;

    private byte[] _array = bytes > 0 ? BufferPool.Rent(bytes) : [];
    private int _touched;

    /// <summary>Whether the command waits for the next turn, in which it is dispatched again.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>Touches the next slice, or returns true if none is left.</summary>
    public bool TryPrepare()
    {
        while (!IsWaiting && _touched < bytes)
        {
            int count = Math.Min(SliceBytes, bytes - _touched);
            _array.AsSpan(_touched, count).Clear();
            (_touched, IsWaiting) = (_touched + count, true);
            context.Output.Post(EndWait);
        }

        return !IsWaiting;
    }

    /// <summary>Gives up the memory, like <see cref="SharedArrays.Allocate"/>. Null if it is too small.</summary>
    public ArraySegment<byte>? Take(int length, int headerBytes)
    {
        if (headerBytes + length > _array.Length)
        {
            return null;
        }

        var taken = new ArraySegment<byte>(_array, headerBytes, length);
        _array = [];
        return taken;
    }

    private void EndWait()
    {
        IsWaiting = false;
        if (!context.IsDisposed)
        {
            context.Output.Changed();
        }
    }
}
