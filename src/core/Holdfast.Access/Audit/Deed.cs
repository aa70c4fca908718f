using System.Globalization;
using System.Text;

namespace Holdfast.Access;

/// <summary>Something that operators may have to account for.</summary>
/// <param name="Event">Its kind, as in <see cref="AccessEvent"/>.</param>
/// <param name="What">What was asked.</param>
/// <param name="Done">A sentence that is true once it is done; null where that changes nothing.</param>
public readonly record struct Deed(string Event, string What, string? Done)
{
    private const int MostQuoted = 64;

    /// <summary>What a user wrote, in quotes: short, and without what would not show or would change how the rest does.</summary>
    public static string Quote(string text)
    {
        var quoted = new StringBuilder("'");
        foreach (Rune rune in text.EnumerateRunes())
        {
            if (quoted.Length > MostQuoted)
            {
                quoted.Append('…');
                break;
            }

            bool shows = Rune.GetUnicodeCategory(rune) is not (UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator);
            quoted.Append(shows ? rune.ToString() : Rune.ReplacementChar.ToString());
        }

        return quoted.Append('\'').ToString();
    }
}
