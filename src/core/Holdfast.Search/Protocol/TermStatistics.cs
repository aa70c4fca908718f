using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>The counts that scorers need. They are summed over all partitions, so that scores don't depend on where a key is.</summary>
public sealed class TermStatistics
{
    private const int FirstTerm = 2;

    // The number of keys, their total length, and the number of keys with each of the query's words.
    private readonly long[] _counts;

    internal TermStatistics(long[] counts) => _counts = counts;

    public static TermStatistics None { get; } = new([]);

    /// <summary>The memory of the counts.</summary>
    public int Bytes => _counts.Length * sizeof(long);

    internal long Keys => CountAt(0);

    internal long TextLength => CountAt(1);

    internal double AverageLength => (double)TextLength / Math.Max(1, Keys);

    public static TermStatistics Read(ReadOnlySpan<byte> encoded)
    {
        List<long> counts = [];
        for (var reader = new ByteReader(encoded); !reader.IsAtEnd && !reader.Failed;)
        {
            counts.Add((long)reader.Varint());
        }

        return counts.Count == 0 ? None : new([.. counts]);
    }

    public TermStatistics Add(TermStatistics other) => new([.. other._counts.Select((count, at) => count + CountAt(at))]);

    internal void Write(ByteBuffer output) => Array.ForEach(_counts, output.AddVarint);

    internal long KeysWith(int word) => Math.Min(Keys, CountAt(FirstTerm + word));

    private long CountAt(int at) => at < _counts.Length ? _counts[at] : 0;
}
