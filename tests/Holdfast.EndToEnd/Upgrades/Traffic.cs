using System.Globalization;
using Holdfast.EndToEnd.Failures;
using Holdfast.EndToEnd.Harness;
using Holdfast.EndToEnd.Lifecycle;
using Holdfast.EndToEnd.Upgrades.Workloads;

namespace Holdfast.EndToEnd.Upgrades;

/// <summary>
/// The load on a cluster during an upgrade: clients of every protocol and of both versions, each with its own counter, a reader and
/// watchers of the counters, and a workload for each kind of data. Their replies must hold whichever versions the nodes run.
/// </summary>
internal sealed class Traffic : IAsyncDisposable
{
    /// <summary>Between the requests of a client, so that they leave the processors to the nodes that start.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    private readonly Cluster _cluster;
    private readonly CancellationTokenSource _stopWriting = new();
    private readonly CancellationTokenSource _stopWatching = new();
    private readonly CountingClient[] _plain;
    private readonly ShellClient[] _shells;
    private readonly Watcher[] _watchers;
    private readonly Workload[] _workloads;
    private readonly Task _watching;
    private Task[] _writing = [];
    private int _reads;

    private Traffic(Cluster cluster, string[] programs)
    {
        _cluster = cluster;
        _workloads = Workload.CreateAll(cluster);
        _plain = [.. cluster.Ids.Select(id => new CountingClient(cluster, $"w/plain-{id}", isHttp: id % 2 == 0, id, Pause))];
        _shells = [.. programs.Select((program, i) => new ShellClient(cluster, program, $"w/client-{i}", Pause))];
        _watchers = [.. cluster.Ids.Select(id => new Watcher(cluster, id))];
        _watching = Task.WhenAll(_watchers.Select(watcher => watcher.RunAsync(_stopWatching.Token)));
    }

    /// <summary>Each counter with what its client was told it holds.</summary>
    private IEnumerable<(string Key, int Acknowledged)> Counters =>
        [.. _plain.Select(client => (client.Key, client.Acknowledged)), .. _shells.Select(client => (client.Key, client.Acknowledged))];

    /// <summary>What plain clients got instead of an outcome.</summary>
    public IEnumerable<string> Doubts => _plain.SelectMany(client => client.Unknown);

    /// <summary>Begins to use a cluster that is ready, among others with the .NET clients of some versions of the program.</summary>
    public static async Task<Traffic> StartAsync(Cluster cluster, params string[] programs)
    {
        var traffic = new Traffic(cluster, programs);
        await Task.WhenAll(traffic._workloads.Select(workload => workload.PrepareAsync()));
        await cluster.UntilAsync("all watch", () => Task.FromResult(Array.TrueForAll(traffic._watchers, watcher => watcher.IsConnected)));
        CancellationToken stop = traffic._stopWriting.Token;
        traffic._writing =
        [
            .. traffic._plain.Select(client => client.RunAsync(stop)),
            .. traffic._shells.Select(client => client.RunAsync(stop)),
            .. traffic._workloads.SelectMany(workload => workload.Start(stop)),
            traffic.ReadAsync(stop),
        ];
        await traffic.GoOnAsync();
        return traffic;
    }

    /// <summary>Waits until every client was served again, and those of the workloads by every node.</summary>
    public async Task GoOnAsync()
    {
        (string Key, int Acknowledged)[] before = [.. Counters];
        int reads = _reads;
        RoamingClient[] roaming = [.. _workloads.SelectMany(workload => workload.Clients)];
        Array.ForEach(roaming, client => client.ForgetProgress());
        await WaitAsync(
            "every counter grows",
            () => _reads > reads + before.Length && Counters.Zip(before).All(pair => pair.First.Acknowledged > pair.Second.Acknowledged));
        foreach (RoamingClient client in roaming)
        {
            await WaitAsync($"every node serves {client.Name}", () => client.IsServedByAllNodes);
        }
    }

    /// <summary>Ends it, and compares what the nodes hold and told with what the clients were answered.</summary>
    public async Task<string> CheckAsync()
    {
        await _stopWriting.CancelAsync();
        await Task.WhenAll(_writing);
        foreach (CountingClient client in _plain)
        {
            int held = await HeldAsync(client.Key);
            Assert.InRange(held, client.Acknowledged, client.Acknowledged + client.Unknown.Count);
        }

        foreach (ShellClient client in _shells)
        {
            Assert.Equal(client.Acknowledged, await HeldAsync(client.Key));
        }

        await _cluster.UntilAsync(
            "all watches saw the last writes",
            () => Task.FromResult(_watchers.All(watcher => Counters.All(counter => watcher.LastOf(counter.Key) >= counter.Acknowledged))));
        await _stopWatching.CancelAsync();
        await _watching;
        Assert.All(_watchers, watcher => Assert.True(watcher.Broken is null, watcher.Broken));
        await Task.WhenAll(_workloads.Select(workload => workload.CheckAsync()));
        IEnumerable<string> counters = Counters.Select(counter => $"{counter.Key}: {counter.Acknowledged}");
        return string.Join('\n', [.. counters, $"{_reads} reads", .. _workloads.Select(workload => workload.ToString())]);
    }

    public async ValueTask DisposeAsync()
    {
        await _stopWriting.CancelAsync();
        await _stopWatching.CancelAsync();
        foreach (ShellClient shell in _shells)
        {
            shell.Dispose();
        }

        _stopWriting.Dispose();
        _stopWatching.Dispose();
    }

    /// <summary>Waits for a condition, but fails as soon as a client has failed.</summary>
    private Task WaitAsync(string description, Func<bool> condition) => _cluster.UntilAsync(description, () =>
    {
        Exception? failure = _writing.FirstOrDefault(client => client.IsFaulted)?.Exception;
        Assert.True(failure is null, failure?.ToString());
        return Task.FromResult(condition());
    });

    /// <summary>What a counter holds; all nodes must agree.</summary>
    private async Task<int> HeldAsync(string key)
    {
        string[] values = await Task.WhenAll(_cluster.Clients.Select(node => Patience.ForAsync($"{key} is read", () => node.GetAsync(key))));
        return int.Parse(Assert.Single(values.Distinct()), CultureInfo.InvariantCulture);
    }

    /// <summary>Reads the counters through all nodes: none may hold less than its client was told before.</summary>
    private async Task ReadAsync(CancellationToken stop)
    {
        for (int i = 0; !stop.IsCancellationRequested; i++)
        {
            foreach ((string key, int acknowledged) in Counters)
            {
                await Task.Delay(Pause, CancellationToken.None);
                try
                {
                    int value = int.Parse(await _cluster.Clients[i % _cluster.Count].GetAsync(key) ?? "0", CultureInfo.InvariantCulture);
                    Assert.True(value >= acknowledged, $"node {i % _cluster.Count} read {value} of {key} after {acknowledged}");
                    _reads++;
                }
                catch (HttpRequestException failure) when (failure.StatusCode is not { } status || Workload.IsCausedByRestart(status))
                {
                    // The node restarts; the next one answers.
                }
            }
        }
    }
}
