using Holdfast.Api;

namespace Holdfast.Transfer.Etcd;

/// <summary>The keys and leases of an etcd at one revision.</summary>
internal interface IEtcdSource
{
    /// <summary>That revision, once the keys have been read.</summary>
    long Revision { get; }

    /// <summary>Whether the source is known to refuse clients that don't log in.</summary>
    Task<bool> NeedsLoginAsync(CancellationToken cancellationToken);

    /// <summary>Reads all keys.</summary>
    IAsyncEnumerable<SpaceKeyValue> ReadKeysAsync(CancellationToken cancellationToken);

    /// <summary>The IDs of the leases, which may have no keys.</summary>
    Task<IReadOnlyList<long>> ListLeasesAsync(CancellationToken cancellationToken);

    /// <summary>The TTL in seconds that a lease was granted with; zero if the lease has ended.</summary>
    Task<long> ReadTtlAsync(long lease, CancellationToken cancellationToken);
}
