using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Client.Listing;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.RedisClient;
using Holdfast.Transfer.Files;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>The state of a key when it was read.</summary>
/// <param name="Partition">Its partition.</param>
/// <param name="Key">It.</param>
/// <param name="Item">What it holds, or a part of that; null when it is absent.</param>
/// <param name="DeadlineMs">When it expires, in ms since the Unix epoch; zero when never.</param>
internal sealed record KeySnapshot(uint Partition, byte[] Key, ListItem? Item, ulong DeadlineMs)
{
    /// <summary>
    /// In a cluster that has moved slots, the partition's revision at the read; otherwise zero. The key's own revision may be from another
    /// partition, and a position that has passed it could still be before the key's arrival.
    /// </summary>
    public ulong AheadUntil { get; init; }
}

/// <summary>Reads keys of a cluster with all that they hold. Not thread-safe.</summary>
internal sealed class KeyReader(IHoldfastClient client, RedisLink link) : IAsyncDisposable
{
    private const int AtOnce = 64;
    private const int PageKeys = 2_000;
    private const long PageBytes = 4 << 20;
    private const long MaxSnapshotBytes = 128 << 20;

    private KeyOwners? _owners;

    /// <summary>Some keys as they are now; several times one that is long.</summary>
    public async IAsyncEnumerable<KeySnapshot> ReadAsync(
        IReadOnlyList<byte[]> keys, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (byte[][] some in keys.Chunk(AtOnce))
        {
            KeyOwners owners;
            ListItem?[] items;
            do
            {
                // A partition that no longer owns a key doesn't list it.
                owners = _owners ?? await ReadOwnersAsync(cancellationToken);
                items = await Task.WhenAll(some.Select(key => FirstAsync(owners.Of(key), key, cancellationToken)));
            }
            while ((await ReadOwnersAsync(cancellationToken)).Layout.Version != owners.Layout.Version);

            Dictionary<byte[], ulong> deadlines = await DeadlinesAsync(items.OfType<ListItem>(), cancellationToken);
            foreach ((byte[] key, ListItem? item) in some.Zip(items))
            {
                KeySnapshot first = Describe(owners, key, item, deadlines);
                if (item is not { Next: > 0 })
                {
                    yield return first;
                    continue;
                }

                // Its parts have to be of one moment. Slots don't move while that is kept.
                await using KeptMoment snapshot = await ((HoldfastClient)client).TakeSnapshotAsync(cancellationToken);
                owners = await ReadOwnersAsync(cancellationToken);
                uint partition = owners.Of(key);
                ulong until = owners.Layout.Version == 0 ? 0 : (await snapshot.RevisionsAsync(cancellationToken))[partition];
                IAsyncEnumerable<ListItem> parts =
                    client.ListPartitionAsync(new PartitionId(partition), Only(key) with { KeptSnapshot = snapshot }, cancellationToken);
                await foreach (ListItem part in parts.JoinDocumentsAsync(cancellationToken))
                {
                    yield return first with { Partition = partition, Item = part, AheadUntil = until };
                }
            }
        }
    }

    /// <summary>The parts of those keys that a snapshot has; null if they are too large for a transaction, or if it is gone.</summary>
    public async Task<ILookup<byte[], KeySnapshot>?> ReadAsync(
        KeptMoment snapshot, IReadOnlyList<byte[]> keys, long maxBytes, CancellationToken cancellationToken)
    {
        long bytes = 0;
        maxBytes = Math.Min(maxBytes, MaxSnapshotBytes);
        async Task<List<KeySnapshot>> ReadPartitionAsync(IGrouping<uint, byte[]> partition)
        {
            List<KeySnapshot> parts = [];
            foreach (byte[] key in partition.Order(Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right))))
            {
                await foreach (ListItem part in client
                    .ListPartitionAsync(new PartitionId(partition.Key), Only(key) with { KeptSnapshot = snapshot }, cancellationToken)
                    .TakeWhile(part => Interlocked.Add(ref bytes, part.Value.Length) <= maxBytes)
                    .JoinDocumentsAsync(cancellationToken))
                {
                    parts.Add(new KeySnapshot(partition.Key, key, part, DeadlineMs: 0));
                }
            }

            return parts;
        }

        try
        {
            KeyOwners owners = await ReadOwnersAsync(cancellationToken);
            List<KeySnapshot>[] read = await Task.WhenAll(keys.GroupBy(owners.Of).Select(ReadPartitionAsync));
            KeySnapshot[] all = [.. read.SelectMany(static parts => parts)];
            Dictionary<byte[], ulong> deadlines = await DeadlinesAsync(all.Select(static part => part.Item!), cancellationToken);
            return bytes > maxBytes ? null : all.ToLookup(
                part => part.Key, part => part with { DeadlineMs = deadlines.GetValueOrDefault(part.Key) }, BytesComparer.Instance);
        }
        catch (HoldfastException failure) when (failure.Code == FaultCode.SnapshotGone)
        {
            return null;
        }
    }

    /// <summary>
    /// The next keys of a partition, and whether they are its last. The last one may be only the first part of a long key. Null if the
    /// partition no longer has the slots that it has in <paramref name="owners"/>.
    /// </summary>
    public async Task<(IReadOnlyList<KeySnapshot> Keys, bool IsLast)?> ReadPageAsync(
        KeyOwners owners, PartitionId partition, byte[] after, CancellationToken cancellationToken)
    {
        var items = new List<ListItem>();
        long bytes = 0;
        bool isLast = true;
        try
        {
            var options = new ListOptions { After = after, WithElements = true };
            await foreach (ListItem item in client.ListPartitionAsync(partition, options, cancellationToken))
            {
                items.Add(item);
                bytes += item.Key.Length + item.Value.Length;
                if (item.Next > 0 || items.Count == PageKeys || bytes >= PageBytes)
                {
                    isLast = false;
                    break;
                }
            }
        }
        catch (HoldfastException failure) when (failure.Code == FaultCode.Moved)
        {
            await ReadOwnersAsync(cancellationToken);
            return null;
        }

        if ((await ReadOwnersAsync(cancellationToken)).Layout.VersionOf(partition) != owners.Layout.VersionOf(partition))
        {
            return null;
        }

        Dictionary<byte[], ulong> deadlines = await DeadlinesAsync(items, cancellationToken);
        return ([.. items.Select(item => Describe(owners, item.Key, item, deadlines))], isLast);
    }

    /// <summary>Which partition owns each key now.</summary>
    public async Task<KeyOwners> ReadOwnersAsync(CancellationToken cancellationToken) =>
        _owners = await KeyOwners.ReadAsync(client, _owners, cancellationToken);

    /// <summary>Those of some keys that the cluster has not; all are of one database.</summary>
    public async Task<IReadOnlyList<byte[]>> AbsentAsync(IReadOnlyList<byte[]> keys, CancellationToken cancellationToken)
    {
        RedisReply[] found = await CopyTarget.AskAsync(link, "EXISTS", keys, cancellationToken);
        return [.. keys.Zip(found).Where(key => key.Second.Number == 0).Select(key => key.First)];
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => link.DisposeAsync();

    /// <summary>When keys expire. A listing says how long they live from when its page was made, which may be a while ago.</summary>
    private async Task<Dictionary<byte[], ulong>> DeadlinesAsync(IEnumerable<ListItem> items, CancellationToken cancellationToken)
    {
        var deadlines = new Dictionary<byte[], ulong>(BytesComparer.Instance);
        foreach (IGrouping<int, byte[]> keys in items.Where(item => item.TimeToLive is not null).GroupBy(item => KeyDatabase.Of(item.Key), item => item.Key))
        {
            byte[][] names = [.. keys];
            RedisReply[] ends = await CopyTarget.AskAsync(link, "PEXPIRETIME", names, cancellationToken);
            foreach ((byte[] key, RedisReply end) in names.Zip(ends))
            {
                // One that has changed or gone since is told by the changes that follow.
                deadlines[key] = (ulong)Math.Max(0, end.Number);
            }
        }

        return deadlines;
    }

    private async Task<ListItem?> FirstAsync(uint partition, byte[] key, CancellationToken cancellationToken)
    {
        await foreach (ListItem item in client.ListPartitionAsync(new PartitionId(partition), Only(key), cancellationToken))
        {
            return item;
        }

        return null;
    }

    private static KeySnapshot Describe(KeyOwners owners, byte[] key, ListItem? item, Dictionary<byte[], ulong> deadlines) =>
        new(owners.Of(key), key, item, deadlines.GetValueOrDefault(key))
        {
            AheadUntil = owners.Layout.Version == 0 ? 0 : item?.ReadAt.Value ?? 0,
        };

    private static ListOptions Only(byte[] key) => new() { Start = key, End = (byte[])[.. key, 0], WithElements = true };
}
