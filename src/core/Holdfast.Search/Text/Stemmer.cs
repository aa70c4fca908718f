using System.Buffers;
using System.Text;
using System.Text.Unicode;
using Lucene.Net.Tartarus.Snowball;

namespace Holdfast.Search;

/// <summary>Finds the stems of words in their normal form. It has state, so each user needs its own.</summary>
internal sealed class Stemmer(Language language)
{
    /// <summary>The work for one word.</summary>
    public const int Steps = 30;

    private const int MaxWordBytes = 64;

    // Some rules lengthen a word.
    private const int MaxLetters = 2 * MaxWordBytes;

    private readonly SnowballProgram _program = language.CreateProgram();
    private readonly bool _isHungarian = language.Name == "hungarian";
    private readonly bool _isRussian = language.Name == "russian";
    private readonly char[] _letters = new char[MaxLetters];
    private readonly byte[] _stem = new byte[Encoding.UTF8.GetMaxByteCount(MaxLetters)];

    /// <summary>Valid until the next call.</summary>
    public ReadOnlySpan<byte> StemOf(ReadOnlySpan<byte> word)
    {
        // Some stemmers would take the last two digits of 2000 for a doubled consonant.
        if (word.Length is 0 or > MaxWordBytes || char.IsAsciiDigit((char)word[^1])
            || Utf8.ToUtf16(word, _letters, out _, out int length, replaceInvalidSequences: false) != OperationStatus.Done)
        {
            return word;
        }

        // The library's rules are older than Snowball 2: they lack ё, and have the Latin-1 stand-ins for ő and ű.
        Span<char> letters = _letters.AsSpan(0, length);
        Replace(_isRussian, letters, "ё", "е");
        Replace(_isHungarian, letters, "őű", "õû");
        _program.SetCurrent(_letters, length);
        _program.Stem();
        letters = _program.CurrentBuffer.AsSpan(0, _program.CurrentBufferLength);
        Replace(_isHungarian, letters, "õû", "őű");
        return letters.IsEmpty ? word : _stem.AsSpan(0, Encoding.UTF8.GetBytes(letters, _stem));
    }

    private static void Replace(bool applies, Span<char> letters, string old, string replacements)
    {
        for (int i = 0; applies && i < old.Length; i++)
        {
            letters.Replace(old[i], replacements[i]);
        }
    }
}
