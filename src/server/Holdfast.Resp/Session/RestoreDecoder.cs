using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Redis;

namespace Holdfast.Resp;

/// <summary>Decodes a large payload of RESTORE on the worker's thread, while the command waits to be dispatched.</summary>
/// <param name="context">The session.</param>
/// <param name="worker">Runs the decoding.</param>
/// <param name="maxBytes">The limit for the decoded value.</param>
internal sealed class RestoreDecoder(SessionContext context, ISlowWorker worker, int maxBytes)
{
    /// <summary>A shorter command takes only a few milliseconds.</summary>
    public const int MinBytes = 256 << 10;

    private byte[]? _payload;
    private int _copied;

    /// <summary>Whether the command waits. The output is notified when it can be dispatched again.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>The decoded value. It stays null if the worker was busy or has failed, and the handler then decodes the payload.</summary>
    public (RdbStatus Status, byte[] Content)? Result { get; private set; }

    /// <summary>Takes the next step, or returns true if none is left. The input buffer can move, so it is copied, in slices.</summary>
    public bool TryDecode(ReadOnlySpan<byte> payload)
    {
        while (!IsWaiting && _copied < payload.Length)
        {
            ReadOnlySpan<byte> slice = payload.Slice(_copied, Math.Min(CopyMemory.SliceBytes, payload.Length - _copied));
            slice.CopyTo((_payload ??= BufferPool.Rent(payload.Length)).AsSpan(_copied));
            (_copied, IsWaiting) = (_copied + slice.Length, true);
            if (_copied < payload.Length || !worker.TryRun(this, Decode, () => context.Output.Post(EndWait)))
            {
                context.Output.Post(EndWait);
            }
        }

        return !IsWaiting;
    }

    private void Decode()
    {
        Result = (DumpPayload.Read(_payload.AsSpan(0, _copied), maxBytes, out byte[] content), content);
        BufferPool.Return(_payload!);
        _payload = null;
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
