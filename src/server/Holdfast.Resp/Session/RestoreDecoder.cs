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
    private int? _length;

    /// <summary>Whether the command waits. The output is notified when it can be dispatched again.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>The decoded value. It stays null if the worker was busy or has failed, and the handler then decodes the payload.</summary>
    public (RdbStatus Status, byte[] Content)? Result { get; private set; }

    /// <summary>Starts the decoding, or returns true if it has ended. The input buffer can move, so the payload is copied.</summary>
    public bool TryDecode(ReadOnlySpan<byte> payload)
    {
        if (_length is null)
        {
            (_length, _payload, IsWaiting) = (payload.Length, BufferPool.Rent(payload.Length), true);
            payload.CopyTo(_payload);
            if (!worker.TryRun(this, Decode, () => context.Output.Post(EndWait)))
            {
                context.Output.Post(EndWait);
            }
        }

        return !IsWaiting;
    }

    private void Decode()
    {
        Result = (DumpPayload.Read(_payload.AsSpan(0, _length!.Value), maxBytes, out byte[] content), content);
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
