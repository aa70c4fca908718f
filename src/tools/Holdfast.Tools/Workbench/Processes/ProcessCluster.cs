using System.Text;

namespace Holdfast.Workbench.Processes;

/// <summary>
/// Server processes on this machine, numbered from zero, each with its own port and data directory. It is the harness of
/// <c>holdfast verify</c> and the end-to-end tests. Disposing kills the processes and leaves their files.
/// </summary>
/// <param name="size">The number of members, whether they run or not.</param>
/// <param name="firstPort">The port of member 0; the others follow it.</param>
/// <param name="folder">The directory for data and logs.</param>
public sealed class ProcessCluster(int size, int firstPort, string folder) : IAsyncDisposable
{
    private readonly ServerProcess?[] _members = new ServerProcess?[size];
    private readonly List<ServerProcess> _replaced = [];

    /// <summary>Whether output goes to a log file for each member instead of memory, as long runs need.</summary>
    public bool LogsToFiles { get; init; }

    /// <summary>The members' data directories, if they are not to be below the cluster's directory.</summary>
    public IReadOnlyList<string>? DataFolders { get; set; }

    public IEnumerable<int> Ids => Enumerable.Range(0, size);

    /// <summary>The member's latest process; null if it was never started, or was removed.</summary>
    public ServerProcess? this[int id] => _members[id];

    public int PortOf(int id) => firstPort + id;

    public string AddressOf(int id) => $"localhost:{PortOf(id)}";

    public string DataOf(int id) => DataFolders?[id] ?? Path.Combine(folder, $"node-{id}");

    /// <summary>The arguments of a Holdfast node that forms a cluster with others.</summary>
    /// <param name="id">The member.</param>
    /// <param name="founders">The addresses of the founding nodes by id; null means all members.</param>
    public string[] ServerArguments(int id, IEnumerable<string>? founders = null)
    {
        string peers = string.Join(',', (founders ?? Ids.Select(AddressOf)).Where((_, other) => other != id));
        string[] own = ["server", "--id", $"{id}", "--port", $"{PortOf(id)}", "--data", DataOf(id)];
        return peers.Length == 0 ? own : [.. own, "--peers", peers];
    }

    /// <summary>Starts a member's process and returns without waiting for it. A process that it replaces is kept for its output.</summary>
    public ServerProcess Start(int id, ProcessCommand command)
    {
        var process = new ServerProcess(command, LogsToFiles ? Path.Combine(folder, $"node-{id}.log") : null);
        if (_members[id] is { } previous)
        {
            _replaced.Add(previous);
        }

        return _members[id] = process;
    }

    /// <summary>Kills a member's process if it runs, and forgets it, so that <see cref="FindExited"/> doesn't report it.</summary>
    public async Task RemoveAsync(int id)
    {
        if (_members[id] is { } process)
        {
            _members[id] = null;
            await process.DisposeAsync();
        }
    }

    /// <summary>The first member whose process has exited and was not removed; null if there is none.</summary>
    public (int Id, ServerProcess Process)? FindExited()
    {
        foreach (int id in Ids)
        {
            if (_members[id] is { HasExited: true } process)
            {
                return (id, process);
            }
        }

        return null;
    }

    /// <summary>The output of all processes, for a failure report.</summary>
    public string CollectOutput()
    {
        var output = new StringBuilder();
        _replaced.ForEach(process => output.Append("== before\n").Append(process.Output));
        foreach (int id in Ids)
        {
            output.Append("== node ").Append(id).Append('\n').Append(_members[id]?.Output);
        }

        return output.ToString();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (ServerProcess process in _members.OfType<ServerProcess>().Concat(_replaced))
        {
            await process.DisposeAsync();
        }
    }
}
