using Holdfast.Api;
using Holdfast.Net.Loop;

namespace Holdfast.Server.Connections;

/// <summary>A client's connection on the node's loop, as far as the node's end concerns it. Times are the loop's.</summary>
internal interface IClientConnection
{
    /// <summary>Its connection.</summary>
    LoopConnection Connection { get; }

    /// <summary>Whether all that it asked has been answered.</summary>
    bool IsAnswered { get; }

    /// <summary>Whether a part of something came that it has not finished.</summary>
    bool IsAsking { get; }

    /// <summary>When something last came from it, in microseconds.</summary>
    long AskedMicros { get; }

    /// <summary>When something was last written to it, in microseconds.</summary>
    long AnsweredMicros { get; }
}

/// <summary>
/// The clients on one of the node's loops, and how they are let go. To close while a request is on its way leaves its client in doubt, so a node that stops
/// waits until each has asked again and was told that the node takes no more, or seems to have nothing to ask. Used on the loop's thread.
/// </summary>
internal sealed class ClientConnections(Incidents incidents)
{
    /// <summary>Who was busy within that asks again within that, on a busy machine too.</summary>
    private const long BusyMicros = 1_000_000;

    /// <summary>Who was told and is quiet for so long has understood.</summary>
    private const long ToldMicros = 50_000;

    /// <summary>Who was told and still asks after that will not leave by itself.</summary>
    private const long MostToldMicros = 1_500_000;

    /// <summary>For the last answers to be read before the sockets close.</summary>
    private const long LingerMicros = 100_000;

    private readonly HashSet<IClientConnection> _open = [];
    private long _stoppingSinceMicros;
    private long _closedMicros;

    /// <summary>Whether the node stops: what is asked now is refused, as not applied.</summary>
    public bool IsStopping { get; private set; }

    /// <summary>A client has connected.</summary>
    public void Add(IClientConnection client) => _open.Add(client);

    /// <summary>Its connection has closed.</summary>
    public void Remove(IClientConnection client) => _open.Remove(client);

    /// <summary>From now on nothing new is taken.</summary>
    public void Stop(long nowMicros)
    {
        IsStopping = true;
        _stoppingSinceMicros = nowMicros;
    }

    /// <summary>Closes those that need not be waited for any more; true when there are no others.</summary>
    public bool LetGo(long nowMicros)
    {
        bool isDone = true;
        foreach (IClientConnection client in _open)
        {
            if (client.Connection.IsOpen && MayClose(client, nowMicros))
            {
                incidents.Disconnect(DisconnectReason.Shutdown, client.Connection.RemoteEndPoint?.ToString());
                client.Connection.Close();
                _closedMicros = nowMicros;
            }

            isDone &= !client.Connection.IsOpen && client.Connection.PendingOutput == 0;
        }

        return isDone && (_open.Count == 0 || nowMicros - _closedMicros >= LingerMicros);
    }

    private bool MayClose(IClientConnection client, long nowMicros)
    {
        long quietMicros = nowMicros - Math.Max(client.AskedMicros, client.AnsweredMicros);
        bool wasTold = client.AskedMicros > _stoppingSinceMicros && !client.IsAsking;
        return client.IsAnswered
            && (quietMicros >= (wasTold ? ToldMicros : BusyMicros) || (wasTold && nowMicros - _stoppingSinceMicros >= MostToldMicros));
    }
}
