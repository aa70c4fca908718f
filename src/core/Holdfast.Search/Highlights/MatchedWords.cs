using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>A word of a text that matches a query.</summary>
/// <param name="Start">Its first byte.</param>
/// <param name="End">The byte after it.</param>
/// <param name="Ordinal">The number of indexed words before it.</param>
/// <param name="QueryWord">The word of the query that it matches, counted from 1.</param>
internal readonly record struct WordMatch(int Start, int End, int Ordinal, int QueryWord);

/// <summary>Finds the matching words in one field of the current row. The row has their positions, so no word is stemmed again.</summary>
internal sealed class MatchedWords(QueryContext query, Clause? text)
{
    private const int WordSteps = 6;

    private readonly ByteBuffer _word = new();
    private readonly List<int> _positions = [];

    // For each indexed word of the field, the word of the query that it matches, or 0.
    private int[] _queryWords = [];

    public long Bytes => sizeof(int) * ((long)_queryWords.Length + _positions.Capacity);

    public void Load(IndexField field)
    {
        (int first, int count) = PositionsOf(field);
        _queryWords = new int[count];
        int visited = 0;
        text?.VisitWords(query, word =>
        {
            visited++;
            _positions.Clear();
            word.AddPositions(query, _positions);
            foreach (int position in _positions)
            {
                if (position >= first && position - first < count && _queryWords[position - first] == 0)
                {
                    _queryWords[position - first] = visited;
                }
            }
        });
    }

    /// <summary>Advances to the next match in the field's text. Start with the default value.</summary>
    public bool TryFindNext(ReadOnlySpan<byte> value, ref WordMatch match)
    {
        ReadOnlySpan<byte> rest = value[match.End..];
        int ordinal = match.End == 0 ? 0 : match.Ordinal + 1;
        for (_word.Clear(); ordinal < _queryWords.Length && Tokenizer.TryTakeWord(ref rest, _word, out int length); _word.Clear())
        {
            int end = value.Length - rest.Length;
            query.Host.Meter(WordSteps + (length / IndexLayout.BytesPerStep));
            if (!query.Definition.IsStopWord(_word.Written) && _queryWords[ordinal++] is > 0 and var queryWord)
            {
                match = new WordMatch(end - length, end, ordinal - 1, queryWord);
                return true;
            }
        }

        return false;
    }

    // The words of a single value have consecutive positions.
    private (int First, int Count) PositionsOf(IndexField field)
    {
        (int first, int count) = (int.MaxValue, 0);
        for (int at = 0, end = query.Row.Seek([(byte)Section.Stem]); at < end; at++)
        {
            for (ByteReader reader = query.Row.OccurrencesAt(at); !reader.IsAtEnd; query.Host.Meter(1))
            {
                (byte number, int position) = (reader.Byte(), (int)reader.Varint());
                (first, count) = number == field.Number ? (Math.Min(first, position), count + 1) : (first, count);
            }
        }

        return (first, count);
    }
}
