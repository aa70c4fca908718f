using System.Globalization;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>Something that operators may have to account for.</summary>
/// <param name="Event">Its kind, as in <see cref="AccessEvent"/>.</param>
/// <param name="What">What was asked.</param>
/// <param name="Done">A sentence that is true once it is done; null where that changes nothing.</param>
public readonly record struct Deed(string Event, string What, string? Done)
{
    private const int MostQuoted = 64;

    /// <summary>The key that <see cref="Done"/> names.</summary>
    public KeyMention Key { get; private init; }

    /// <summary>A deed whose sentence has a name that only users who may read all keys with a prefix may see.</summary>
    public static Deed Naming(string kind, string what, (string Before, string Name, string After) sentence, string prefix)
    {
        string name = Quote(sentence.Name);

        // A shorter prefix shows the name to fewer users, never to more. It ends before bytes that were not UTF-8.
        string kept = string.Concat(prefix.EnumerateRunes().TakeWhile(rune => rune != Rune.ReplacementChar).Take(MostQuoted));
        return new Deed(kind, what, sentence.Before + name + sentence.After) { Key = new(sentence.Before.Length, name.Length, kept) };
    }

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
