using System.Buffers;
using System.Diagnostics;
using System.Net.Sockets;
using System.Text;

namespace Holdfast.TestKit;

/// <summary>A fact that needs redis-server; skipped, with the reason, where it is not installed.</summary>
public sealed class RedisFactAttribute : FactAttribute
{
    public RedisFactAttribute()
    {
        if (RedisServer.Program is null)
        {
            Skip = "redis-server is not installed";
        }
    }
}

/// <summary>A theory that needs redis-server; skipped, with the reason, where it is not installed.</summary>
public sealed class RedisTheoryAttribute : TheoryAttribute
{
    public RedisTheoryAttribute()
    {
        if (RedisServer.Program is null)
        {
            Skip = "redis-server is not installed";
        }
    }
}

/// <summary>A theory that needs Redis 8 and Valkey; skipped, with the reason, where they are not installed.</summary>
public sealed class NewerRedisTheoryAttribute : TheoryAttribute
{
    public NewerRedisTheoryAttribute()
    {
        if (!File.Exists(RedisServer.Redis8Program) || !File.Exists(RedisServer.ValkeyProgram))
        {
            Skip = "Redis 8 or Valkey is not installed; test.sh installs them, and sets REDIS8_SERVER and VALKEY_SERVER";
        }
    }
}

/// <summary>A real Redis of its own, reached through a Unix socket in a temporary directory, and through a port if its settings name one.</summary>
public sealed class RedisServer : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("holdfast-resp").FullName;
    private readonly Process _process;

    /// <param name="settings">Further settings, as the program takes them: <c>--port 6379</c>.</param>
    public RedisServer(params string[] settings)
        : this(Program!, settings)
    {
    }

    private RedisServer(string program, string[] settings)
    {
        ProcessStartInfo start = new(program) { UseShellExecute = false, RedirectStandardOutput = true, RedirectStandardError = true, WorkingDirectory = _directory };
        foreach (string argument in new[] { "--port", "0", "--unixsocket", SocketPath, "--save", "", "--appendonly", "no", "--databases", "16" }.Concat(settings))
        {
            start.ArgumentList.Add(argument);
        }

        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, _) => { };
        _process.BeginOutputReadLine();
        _process.ErrorDataReceived += (_, _) => { };
        _process.BeginErrorReadLine();
    }

    public static string? Program { get; } = new[] { "/usr/bin/redis-server", "/usr/local/bin/redis-server" }.FirstOrDefault(File.Exists);

    public static string? Redis8Program { get; } = Environment.GetEnvironmentVariable("REDIS8_SERVER");

    public static string? ValkeyProgram { get; } = Environment.GetEnvironmentVariable("VALKEY_SERVER");

    private string SocketPath => Path.Combine(_directory, "redis.sock");

    public static RedisServer StartRedis8(params string[] settings) => new(Redis8Program!, settings);

    public static RedisServer StartValkey(params string[] settings) => new(ValkeyProgram!, settings);

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    /// <summary>Connects, as soon as the server listens.</summary>
    public Socket Connect()
    {
        Stopwatch waited = Stopwatch.StartNew();
        while (true)
        {
            Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { ReceiveTimeout = 30_000 };
            try
            {
                socket.Connect(new UnixDomainSocketEndPoint(SocketPath));
                return socket;
            }
            catch (SocketException) when (!_process.HasExited && waited.Elapsed < TimeSpan.FromSeconds(30))
            {
                socket.Dispose();
                _process.WaitForExit(5);
            }
        }
    }

    /// <summary>Sends input and reads until the text <paramref name="end"/>, which is not returned, or until the server closes.</summary>
    public static string Exchange(Socket socket, string input, string end)
    {
        socket.Send(Encoding.Latin1.GetBytes(input));
        byte[] endBytes = Encoding.Latin1.GetBytes(end);
        ArrayBufferWriter<byte> output = new();
        while (end.Length == 0 || !output.WrittenSpan.EndsWith(endBytes))
        {
            int read = socket.Receive(output.GetSpan(1024));
            if (read == 0)
            {
                return Encoding.Latin1.GetString(output.WrittenSpan) + "<closed>";
            }

            output.Advance(read);
        }

        return Encoding.Latin1.GetString(output.WrittenSpan[..^end.Length]);
    }
}
