using System.Globalization;
using System.Text.Json;
using Holdfast.Workbench.Processes;
using Xunit.Abstractions;

namespace Holdfast.EndToEnd.Harness;

/// <summary>A cluster of real processes, each with a port and a data directory of its own. Ended and removed with the test.</summary>
internal sealed class Cluster : IAsyncDisposable
{
    /// <summary>The exit status of a command that no node answered in time.</summary>
    private const int Unreachable = 3;

    private readonly TemporaryFolder _folder = new();
    private readonly ITestOutputHelper? _output;
    private readonly string[] _extra;
    private readonly ProcessCluster _processes;

    public Cluster(ITestOutputHelper? output = null, int nodes = 3, params string[] extra)
        : this(output, nodes, FreePorts.Take(nodes), extra)
    {
    }

    private Cluster(ITestOutputHelper? output, int nodes, int firstPort, string[] extra)
    {
        _output = output;
        _extra = extra;
        _processes = new ProcessCluster(nodes, firstPort, _folder.Path);
        Clients = [.. Enumerable.Range(0, nodes).Select(id => new NodeClient(PortOf(id)))];
    }

    /// <summary>HTTP to each node.</summary>
    public IReadOnlyList<NodeClient> Clients { get; }

    /// <summary>Where the nodes have their data, when that is not for the cluster to choose.</summary>
    public IReadOnlyList<string>? DataFolders { get => _processes.DataFolders; set => _processes.DataFolders = value; }

    /// <summary>Whether the nodes get no <c>--partitions</c>. Otherwise a new cluster has 16, unless the test gives a number.</summary>
    public bool HasDefaultPartitions { get; init; }

    public int Count => Clients.Count;

    public IEnumerable<int> Ids => _processes.Ids;

    /// <summary>Decided at the first start, when only a cluster from a fixture has data.</summary>
    private string[] PartitionFlags => field ??= HasDefaultPartitions
        || _extra.Any(static flag => flag.StartsWith("--partitions", StringComparison.Ordinal))
        || Ids.Select(DataOf).Any(static data => Directory.Exists(data) && Directory.EnumerateFiles(data).Any())
            ? []
            : ["--partitions", "16"];

    public NodeProcess this[int id] => new(_processes[id] ?? throw new InvalidOperationException($"node {id} does not run"));

    public int PortOf(int id) => _processes.PortOf(id);

    public string AddressOf(int id) => _processes.AddressOf(id);

    /// <summary>Where a node has its data.</summary>
    public string DataOf(int id) => _processes.DataOf(id);

    /// <summary>The arguments of a node, as an operator types them.</summary>
    public string[] ArgumentsOf(int id) => [.. _processes.ServerArguments(id), .. PartitionFlags, .. _extra];

    /// <summary>A cluster whose data directories already name its ports.</summary>
    public static Cluster AtPorts(ITestOutputHelper output, int nodes, int firstPort, params string[] extra) =>
        new(output, nodes, firstPort, extra);

    /// <summary>A cluster that runs and is ready.</summary>
    public static Task<Cluster> StartAsync(ITestOutputHelper? output = null, int nodes = 3, params string[] extra) =>
        StartOrDisposeAsync(new Cluster(output, nodes, extra));

    /// <summary>A cluster with the default number of partitions, which is one for up to three nodes.</summary>
    public static Task<Cluster> StartDefaultAsync(ITestOutputHelper? output = null, int nodes = 3, params string[] extra) =>
        StartOrDisposeAsync(new Cluster(output, nodes, extra) { HasDefaultPartitions = true });

    /// <summary>Starts a node's process, and returns at once.</summary>
    public NodeProcess Start(int id, IReadOnlyList<string>? wrapper = null) => Run(id, [.. wrapper ?? [], .. Repository.Command], []);

    /// <summary>Starts a node's process with another version of the program or with further flags, and returns at once.</summary>
    public NodeProcess Start(int id, string program, params string[] flags) => Run(id, Repository.CommandOf(program), flags);

    /// <summary>Starts all, and waits until each is ready.</summary>
    public async Task StartAllAsync()
    {
        foreach (int id in Ids)
        {
            Start(id);
        }

        await ReadyAsync();
    }

    /// <summary>Waits until each of the nodes, or all, is ready.</summary>
    public async Task ReadyAsync(params int[] ids)
    {
        foreach (int id in ids.Length == 0 ? [.. Ids] : ids)
        {
            await UntilAsync($"node {id} is ready", () => Clients[id].IsReadyAsync());
        }
    }

    /// <summary>Waits until each partition has a leader among the nodes given, as one of them sees it.</summary>
    public Task LedAsync(params int[] ids) => UntilAsync(
        $"every partition is led by one of {string.Join(", ", ids)}",
        async () => await Clients[ids[0]].LeadersAsync() is [_, ..] leaders
            && leaders.All(leader => leader is { } known && ids.Contains(known)));

    /// <summary>
    /// Waits until every node leads its share, and a write went through each: where partitions are led changes no more while
    /// nothing happens. Before, a new process on a busy machine may stand still for long enough to lose what it leads, and with it, as
    /// promised, a write that was asked of it.
    /// </summary>
    public async Task SettledAsync()
    {
        await ReadyAsync();
        await UntilAsync("every node leads its share", async () =>
        {
            int?[] leaders = await Clients[0].LeadersAsync();
            return Ids.All(id => leaders.Count(leader => leader == id) >= leaders.Length / Count);
        });
        foreach (int id in Ids)
        {
            await PutAsync(id, $"settled/{id}", "yes");
        }
    }

    /// <summary>The leader of a partition, as soon as a node that <paramref name="witness"/> names knows one.</summary>
    public async Task<int> LeaderAsync(int partition, int witness = 0) => int.Parse(
        await Patience.ForAsync(
            $"partition {partition} has a leader",
            async () => (await Clients[witness].LeadersAsync())[partition]?.ToString(CultureInfo.InvariantCulture),
            Story),
        CultureInfo.InvariantCulture);

    public Task UntilAsync(string what, Func<Task<bool>> condition) => Patience.UntilAsync(what, condition, Story);

    /// <summary>Puts until it is done, through failovers; the pair may have been written more than once.</summary>
    public async Task PutAsync(int id, string key, string value)
    {
        string last = "nothing";
        await Patience.UntilAsync(
            $"'{key}' is put through node {id}",
            async () =>
            {
                using HttpResponseMessage answer = await Clients[id].PutAsync(key, value);
                last = await answer.Content.ReadAsStringAsync();
                return answer.IsSuccessStatusCode;
            },
            () => $"the last answer was {last}\n{Story()}");
    }

    /// <summary>Puts until it is done, through one node after the other.</summary>
    public async Task PutAnywhereAsync(string key, string value)
    {
        int node = 0;
        await UntilAsync($"'{key}' is put", async () =>
        {
            try
            {
                using HttpResponseMessage answer = await Clients[node++ % Count].PutAsync(key, value);
                return answer.IsSuccessStatusCode;
            }
            catch (Exception gone) when (gone is HttpRequestException or TaskCanceledException)
            {
                return false;
            }
        });
    }

    /// <summary>Puts very many keys quickly: each MSET is one entry of the log, and a hash tag puts all its keys in one slot.</summary>
    public async Task FillAsync(int id, string prefix, int commands, int keysEach)
    {
        using RawConnection connection = await RawConnection.OpenAsync(PortOf(id));
        for (int command = 0; command < commands; command++)
        {
            IEnumerable<string> keys = Enumerable.Range(0, keysEach).Select(i => string.Create(CultureInfo.InvariantCulture, $"{prefix}{{{command}}}{i}"));
            string pairs = string.Concat(keys.Select(static key => string.Create(CultureInfo.InvariantCulture, $"${key.Length}\r\n{key}\r\n$1\r\nx\r\n")));
            string text = string.Create(CultureInfo.InvariantCulture, $"*{(2 * keysEach) + 1}\r\n$4\r\nMSET\r\n{pairs}");
            await UntilAsync($"{prefix} is filled", async () => await connection.SendAsync(text) && await connection.ReadUntilAsync("\r\n") == "+OK\r\n");
        }
    }

    /// <summary>Resizes the cluster, and waits until that is done. Nodes may fail meanwhile.</summary>
    public async Task ResizeAsync(int partitions)
    {
        string[] update = ["cluster", "update", $"--partitions={partitions}", "--yes", "--wait"];
        await UntilAsync($"the cluster has {partitions} partitions", async () => (await HoldfastAsync(id: null, update)).Status == 0);
    }

    /// <summary>Runs a command of the program with this node, or all, as its endpoint.</summary>
    public Task<Ended> HoldfastAsync(int? id, string[] arguments, string? input = null) =>
        Tool.HoldfastAsync([.. arguments, "--endpoint", id is { } one ? AddressOf(one) : string.Join(',', Ids.Select(AddressOf))], input);

    /// <summary>All pairs, as <c>export</c> through one node gives them, however busy the machine is.</summary>
    public async Task<SortedDictionary<string, string>> ExportAsync(int id, params string[] flags)
    {
        Ended ended = null!;
        string[] export = ["export", "-", "--prefix", "", "--timeout", "60s", .. flags];
        await UntilAsync("the node answers", async () => (ended = await HoldfastAsync(id, export)).Status != Unreachable);
        ended.Succeeded();
        var pairs = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (string line in ended.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            using JsonDocument pair = JsonDocument.Parse(line);
            pairs.Add(pair.RootElement.GetProperty("key").GetString()!, pair.RootElement.GetProperty("value").GetString()!);
        }

        return pairs;
    }

    /// <summary>What all nodes said, for a test that failed.</summary>
    public string Story() => _processes.CollectOutput();

    public async ValueTask DisposeAsync()
    {
        await _processes.DisposeAsync();
        _output?.WriteLine(Story());
        foreach (NodeClient client in Clients)
        {
            client.Dispose();
        }

        _folder.Dispose();
    }

    private static async Task<Cluster> StartOrDisposeAsync(Cluster cluster)
    {
        try
        {
            await cluster.StartAllAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    private NodeProcess Run(int id, string[] program, string[] flags) =>
        new(_processes.Start(id, NodeProcess.CommandOf([.. program, .. ArgumentsOf(id), .. flags], _folder.Path)));
}
