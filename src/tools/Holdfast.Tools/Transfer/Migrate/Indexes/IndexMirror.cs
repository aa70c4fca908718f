using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Redis;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Indexes;

/// <summary>Gives a server the search indexes of a cluster. Watches don't show their changes.</summary>
internal static class IndexMirror
{
    /// <summary>Creates the indexes that the server lacks. Returns the first error; null if there was none.</summary>
    /// <param name="cluster">A connection to the cluster.</param>
    /// <param name="server">A connection to a Redis, or to another cluster.</param>
    /// <param name="fence">The server's fence; null if it has none.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static async Task<string?> RunAsync(RedisLink cluster, RedisLink server, WriteFence? fence, CancellationToken cancellationToken)
    {
        RedisReply names = await server.CallAsync(["FT._LIST"], cancellationToken);
        byte[][] existing = [.. names.Items.Select(static name => name.Bytes ?? [])];
        IndexList wanted = await IndexList.ReadAsync(cluster, excluded: existing, cancellationToken);
        if ((wanted.Refusal ?? wanted.All.FirstOrDefault(static index => index.Problem is not null)?.Problem) is { } unreadable)
        {
            return unreadable;
        }

        // Without a search module, each attempt would only lower the fence.
        if (fence is not null && names.IsError && wanted.All is [var first, ..])
        {
            return $"{SkipReport.Shown(first.Name)}: {names.Text}";
        }

        string? error = null;
        foreach (byte[][] words in wanted.All.SelectMany(static index => index.Commands))
        {
            string? refusal = await WriteAsync(server, fence, words, cancellationToken);
            error ??= refusal;
        }

        return error;
    }

    /// <summary>Adds new fields and aliases to the indexes that both servers have. Returns the first error, or null.</summary>
    /// <param name="cluster">A connection to the cluster.</param>
    /// <param name="server">A connection to the mirror.</param>
    /// <param name="fence">The server's fence; null if it has none.</param>
    /// <param name="aliases">The index of each alias that was sent. Most versions of Redis can't list them.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static async Task<string?> ExtendAsync(
        RedisLink cluster, RedisLink server, WriteFence? fence, Dictionary<byte[], byte[]> aliases, CancellationToken cancellationToken)
    {
        string? error = null;
        foreach (IndexInfo index in (await IndexList.ReadAsync(cluster, excluded: [], cancellationToken)).All)
        {
            RedisReply info = await server.CallAsync(["FT.INFO", index.Name], cancellationToken);
            foreach (byte[][] words in info.IsError ? [] : index.Extend(info))
            {
                bool isAlias = CommandWords.Is(words[0], "FT.ALIASUPDATE");
                if (isAlias && aliases.TryGetValue(words[1], out byte[]? sent) && sent.AsSpan().SequenceEqual(index.Name))
                {
                    continue;
                }

                string? refusal = await WriteAsync(server, fence, words, cancellationToken);
                error ??= refusal;
                if (isAlias && refusal is null)
                {
                    aliases[words[1]] = index.Name;
                }
            }
        }

        return error;
    }

    private static async Task<string?> WriteAsync(
        RedisLink server, WriteFence? fence, byte[][] words, CancellationToken cancellationToken) =>
        await WriteFence.WriteAsync(server, fence, [.. words.Select(static word => (RedisWord)word)], cancellationToken) is { } error
            ? $"{SkipReport.Shown(words[1])}: {error}"
            : null;
}
