using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Redis;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>The capabilities and limits of the server that receives a copy.</summary>
internal sealed class TargetSupport
{
    public const string FieldDeadlines = "the expiry times of hash fields";
    public const string Producers = "the idempotent producers of streams";
    public const string DeletedPending = "pending entries that were deleted from their stream";

    private const long SmallTransactionBytes = 16 << 20;

    private static readonly (string Command, string Stores)[] Optional =
    [
        ("HPEXPIREAT", FieldDeadlines), ("JSON.SET", "JSON documents"), ("XCFGSET", Producers), ("XIDMPRECORD", Producers),
    ];

    private readonly List<(string Command, string Stores)> _lacking = [];
    private int _databases = KeyDatabase.Count;

    public TargetFeatures Features { get; private set; }

    /// <summary>The most commands of a transaction. Redis has no limit, but an old cluster has a low one.</summary>
    public int MaxCommands => IsRedis == true ? 1_500_000 : 5_000;

    /// <summary>The most changes of a transaction. A change can take three commands.</summary>
    public int MaxChanges => MaxCommands / 3;

    /// <summary>The most bytes of a transaction. Redis holds several copies of them while it runs one.</summary>
    public long MaxTransactionBytes { get => Math.Min(field, RefusalLimit); private set; } = SmallTransactionBytes;

    /// <summary>Changes when the server restarts; null if it doesn't report one.</summary>
    public string? RunId { get; private set; }

    /// <summary>Half the bytes of the last transaction that the server refused as too large.</summary>
    public long RefusalLimit { get; set; } = long.MaxValue;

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
        if (support.IsRedis == true)
        {
            long limit = new RedisInfo((await link.CallAsync(["INFO", "memory"], cancellationToken)).Text!).Number("maxmemory");
            support.MaxTransactionBytes = Math.Max(SmallTransactionBytes, limit > 0 ? limit / 8 : long.MaxValue);
            support.RunId = new RedisInfo(info.Text!).Text("run_id");
        }

        return support;
    }

    public bool HasDatabaseOf(byte[] key) => KeyDatabase.Of(key) < _databases;

    /// <summary>Names the data that a command stores, if the server lacks the command; otherwise null.</summary>
    public string? Lacks(KeyCommand command) => _lacking.Find(lacking => command.Is(lacking.Command)).Stores;
}
