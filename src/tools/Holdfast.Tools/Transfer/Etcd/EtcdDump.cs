using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Holdfast.Api;

namespace Holdfast.Transfer.Etcd;

/// <summary>The output of <c>etcdctl get "" --prefix -w json</c>. It lacks the TTLs of leases, so all get the same one.</summary>
internal sealed class EtcdDump(PipeReader text, long leaseSeconds) : IEtcdSource
{
    private readonly EtcdRangeReader _range = new(text);

    public long Revision => _range.Revision;

    public Task<bool> NeedsLoginAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    public async IAsyncEnumerable<SpaceKeyValue> ReadKeysAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        long count = 0;
        await foreach (SpaceKeyValue item in _range.ReadAsync(cancellationToken))
        {
            count++;
            yield return item;
        }

        if (count != _range.Count)
        {
            throw new TransferException($"the file has only {count} of {_range.Count} keys; run etcdctl without a limit or filter");
        }
    }

    public Task<IReadOnlyList<long>> ListLeasesAsync(CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<long>>([]);

    public Task<long> ReadTtlAsync(long lease, CancellationToken cancellationToken) => Task.FromResult(leaseSeconds);
}
