using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Primitives;

namespace Holdfast.Backup.Restoring;

/// <summary>Finds the keys of a backup that the cluster lacks, while the backup is checked.</summary>
internal sealed class MissingKeys(ClusterCalls calls)
{
    // The revision of each missing key's last change.
    private readonly Dictionary<UInt128, Revision> _missing = [];
    private readonly Dictionary<byte[], Revision> _unchecked = new(BytesComparer.Instance);

    /// <summary>The number of missing keys.</summary>
    public long Count => _missing.Count;

    /// <summary>Records the latest change of a key so far. <see cref="LookUpAsync"/> must follow.</summary>
    /// <param name="name">The name under which it is restored.</param>
    /// <param name="revision">The revision of the change.</param>
    /// <param name="exists">Whether the backup has the key after the change.</param>
    public void Add(byte[] name, Revision revision, bool exists)
    {
        _missing.Remove(EditedKeys.HashOf(name));
        _unchecked.Remove(name);
        if (exists)
        {
            _unchecked.Add(name, revision);
        }
    }

    /// <summary>Looks up the added keys in the cluster.</summary>
    public async Task LookUpAsync(CancellationToken cancellation)
    {
        byte[][][] batches =
        [
            .. _unchecked.Keys.GroupBy(name => calls.Cluster.PartitionOf(name)).SelectMany(static names => names.Chunk(KeyBatches.MaxKeys)),
        ];
        List<bool>[] found = await Task.WhenAll(batches.Select(names => calls.FindAsync(names, cancellation)));
        foreach (byte[] name in batches.SelectMany((names, batch) => names.Where((_, i) => !found[batch][i])))
        {
            _missing[EditedKeys.HashOf(name)] = _unchecked[name];
        }

        _unchecked.Clear();
    }

    /// <summary>Whether a key is still to be restored.</summary>
    public bool Contains(byte[] name) => _missing.ContainsKey(EditedKeys.HashOf(name));

    /// <summary>Removes a key if this is its last change, and returns whether it is.</summary>
    public bool TakeLast(byte[] name, Revision revision)
    {
        UInt128 key = EditedKeys.HashOf(name);
        return _missing.TryGetValue(key, out Revision last) && last == revision && _missing.Remove(key);
    }
}
