namespace Holdfast.Search;

/// <summary>Fails a query that may match a key which needs too much memory or work to be indexed.</summary>
internal static class UnindexedKeys
{
    private const int MaxQuotedKeyBytes = 1024;

    public static void RequireNoMatch(QueryContext query, Clause filter)
    {
        byte[] section = IndexLayout.Term(Section.Unindexed, 0, default);
        for (long at = query.PositionOf(section); at < query.Tree.Count && query.Tree[at].StartsWith(section); at++)
        {
            ReadOnlySpan<byte> posting = query.Tree[at];
            IndexField? unindexed = posting[IndexLayout.TermHeadBytes..^IndexLayout.PostingTailBytes] is [var number]
                ? query.Definition.Fields[number]
                : null;
            query.Load(IndexLayout.IdOf(posting));
            if (unindexed is null || filter.MatchesWithout(query, unindexed) != false)
            {
                throw new SearchException($"ERR the query may match the key '{SearchException.Quote(query.Row.Key, MaxQuotedKeyBytes)}', "
                    + "which needs too much memory or work to be indexed; shrink or delete that key, or drop the index without DD");
            }
        }
    }
}
