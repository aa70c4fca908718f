namespace Holdfast.Search;

/// <summary>The bytes by which hits are ordered: a type and a score, distance or field value. A missing value is empty.</summary>
internal static class Ranks
{
    private const byte NumberType = (byte)'#';
    private const byte TextType = (byte)'$';

    public static void AddNumber(double number, ByteBuffer output)
    {
        output.Add(NumberType);
        Numbers.ToSortable(number, output.Extend(sizeof(double)));
    }

    public static void AddText(ReadOnlySpan<byte> text, bool keepsCase, ByteBuffer output)
    {
        output.Add(TextType);
        if (keepsCase)
        {
            Tokenizer.Normalize(text, keepsCase, output);
        }
        else
        {
            Tokenizer.Fold(text, output);
        }
    }

    public static double ToNumber(ReadOnlySpan<byte> rank) => Numbers.FromSortable(rank[1..]);

    public static byte[]? ToText(ReadOnlySpan<byte> rank) =>
        rank.IsEmpty ? null : rank[0] == NumberType ? [NumberType, .. Numbers.Format(ToNumber(rank))] : rank.ToArray();

    /// <summary>Negative if the first hit is better. Missing values come last in both directions, and keys break ties.</summary>
    public static int Compare(
        bool isDescending, ReadOnlySpan<byte> rank, ReadOnlySpan<byte> key, ReadOnlySpan<byte> otherRank, ReadOnlySpan<byte> otherKey)
    {
        int order = rank.SequenceCompareTo(otherRank);
        return order == 0 ? key.SequenceCompareTo(otherKey) : isDescending || rank.IsEmpty || otherRank.IsEmpty ? -order : order;
    }
}
