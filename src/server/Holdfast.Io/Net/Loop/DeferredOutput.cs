using Holdfast.Net.Linux;

namespace Holdfast.Net.Loop;

/// <summary>Output whose parts are fetched as the connection drains, and sent from where they are.</summary>
internal sealed class DeferredOutput(IEnumerator<ReadOnlyMemory<byte>> parts, int heldBytes)
{
    private const int MaxSendBytes = 1 << 20;

    private ReadOnlyMemory<byte> _unsent;

    /// <summary>The memory that it holds until its last part is sent.</summary>
    public int HeldBytes => heldBytes;

    /// <summary>The bytes that the kernel has taken so far.</summary>
    public long Sent { get; private set; }

    /// <summary>Fetches the next part if the previous one is sent. False once there is none.</summary>
    public bool FetchMore()
    {
        while (_unsent.IsEmpty && parts.MoveNext())
        {
            _unsent = parts.Current;
        }

        return !_unsent.IsEmpty;
    }

    /// <summary>Sends some of the current part. Returns the bytes sent, or a negated error number.</summary>
    public int Send(int fd, IByteChannel? channel, out int offered)
    {
        // TLS takes only a part of a long offer, which would count as a full socket and end the flush.
        offered = Math.Min(_unsent.Length, channel is null ? MaxSendBytes : OutputChunk.StandardBytes);
        int sent = channel?.Send(fd, _unsent[..offered]) ?? TcpSocket.Send(fd, _unsent.Span[..offered]);
        if (sent > 0)
        {
            _unsent = _unsent[sent..];
            Sent += sent;
        }

        return sent;
    }
}
