namespace Holdfast.Server.Connections;

/// <summary>The clients that a stopping node has to wait for. All loops share it, because clients move between them. Thread-safe.</summary>
internal sealed class UndrainedClients
{
    private readonly Lock _lock = new();
    private readonly HashSet<IClientConnection> _clients = [];
    private readonly HashSet<IClientConnection> _inPipeline = [];
    private volatile bool _isSealed;

    /// <summary>Whether all clients have been drained. The process may exit at any time, so late input is refused.</summary>
    public bool IsSealed => _isSealed;

    /// <summary>Whether one of the clients <see cref="IClientConnection.IsInPipeline"/>.</summary>
    public bool HasPipeline
    {
        get
        {
            lock (_lock)
            {
                return _inPipeline.Count > 0;
            }
        }
    }

    /// <summary>Records whether the node has to wait for a client.</summary>
    public void Update(IClientConnection client, bool isDrained)
    {
        lock (_lock)
        {
            _ = isDrained ? _clients.Remove(client) : _clients.Add(client);
            _ = isDrained || !client.IsInPipeline ? _inPipeline.Remove(client) : _inPipeline.Add(client);
        }
    }

    /// <summary>Sets <see cref="IsSealed"/> if no client is left, and returns it.</summary>
    public bool TrySeal()
    {
        lock (_lock)
        {
            return _isSealed = _isSealed || _clients.Count == 0;
        }
    }
}
