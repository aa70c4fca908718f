using System.Threading.Channels;
using Holdfast.Net.Tls;

namespace Holdfast.Net.Kestrel;

/// <summary>A connection on its way to Kestrel.</summary>
/// <param name="Socket">Its socket.</param>
/// <param name="Engine">The engine whose loop watches that.</param>
/// <param name="OnGone">What to tell once its connection has closed. Any thread may call.</param>
/// <param name="Channel">Its channel, where it speaks TLS.</param>
/// <param name="Seen">What was read of it already, which TLS can't put back.</param>
internal readonly record struct HandedOff(PolledStream Socket, int Engine, Action OnGone, TlsChannel? Channel, byte[]? Seen)
{
    internal void Close()
    {
        Channel?.Dispose();
        Socket.Dispose();
        OnGone();
    }
}

/// <summary>
/// The way from the loop to one endpoint of Kestrel. Not bounded by itself: the listener's limit on connections counts what
/// waits here too.
/// </summary>
internal sealed class HandoffQueue
{
    private readonly Channel<HandedOff> _queue = Channel.CreateUnbounded<HandedOff>();
    private volatile bool _isOpen;

    internal ChannelReader<HandedOff> Reader => _queue.Reader;

    internal void Open() => _isOpen = true;

    internal bool IsOpen => _isOpen;

    internal bool TryAdd(HandedOff connection) => _queue.Writer.TryWrite(connection);

    internal void Close()
    {
        _isOpen = false;
        _queue.Writer.TryComplete();
    }

    internal void CloseWaiting()
    {
        while (_queue.Reader.TryRead(out HandedOff connection))
        {
            connection.Close();
        }
    }
}
