using Holdfast.Primitives;

namespace Holdfast.Runtime.Control.Bootstrap;

/// <summary>Connections to addresses whose node isn't known yet. Every hello opens one, so idle ones are closed.</summary>
internal sealed class SeedConnections(ITransport transport)
{
    private const long UnusedMicros = 10_000_000;

    private readonly Dictionary<string, (PeerHandle Handle, long UsedMicros)> _open = [];
    private long _nowMicros;

    /// <summary>Sends a frame to whoever is at an address. It is lost while there is no connection yet.</summary>
    public void Send(string address, ReadOnlySpan<byte> frame)
    {
        PeerHandle handle = _open.TryGetValue(address, out (PeerHandle Handle, long) known) ? known.Handle : transport.Open(address);
        _open[address] = (handle, _nowMicros);
        transport.Send(handle, TransportLane.Liveness, frame);
    }

    /// <summary>Time has passed.</summary>
    public void Tick(long nowMicros)
    {
        _nowMicros = nowMicros;
        foreach ((string address, (PeerHandle handle, long usedMicros)) in _open)
        {
            if (nowMicros - usedMicros > UnusedMicros)
            {
                transport.Close(handle);
                _open.Remove(address);
            }
        }
    }
}
