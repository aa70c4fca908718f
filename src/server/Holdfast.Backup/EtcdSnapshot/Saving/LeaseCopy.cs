using Holdfast.Api;

namespace Holdfast.EtcdSnapshot;

/// <summary>
/// Copies the leases that belong to a <see cref="KeyCopy"/>. Leases have no history, so their TTLs are read before the keys, and those of
/// newer leases afterwards.
/// </summary>
internal sealed class LeaseCopy(ISpaceReader space)
{
    private const int ReadsInFlight = 128;

    private readonly Dictionary<long, long> _seconds = [];
    private readonly HashSet<long> _included = [];

    /// <summary>Call this before the revision is chosen.</summary>
    public async Task PrepareAsync() => await ReadTtlsAsync(await ListAsync());

    /// <summary>Includes the leases that exist now. Call this just after the revision is chosen.</summary>
    public async Task IncludeCurrentAsync() => _included.UnionWith(await ListAsync());

    /// <summary>Includes the lease of a key.</summary>
    public void Include(long id) => _ = id != 0 && _included.Add(id);

    /// <summary>The included leases, in etcd's order. One that ended before its TTL was read gets the shortest TTL.</summary>
    public async Task<SpaceLease[]> FinishAsync()
    {
        await ReadTtlsAsync([.. _included.Where(id => !_seconds.ContainsKey(id))]);
        return [.. _included.OrderBy(static id => (ulong)id).Select(id => new SpaceLease(id, _seconds[id]))];
    }

    private async Task<IReadOnlyList<long>> ListAsync() => (await space.ReadAsync(SpaceCalls.Leases(space.Name))).Result;

    private async Task ReadTtlsAsync(IReadOnlyList<long> ids)
    {
        foreach (long[] batch in ids.Chunk(ReadsInFlight))
        {
            var reads = batch.Select(id => space.ReadAsync(SpaceCalls.Lease(space.Name, id, withKeys: false)).AsTask());
            foreach (SpaceReply<SpaceLeaseState> reply in await Task.WhenAll(reads))
            {
                _seconds[reply.Result.Lease.Id] = Math.Max(reply.Result.Lease.Seconds, SpaceLimits.MinLeaseSeconds);
            }
        }
    }
}
