using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>
/// The last flushes and deletions by prefix that this replica applied. They are not part of the replicated state: a replica that starts
/// from a snapshot knows only the later ones.
/// </summary>
public sealed class RecentDeletions
{
    private const int MaxOfKind = 128;

    // Separate queues, so that frequent deletions by prefix don't displace a flush.
    private readonly Queue<BulkDeletion> _flushes = new();
    private readonly Queue<BulkDeletion> _clears = new();

    /// <summary>Those that started at a revision or later.</summary>
    public IEnumerable<BulkDeletion> Since(ulong revision) => _flushes.Concat(_clears).Where(deletion => deletion.Before >= revision);

    internal void Add(BulkDeletion deletion)
    {
        Queue<BulkDeletion> queue = deletion.Kind == BulkDeletionKind.Clear ? _clears : _flushes;
        if (queue.Count == MaxOfKind)
        {
            queue.Dequeue();
        }

        queue.Enqueue(deletion);
    }
}
