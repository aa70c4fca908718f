using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>The counts that BM25 needs. They are summed over all partitions, so that scores don't depend on where a key is.</summary>
public sealed class TermStatistics
{
    private const double Saturation = 1.2;
    private const double LengthInfluence = 0.75;
    private const int FirstTerm = 2;

    // The number of keys, their total length, and the number of keys with each of the query's words.
    private readonly long[] _counts;

    internal TermStatistics(long[] counts) => _counts = counts;

    public static TermStatistics None { get; } = new([]);

    /// <summary>The memory of the counts.</summary>
    public int Bytes => _counts.Length * sizeof(long);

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

    internal double Score(int term, double frequency, long length)
    {
        double keys = CountAt(0), matching = Math.Min(keys, CountAt(FirstTerm + term));
        double rarity = Math.Log(1 + ((keys - matching + 0.5) / (matching + 0.5)));
        double relativeLength = length * keys / Math.Max(1, CountAt(1));
        double lengthPenalty = 1 - LengthInfluence + (LengthInfluence * relativeLength);
        return rarity * frequency * (Saturation + 1) / (frequency + (Saturation * lengthPenalty));
    }

    private long CountAt(int at) => at < _counts.Length ? _counts[at] : 0;
}
