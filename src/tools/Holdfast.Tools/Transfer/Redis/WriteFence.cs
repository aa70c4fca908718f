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
    private const int MaxWordsBeforeRedis7 = 1_000_000;

    // Each command is a database, a count and its words. Only a script's first write can be refused for lack of memory or replicas.
    private const string Script = """
        local replies, at = {}, 1
        while at <= #ARGV do
          local last = at + 1 + ARGV[at + 1]
          redis.call('SELECT', ARGV[at])
          local reply = redis.pcall(unpack(ARGV, at + 2, last))
          local failed = type(reply) == 'table' and reply.err
          if failed and at == 1 then return reply end
          replies[#replies + 1] = (failed or ARGV[at + 2] == 'XCLAIM') and reply or 0
          at = last + 1
        end
        return replies
        """;

    private readonly long _replicas;

    private WriteFence(long replicas) => _replicas = replicas;

    /// <summary>The command with which an operator lifts it.</summary>
    public string LiftCommand => $"CONFIG SET min-replicas-to-write {_replicas}";

    /// <summary>Whether the server accepted writes until <see cref="RaiseAsync"/>.</summary>
    public bool WasDown { get; private init; }

    /// <summary>Whether the server limits the number of arguments as Redis 6 does.</summary>
    public bool IsBeforeRedis7 { get; set; }

    /// <summary>Called if another client wrote while the fence was lowered for commands that no script can run.</summary>
    public Action? OnForeignWrite { get; set; }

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
        var fence = new WriteFence(isOff ? 0 : replicas % TooMany) { WasDown = isOff || replicas < TooMany };
        (await server.CallAsync(fence.Close, cancellationToken)).OrThrow();
        if (isOff)
        {
            (await server.CallAsync(["CONFIG", "SET", Lag, DefaultLagSeconds], cancellationToken)).OrThrow();
        }

        return fence;
    }

    /// <summary>Writes the setting to the server's configuration file. Returns false if that is impossible or unsafe.</summary>
    public static async Task<bool> SaveAsync(RedisLink server, CancellationToken cancellationToken)
    {
        // CONFIG REWRITE copies the modules and users of flags and included files, and Redis doesn't start if it finds one twice.
        RedisReply modules = await server.CallAsync(["INFO", "modules"], cancellationToken);
        RedisReply userFile = await server.CallAsync(["CONFIG", "GET", "aclfile"], cancellationToken);
        bool mayRepeatUsers = userFile.Items is [_, { Bytes: [] }]
            && (await server.CallAsync(["ACL", "USERS"], cancellationToken)).Items.Count != 1;
        return !modules.IsError && new RedisInfo(modules.Text!).Modules.IsSubsetOf(["vectorset", "lua"]) && !mayRepeatUsers
            && !(await server.CallAsync(["CONFIG", "REWRITE"], cancellationToken)).IsError;
    }

    /// <summary>Lifts it if it is up, also in the configuration file.</summary>
    /// <exception cref="RedisErrorException">The server refuses CONFIG.</exception>
    public static async Task LiftAsync(RedisLink server, CancellationToken cancellationToken)
    {
        if (await GetAsync(server, Replicas, cancellationToken) is >= TooMany and var replicas)
        {
            (await server.CallAsync(new WriteFence(replicas % TooMany).Open, cancellationToken)).OrThrow();
            await SaveAsync(server, cancellationToken);
        }
    }

    /// <summary>Runs a write in the first database, and returns its error; null if it succeeded.</summary>
    public static async Task<string?> WriteAsync(
        RedisLink server, WriteFence? fence, RedisWord[] words, CancellationToken cancellationToken)
    {
        if (fence is not null && IsForScripts(words))
        {
            TransactionOutcome outcome = await fence.RunAsync(server, [(0, words)], database: 0, cancellationToken);
            string? error = outcome.Refused?.Error.Text ?? (outcome.Exec.IsError ? outcome.Exec.Text : null);

            // A module can bar its commands from scripts, and a proxy can have commands that the server's scripts don't know.
            if (error is null || !(error.Contains("from script", StringComparison.Ordinal)
                || error.Contains("from Lua script", StringComparison.Ordinal)))
            {
                return error;
            }
        }

        return await WriteAloneAsync(server, fence, words, cancellationToken);
    }

    /// <summary>Runs a write without a transaction, which a server without free memory would refuse. Returns its error, or null.</summary>
    public static async Task<string?> WriteAloneAsync(
        RedisLink server, WriteFence? fence, RedisWord[] words, CancellationToken cancellationToken)
    {
        RedisReply reply = await (fence?.CallLoweredAsync(server, words, cancellationToken) ?? server.CallAsync(words, cancellationToken));
        return reply.IsError ? reply.Text : null;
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
        if ((IsBeforeRedis7 && commands.Sum(static command => command.Words.Length + 2L) > MaxWordsBeforeRedis7)
            || !commands.All(static command => IsForScripts(command.Words)))
        {
            AddLowering(server);
            var plain = RedisTransaction.Of(server, commands, database);
            RedisReply before = await SendRaisingAsync(server, cancellationToken);
            TransactionOutcome result = await plain.ReadAsync(cancellationToken);
            await CheckWritesAsync(server, before, result.Replies, cancellationToken);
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

    // Redis 5 doesn't allow XREADGROUP in scripts, and only old servers are sent one.
    private static bool IsForScripts(RedisWord[] words) => words.Length <= MaxCommandWords
        && !words[0].Bytes.Span.SequenceEqual("XREADGROUP"u8) && !words[0].Bytes.Span.SequenceEqual("FUNCTION"u8);

    private async Task<RedisReply> CallLoweredAsync(RedisLink server, RedisWord[] words, CancellationToken cancellationToken)
    {
        AddLowering(server);
        server.Add(words);
        RedisReply before = await SendRaisingAsync(server, cancellationToken);
        RedisReply reply = await server.ReadAsync(cancellationToken);
        await CheckWritesAsync(server, before, [reply], cancellationToken);
        return reply;
    }

    /// <summary>
    /// Redis checks the fence when it queues a write and again at EXEC, so a transaction can't hide that the fence is down. All commands up
    /// to its return are sent together, and the server's statistics show whether another client got in between.
    /// </summary>
    private void AddLowering(RedisLink server)
    {
        server.Add(WriteCounter.Statistics);
        server.Add(Open);
    }

    /// <summary>Returns the statistics from before the fence was lowered.</summary>
    private async Task<RedisReply> SendRaisingAsync(RedisLink server, CancellationToken cancellationToken)
    {
        server.Add(Close);
        RedisReply before = await server.CallAsync(WriteCounter.Statistics, cancellationToken);
        (await server.ReadAsync(cancellationToken)).OrThrow();
        return before;
    }

    private async Task CheckWritesAsync(
        RedisLink server, RedisReply before, IReadOnlyList<RedisReply> own, CancellationToken cancellationToken)
    {
        (await server.ReadAsync(cancellationToken)).OrThrow();
        RedisReply after = await server.ReadAsync(cancellationToken);
        if (await WriteCounter.CountAsync(server, before, after, cancellationToken) > own.Count(static reply => !reply.IsError))
        {
            OnForeignWrite?.Invoke();
        }
    }

    private static async Task<long?> GetAsync(RedisLink server, string setting, CancellationToken cancellationToken) =>
        (await server.CallAsync(["CONFIG", "GET", setting], cancellationToken)).OrThrow().Items is [_, var value, ..]
            ? long.Parse(value.Bytes, CultureInfo.InvariantCulture)
            : null;
}
