using System.Diagnostics;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Client.Calls;
using Holdfast.Primitives;
using Holdfast.RedisClient;
using Holdfast.Transfer.Etcd;

namespace Holdfast.Transfer.Inventory;

/// <summary>Reads what a Holdfast cluster holds besides its keys. Connects when first used.</summary>
/// <param name="client">The cluster.</param>
/// <param name="options">How to open further connections to it.</param>
/// <param name="http">Its HTTP API, which this object disposes of.</param>
/// <param name="isStale">Whether any replica may serve the reads.</param>
internal sealed class ClusterInventory(IHoldfastClient client, HoldfastClientOptions options, IClusterHttp http, bool isStale = false)
    : InventorySource, IAsyncDisposable
{
    private readonly Caller _caller = new(options);
    private readonly RedisInventory _redis = new(stop => RedisLink.OpenAsync(options, stop));
    private readonly RequestFlags _flags = isStale ? RequestFlags.Stale : RequestFlags.None;

    public IHoldfastClient Client => client;

    public IClusterHttp Http => http;

    public override async Task<IReadOnlyList<InventoryRecord>> ListAsync(InventoryItem item, CancellationToken cancellationToken)
    {
        IReadOnlyList<InventoryRecord> OfValues(IReadOnlyDictionary<string, string> values) =>
            [.. values.Select(value => new InventoryRecord(item, value.Key) { Value = value.Value })];

        return item switch
        {
            InventoryItem.Keys or InventoryItem.Deadlines => [],
            InventoryItem.Revision => (await ReadRevisionsAsync(cancellationToken)).Max() is > 0 and long highest
                ? [new InventoryRecord(item, (await client.GetClusterAsync(cancellationToken)).Id!) { Revision = highest }]
                : [],
            InventoryItem.Functions or InventoryItem.Indexes => await _redis.ListAsync(item, cancellationToken),
            InventoryItem.Etcd => await ListKeyspacesAsync(cancellationToken),
            InventoryItem.Settings => OfValues(await http.ReadSettingsAsync(cancellationToken)),
            InventoryItem.Users => OfValues(await http.ReadUsersAsync(cancellationToken)),
            _ => throw new UnreachableException($"nothing reads the {item.Name()}"),
        };
    }

    /// <summary>The revision of each partition that owns slots.</summary>
    public async Task<long[]> ReadRevisionsAsync(CancellationToken cancellationToken)
    {
        var call = new Call { Operation = Operation.Changes, Flags = RequestFlags.FromNow | _flags };
        Answer[] ends = await AllPartitions.ReadAsync(
            _caller, await ReadLayoutAsync(cancellationToken), static layout => layout.Owners, call, cancellationToken);
        return [.. ends.Select(static end => end.Number)];
    }

    /// <summary>Makes every partition continue above a revision.</summary>
    public async Task RaiseRevisionsAsync(long revision, CancellationToken cancellationToken)
    {
        var call = new Call { Operation = Operation.RaiseRevision, Revision = new Revision((ulong)revision), Repeatable = true };
        SlotLayout layout = await ReadLayoutAsync(cancellationToken);
        for (int raised = 0; raised < layout.Partitions; layout = await ReadLayoutAsync(cancellationToken))
        {
            // A partition that is added later starts above the one that gives it slots.
            await Task.WhenAll(PartitionId.First(layout.Partitions).Skip(raised)
                .Select(partition => _caller.CallAsync(call with { Partition = partition }, cancellationToken)));
            raised = layout.Partitions;
        }
    }

    public Task<SpaceReply<SpaceSize>> MeasureKeyspaceAsync(string name, CancellationToken cancellationToken) =>
        new ClusterKeyspace(_caller, SpaceOf(name), _flags).MeasureAsync(cancellationToken);

    public static SpaceName SpaceOf(string name) =>
        SpaceName.TryParse(name, out SpaceName? space) ? space : throw new TransferException(SpaceName.Rule);

    public ValueTask DisposeAsync()
    {
        http.Dispose();
        return _caller.DisposeAsync();
    }

    protected override async Task ReadAsync(InventoryRecord listed, Func<InventoryRecord, Task> add, CancellationToken cancellationToken)
    {
        if (listed.Item != InventoryItem.Etcd)
        {
            await add(listed is { Item: InventoryItem.Indexes, Value: { } problem } ? throw new TransferException(problem) : listed);
            return;
        }

        SpaceName space = SpaceOf(listed.Name);
        var keyspace = new ClusterKeyspace(_caller, space, _flags);
        (SpaceHeader header, SpaceSize size) = await keyspace.MeasureAsync(cancellationToken);
        var first = new KeyspacePart(IsFirst: true, await http.ReadProtectionAsync(space, cancellationToken), [], []);
        if (!size.IsInUse)
        {
            await add(listed with { Part = first, Revision = header.Revision });
            return;
        }

        int parts = 0;
        Task SendAsync(IReadOnlyList<SpaceLease> leases, IReadOnlyList<SpaceKeyValue> keys, long? revision) =>
            add(listed with { Part = new KeyspacePart(parts++ == 0, first.Protection, [.. leases], [.. keys]), Revision = revision });
        await new EtcdImport(keyspace, SendAsync, static _ => { }).RunAsync(cancellationToken);
    }

    private async Task<SlotLayout> ReadLayoutAsync(CancellationToken cancellationToken) => client is HoldfastClient native
        ? await native.GetLayoutAsync(cancellationToken)
        : new SlotLayout((await client.GetClusterAsync(cancellationToken)).Partitions);

    private async Task<IReadOnlyList<InventoryRecord>> ListKeyspacesAsync(CancellationToken cancellationToken)
    {
        IEnumerable<string> names;
        try
        {
            List<string>?[] parts;
            do
            {
                SlotLayout layout = await ReadLayoutAsync(cancellationToken);
                parts = await Task.WhenAll(layout.Owners.Select(partition => ListKeyspacesAsync(partition, layout, cancellationToken)));
            }
            while (parts.Contains(null));
            names = parts.SelectMany(static some => some!);
        }
        catch (HoldfastException refusal) when (refusal.Code == FaultCode.Forbidden)
        {
            // Only administrators may list the partitions. A node's view can lack a keyspace that was just created.
            names = await http.ListKeyspacesAsync(cancellationToken);
        }

        return [.. names.Order(StringComparer.Ordinal).Select(static name => new InventoryRecord(InventoryItem.Etcd, name))];
    }

    /// <summary>Null if the partition's slots have changed.</summary>
    private async Task<List<string>?> ListKeyspacesAsync(PartitionId partition, SlotLayout layout, CancellationToken cancellationToken)
    {
        List<string> names = [];
        Call call = new Call
        {
            Operation = Operation.List,
            Flags = _flags,
            Key = SpaceName.Prefix.ToArray(),
            Value = KeyRange.EndOfPrefix(SpaceName.Prefix),
            Argument = 1,
            Collections = new CollectionsAsked(WithElements: true) { KnowsDocuments = true, WithSpaces = true },
        }.For(partition, layout);
        Answer page;
        while (!(page = await _caller.CallAsync(call, cancellationToken)).HasMoved && FirstKeyOf(page.Payload) is { } key)
        {
            names.AddRange(SpaceName.OfKey(key) is { } space ? [space.ToString()] : []);
            call = call with { Key = key, Flags = _flags | RequestFlags.AfterStart };
        }

        return page.HasMoved ? null : names;
    }

    private static byte[]? FirstKeyOf(ReadOnlySpan<byte> page) => PageItem.TryRead(ref page, out PageItem item) ? item.Key.ToArray() : null;
}
