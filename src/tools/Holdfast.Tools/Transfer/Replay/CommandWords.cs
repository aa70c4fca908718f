using System.Globalization;
using System.Text;

namespace Holdfast.Transfer.Replay;

/// <summary>Reads and builds the words of commands.</summary>
internal static class CommandWords
{
    public static byte[] Word(string text) => Encoding.ASCII.GetBytes(text);

    public static byte[] Word(long number) => Word(number.ToString(CultureInfo.InvariantCulture));

    public static string Upper(byte[] word) => Encoding.Latin1.GetString(word).ToUpperInvariant();

    public static bool Is(byte[] word, string option) => Ascii.EqualsIgnoreCase(word, option);

    public static long? Number(byte[] word) =>
        long.TryParse(word, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number) ? number : null;

    /// <summary>The index of an option, from a position on; -1 if it is absent.</summary>
    public static int IndexOf(byte[][] words, string option, int from) =>
        from >= words.Length ? -1 : Array.FindIndex(words, from, word => Is(word, option));
}
