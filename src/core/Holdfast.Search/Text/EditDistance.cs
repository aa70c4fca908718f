using System.Text;

namespace Holdfast.Search;

/// <summary>The Levenshtein distance, for fuzzy terms.</summary>
internal static class EditDistance
{
    /// <summary>Whether so many edits can make two texts equal. It branches three ways for each, so they must be few.</summary>
    public static bool IsWithin(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right, int edits)
    {
        while (!left.IsEmpty && FirstLength(left) is var length && right.StartsWith(left[..length]))
        {
            left = left[length..];
            right = right[length..];
        }

        ReadOnlySpan<byte> leftRest = left[FirstLength(left)..];
        ReadOnlySpan<byte> rightRest = right[FirstLength(right)..];
        return (left.IsEmpty && right.IsEmpty) || (edits > 0
            && (IsWithin(leftRest, rightRest, edits - 1) || IsWithin(leftRest, right, edits - 1) || IsWithin(left, rightRest, edits - 1)));
    }

    private static int FirstLength(ReadOnlySpan<byte> text)
    {
        _ = Rune.DecodeFromUtf8(text, out _, out int length);
        return length;
    }
}
