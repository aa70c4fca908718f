namespace Holdfast.Workbench.Verify.Links;

/// <summary>Routes the traffic between local nodes through relays, so that each direction can be cut or delayed.</summary>
internal sealed class RelayNetwork : IAsyncDisposable
{
    private readonly Link[][] _links;
    private readonly Relay[] _relays;

    /// <param name="nodes">The number of nodes.</param>
    /// <param name="firstNodePort">The port of node 0; the others follow it.</param>
    /// <param name="firstRelayPort">The port for the relay of node 0; the others follow it.</param>
    /// <param name="clock">The clock.</param>
    public RelayNetwork(int nodes, int firstNodePort, int firstRelayPort, TimeProvider clock)
    {
        int[] ids = [.. Enumerable.Range(0, nodes)];
        _links = [.. ids.Select(_ => ids.Select(_ => new Link()).ToArray())];
        _relays =
        [
            .. ids.Select(to => new Relay(firstRelayPort + to, firstNodePort + to, from => from < nodes ? _links[from][to] : null, clock)),
        ];
        Addresses = [.. ids.Select(id => $"localhost:{firstRelayPort + id}")];
    }

    /// <summary>The address that each node must advertise: that of its relay.</summary>
    public IReadOnlyList<string> Addresses { get; }

    public Link LinkOf(int from, int to) => _links[from][to];

    public async ValueTask DisposeAsync()
    {
        foreach (Relay relay in _relays)
        {
            await relay.DisposeAsync();
        }
    }
}
