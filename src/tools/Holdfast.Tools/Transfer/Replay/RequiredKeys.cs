using Holdfast.Redis;
using Holdfast.RedisClient;
using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Replay;

/// <summary>Makes a transaction depend on the <see cref="ReplayCommand.Requires"/> of its commands.</summary>
internal static class RequiredKeys
{
    /// <summary>Watches the keys for the link's next transaction, and returns those that are absent already.</summary>
    /// <exception cref="RedisErrorException">The server refused.</exception>
    public static async Task<List<SourceKey>> WatchAsync(
        RedisLink link, IReadOnlyList<ReplayCommand> commands, CancellationToken cancellationToken)
    {
        List<SourceKey> absent = [];
        foreach (IGrouping<int, SourceKey> keys in commands.SelectMany(command => command.Requires).GroupBy(key => key.Database))
        {
            IReadOnlyList<RedisReply> replies = await link.CallInAsync(
                keys.Key,
                [[Word("WATCH"), .. keys.Select(key => key.Bytes)], .. keys.Select(key => (byte[][])[Word("EXISTS"), key.Bytes])],
                cancellationToken);
            replies[0].OrThrow();
            absent.AddRange(keys.Where((_, i) => replies[i + 1].OrThrow().Number == 0));
        }

        return absent;
    }
}
