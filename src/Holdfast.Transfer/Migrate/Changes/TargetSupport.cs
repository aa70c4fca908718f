using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.RedisClient;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>What the server that receives a copy can store.</summary>
internal sealed class TargetSupport
{
    public const string FieldDeadlines = "the expiry times of hash fields";
    public const string Producers = "the idempotent producers of streams";

    private static readonly (string Command, string Stores)[] Optional =
    [
        ("HPEXPIREAT", FieldDeadlines), ("JSON.SET", "JSON documents"), ("XCFGSET", Producers), ("XIDMPRECORD", Producers),
    ];

    private readonly List<(string Command, string Stores)> _lacking = [];
    private int _databases = KeyDatabase.Count;

    public TargetFeatures Features { get; private set; }

    /// <summary>The most commands of a transaction. Redis has no limit, but an old cluster has a low one.</summary>
    public int MaxCommands => IsRedis == true ? 150_000 : 5_000;

    /// <summary>False for a cluster; null if the server refuses INFO.</summary>
    public bool? IsRedis { get; private set; }

    /// <summary>Finds it out. The connection is in the first database before and after.</summary>
    public static async Task<TargetSupport> ProbeAsync(RedisLink link, CancellationToken cancellationToken)
    {
        // Without arguments a command does nothing, and its error shows whether the server knows it.
        async Task<bool> LacksAsync(string command) =>
            (await link.CallAsync([command], cancellationToken)).Text?.StartsWith("ERR unknown command", StringComparison.Ordinal) == true;

        var support = new TargetSupport
        {
            Features = new TargetFeatures(await LacksAsync("PEXPIRETIME"), HasXNack: !await LacksAsync("XNACK"), KeepsProducers: true),
        };
        foreach ((string Command, string Stores) optional in Optional)
        {
            support._lacking.AddRange(await LacksAsync(optional.Command) ? [optional] : []);
        }

        while (support._databases > 1
            && (await link.CallAsync(["SELECT", support._databases - 1], cancellationToken)).Text == "ERR DB index is out of range")
        {
            support._databases--;
        }

        (await link.CallAsync(["SELECT", 0], cancellationToken)).OrThrow();
        RedisReply info = await link.CallAsync(["INFO", "server"], cancellationToken);
        support.IsRedis = info.IsError ? null : !info.Text!.Contains("holdfast_version:", StringComparison.Ordinal);
        return support;
    }

    public bool HasDatabaseOf(byte[] key) => KeyDatabase.Of(key) < _databases;

    /// <summary>What a command would store, if the server lacks it; otherwise null.</summary>
    public string? Lacks(KeyCommand command) => _lacking.Find(lacking => command.Is(lacking.Command)).Stores;
}
