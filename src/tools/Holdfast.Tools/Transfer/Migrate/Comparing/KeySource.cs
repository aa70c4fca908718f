using System.Runtime.CompilerServices;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Redis;

namespace Holdfast.Transfer.Migrate.Comparing;

/// <summary>Keys of one database.</summary>
/// <param name="Database">Its number.</param>
/// <param name="Names">Some of its keys.</param>
internal sealed record KeyPage(int Database, IReadOnlyList<byte[]> Names);

/// <summary>The keys of a server, all of them or some at random, a page at a time.</summary>
/// <param name="server">The server.</param>
internal sealed class KeySource(RedisLink server)
{
    private const int PageKeys = 1000;

    /// <param name="sizes">The databases.</param>
    /// <param name="most">How many keys to take of all databases together; null for every key.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="RedisErrorException">The server refuses.</exception>
    public async IAsyncEnumerable<KeyPage> ReadAsync(IReadOnlyList<DatabaseSize> sizes, long? most, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        long all = sizes.Sum(size => size.Keys);
        foreach (DatabaseSize size in sizes)
        {
            (await server.CallAsync(["SELECT", size.Database], cancellationToken)).OrThrow();
            IAsyncEnumerable<IReadOnlyList<byte[]>> pages = most is { } some && some < all
                ? SomeAsync(Math.Max(1, (long)((double)some * size.Keys / all)), cancellationToken)
                : AllAsync(cancellationToken);
            await foreach (IReadOnlyList<byte[]> names in pages)
            {
                yield return new KeyPage(size.Database, [.. names.Where(name => size.Database != 0 || !Migration.IsOwn(name))]);
            }
        }
    }

    private async IAsyncEnumerable<IReadOnlyList<byte[]>> AllAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        string cursor = "0";
        do
        {
            RedisReply page = (await server.CallAsync(["SCAN", cursor, "COUNT", PageKeys], cancellationToken)).OrThrow();
            cursor = page.Items[0].Text!;
            foreach (RedisReply[] names in page.Items[1].Items.Chunk(PageKeys))
            {
                yield return [.. names.Select(name => name.Bytes!)];
            }
        }
        while (cursor != "0");
    }

    private async IAsyncEnumerable<IReadOnlyList<byte[]>> SomeAsync(long count, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (long left = count; left > 0; left -= PageKeys)
        {
            long asked = Math.Min(left, PageKeys);
            for (long i = 0; i < asked; i++)
            {
                server.Add("RANDOMKEY");
            }

            await server.SendAsync(cancellationToken);
            var names = new List<byte[]>();
            for (long i = 0; i < asked; i++)
            {
                if ((await server.ReadAsync(cancellationToken)).OrThrow().Bytes is { } name)
                {
                    names.Add(name);
                }
            }

            yield return names;
        }
    }
}
