using System.Collections.Concurrent;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Redis;

namespace Holdfast.Transfer.Migrate.Comparing;

/// <summary>
/// Compares an old server with the cluster while both go on being written. What differs at first may be on its way, so it is looked at again until it is the same, or has
/// differed each time without anybody writing it.
/// </summary>
/// <param name="connect">Makes a connection to each side.</param>
/// <param name="later">How much later keys expire in the cluster.</param>
/// <param name="sample">How many keys to compare; null for all.</param>
/// <param name="clock">The time.</param>
/// <param name="progress">Is told how many keys were compared.</param>
internal sealed class Comparison(Func<CancellationToken, Task<ServerPair>> connect, TimeSpan later, long? sample, TimeProvider clock, Action<long> progress)
{
    /// <summary>So many questions are under way at once.</summary>
    private const int Workers = 4;

    /// <summary>Beyond so many keys that differ, nobody needs the others.</summary>
    private const int MostDoubts = 100_000;

    /// <summary>A node finds random keys much slower than a Redis.</summary>
    private const long MostRandomHere = 1000;

    /// <summary>How much the numbers of keys may differ while keys come and go; where they differ less, a sample finds what is missing.</summary>
    private const double CountTolerance = 0.01;

    /// <summary>How long to wait before each further look.</summary>
    private static readonly TimeSpan[] Pauses = [TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(4)];

    private readonly ConcurrentBag<ServerPair> _idle = [];
    private readonly ConcurrentQueue<Difference> _doubts = [];
    private long _compared;
    private bool _tellsMoments;
    private bool _isPart;

    /// <summary>Whether the first copy is in progress. Missing keys may arrive before their check, so the counts decide.</summary>
    public bool IsCopying { get; init; }

    public async Task<ComparisonResult> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            for (int i = 0; i <= Workers; i++)
            {
                _idle.Add(await connect(cancellationToken));
            }

            return await CompareAsync(cancellationToken);
        }
        finally
        {
            foreach (ServerPair pair in _idle)
            {
                await pair.DisposeAsync();
            }
        }
    }

    private async Task<ComparisonResult> CompareAsync(CancellationToken cancellationToken)
    {
        _idle.TryTake(out ServerPair? first);
        await using ServerPair source = first!;
        await source.SelectAsync(0, cancellationToken);
        _tellsMoments = !(await source.There.CallAsync(["PEXPIRETIME", Migration.Key], cancellationToken)).IsError;

        // A node of a Redis Cluster has some of the keys.
        _isPart = (await source.There.CallAsync(["INFO", "cluster"], cancellationToken)).Text!.Contains("cluster_enabled:1", StringComparison.Ordinal);
        IReadOnlyList<DatabaseSize> there = await SizesAsync(source.There, cancellationToken);
        IReadOnlyList<DatabaseSize> here = await SizesAsync(source.Here, cancellationToken);

        await EachAsync(new KeySource(source.There).ReadAsync([.. there.Where(size => size.Database < KeyDatabase.Count)], sample, cancellationToken), CompareAsync, cancellationToken);
        long compared = _compared;
        await EachAsync(new KeySource(source.Here).ReadAsync(here, sample is { } some ? Math.Min(some, MostRandomHere) : null, cancellationToken), FindOthersAsync, cancellationToken);
        (IReadOnlyList<Difference> differences, int written) = await LookAgainAsync(cancellationToken);
        return new ComparisonResult
        {
            Counts = [.. CountsOf(there, here)],
            Compared = compared,
            Ended = _doubts.Count < MostDoubts,
            Differences = differences,
            Written = written,
        };
    }

    private static async Task<IReadOnlyList<DatabaseSize>> SizesAsync(RedisLink server, CancellationToken cancellationToken)
    {
        // INFO knows how many keys expire, and databases that there are none of here, but not everybody may ask for it.
        List<DatabaseSize> told = new RedisInfo((await server.CallAsync(["INFO", "keyspace"], cancellationToken)) is { IsError: false } info ? info.Text! : "").Databases;
        var sizes = new List<DatabaseSize>();
        for (int database = 0; database < KeyDatabase.Count && !(await server.CallAsync(["SELECT", database], cancellationToken)).IsError; database++)
        {
            long keys = (await server.CallAsync(["DBSIZE"], cancellationToken)).OrThrow().Number;
            if (database == 0 && (await server.CallAsync(["EXISTS", .. Migration.OwnKeys.Select(key => (RedisWord)key)], cancellationToken)) is { IsError: false } record)
            {
                keys -= record.Number;
            }

            if (keys > 0)
            {
                sizes.Add(new DatabaseSize(database, keys, told.FirstOrDefault(size => size.Database == database)?.Expiring ?? 0));
            }
        }

        return [.. sizes, .. told.Where(size => size.Database >= KeyDatabase.Count)];
    }

    private IEnumerable<DatabaseCount> CountsOf(IReadOnlyList<DatabaseSize> there, IReadOnlyList<DatabaseSize> here)
    {
        foreach (int database in there.Concat(here).Select(size => size.Database).Distinct().Order())
        {
            var none = new DatabaseSize(database, 0, 0);
            DatabaseSize old = there.FirstOrDefault(size => size.Database == database, none);
            DatabaseSize own = here.FirstOrDefault(size => size.Database == database, none);

            // Keys count as long as they are not removed, which may take a while after they have expired. Where all keys are compared, their numbers tell nothing more.
            double tolerated = old.Expiring + (CountTolerance * old.Keys);
            bool differs = database >= KeyDatabase.Count
                || (IsCopying ? old.Keys != own.Keys : sample is not null && !_isPart && Math.Abs(old.Keys - own.Keys) > tolerated);
            yield return new DatabaseCount(database, old.Keys, own.Keys, differs);
        }
    }

    /// <summary>Does the same with all pages, some at a time.</summary>
    private async Task EachAsync(IAsyncEnumerable<KeyPage> pages, Func<ServerPair, KeyPage, CancellationToken, Task> compare, CancellationToken cancellationToken)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = Workers, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(Counted(pages), options, async (page, stop) =>
        {
            _idle.TryTake(out ServerPair? pair);
            try
            {
                await compare(pair!, page, stop);
            }
            finally
            {
                _idle.Add(pair!);
            }
        });
    }

    private async IAsyncEnumerable<KeyPage> Counted(IAsyncEnumerable<KeyPage> pages)
    {
        await foreach (KeyPage page in pages)
        {
            if (_doubts.Count >= MostDoubts)
            {
                yield break;
            }

            yield return page;
            _compared += page.Names.Count;
            progress(_compared);
        }
    }

    private async Task CompareAsync(ServerPair pair, KeyPage page, CancellationToken cancellationToken)
    {
        foreach (Difference difference in await new KeyComparer(pair, _tellsMoments, later, clock).CompareAsync(page.Database, page.Names, cancellationToken))
        {
            _doubts.Enqueue(difference);
        }
    }

    /// <summary>Finds keys of the cluster that the old server doesn't have.</summary>
    private async Task FindOthersAsync(ServerPair pair, KeyPage page, CancellationToken cancellationToken)
    {
        await pair.SelectAsync(page.Database, cancellationToken);
        foreach (byte[] name in page.Names)
        {
            pair.There.Add("EXISTS", name);
        }

        await pair.There.SendAsync(cancellationToken);
        foreach (byte[] name in page.Names)
        {
            // A node of a Redis Cluster says so when a key is another's.
            RedisReply exists = await pair.There.ReadAsync(cancellationToken);
            if (!exists.IsError && exists.Number == 0)
            {
                _doubts.Enqueue(new Difference(page.Database, name, DifferenceKind.MissingThere, ""));
            }
        }
    }

    /// <summary>What still differs, and how many keys were written so often that nobody can say.</summary>
    private async Task<(IReadOnlyList<Difference> Differences, int Written)> LookAgainAsync(CancellationToken cancellationToken)
    {
        var left = new Dictionary<(int Database, string Key), (Difference Last, bool Written)>();
        foreach (Difference doubt in _doubts)
        {
            left[(doubt.Database, Convert.ToHexString(doubt.Key))] = (doubt, false);
        }

        foreach (TimeSpan pause in Pauses)
        {
            if (left.Count == 0)
            {
                break;
            }

            await Task.Delay(pause, clock, cancellationToken);
            _idle.TryTake(out ServerPair? pair);
            var still = new Dictionary<(int Database, string Key), (Difference Last, bool Written)>();
            foreach (IGrouping<int, Difference> database in left.Values.Select(doubt => doubt.Last).GroupBy(doubt => doubt.Database))
            {
                foreach (Difference[] some in database.Chunk(1000))
                {
                    foreach (Difference difference in await new KeyComparer(pair!, _tellsMoments, later, clock).CompareAsync(database.Key, [.. some.Select(doubt => doubt.Key)], cancellationToken))
                    {
                        (int, string) key = (difference.Database, Convert.ToHexString(difference.Key));
                        (Difference last, bool written) = left[key];
                        still[key] = (difference, written || (last.Kind != DifferenceKind.Unseen && (last.Kind, last.There) != (difference.Kind, difference.There)));
                    }
                }
            }

            _idle.Add(pair!);
            left = still;
        }

        return ([.. left.Values.Where(doubt => !doubt.Written).Select(doubt => doubt.Last)], left.Values.Count(doubt => doubt.Written));
    }
}
