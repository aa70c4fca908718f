using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>The pattern of <c>w'…'</c>: <c>*</c> stands for any text, and <c>?</c> for one character. Immutable.</summary>
/// <remarks>A glob counts bytes, so it gets a copy of each term with one byte for each character.</remarks>
internal sealed class WildcardPattern
{
    private const int MaxBytes = 1024;
    private const byte FirstCode = 0x80;
    private const byte OtherCode = 0xFF;

    private readonly Dictionary<byte[], byte> _codes = new(BytesComparer.Instance);
    private readonly byte[] _glob;
    private readonly bool _countsCharacters;

    /// <param name="text">The normalized pattern.</param>
    /// <param name="countsBytes">Whether <c>?</c> stands for one byte instead.</param>
    public WildcardPattern(byte[] text, bool countsBytes)
    {
        if (text.Length > MaxBytes)
        {
            throw SearchException.OverLimit("a wildcard pattern", MaxBytes, "bytes");
        }

        // Unlike a glob, it has no character classes.
        var glob = new ByteBuffer();
        for (int i = 0; i < text.Length; i++)
        {
            bool isEscape = text[i] == '\\' && i + 1 < text.Length;
            glob.Add(isEscape || text[i] == '[' ? "\\"u8 : default);
            glob.Add(text[isEscape ? ++i : i]);
        }

        Prefix = [.. GlobPattern.LiteralPrefix(glob.Written)];
        _countsCharacters = !countsBytes && text.Contains((byte)'?');
        _glob = [.. Narrow(glob.Written, addsCodes: true)];
    }

    /// <summary>The start of all matches.</summary>
    public byte[] Prefix { get; }

    public bool Matches(ReadOnlySpan<byte> term) => GlobPattern.Matches(_glob, Narrow(term, addsCodes: false));

    private ReadOnlySpan<byte> Narrow(ReadOnlySpan<byte> text, bool addsCodes)
    {
        if (!_countsCharacters || Ascii.IsValid(text))
        {
            return text;
        }

        var narrow = new ByteBuffer();
        for (int length; !text.IsEmpty; text = text[length..])
        {
            _ = Rune.DecodeFromUtf8(text, out _, out length);
            narrow.Add(text[0] < FirstCode ? text[0]
                : _codes.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(text[..length], out byte code) ? code
                : addsCodes ? AddCode(text[..length])
                : OtherCode);
        }

        return narrow.Written;
    }

    private byte AddCode(ReadOnlySpan<byte> character) => FirstCode + _codes.Count is < OtherCode and var code
        ? _codes[[.. character]] = (byte)code
        : throw SearchException.OverLimit("a wildcard pattern with ?", OtherCode - FirstCode, "different characters outside ASCII");
}
