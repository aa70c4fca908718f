using Holdfast.Client;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>
/// Holds the changes of all partitions, and divides them into pages that split no transaction. Nothing marks the last change of a
/// transaction, so the caller releases changes up to revisions that are known to split none. Not thread-safe.
/// </summary>
/// <param name="start">The revision of each partition after which the changes begin.</param>
/// <param name="maxChanges">A transaction with more changes is split.</param>
/// <param name="maxBytes">A larger transaction is split.</param>
internal sealed class ChangeBuffer(ulong[] start, int maxChanges, long maxBytes)
{
    private const int PageChanges = 500;
    private const long PageBytes = 2 << 20;
    private const int BytesOfEvent = 512;
    private const int MaxHops = 16;

    private readonly List<Queue<WatchEvent>> _queues = [.. start.Select(static _ => new Queue<WatchEvent>())];
    private readonly List<ulong> _received = [.. start];
    private readonly List<ulong> _released = [.. start];

    /// <summary>For each transaction, the revision of its last change in each partition that still has some.</summary>
    private readonly Dictionary<string, Dictionary<uint, ulong>> _transactions = new(StringComparer.Ordinal);
    private long _bytes;
    private uint _turn;

    public int Count { get; private set; }

    public long MemoryBytes => _bytes + ((long)Count * BytesOfEvent);

    public bool HasPage => Count >= PageChanges || _bytes >= PageBytes;

    public bool FitsOnePage => Count <= maxChanges && _bytes <= maxBytes;

    public bool HasTransactions => _transactions.Count > 0;

    public bool HasReleased => Enumerable.Range(0, _queues.Count).Any(partition => HeadOf((uint)partition) is not null);

    /// <summary>The revision of each partition up to which all changes have arrived.</summary>
    public IReadOnlyList<ulong> Received => _received;

    /// <summary>The revision of each partition up to which all changes were taken.</summary>
    public IEnumerable<ulong> Taken => _queues.Zip(_released, static (queue, released) =>
        queue.TryPeek(out WatchEvent? next) ? Math.Min(released, next.Gap?.From.Value ?? (next.Revision.Value - 1)) : released);

    public void Add(WatchEvent change)
    {
        uint partition = change.Partition.Value;
        Grow((int)partition + 1);
        if (change.Kind == WatchEventKind.Progress)
        {
            _received[(int)partition] = change.Revision.Value;
            return;
        }

        _queues[(int)partition].Enqueue(change);
        (Count, _bytes) = (Count + 1, _bytes + SizeOf(change));
        if (change.Transaction is { } id)
        {
            _transactions.TryAdd(id, []);
            _transactions[id][partition] = change.Revision.Value;
        }
    }

    public bool HasReceived(IReadOnlyList<ulong> revisions) =>
        revisions.Index().All(needed => _received.ElementAtOrDefault(needed.Index) >= needed.Item);

    /// <summary>Lets the changes up to received revisions be taken.</summary>
    public void Release(IReadOnlyList<ulong> revisions)
    {
        for (int partition = 0; partition < Math.Min(_released.Count, revisions.Count); partition++)
        {
            _released[partition] = Math.Max(_released[partition], revisions[partition]);
        }
    }

    /// <summary>Takes some of the released changes, those of each partition in their order.</summary>
    /// <param name="isSplit">Whether a limit ended the page inside a transaction.</param>
    public List<WatchEvent> TakePage(out bool isSplit)
    {
        List<WatchEvent> page = [];
        Dictionary<uint, ulong> needed = [];
        for (long bytes = 0; needed.Count > 0
            ? page.Count < maxChanges && bytes < maxBytes
            : page.Count < PageChanges && bytes < PageBytes && TryChoose(needed);)
        {
            (uint partition, ulong through) = needed.First();
            if (HeadOf(partition) is not { } head || head.Revision.Value > through)
            {
                needed.Remove(partition);
                continue;
            }

            WatchEvent change = FirstNeededFor(head);
            foreach ((uint other, ulong last) in PartsOf(change))
            {
                needed[other] = Math.Max(last, needed.GetValueOrDefault(other));
            }

            Remove(change);
            if (change.Marker is null)
            {
                page.Add(change);
                bytes += SizeOf(change);
            }
        }

        isSplit = needed.Any(part => HeadOf(part.Key)?.Revision.Value <= part.Value);
        return page;
    }

    private static long SizeOf(WatchEvent change) => (long)change.Key.Length + change.Value.Length + change.Log.Length;

    private WatchEvent? HeadOf(uint partition) =>
        _queues[(int)partition].TryPeek(out WatchEvent? head) && head.Revision.Value <= _released[(int)partition] ? head : null;

    private void Grow(int partitions)
    {
        while (_queues.Count < partitions)
        {
            _queues.Add(new Queue<WatchEvent>());
            _received.Add(0);
            _released.Add(0);
        }
    }

    /// <summary>The change itself, unless it is a target's marker. That follows all that the source did before it gave the slots.</summary>
    private WatchEvent FirstNeededFor(WatchEvent change) =>
        change.Marker is { } marker && marker.Move.Target == change.Partition
        && _queues.ElementAtOrDefault((int)marker.Move.Source.Value)?.TryPeek(out WatchEvent? earlier) == true
        && earlier!.Revision <= marker.GivenAt
            ? FirstNeededFor(earlier)
            : change;

    private Dictionary<uint, ulong> PartsOf(WatchEvent change) =>
        (change.Transaction is { } id ? _transactions.GetValueOrDefault(id) : null) ?? [];

    /// <summary>Prefers what precedes a transaction in its other partitions, which keeps the pages small.</summary>
    private bool TryChoose(Dictionary<uint, ulong> needed)
    {
        WatchEvent? choice = null;
        for (int tried = 0; choice is null && tried < _queues.Count; tried++)
        {
            choice = HeadOf(_turn = (_turn + 1) % (uint)_queues.Count);
        }

        for (int hops = 0; choice is not null && hops < MaxHops && EarlierThan(choice) is { } earlier; hops++)
        {
            choice = earlier;
        }

        return choice is not null && needed.TryAdd(choice.Partition.Value, choice.Revision.Value);
    }

    private WatchEvent? EarlierThan(WatchEvent change) =>
        PartsOf(change).Keys.Select(HeadOf).FirstOrDefault(head => head is not null && head.Transaction != change.Transaction);

    private void Remove(WatchEvent change)
    {
        uint partition = change.Partition.Value;
        _queues[(int)partition].Dequeue();
        (Count, _bytes) = (Count - 1, _bytes - SizeOf(change));
        if (PartsOf(change) is { Count: > 0 } parts && parts.GetValueOrDefault(partition) == change.Revision.Value
            && parts.Remove(partition) && parts.Count == 0)
        {
            _transactions.Remove(change.Transaction!);
        }
    }
}
