using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>Plans rounds in which two clients watch an absent key, while a third creates and removes it or only uses other keys.</summary>
internal sealed class ClaimWorkload(SeededRandom random)
{
    public const int Clients = 3;

    private const string SetAndDelete = "redis.call('SET', KEYS[1], 1) return redis.call('DEL', KEYS[1])";
    private const string Increment = "return redis.call('INCR', KEYS[1])";

    /// <summary>All rounds so far.</summary>
    public List<ClaimRound> Rounds { get; } = [];

    /// <summary>The next round: for each client, the pipelines that it sends one after another.</summary>
    public PipelinedCommand[][][] NextRound()
    {
        var round = new ClaimRound();
        string key = $"claim:{Rounds.Count}";
        Rounds.Add(round);
        return [Watch(round, key), Watch(round, key), Disturb(round, key)];
    }

    private static PipelinedCommand[] Transaction(params string[][] commands) =>
        [new("MULTI"), .. commands.Select(static words => new PipelinedCommand(words)), new("EXEC")];

    // Usually in another partition than the watched key.
    private string Other() => $"claim:other:{random.Next(8)}";

    private PipelinedCommand[][] Watch(ClaimRound round, string key)
    {
        int kind = random.Next(8);
        PipelinedCommand[] transaction = kind switch
        {
            0 => Transaction(["SET", key, "1"], ["DEL", key]),
            1 => Transaction(["SET", key, "1"], ["INCR", Other()], ["DEL", key]),
            2 => Transaction(["PING"]),
            3 => Transaction(["EXISTS", Other()]),
            4 => Transaction(["EVAL", Increment, "1", Other()]),
            5 => Transaction(["SET", $"{key}:source", "1"], ["RENAME", $"{key}:source", Other()]),
            _ => Transaction(["INCR", Other()], ["INCR", Other()]),
        };
        var watch = new PipelinedCommand("WATCH", key);
        round.Transactions.Add(new WatchedTransaction(watch, transaction[^1]));
        if (kind < 2)
        {
            round.Lives.Add(new KeyLife(transaction[^1], transaction[^1]));
        }

        return [[watch], [new("EXISTS", key)], transaction];
    }

    private PipelinedCommand[][] Disturb(ClaimRound round, string key)
    {
        if (random.Chance(0.3))
        {
            return [[new("SET", Other(), "1"), new("DEL", key)], [new("DEL", Other())]];
        }

        PipelinedCommand[] commands = random.Next(6) switch
        {
            0 => [new("SET", key, "1"), new("DEL", key)],
            1 => [new("SET", key, "1", "PX", "1"), new("DEL", key)],
            2 => [new("RPUSH", key, "1"), new("LPOP", key)],
            3 => [new("EVAL", SetAndDelete, "1", key)],
            4 => Transaction(["SET", key, "1"], ["INCR", Other()], ["DEL", key]),
            _ => Transaction(["SET", key, "1"], ["RENAME", key, Other()]),
        };
        round.Lives.Add(new KeyLife(commands[0].Words is ["MULTI"] ? commands[^1] : commands[0], commands[^1]));
        return [[new("PING")], commands];
    }
}
