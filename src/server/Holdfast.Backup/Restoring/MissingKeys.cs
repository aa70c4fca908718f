using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Primitives;

namespace Holdfast.Backup.Restoring;

/// <summary>Finds the keys of a backup that the cluster lacks, while the backup is checked.</summary>
internal sealed class MissingKeys(ClusterCalls calls, TableStorage storage) : IDisposable
{
    private readonly KeyTable<Wanted> _missing = new(storage);
    private readonly Dictionary<byte[], Revision> _unchecked = new(BytesComparer.Instance);
    private byte[]? _lastAdded;

    /// <summary>Whether only <see cref="Count"/> is needed, so that the keys of the full backup needn't be remembered.</summary>
    public bool OnlyCounts { get; init; }

    /// <summary>The number of missing keys.</summary>
    public long Count { get; private set; }

    /// <summary>Records the latest change of a key so far. <see cref="LookUpAsync"/> must follow.</summary>
    /// <param name="name">The name under which it is restored.</param>
    /// <param name="revision">The revision of the change.</param>
    /// <param name="exists">Whether the backup has the key after the change.</param>
    public void Add(byte[] name, Revision revision, bool exists)
    {
        _lastAdded = name;
        if (_missing.TryGet(name, out Wanted former))
        {
            Count += (exists ? 1 : 0) - (former.IsDue ? 1 : 0);
            _missing.Set(name, new Wanted(revision, exists));
        }
        else if (exists)
        {
            _unchecked[name] = revision;
        }
        else
        {
            _unchecked.Remove(name);
        }
    }

    /// <summary>Looks up the added keys in the cluster.</summary>
    /// <param name="isCopy">Whether they are of the full backup. Then only the last one can come again, with its next part.</param>
    /// <param name="cancellation">Cancels it.</param>
    public async Task LookUpAsync(bool isCopy, CancellationToken cancellation)
    {
        byte[][][] batches =
        [
            .. _unchecked.Keys.GroupBy(name => calls.PartitionOf(name)).SelectMany(static names => names.Chunk(KeyBatches.MaxKeys)),
        ];
        List<bool>[] found = await Task.WhenAll(batches.Select(names => calls.FindAsync(names, cancellation)));
        foreach (byte[] name in batches.SelectMany((names, batch) => names.Where((_, i) => !found[batch][i])))
        {
            Count++;
            if (!(OnlyCounts && isCopy) || name.AsSpan().SequenceEqual(_lastAdded))
            {
                _missing.Set(name, new Wanted(_unchecked[name], IsDue: true));
            }
        }

        _unchecked.Clear();
    }

    /// <summary>Whether a key is still to be restored.</summary>
    public bool Contains(byte[] name) => _missing.TryGet(name, out Wanted wanted) && wanted.IsDue;

    /// <summary>Marks a key as restored if this is its last change, and returns whether it is.</summary>
    public bool TakeLast(byte[] name, Revision revision)
    {
        bool isLast = _missing.TryGet(name, out Wanted wanted) && wanted == new Wanted(revision, IsDue: true);
        if (isLast)
        {
            _missing.Set(name, default);
        }

        return isLast;
    }

    /// <inheritdoc/>
    public void Dispose() => _missing.Dispose();

    /// <summary>A key that the cluster lacks.</summary>
    /// <param name="Last">The revision of its last change.</param>
    /// <param name="IsDue">False if that change deleted it, or if it has been restored.</param>
    private readonly record struct Wanted(Revision Last, bool IsDue);
}
