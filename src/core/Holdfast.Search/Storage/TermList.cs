namespace Holdfast.Search;

/// <summary>Collects the terms of one key, and writes them in the order of an <see cref="IndexRow"/>.</summary>
internal sealed class TermList : IComparer<TermList.Occurrence>
{
    private const int MaxTerms = 2_000_000;
    private const int KeptTerms = 1024;
    private const int TermSteps = 10;

    // The memory of a term: its place in the queue, and its copies on the way to the tree.
    private const int BytesPerTerm = 24;
    private const int Copies = 4;

    private readonly ByteBuffer _bytes = new();
    private readonly ByteBuffer _occurrences = new();
    private readonly IIndexHost _host;

    // Unlike a sort, a heap can be suspended between its steps.
    private readonly PriorityQueue<byte, Occurrence> _queue;
    private readonly long _maxBytes;
    private long _countedBytes;

    public TermList(IIndexHost host, long maxBytes) => (_host, _maxBytes, _queue) = (host, maxBytes, new(this));

    /// <summary>Fails the key unless a further value of this size fits.</summary>
    public void RequireRoom(int valueBytes)
    {
        if (_countedBytes + ((long)Copies * valueBytes) > _maxBytes)
        {
            throw new SearchException(
                $"Indexing the key needs more than {_maxBytes} bytes; give the node more memory, or raise --max-buffer-memory");
        }
    }

    /// <summary>Counts the memory of a term or a vector.</summary>
    public void Count(int valueBytes)
    {
        RequireRoom(valueBytes);
        _countedBytes += BytesPerTerm + ((long)Copies * valueBytes);
    }

    /// <summary>Adds a term. Only words and stems have a position, which starts at 1.</summary>
    public void Add(Section section, byte field, ReadOnlySpan<byte> bytes, int position = 0)
    {
        _host.Meter(TermSteps + (bytes.Length / 8));
        Count(bytes.Length);
        if (_queue.Count >= MaxTerms)
        {
            throw new SearchException($"The key has more than {MaxTerms} terms");
        }

        AddUncounted(section, field, bytes, position);
    }

    /// <summary>Adds a short term that the row needs even at its limits.</summary>
    public void AddUncounted(Section section, byte field, ReadOnlySpan<byte> bytes, int position = 0)
    {
        int start = _bytes.Length;
        Span<byte> term = _bytes.Extend(IndexLayout.TermHeadBytes + bytes.Length);
        (term[0], term[1]) = ((byte)section, position == 0 ? field : (byte)0);
        bytes.CopyTo(term[IndexLayout.TermHeadBytes..]);
        int head = (term[0] << 24) | (term[1] << 16) | (bytes.Length > 0 ? bytes[0] << 8 : 0) | (bytes.Length > 1 ? bytes[1] : 0);
        _queue.Enqueue(field, new Occurrence(head, start, term.Length, position));
    }

    public void MoveTo(ByteBuffer row)
    {
        while (_queue.TryDequeue(out byte field, out Occurrence occurrence))
        {
            _host.Meter(TermSteps);
            if (occurrence.Position > 0)
            {
                _occurrences.Add(field);
                _occurrences.AddVarint(occurrence.Position);
            }

            if (!_queue.TryPeek(out _, out Occurrence next) || next.Head != occurrence.Head
                || !TermOf(next).SequenceEqual(TermOf(occurrence)))
            {
                row.AddCounted(TermOf(occurrence));
                row.AddCounted(_occurrences.Written);
                _occurrences.Clear();
            }
        }
    }

    public void Clear()
    {
        _countedBytes = 0;
        _bytes.Clear();
        _occurrences.Clear();
        _queue.Clear();
        if (_queue.Capacity > KeptTerms)
        {
            _queue.TrimExcess();
        }
    }

    public int Compare(Occurrence x, Occurrence y) => x.Head != y.Head ? x.Head - y.Head
        : TermOf(x).SequenceCompareTo(TermOf(y)) is not 0 and var order ? order
        : x.Position.CompareTo(y.Position);

    private ReadOnlySpan<byte> TermOf(Occurrence occurrence) => _bytes.Written.Slice(occurrence.Start, occurrence.Length);

    /// <summary>The head is the term's first four bytes, which decide most comparisons.</summary>
    internal readonly record struct Occurrence(int Head, int Start, int Length, int Position);
}
