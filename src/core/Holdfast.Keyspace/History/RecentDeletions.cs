using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// The last flushes and deletions by prefix that this replica applied. They are not part of the replicated state: a replica that starts
/// from a snapshot knows only the later ones.
/// </summary>
public sealed class RecentDeletions
{
    private const int MaxOfKind = 128;

    // Separate lists, so that frequent deletions by prefix don't displace a flush.
    private readonly List<BulkDeletion> _flushes = [];
    private readonly List<BulkDeletion> _clears = [];

    /// <summary>Those that started at a revision or later.</summary>
    public IEnumerable<BulkDeletion> Since(ulong revision) => _flushes.Concat(_clears).Where(deletion => deletion.Before >= revision);

    internal void Add(BulkDeletion deletion)
    {
        List<BulkDeletion> ofKind = deletion.Kind == BulkDeletionKind.Clear ? _clears : _flushes;
        if (ofKind.Count == MaxOfKind)
        {
            ofKind.RemoveAt(0);
        }

        ofKind.Add(deletion);
    }

    /// <summary>The last deletion of a prefix has found keys in slots that arrived after its start, so it needs a restore point.</summary>
    internal void MarkDeleted(byte[] prefix)
    {
        int last = _clears.FindLastIndex(deletion => deletion.Scope.AsSpan().SequenceEqual(prefix));
        if (last >= 0)
        {
            _clears[last] = _clears[last] with { HasDeleted = true };
        }
    }
}
