using System.Diagnostics;
using Holdfast.Client;
using Holdfast.RedisClient;

namespace Holdfast.Cli.Tests.Support;

/// <summary>The servers that migrations are tested with.</summary>
public enum SourceKind
{
    Redis7,
    Redis8,
    Valkey9,
}

/// <summary>A fact that needs a kind of server; skipped, with the reason, where it is not installed.</summary>
public sealed class SourceFactAttribute : FactAttribute
{
    public SourceFactAttribute(SourceKind kind) => (Kind, Skip) = (kind, SourceServer.WhyMissing(kind));

    public SourceKind Kind { get; }
}

/// <summary>A theory that needs a kind of server; skipped, with the reason, where it is not installed.</summary>
public sealed class SourceTheoryAttribute : TheoryAttribute
{
    public SourceTheoryAttribute(SourceKind kind) => (Kind, Skip) = (kind, SourceServer.WhyMissing(kind));

    public SourceKind Kind { get; }
}

/// <summary>A Redis or Valkey on a loopback port, which keeps its folder over restarts.</summary>
internal sealed class SourceServer : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly string[] _arguments;
    private readonly string _program;
    private Process? _process;

    public SourceServer(SourceKind kind, params string[] settings)
        : this(kind, hasConfigFile: false, settings)
    {
    }

    public SourceServer(SourceKind kind, bool hasConfigFile, params string[] settings)
    {
        _program = ProgramOf(kind)!;
        string[] files = hasConfigFile ? [PathOf("redis.conf")] : [];
        Array.ForEach(files, static file => File.WriteAllText(file, ""));
        _arguments =
        [
            .. files,
            "--port", $"{Endpoint.Port}", "--bind", "127.0.0.1", "--dir", PathOf(""), "--logfile", "log", "--save", "",
            "--repl-diskless-sync-delay", "0", "--appendfsync", "no", "--hz", "500", .. settings,
        ];
        Start();
    }

    public Endpoint Endpoint { get; } = new("127.0.0.1", PortRange.Default.FindFree());

    public string Address => $"redis://{Endpoint}";

    public static string? WhyMissing(SourceKind kind) =>
        File.Exists(ProgramOf(kind)) ? null : $"{kind} is not installed; test.sh installs it, and sets REDIS8_SERVER and VALKEY_SERVER";

    /// <summary>Connects as soon as a server listens. Unlike <see cref="OpenAsync"/>, it needs no 16 databases.</summary>
    public static async Task<RedisLink> ConnectAsync(string address)
    {
        using var timeout = new CancellationTokenSource(ServedNode.Patience);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (true)
        {
            try
            {
                return await RedisLink.OpenAsync(RedisAddress.Parse(address), new() { Timeout = ServedNode.Patience }, timeout.Token);
            }
            catch (IOException)
            {
                await timer.WaitForNextTickAsync(timeout.Token);
            }
        }
    }

    public string PathOf(string name) => _directory.PathOf(name);

    public Task<ServerKeys> OpenAsync() => ServerKeys.OpenAsync(Endpoint);

    public void Start() => _process = Process.Start(_program, _arguments);

    /// <summary>Stops it cleanly, with SAVE or NOSAVE.</summary>
    public async Task StopAsync(string how)
    {
        await using ServerKeys keys = await OpenAsync();
        await Assert.ThrowsAnyAsync<IOException>(() => keys.AskAsync("SHUTDOWN", how, "NOW"));
        await _process!.WaitForExitAsync();
        _process.Dispose();
        _process = null;
    }

    public void Dispose()
    {
        _process?.Kill(entireProcessTree: true);
        _process?.WaitForExit();
        _process?.Dispose();
        _directory.Dispose();
    }

    private static string? ProgramOf(SourceKind kind) => kind switch
    {
        SourceKind.Redis7 => RedisServer.Program,
        SourceKind.Redis8 => RedisServer.Redis8Program,
        _ => RedisServer.ValkeyProgram,
    };
}
