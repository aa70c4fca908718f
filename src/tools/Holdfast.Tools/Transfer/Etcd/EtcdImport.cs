using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Transfer.Etcd;

/// <summary>Sends a part of an import. Only the last one has the source's revision.</summary>
internal delegate Task EtcdPartSender(IReadOnlyList<SpaceLease> leases, IReadOnlyList<SpaceKeyValue> keys, long? revision);

/// <summary>Copies the keys and leases of an etcd in parts. Each lease is sent no later than its first key.</summary>
internal sealed class EtcdImport(IEtcdSource source, EtcdPartSender send, Action<string> showProgress)
{
    private const int MaxPartItems = 1_000;
    private const int MaxPartBytes = 1 << 20;

    private readonly HashSet<long> _knownLeases = [];
    private readonly List<SpaceLease> _leases = [];
    private readonly List<SpaceKeyValue> _keys = [];
    private long _bytes;

    public long Keys { get; private set; }

    public long Leases { get; private set; }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // An empty first part shows at once whether the target can take the import.
        await SendAsync(revision: null);
        await foreach (SpaceKeyValue item in source.ReadKeysAsync(cancellationToken))
        {
            await AddLeaseAsync(item.Lease, hasKeys: true, cancellationToken);
            _keys.Add(item);
            (Keys, _bytes) = (Keys + 1, _bytes + item.Key.Length + item.Value.Length);
            await SendIfFullAsync();
        }

        foreach (long lease in await source.ListLeasesAsync(cancellationToken))
        {
            await AddLeaseAsync(lease, hasKeys: false, cancellationToken);
            await SendIfFullAsync();
        }

        await SendAsync(source.Revision);
    }

    private async Task AddLeaseAsync(long id, bool hasKeys, CancellationToken cancellationToken)
    {
        if (id != 0 && _knownLeases.Add(id) && await source.ReadTtlAsync(id, cancellationToken) is var seconds && (seconds > 0 || hasKeys))
        {
            // A lease that has ended since the revision soon ends here too, with its keys.
            _leases.Add(new SpaceLease(id, Math.Max(seconds, SpaceLimits.MinLeaseSeconds)));
            Leases++;
        }
    }

    private Task SendIfFullAsync() =>
        _keys.Count + _leases.Count >= MaxPartItems || _bytes >= MaxPartBytes ? SendAsync(revision: null) : Task.CompletedTask;

    private async Task SendAsync(long? revision)
    {
        await send(_leases, _keys, revision);
        _leases.Clear();
        _keys.Clear();
        _bytes = 0;
        showProgress($"importing: {Plural.Grouped(Keys, "key")}");
    }
}
