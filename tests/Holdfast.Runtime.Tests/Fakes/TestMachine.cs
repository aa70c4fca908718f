using Holdfast.Primitives;

namespace Holdfast.Runtime.Tests.Fakes;

/// <summary>One process, with its place in the network of a test.</summary>
internal abstract class TestMachine(TestNetwork network, string address) : ITransport, IDisposable
{
    private readonly List<string?> _opened = [];

    public string Address => address;

    public abstract IEngine Engine { get; }

    public virtual IReadOnlyList<IEngine> Engines => [Engine];

    public int LifeSignRenewals { get; private set; }

    /// <summary>Each sign of progress that was kept, in order. An empty one ends the repetition.</summary>
    public List<(string To, byte[] Frame)> ProgressSigns { get; } = [];

    public abstract void Receive(ReadOnlySpan<byte> frame, long nowMicros);

    public PeerHandle Open(string to)
    {
        _opened.Add(to);
        return new PeerHandle(_opened.Count - 1);
    }

    /// <summary>Reports a new connection to an address, as the real transport does after a restart there.</summary>
    public void Reconnect(string to) => Engine.PeerConnected(new PeerHandle(_opened.LastIndexOf(to)), TransportLane.Liveness);

    public void Close(PeerHandle peer) => _opened[peer.Value] = null;

    public bool Send(PeerHandle peer, TransportLane lane, ReadOnlySpan<byte> frame) =>
        _opened[peer.Value] is { } to && network.Send(this, to, lane, frame);

    public bool SendInPieces(PeerHandle peer, ReadOnlyMemory<byte> head, ReadOnlyMemory<byte> rest) =>
        _opened[peer.Value] is { } to
        && network.Send(this, to, TransportLane.Requests, (byte[])[.. head.Span, .. rest.Span], isInPieces: true);

    public long Unsent(PeerHandle peer, TransportLane lane) =>
        _opened[peer.Value] is { } to && !network.IsConnecting(this, lane) ? network.Unsent(this, to) : long.MaxValue;

    public long UnsentPieces(PeerHandle peer) => _opened[peer.Value] is { } to ? network.UnsentPieces(this, to) : 0;

    public void RenewLifeSigns() => LifeSignRenewals++;

    public void Keep(PeerHandle peer, LifeSign sign, ReadOnlySpan<byte> frame)
    {
        if (sign == LifeSign.Progress && _opened[peer.Value] is { } to)
        {
            ProgressSigns.Add((to, frame.ToArray()));
        }
    }

    public void Disconnected(Predicate<string> match)
    {
        for (int handle = 0; handle < _opened.Count; handle++)
        {
            if (_opened[handle] is { } to && match(to))
            {
                foreach (TransportLane lane in Enum.GetValues<TransportLane>())
                {
                    Engine.PeerDisconnected(new PeerHandle(handle), lane);
                }
            }
        }
    }

    /// <summary>The connections on which another node sent to this one end, and no others.</summary>
    public void Ended(string other)
    {
        for (int handle = _opened.IndexOf(other); handle >= 0; handle = _opened.IndexOf(other, handle + 1))
        {
            Engine.PeerEnded(new PeerHandle(handle), TransportLane.Entries);
        }
    }

    public void Dispose()
    {
        foreach (IEngine engine in Engines)
        {
            engine.Dispose();
        }

        GC.SuppressFinalize(this);
    }
}
