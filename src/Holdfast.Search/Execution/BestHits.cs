namespace Holdfast.Search;

/// <summary>Keeps the best of the rows that it is offered.</summary>
internal sealed class BestHits(QueryContext query, int capacity, bool isDescending) : IComparer<BestHits.Candidate>
{
    private const int BytesPerCandidate = 112;

    private PriorityQueue<Candidate, Candidate>? _worstFirst;

    public long Bytes { get; private set; }

    public int Count => _worstFirst?.Count ?? 0;

    /// <summary>For ascending numbers, the highest rank that may still be kept.</summary>
    public double Bound => Count < capacity ? double.PositiveInfinity : Ranks.ToNumber(_worstFirst!.Peek().Rank);

    /// <summary>Offers the query's current row.</summary>
    public void Offer(ReadOnlySpan<byte> rank)
    {
        _worstFirst ??= new(this);
        if (Count == capacity)
        {
            if (_worstFirst.Peek() is var worst && Ranks.Compare(isDescending, rank, query.Row.Key, worst.Rank, worst.Key) > 0)
            {
                return;
            }

            _ = TakeWorst();
        }

        var candidate = new Candidate(query.Row.Id, rank.ToArray(), query.Row.Key.ToArray());
        _worstFirst.Enqueue(candidate, candidate);
        Account(candidate, 1);
    }

    public Candidate TakeWorst() => Account(_worstFirst!.Dequeue(), -1);

    public int Compare(Candidate? x, Candidate? y) => Ranks.Compare(isDescending, y!.Rank, y.Key, x!.Rank, x.Key);

    private Candidate Account(Candidate candidate, int sign)
    {
        query.Host.Meter(IndexLayout.LookupSteps);
        Bytes += sign * (BytesPerCandidate + (long)candidate.Rank.Length + candidate.Key.Length);
        return Bytes <= query.MaxBytes ? candidate : throw HitWriter.TooLarge(query.MaxBytes);
    }

    internal sealed record Candidate(long Id, byte[] Rank, byte[] Key);
}
