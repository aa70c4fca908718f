using Holdfast.Client;

namespace Holdfast.Workbench.Verify.Grow;

/// <summary>Clients that append to shared keys and read them back, half through a proxy and half directly.</summary>
/// <param name="host">The surrounding program.</param>
/// <param name="reportBroken">Called with each rule that was broken, by any thread.</param>
internal sealed class AppendWorkload(VerifyHost host, Action<string> reportBroken) : IAsyncDisposable
{
    private const int ClientsInGroup = 4;

    /// <summary>Enough that each of 16 partitions has some.</summary>
    private const int Lists = 64;

    /// <summary>Stalls are measured, and not cut off.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly TagList[] _lists = [.. Enumerable.Range(0, Lists).Select(i => new TagList($"verify/{i}"))];
    private readonly List<(ClientGroup Group, IHoldfastClient Client)> _clients = [];
    private readonly List<Task> _running = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _abort = new();
    private long _reportedWrites;

    /// <summary>These are promised to see no error at all.</summary>
    public ClientGroup ThroughProxy { get; } = new("through the proxy");

    /// <summary>These may be refused as <c>not-applied</c>, and then retry.</summary>
    public ClientGroup AtNodes { get; } = new("at the nodes");

    public IReadOnlyList<ClientGroup> Groups => [ThroughProxy, AtNodes];

    /// <summary>Starts all clients, once the proxy answers.</summary>
    /// <param name="nodes">All nodes that will ever run. Each client that bypasses the proxy starts at a different one.</param>
    /// <param name="proxy">The proxy.</param>
    /// <param name="rate">Requests a second, of all clients.</param>
    /// <param name="cancellationToken">Ends waiting for the proxy.</param>
    public async Task StartAsync(IReadOnlyList<Endpoint> nodes, Endpoint proxy, int rate, CancellationToken cancellationToken)
    {
        var toProxy = new HoldfastClientOptions { Endpoints = [proxy], Timeout = Timeout, RetryUnreachable = true };
        await using (IHoldfastClient first = host.Connect(toProxy))
        {
            await first.GetAsync(_lists[0].Key, cancellationToken: cancellationToken);
        }

        TimeSpan interval = TimeSpan.FromSeconds((double)Groups.Count * ClientsInGroup / rate);
        for (int i = 0; i < ClientsInGroup; i++)
        {
            Start(ThroughProxy, [proxy], interval);
            Start(AtNodes, [.. nodes.Skip(i), .. nodes.Take(i)], interval);
        }
    }

    /// <summary>Lets the clients finish their requests, and compares what they were told with what <paramref name="reader"/> finds.</summary>
    public async Task FinishAsync(IHoldfastClient reader, CancellationToken cancellationToken)
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_running);
        if (RetriesOf(ThroughProxy) is > 0 and var retries)
        {
            reportBroken($"{retries} requests {ThroughProxy.Name} had to be retried");
        }

        foreach (TagList list in _lists)
        {
            foreach (string broken in list.Check(await reader.GetStringAsync(list.Key, cancellationToken: cancellationToken) ?? ""))
            {
                reportBroken(broken);
            }
        }
    }

    /// <summary>What clients saw in the time that passed since this was last asked; empty before the first write.</summary>
    public string TakeStatistics(TimeSpan passed)
    {
        long writes = Groups.Sum(group => group.Writes);
        double rate = (writes - _reportedWrites) / passed.TotalSeconds;
        _reportedWrites = writes;
        return writes == 0 ? "" : $"{rate,6:N0} writes/s, longest stall {Groups.Max(group => group.TakeRecentStall()).TotalMilliseconds:N0} ms";
    }

    /// <summary>How often the clients of a group sent a request again.</summary>
    public long RetriesOf(ClientGroup group) => _clients.Where(client => client.Group == group).Sum(client => client.Client.Retries);

    public async ValueTask DisposeAsync()
    {
        await _abort.CancelAsync();
        await Task.WhenAll(_running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach ((_, IHoldfastClient connection) in _clients)
        {
            await connection.DisposeAsync();
        }

        _stop.Dispose();
        _abort.Dispose();
    }

    private void Start(ClientGroup group, IReadOnlyList<Endpoint> endpoints, TimeSpan interval)
    {
        IHoldfastClient connection =
            host.Connect(new HoldfastClientOptions { Endpoints = endpoints, Timeout = Timeout, AttemptTimeout = Timeout });
        var client = new LoadClient(_clients.Count, connection, group, _lists, host.Clock, reportBroken);
        _clients.Add((group, connection));
        _running.Add(client.RunAsync(interval, _stop.Token, _abort.Token));
    }
}
