namespace Holdfast.Search;

/// <summary>Keeps the best of the rows that it is offered.</summary>
internal sealed class BestHits(QueryContext query, int capacity, bool isDescending) : IComparer<BestHits.Candidate>
{
    private const int BytesPerCandidate = 112;

    // Arrays come in few sizes, so that a candidate mostly fits that of the one it replaces.
    private const int SizeStep = 16;

    private PriorityQueue<long, Candidate>? _worstFirst;

    public long Bytes { get; private set; }

    public int Count => _worstFirst?.Count ?? 0;

    /// <summary>For ascending numbers, the highest rank that may still be kept.</summary>
    public double Bound => IsFull(out Candidate worst) ? Ranks.ToNumber(worst.Rank) : double.PositiveInfinity;

    /// <summary>Offers the query's current row.</summary>
    public void Offer(ReadOnlySpan<byte> rank)
    {
        _worstFirst ??= new(this);
        ReadOnlySpan<byte> key = query.Row.Key;
        if (IsFull(out Candidate worst))
        {
            if (Ranks.Compare(isDescending, rank, key, worst.Rank, worst.Key) > 0)
            {
                return;
            }

            _ = TakeWorst(out _);
        }

        int size = (rank.Length + key.Length + SizeStep - 1) / SizeStep * SizeStep;
        var candidate = new Candidate(worst.Data?.Length == size ? worst.Data : new byte[size], rank.Length, key.Length);
        rank.CopyTo(candidate.Rank);
        key.CopyTo(candidate.Key);
        _worstFirst.Enqueue(query.Row.Id, candidate);
        Account(candidate, 1);
    }

    /// <summary>Removes the worst row, and returns its ID.</summary>
    public long TakeWorst(out ReadOnlySpan<byte> rank)
    {
        _ = _worstFirst!.TryDequeue(out long id, out Candidate worst);
        Account(worst, -1);
        rank = worst.Rank;
        return id;
    }

    public int Compare(Candidate x, Candidate y) => Ranks.Compare(isDescending, y.Rank, y.Key, x.Rank, x.Key);

    private bool IsFull(out Candidate worst)
    {
        worst = default;
        return Count == capacity && _worstFirst!.TryPeek(out _, out worst);
    }

    private void Account(Candidate candidate, int sign)
    {
        query.Host.Meter(IndexLayout.LookupSteps);
        Bytes += sign * (BytesPerCandidate + (long)candidate.RankBytes + candidate.KeyBytes);
        if (Bytes > query.MaxBytes)
        {
            throw HitWriter.TooLarge(query.MaxBytes);
        }
    }

    /// <summary>A rank and a key share one array, because each live object makes a garbage collection stop the node for longer.</summary>
    internal readonly record struct Candidate(byte[] Data, int RankBytes, int KeyBytes)
    {
        public Span<byte> Rank => Data.AsSpan(0, RankBytes);

        public Span<byte> Key => Data.AsSpan(RankBytes, KeyBytes);
    }
}
