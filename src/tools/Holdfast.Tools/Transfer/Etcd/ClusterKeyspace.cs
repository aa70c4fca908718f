using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Client.Calls;

namespace Holdfast.Transfer.Etcd;

/// <summary>Reads an etcd keyspace of a Holdfast cluster, in pages at one revision.</summary>
internal sealed class ClusterKeyspace(Caller caller, SpaceName space, RequestFlags flags) : IEtcdSource
{
    private const int PageBytes = 1 << 20;

    public long Revision { get; private set; }

    public Task<SpaceReply<SpaceSize>> MeasureAsync(CancellationToken cancellationToken) =>
        CallAsync(SpaceCalls.Size(space), cancellationToken);

    // The protection is stored with the cluster's users, not in the keyspace.
    public Task<bool> NeedsLoginAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    public async IAsyncEnumerable<SpaceKeyValue> ReadKeysAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (SpaceKeys? unread = SpaceKeys.All; unread is { } keys;)
        {
            var range = new SpaceRange(keys) { PageBytes = PageBytes, Revision = Revision };
            var page = (SpaceRangeResult)(await CallAsync(SpaceCalls.Txn(space, SpaceTxn.Of(range)), cancellationToken)).Result.Results[0];
            Revision = Revision == 0 ? page.Revision : Revision;
            unread = page.More ? keys with { Key = (byte[])[.. page.Items[^1].Key.Span, 0] } : null;
            foreach (SpaceKeyValue item in page.Items)
            {
                yield return item;
            }
        }
    }

    public async Task<IReadOnlyList<long>> ListLeasesAsync(CancellationToken cancellationToken) =>
        (await CallAsync(SpaceCalls.Leases(space), cancellationToken)).Result;

    public async Task<long> ReadTtlAsync(long lease, CancellationToken cancellationToken) =>
        (await CallAsync(SpaceCalls.Lease(space, lease, withKeys: false), cancellationToken)).Result.Lease.Seconds;

    private async Task<SpaceReply<T>> CallAsync<T>(SpaceCall<T> call, CancellationToken cancellationToken)
    {
        var read = new Call { Operation = Operation.Query, Flags = flags, Key = space.Key, Value = call.ToRequest().Value.ToArray() };
        return call.Read((await caller.CallAsync(read, cancellationToken)).Payload);
    }
}
