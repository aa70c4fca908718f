using System.Text.Json.Serialization;

namespace Holdfast.Rest.Spaces;

/// <summary>The response of <c>GET /v1/etcd</c>.</summary>
public sealed record KeyspacesBody(IReadOnlyList<KeyspaceBody> Keyspaces);

/// <summary>An etcd keyspace. <paramref name="Leader"/> is null while its partition has none.</summary>
public sealed record KeyspaceBody(
    string Name, uint Partition, uint? Leader, long Revision, long Compacted, long Keys, long Versions, long Leases, long Bytes);

/// <summary>The revision of an etcd keyspace after it was removed or bumped.</summary>
public sealed record KeyspaceRevisionBody(long Revision);

/// <summary>One part of an import.</summary>
/// <param name="Id">From the response to the first part, which has none.</param>
/// <param name="Leases">The leases that earlier parts didn't have.</param>
/// <param name="Keys">The keys.</param>
/// <param name="Revision">In the last part only: the revision at which the source was read.</param>
/// <param name="Replace">Whether a keyspace that has keys or leases is replaced. Older nodes refuse this field.</param>
/// <param name="Private">Whether the source needs a login. The keyspace is then made private before it gets the keys.</param>
public sealed record ImportPartBody(
    string? Id = null, IReadOnlyList<ImportedLeaseBody>? Leases = null, IReadOnlyList<ImportedKeyBody>? Keys = null, long? Revision = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool Replace = false,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool Private = false);

/// <summary>A lease, with the TTL in seconds that it was granted with.</summary>
public sealed record ImportedLeaseBody(long Id, long Ttl);

/// <summary>A key with etcd's fields. The key and the value are in base64.</summary>
public sealed record ImportedKeyBody(
    ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value, long CreateRevision, long ModRevision, long Version, long Lease = 0);

/// <summary>The response to a part of an import. After the last part, it has the keyspace's revision.</summary>
public sealed record ImportStateBody(string Id, long? Revision);
