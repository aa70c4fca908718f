namespace Holdfast.Search;

/// <summary>
/// Merges the best hits of all partitions. Keys are spread by their hashes, so a partition is first requested for only a little more than
/// its share of the page. One that has more than that is requested again for all it could have, and its new page replaces the first.
/// </summary>
public sealed class HitMerge
{
    private const int StandardDeviations = 4;

    private readonly (int Start, int End) _wanted;
    private readonly Part[] _parts;

    /// <summary>Starts a merge, given the number of slots of each partition.</summary>
    public HitMerge(SearchQuery search, int[] slotCounts)
    {
        Shape = search.Shape;
        _wanted = search.NeighborCount is { } count ? (0, count)
            : search.Limit == 0 ? (0, 0)
            : (search.Offset, search.Offset + search.Limit);
        double allSlots = slotCounts.Sum();
        _parts = Array.ConvertAll(slotCounts, slots => new Part { Window = WindowOf(slots / allSlots) });
    }

    public ResultShape Shape { get; }

    /// <summary>The number of matches, once nothing is missing.</summary>
    public long Total { get; private set; }

    /// <summary>The requested page; null while some partition's page is missing.</summary>
    public List<Hit>? Hits { get; private set; }

    /// <summary>The hits to request from a partition; null if its page is there.</summary>
    public (int Skip, int Take)? MissingFrom(int partition) => _parts[partition] is { Page: null } part ? part.Window : null;

    public void Add(int partition, HitPage page) => _parts[partition].Page = page;

    /// <summary>Sets <see cref="Hits"/>, unless some pages turn out to be too short.</summary>
    public void Merge()
    {
        Total = _parts.Sum(static part => (long)part.Page!.Total);
        List<Hit> hits = TakeWanted();
        if (Array.Exists(_parts, static part => part.Page is null))
        {
            return;
        }

        if (Shape.NeighborCount is not null)
        {
            Total = hits.Count;
            if (Shape.IsSorted)
            {
                hits.Sort((x, y) => Ranks.Compare(Shape.SortsDescending, x.SortKey, x.Key, y.SortKey, y.Key));
            }

            hits = hits[Math.Min(Shape.Offset, hits.Count)..Math.Min(Shape.Offset + Shape.Limit, hits.Count)];
        }

        Hits = hits;
    }

    private (int Skip, int Take) WindowOf(double share)
    {
        (double before, double through) = (_wanted.Start * share, _wanted.End * share);
        return ((int)Math.Max(0, before - (StandardDeviations * Math.Sqrt(before))),
            (int)Math.Min(_wanted.End, through + (StandardDeviations * Math.Sqrt(through)) + 2));
    }

    private List<Hit> TakeWanted()
    {
        var heads = new PriorityQueue<Part, Hit>(
            Comparer<Hit>.Create((x, y) => Ranks.Compare(Shape.RanksDescending, x.Rank, x.Key, y.Rank, y.Key)));
        foreach (Part part in _parts.Where(static part => part.Page!.Count > 0))
        {
            (part.Hits, part.Next) = (part.Page!.ReadHits(), 0);
            heads.Enqueue(part, part.Hits[0]);
        }

        List<Hit> hits = [];
        for (int rank = 0; rank < _wanted.End && heads.TryDequeue(out Part? part, out Hit hit); rank++)
        {
            bool lacksContent = rank >= _wanted.Start && part.Next < part.Window.Skip;
            bool isCutOff = ++part.Next == part.Hits.Length && part.Page?.Total > part.Next && rank + 1 < _wanted.End;
            if (lacksContent || isCutOff)
            {
                (part.Page, part.Window) = (null, (lacksContent ? 0 : part.Window.Skip, isCutOff ? _wanted.End : part.Window.Take));
            }

            if (rank >= _wanted.Start)
            {
                hits.Add(hit);
            }

            if (part.Next < part.Hits.Length)
            {
                heads.Enqueue(part, part.Hits[part.Next]);
            }
        }

        return hits;
    }

    private sealed class Part
    {
        public (int Skip, int Take) Window { get; set; }

        public HitPage? Page { get; set; }

        public Hit[] Hits { get; set; } = [];

        public int Next { get; set; }
    }
}
