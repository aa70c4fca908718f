using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;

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

    // More than a request's header takes, apart from its key.
    private const int HeaderBytes = 512;

    private byte[] _array = bytes > 0 ? BufferPool.Rent(bytes) : [];
    private int _touched;

    /// <summary>Whether the command waits for the next turn, in which it is dispatched again.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>The memory that a command fills at once, as the client gave it; 0 if it can't use any.</summary>
    public static int BytesFor(CommandSpec spec, in RespCommand given, bool isQueued) => spec switch
    {
        { Name: "mset" or "msetnx" } => PairOperations.MemoryFor(spec, given),
        { Function: not Function.None } or { Group: "string" } when spec.IsWrite && !isQueued => BytesForValue(given),
        _ => 0,
    };

    /// <summary>The memory for a request whose value has about this length; 0 unless that is huge.</summary>
    public static int BytesForBody(long length) =>
        length >= SharedArrays.MinBytes && length <= Limits.MaxBatchBytes ? (int)length + Limits.MaxKeyBytes + HeaderBytes : 0;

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

    /// <summary>Gives up the memory for a request's value, with room for the header. Null unless the value is huge, and fits.</summary>
    public ArraySegment<byte>? TakeForValue(ReadOnlySpan<byte> key, int length) =>
        length < SharedArrays.MinBytes ? null : Take(length, key.Length + HeaderBytes);

    /// <summary>Copies a request's value to the memory and shares it, if possible. The request then needs no further copy.</summary>
    public void Share(ref Request request)
    {
        if (TakeForValue(request.Key, request.Value.Length) is { } value)
        {
            request.Value.CopyTo(value);
            SharedArrays.Add(value);
            request.Value = value;
        }
    }

    /// <summary>Returns the memory to its pool, unless it was taken.</summary>
    public void Release()
    {
        BufferPool.Return(_array);
        _array = [];
    }

    private static int BytesForValue(in RespCommand given)
    {
        long length = 0;
        for (int i = 1; i < given.Count; i++)
        {
            length += CallBodyWriter.SizeOf(given[i]);
        }

        return BytesForBody(length);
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
