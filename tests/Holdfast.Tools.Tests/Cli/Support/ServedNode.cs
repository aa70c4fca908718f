using Holdfast.Client;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Server;

namespace Holdfast.Cli.Tests.Support;

/// <summary>A node in this process, for the tests of a class.</summary>
public sealed class ServedNode : IAsyncLifetime, IDisposable
{
    /// <summary>How long an answer may take, on a machine that has much else to do.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly TemporaryDirectory _directory = new();
    private readonly CancellationTokenSource _stop = new();
    private Task<int> _node = Task.FromResult(0);

    public Endpoint Endpoint { get; } = new("127.0.0.1", PortRange.Default.FindFree());

    /// <summary>The flags with which the program asks it.</summary>
    public IReadOnlyList<string> Flags => ["--endpoint", Endpoint.ToString(), "--timeout", "60s"];

    private HoldfastClientOptions Options => ClientOptionsFor(Endpoint);

    /// <summary>
    /// Options for a node that may still be starting. Calls such as <see cref="HoldfastClient.GetClusterAsync"/> make only one attempt, so
    /// the timeouts for connecting and for an attempt must be long too.
    /// </summary>
    public static HoldfastClientOptions ClientOptionsFor(Endpoint endpoint) => new()
    {
        Endpoints = [endpoint],
        Timeout = Patience,
        AttemptTimeout = Patience,
        ConnectTimeout = Patience,
        RetryUnreachable = true,
    };

    public async Task InitializeAsync()
    {
        // A low limit for values keeps the tests of oversized keys fast.
        var options = new ServerOptions
        {
            Port = Endpoint.Port,
            RespClusterPort = 0,
            Data = _directory.PathOf("data"),
            Partitions = 16,
            Replicas = 1,
            MaxValueBytes = 16 << 20,
        };
        _node = ServerProgram.RunAsync(options, _stop.Token);
        await using var client = new HoldfastClient(Options);
        await client.CountAsync();

        // Until then there are no collections.
        FeatureLevelInfo? level;
        do
        {
            level = (await client.GetClusterAsync()).FeatureLevel;
        }
        while (level is null || level.Active < level.Newest);
    }

    public async Task DisposeAsync()
    {
        await _stop.CancelAsync();
        Assert.Equal(0, await _node);
    }

    public void Dispose()
    {
        _stop.Dispose();
        _directory.Dispose();
    }

    /// <summary>What a command answers: items with blanks between them.</summary>
    public async Task<string> AskAsync(string command, int database = 0)
    {
        await using RedisLink link = await RedisLink.OpenAsync(Options, CancellationToken.None);
        await link.CallAsync(["SELECT", database], CancellationToken.None);
        RedisReply reply = await link.CallAsync([.. command.Split(' ').Select(word => (RedisWord)word)], CancellationToken.None);
        return reply.Items.Count > 0 ? string.Join(' ', reply.Items.Select(item => item.Text)) : reply.Text ?? "(null)";
    }
}
