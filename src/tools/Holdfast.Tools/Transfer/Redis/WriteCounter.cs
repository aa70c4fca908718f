using Holdfast.Redis;
using Holdfast.RedisClient;

namespace Holdfast.Transfer.Redis;

/// <summary>Counts the write commands that a Redis has run without an error, including those of scripts.</summary>
internal static class WriteCounter
{
    public static RedisWord[] Statistics => ["INFO", "commandstats"];

    /// <summary>The count since the server started.</summary>
    /// <exception cref="RedisErrorException">The server refuses INFO or COMMAND.</exception>
    public static async Task<long> CountAsync(RedisLink server, CancellationToken cancellationToken) =>
        await CountAsync(server, before: null, await server.CallAsync(Statistics, cancellationToken), cancellationToken);

    /// <summary>The count between two replies to <see cref="Statistics"/>.</summary>
    /// <exception cref="RedisErrorException">The server refuses INFO or COMMAND.</exception>
    public static async Task<long> CountAsync(RedisLink server, RedisReply? before, RedisReply after, CancellationToken cancellationToken)
    {
        Dictionary<string, long> earlier = new RedisInfo(before?.OrThrow().Text ?? "").Successes;
        (string Name, long Count)[] calls =
        [
            .. new RedisInfo(after.OrThrow().Text!).Successes.Select(call => (call.Key, call.Value - earlier.GetValueOrDefault(call.Key)))
                .Where(static call => call.Item2 > 0),
        ];
        if (calls.Length == 0)
        {
            return 0;
        }

        RedisReply commands =
            await server.CallAsync(["COMMAND", "INFO", .. calls.Select(static call => (RedisWord)call.Name)], cancellationToken);
        return calls.Zip(commands.OrThrow().Items).Where(static call => IsWrite(call.Second)).Sum(static call => call.First.Count);
    }

    private static bool IsWrite(RedisReply command) =>
        command.Items is [_, _, var flags, ..] && flags.Items.Any(static flag => flag.Text == "write");
}
