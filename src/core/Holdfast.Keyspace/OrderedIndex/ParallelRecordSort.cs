namespace Holdfast.Keyspace;

/// <summary>
/// <see cref="RecordSort{TOrder}"/> on several threads, in the same memory. As in quicksort, it splits the records by their words, until
/// the parts are small enough for one job each.
/// </summary>
internal sealed unsafe class ParallelRecordSort<TOrder>(ulong* records, ulong* words, int count, LoadWorkers workers)
    where TOrder : struct, IRecordOrder
{
    private const int Samples = 31;

    private readonly int _jobKeys = Math.Max(workers.JobKeys, count / (4 * workers.Jobs));

    // The large parts whose keys share so many bytes, and have no words for the bytes after those yet.
    private readonly Stack<(Part Part, int Depth)> _unsorted = new();

    public void Sort()
    {
        _unsorted.Push((new Part(0, count), 0));
        while (_unsorted.TryPop(out (Part Part, int Depth) next))
        {
            int depth = FillWords(next.Part, next.Depth);
            List<Part> small = Split(next.Part, depth);
            workers.Run(small.Count, job => RecordSort<TOrder>.SortByWords(RecordsOf(small[job]), WordsOf(small[job]), depth));
        }
    }

    /// <summary>Returns the depth of the words: the first at which keys differ.</summary>
    private int FillWords(Part part, int known)
    {
        int[] depths = new int[workers.Jobs];
        workers.Run(depths.Length, job => depths[job] = RecordSort<TOrder>.CommonPrefix(
            RecordSort<TOrder>.KeyAt(RecordsOf(part), 0), RecordsOf(ShareOf(job)), known));
        int depth = depths.Min();
        workers.Run(depths.Length, job => RecordSort<TOrder>.FillWords(RecordsOf(ShareOf(job)), WordsOf(ShareOf(job)), depth));
        return depth;

        Part ShareOf(int job) => new(Boundary(job), Boundary(job + 1));

        int Boundary(int job) => part.Start + (int)((long)part.Length * job / depths.Length);
    }

    /// <summary>Returns small parts in which the order is still open. Large runs of one word are left for a greater depth.</summary>
    private List<Part> Split(Part whole, int depth)
    {
        List<Part> small = [];
        for (List<Part> large = [whole]; large.Count > 0;)
        {
            Part[] parts = [.. large];
            var equal = new Part[parts.Length];
            workers.Run(parts.Length, job => equal[job] = Partition(parts[job]));
            large.Clear();
            for (int i = 0; i < parts.Length; i++)
            {
                foreach (Part side in (ReadOnlySpan<Part>)[new(parts[i].Start, equal[i].Start), new(equal[i].End, parts[i].End)])
                {
                    (side.Length > _jobKeys ? large : small).Add(side);
                }

                if (equal[i].Length > _jobKeys)
                {
                    _unsorted.Push((equal[i], RecordSort<TOrder>.DepthAfter(words[equal[i].Start], depth)));
                }
                else
                {
                    small.Add(equal[i]);
                }
            }
        }

        return small.FindAll(static part => part.Length > 1);
    }

    /// <summary>Puts smaller words before those that equal a median, and greater ones after them. Returns the equal ones.</summary>
    private Part Partition(Part part)
    {
        Span<ulong> samples = stackalloc ulong[Samples];
        for (int i = 0; i < Samples; i++)
        {
            samples[i] = words[part.Start + (int)((long)part.Length * i / Samples)];
        }

        samples.Sort();
        ulong pivot = samples[Samples / 2];
        int equalStart = MoveToFront(part, pivot);
        return new Part(equalStart, MoveToFront(part with { Start = equalStart }, pivot + 1));
    }

    /// <summary>Moves the words below a limit to the front, and returns their end. It has no branch that the words decide.</summary>
    private int MoveToFront(Part part, ulong limit)
    {
        int end = part.Start;
        for (int i = part.Start; i < part.End; i++)
        {
            (ulong word, ulong record) = (words[i], records[i]);
            (words[i], records[i]) = (words[end], records[end]);
            (words[end], records[end]) = (word, record);
            end += word < limit ? 1 : 0;
        }

        return end;
    }

    private Span<ulong> RecordsOf(Part part) => new(records + part.Start, part.Length);

    private Span<ulong> WordsOf(Part part) => new(words + part.Start, part.Length);

    private readonly record struct Part(int Start, int End)
    {
        public int Length => End - Start;
    }
}
