using System.Globalization;
using System.Text;

namespace Holdfast.Primitives;

/// <summary>Decides which characters of user text must not reach a terminal or a log, and escapes them.</summary>
public static class SafeText
{
    /// <summary>Whether a code point is a control character, a line or paragraph separator, or changes the direction of text.</summary>
    public static bool IsUnsafe(int codePoint) => codePoint
        is < 0x20 or (>= 0x7F and <= 0x9F) or 0x061C or 0x200E or 0x200F or (>= 0x2028 and <= 0x202E) or (>= 0x2066 and <= 0x2069);

    /// <summary>Writes unsafe characters as <c>\t \n \r \uNNNN</c>. These are JSON's escapes, so JSON keeps its meaning.</summary>
    /// <param name="text">The text.</param>
    /// <param name="keep">Unsafe characters to leave as they are, such as the tab between columns.</param>
    public static string Escape(string text, string keep = "")
    {
        StringBuilder? escaped = null;
        for (int i = 0; i < text.Length; i++)
        {
            char letter = text[i];
            if (!IsUnsafe(letter) || keep.Contains(letter))
            {
                escaped?.Append(letter);
                continue;
            }

            escaped ??= new StringBuilder().Append(text, 0, i);
            escaped.Append(letter switch
            {
                '\t' => @"\t",
                '\n' => @"\n",
                '\r' => @"\r",
                _ => string.Create(CultureInfo.InvariantCulture, $@"\u{(int)letter:x4}"),
            });
        }

        return escaped?.ToString() ?? text;
    }
}
