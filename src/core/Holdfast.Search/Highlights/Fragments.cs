namespace Holdfast.Search;

/// <summary>Matches that are close to each other.</summary>
internal readonly record struct Fragment(WordMatch First, WordMatch Last, int Matches)
{
    /// <summary>The indexed words between its matches.</summary>
    public int OtherWords => Last.Ordinal - First.Ordinal + 1 - Matches;
}

/// <summary>Chooses the passages of a summary.</summary>
internal static class Fragments
{
    private const int MaxGapWords = 8;
    private const int BytesPerWord = 6;
    private const int BytesPerFragment = 96;

    /// <summary>Those with the most distinct words of the query, or else the first ones, in the order of the text.</summary>
    public static Fragment[] Best(QueryContext query, MatchedWords words, ReadOnlySpan<byte> text, int count)
    {
        var worstFirst = new PriorityQueue<Fragment, (int Words, int Earliness)>();
        HashSet<int> distinct = [];
        WordMatch next = default;
        for (bool hasNext = words.TryFindNext(text, ref next); hasNext; distinct.Clear())
        {
            var fragment = new Fragment(next, next, Matches: 0);
            for (; hasNext && next.Ordinal - fragment.Last.Ordinal <= MaxGapWords; hasNext = words.TryFindNext(text, ref next))
            {
                fragment = fragment with { Last = next, Matches = fragment.Matches + 1 };
                distinct.Add(next.QueryWord);
            }

            query.Host.Meter(IndexLayout.LookupSteps);
            worstFirst.Enqueue(fragment, (distinct.Count, -fragment.First.Start));
            if (worstFirst.Count > count)
            {
                worstFirst.Dequeue();
            }
            else if ((long)worstFirst.Count * BytesPerFragment > query.MaxBytes)
            {
                throw HitWriter.TooLarge(query.MaxBytes);
            }
        }

        return [.. worstFirst.UnorderedItems.Select(static item => item.Element).OrderBy(static fragment => fragment.First.Start)];
    }

    /// <summary>A fragment with the whole words around it that fit its context, within bounds.</summary>
    public static (int Start, int End) WithContext(ReadOnlySpan<byte> text, Fragment fragment, int contextWords, int minStart, int maxEnd)
    {
        long bytes = Math.Max(0, contextWords - fragment.OtherWords) / 2 * (long)BytesPerWord;
        int start = (int)Math.Max(minStart, fragment.First.Start - bytes);
        while (start < fragment.First.Start && !(IsWordAt(text, start) && !IsWordAt(text, start - 1)))
        {
            start++;
        }

        return (start, EndOfWords(text, fragment.Last.End, (int)Math.Min(maxEnd, fragment.Last.End + bytes)));
    }

    /// <summary>The end of the summary of a text without matches, which is its start.</summary>
    public static int EndOfOpening(ReadOnlySpan<byte> text, SummaryShape shape)
    {
        long words = Math.Min(text.Length, (long)shape.Fragments * shape.ContextWords) + 1;
        int limit = (int)Math.Min(text.Length, words * BytesPerWord), end = EndOfWords(text, 0, limit);
        return end > 0 ? end : EndOfCharacters(text, limit);
    }

    private static int EndOfWords(ReadOnlySpan<byte> text, int min, int end)
    {
        while (end > min && end < text.Length && !(IsWordAt(text, end - 1) && !IsWordAt(text, end)))
        {
            end--;
        }

        return end;
    }

    // Some scripts have no spaces.
    private static int EndOfCharacters(ReadOnlySpan<byte> text, int end) =>
        end == text.Length ? end : Math.Max(0, text[..(end + 1)].LastIndexOfAnyExceptInRange((byte)0x80, (byte)0xBF));

    private static bool IsWordAt(ReadOnlySpan<byte> text, int at) => at >= 0 && Tokenizer.IsWordByte(text[at]);
}
