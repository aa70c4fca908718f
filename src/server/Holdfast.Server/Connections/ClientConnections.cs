using Holdfast.Net.Loop;

namespace Holdfast.Server.Connections;

/// <summary>A client's connection, as a stopping node sees it. Times are the loop's, in microseconds.</summary>
internal interface IClientConnection
{
    LoopConnection Connection { get; }

    /// <summary>When it last sent a request or got a reply.</summary>
    long ActiveMicros { get; }

    /// <summary>Whether the client might repeat a write unless it gets all replies of its pipeline. Set by <see cref="Drain"/>.</summary>
    bool IsInPipeline { get; }

    /// <summary>Closes the connection once that leaves its client in no doubt about any request. Called until it is closed.</summary>
    void Drain(long stoppingSinceMicros, long nowMicros);
}

/// <summary>The clients on one of the node's loops, which are drained when the node stops. Used on the loop's thread.</summary>
internal sealed class ClientConnections(UndrainedClients undrained)
{
    /// <summary>
    /// How long a client gets to read its last replies and close its side. Once the process has exited, anything that the client sends
    /// causes a reset, which can destroy those replies. Connection pools don't close idle connections, so the wait has to end.
    /// </summary>
    private const long LingerMicros = 1_000_000;

    private readonly HashSet<IClientConnection> _open = [];
    private long _stoppingSinceMicros;

    /// <summary>Whether the node is stopping.</summary>
    public bool IsStopping { get; private set; }

    /// <inheritdoc cref="UndrainedClients.IsSealed"/>
    public bool IsNodeDrained => undrained.IsSealed;

    /// <summary>A client has connected.</summary>
    public void Add(IClientConnection client)
    {
        _open.Add(client);
        undrained.Update(client, isDrained: false);
    }

    /// <summary>Its connection has closed.</summary>
    public void Remove(IClientConnection client)
    {
        _open.Remove(client);
        undrained.Update(client, isDrained: true);
    }

    /// <summary>A client moves to another loop. A stopping node still waits for it.</summary>
    public void Leave(IClientConnection client) => _open.Remove(client);

    /// <summary>A client has moved to this loop.</summary>
    public void Arrive(IClientConnection client) => _open.Add(client);

    /// <summary>Starts the stop.</summary>
    public void Stop(long nowMicros)
    {
        IsStopping = true;
        _stoppingSinceMicros = nowMicros;
    }

    /// <summary>Closes the connections that can be closed now, and records which clients are drained.</summary>
    public void Drain(long nowMicros)
    {
        foreach (IClientConnection client in _open)
        {
            LoopConnection connection = client.Connection;
            if (connection.IsOpen)
            {
                client.Drain(_stoppingSinceMicros, nowMicros);
            }

            bool isDrained = !connection.IsOpen && connection.PendingOutput == 0
                && nowMicros - Math.Max(client.ActiveMicros, connection.DiscardedMicros) >= LingerMicros;
            undrained.Update(client, isDrained);
        }
    }
}
