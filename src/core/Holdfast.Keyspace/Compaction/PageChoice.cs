namespace Holdfast.Keyspace;

/// <summary>
/// Chooses the pages that a compaction empties. Each size class keeps just enough pages for its pieces. Those in the oldest chunks stay, so
/// that the other chunks can return to the system.
/// </summary>
/// <param name="keepsPages">False to choose all pages.</param>
internal sealed unsafe class PageChoice(bool keepsPages)
{
    private readonly Candidates?[] _classes = new Candidates?[SizeClasses.Count];
    private int _current;

    public void Add(Page* page)
    {
        Candidates candidates = _classes[page->Class] ??= new();
        candidates.Pieces += page->LivePieces;
        if (!page->Chunk->IsDraining)
        {
            candidates.Ranks.Enqueue(0, -RankOf(page));
        }
    }

    /// <summary>Chooses one more of the added pages; false if the others are needed.</summary>
    public bool TryChooseNext()
    {
        for (; _current < _classes.Length; _current++)
        {
            if (_classes[_current] is { } candidates
                && (candidates.Ranks.Count - 1L) * (Page.Room / SizeClasses.SizeOf(_current)) >= candidates.Pieces
                && candidates.Ranks.TryDequeue(out _, out long negatedRank))
            {
                candidates.FirstChosen = -negatedRank;
                return true;
            }
        }

        return false;
    }

    public bool IsChosen(Page* page) => !keepsPages || page->Chunk->IsDraining || RankOf(page) >= _classes[page->Class]?.FirstChosen;

    private static long RankOf(Page* page) => (page->Chunk->Number * Chunk.Pages) + (((byte*)page - page->Chunk->Memory) / Page.Size);

    private sealed class Candidates
    {
        /// <summary>The ranks of the pages, negated so that the highest comes first. A sort would be one long step.</summary>
        public PriorityQueue<byte, long> Ranks { get; } = new();

        public long Pieces { get; set; }

        public long FirstChosen { get; set; } = long.MaxValue;
    }
}
