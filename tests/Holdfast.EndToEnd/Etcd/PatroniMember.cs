using System.Globalization;
using Holdfast.EndToEnd.Harness;
using Holdfast.EndToEnd.Tools;

namespace Holdfast.EndToEnd.Etcd;

/// <summary>One Patroni with its PostgreSQL. PostgreSQL refuses to run as root, so root starts them as the user nobody.</summary>
internal sealed class PatroniMember : IAsyncDisposable
{
    /// <summary>The folder into which .ci/tools.sh unpacked Debian's packages.</summary>
    public static readonly string? Files = Environment.GetEnvironmentVariable("PATRONI_FILES");

    private const string Nobody = "65534";

    private readonly string _programs;
    private readonly string _data;
    private readonly int _port = FreePorts.Take(2);
    private readonly NodeProcess _patroni;

    /// <summary>Starts a member in a folder that <see cref="PrepareAsync"/> has prepared.</summary>
    public PatroniMember(string name, TemporaryFolder folder, Cluster cluster)
    {
        _programs = folder["usr/lib/postgresql/15/bin"];
        _data = folder[name];
        // Newer versions of Patroni accept no shorter TTL. Patroni renews its lease once per loop_wait.
        File.WriteAllText(folder[$"{name}.yml"], $$"""
            scope: shop
            name: {{name}}
            etcd3: { hosts: "{{cluster.EtcdHosts()}}" }
            restapi: { listen: "127.0.0.1:{{_port + 1}}", connect_address: "127.0.0.1:{{_port + 1}}" }
            watchdog: { mode: "off" }
            bootstrap:
              dcs: { ttl: 20, loop_wait: 2, retry_timeout: 9 }
              initdb: [no-sync, auth: trust, locale: C]
            postgresql:
              listen: 127.0.0.1:{{_port}}
              connect_address: 127.0.0.1:{{_port}}
              bin_dir: {{_programs}}
              data_dir: {{_data}}
              pgpass: {{_data}}.pgpass
              authentication: { superuser: { username: postgres }, replication: { username: replicator } }
              basebackup: [no-sync, checkpoint: fast]
              parameters: { unix_socket_directories: "", fsync: "off", shared_buffers: 16MB }
            """);
        string[] user = Environment.IsPrivilegedProcess ? ["setpriv", $"--reuid={Nobody}", $"--regid={Nobody}", "--clear-groups"] : [];
        string[] environment = ["env", $"HOME={folder.Path}", $"PYTHONPATH={folder["usr/lib/python3/dist-packages"]}"];
        _patroni = NodeProcess.Run([.. user, .. environment, RedisPy.Python, folder["usr/bin/patroni"], $"{name}.yml"], folder.Path);
    }

    public string Log => _patroni.Log;

    /// <summary>Copies the programs, because the user nobody can't read root's home directory.</summary>
    public static async Task PrepareAsync(TemporaryFolder folder)
    {
        (await Tool.RunAsync("cp", ["-a", Path.Combine(Files!, "usr"), folder.Path])).Succeeded();
        if (Environment.IsPrivilegedProcess)
        {
            (await Tool.RunAsync("chown", [Nobody, folder.Path])).Succeeded();
        }
    }

    /// <summary>Retries a statement until it succeeds and returns something.</summary>
    public Task<string> QueryAsync(string sql) => Patience.ForAsync(
        $"'{sql}' has a result",
        async () =>
        {
            Ended ended = await Tool.RunAsync($"{_programs}/psql", ["-XAt", "-c", sql, $"host=127.0.0.1 port={_port} user=postgres"]);
            return ended is { Status: 0, Lines: [_, ..] } ? ended.Out.Trim() : null;
        },
        () => Log);

    /// <summary>Stops both programs as a crash of their machine would: Patroni gets no chance to release the leader key.</summary>
    public async Task CrashAsync()
    {
        if (!_patroni.HasExited)
        {
            await _patroni.SignalAsync("KILL");
        }

        // PostgreSQL is not a child of Patroni. It removes this file when it has stopped, so a second crash sends no signal.
        string pidFile = Path.Combine(_data, "postmaster.pid");
        string[] lines = File.Exists(pidFile) ? await File.ReadAllLinesAsync(pidFile) : [];
        if (int.TryParse(lines.FirstOrDefault(), CultureInfo.InvariantCulture, out int pid) && pid > 0)
        {
            await Tool.SignalAsync("QUIT", pid);
            await Patience.UntilAsync("PostgreSQL has stopped", () => Task.FromResult(!File.Exists(pidFile)));
        }
    }

    public async ValueTask DisposeAsync()
    {
        await CrashAsync();
        await _patroni.DisposeAsync();
    }
}
