using System.Globalization;
using Holdfast.Redis;
using Holdfast.RedisClient;

namespace Holdfast.Transfer.Redis;

/// <summary>
/// Makes a Redis refuse writes, by requiring more replicas than it can have. The setting's own value is added to that number, so any
/// process can restore it.
/// </summary>
internal sealed class WriteFence
{
    // All versions of Redis and Valkey know the old names.
    private const string Replicas = "min-slaves-to-write";
    private const string Lag = "min-slaves-max-lag";
    private const long TooMany = 1_000_000;
    private const long DefaultLagSeconds = 10;

    /// <summary>Lua unpacks at most 8,000 values, and Redis 6 takes at most 2^20 arguments.</summary>
    private const int MaxCommandWords = 7_000;
    private const int MaxScriptWords = 1_000_000;

    // Each command is a database, a count and its words. Only a script's first write can be refused for lack of memory or replicas.
    private const string Script = """
        local replies, at = {}, 1
        while at <= #ARGV do
          local last = at + 1 + ARGV[at + 1]
          redis.call('SELECT', ARGV[at])
          local reply = redis.pcall(unpack(ARGV, at + 2, last))
          local failed = type(reply) == 'table' and reply.err
          if failed and at == 1 then return reply end
          replies[#replies + 1] = failed and reply or 0
          at = last + 1
        end
        return replies
        """;

    private readonly long _replicas;

    private WriteFence(long replicas) => _replicas = replicas;

    /// <summary>The command with which an operator lifts it.</summary>
    public string LiftCommand => $"CONFIG SET min-replicas-to-write {_replicas}";

    private RedisWord[] Open => ["CONFIG", "SET", Replicas, _replicas];

    private RedisWord[] Close => ["CONFIG", "SET", Replicas, TooMany + _replicas];

    /// <summary>Raises it, unless it is up already. Null if the server has no such setting.</summary>
    /// <exception cref="RedisErrorException">The server refuses CONFIG.</exception>
    public static async Task<WriteFence?> RaiseAsync(RedisLink server, CancellationToken cancellationToken)
    {
        if (await GetAsync(server, Replicas, cancellationToken) is not { } replicas)
        {
            return null;
        }

        // A lag of zero turns the requirement off.
        bool isOff = await GetAsync(server, Lag, cancellationToken) == 0;
        var fence = new WriteFence(isOff ? 0 : replicas % TooMany);
        (await server.CallAsync(fence.Close, cancellationToken)).OrThrow();
        if (isOff)
        {
            (await server.CallAsync(["CONFIG", "SET", Lag, DefaultLagSeconds], cancellationToken)).OrThrow();
        }

        return fence;
    }

    /// <summary>Lifts it, if it is up.</summary>
    /// <exception cref="RedisErrorException">The server refuses CONFIG.</exception>
    public static async Task LiftAsync(RedisLink server, CancellationToken cancellationToken)
    {
        if (await GetAsync(server, Replicas, cancellationToken) is >= TooMany and var replicas)
        {
            (await server.CallAsync(new WriteFence(replicas % TooMany).Open, cancellationToken)).OrThrow();
        }
    }

    /// <summary>Runs a write that no script can run. The fence is down for that command, with which its return is sent.</summary>
    public static async Task<RedisReply> CallAsync(
        RedisLink server, WriteFence? fence, RedisWord[] words, CancellationToken cancellationToken)
    {
        if (fence is null)
        {
            return await server.CallAsync(words, cancellationToken);
        }

        server.Add(fence.Open);
        server.Add(words);
        (await server.CallAsync(fence.Close, cancellationToken)).OrThrow();
        RedisReply reply = await server.ReadAsync(cancellationToken);
        (await server.ReadAsync(cancellationToken)).OrThrow();
        return reply;
    }

    /// <summary>
    /// Runs a transaction. Redis refuses to queue a write while the fence is up, but it queues a script. So one transaction can lower the
    /// fence, run the commands in a script, and raise it, and no other client gets in between.
    /// </summary>
    /// <param name="server">The connection, which is in the first database afterwards.</param>
    /// <param name="commands">The commands. If the first one fails, none is run.</param>
    /// <param name="database">The database that the connection is in.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<TransactionOutcome> RunAsync(
        RedisLink server, IReadOnlyList<(int Database, RedisWord[] Words)> commands, int database, CancellationToken cancellationToken)
    {
        if (commands.Sum(static command => command.Words.Length + 2L) > MaxScriptWords || !commands.All(IsForScripts))
        {
            server.Add(Open);
            var plain = RedisTransaction.Of(server, commands, database);
            (await server.CallAsync(Close, cancellationToken)).OrThrow();
            TransactionOutcome result = await plain.ReadAsync(cancellationToken);
            (await server.ReadAsync(cancellationToken)).OrThrow();
            return result;
        }

        RedisWord[] script =
            ["EVAL", Script, 0, .. commands.SelectMany(static one => (RedisWord[])[one.Database, one.Words.Length, .. one.Words])];
        var transaction = RedisTransaction.Of(server, [(0, Open), (0, script), (0, Close)], database);
        await server.SendAsync(cancellationToken);
        TransactionOutcome outcome = await transaction.ReadAsync(cancellationToken);
        return outcome.Replies is [var opened, var ran, var closed]
            ? outcome with { Exec = Array.Find([opened, ran, closed], static reply => reply.IsError) ?? outcome.Exec, Replies = ran.Items }
            : outcome;
    }

    // Redis 5 doesn't allow XREADGROUP in scripts.
    private static bool IsForScripts((int Database, RedisWord[] Words) command) =>
        command.Words.Length <= MaxCommandWords && !command.Words[0].Bytes.Span.SequenceEqual("XREADGROUP"u8);

    private static async Task<long?> GetAsync(RedisLink server, string setting, CancellationToken cancellationToken) =>
        (await server.CallAsync(["CONFIG", "GET", setting], cancellationToken)).OrThrow().Items is [_, var value, ..]
            ? long.Parse(value.Bytes, CultureInfo.InvariantCulture)
            : null;
}
