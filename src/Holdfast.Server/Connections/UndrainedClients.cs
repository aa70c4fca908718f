namespace Holdfast.Server.Connections;

/// <summary>The clients that a stopping node has to wait for. All loops share it, because clients move between them. Thread-safe.</summary>
internal sealed class UndrainedClients
{
    private readonly Lock _lock = new();
    private readonly HashSet<IClientConnection> _clients = [];
    private volatile bool _isSealed;

    /// <summary>Whether all clients have been drained. The process may exit at any time, so late input is refused.</summary>
    public bool IsSealed => _isSealed;

    /// <summary>Records whether the node has to wait for a client.</summary>
    public void Update(IClientConnection client, bool isDrained)
    {
        lock (_lock)
        {
            _ = isDrained ? _clients.Remove(client) : _clients.Add(client);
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
