using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Access;

/// <summary>Keys that a user may access, such as <c>~app1/*</c>, <c>%R~shared/*</c> or <c>%W~log/*</c>.</summary>
public sealed class KeyPattern
{
    private readonly byte[] _pattern;
    private readonly byte[] _prefix;
    private readonly (byte[] Start, byte[] End)? _range;

    private KeyPattern(string text, KeyAccess access, int database = 0)
    {
        Text = text;
        Access = access;
        _pattern = [.. KeyDatabase.Prefix(database), .. Encoding.UTF8.GetBytes(text)];
        _prefix = GlobPattern.LiteralPrefix(_pattern).ToArray();
        IsPrefix = _pattern.AsSpan(_prefix.Length) is [(byte)'*'];
    }

    private KeyPattern(byte[] prefix, byte[] start, byte[] end, KeyAccess access)
    {
        Text = $"{Convert.ToHexString(start)}..{Convert.ToHexString(end)}";
        Access = access;
        (_pattern, _prefix, _range) = ([], prefix, (start, end));
    }

    /// <summary>All keys.</summary>
    public static KeyPattern All { get; } = new("*", KeyAccess.Both);

    /// <summary>The pattern itself.</summary>
    public string Text { get; }

    /// <summary>What it lets do with the keys.</summary>
    public KeyAccess Access { get; }

    /// <summary>Whether it stands for all keys that begin with <see cref="Prefix"/>.</summary>
    public bool IsPrefix { get; }

    /// <summary>What all its keys begin with.</summary>
    public ReadOnlySpan<byte> Prefix => _prefix;

    /// <summary>Reads a rule about keys; null when it is none.</summary>
    public static KeyPattern? Read(string word) =>
        word.StartsWith('~') ? new KeyPattern(word[1..], KeyAccess.Both)
        : word.StartsWith('%') && word.IndexOf('~', StringComparison.Ordinal) is > 1 and int tilde && ReadAccess(word[1..tilde]) is { } access ? new KeyPattern(word[(tilde + 1)..], access)
        : null;

    /// <summary>The pattern as keys are held against it.</summary>
    public ReadOnlySpan<byte> Bytes => _pattern;

    /// <summary>Whether a key is one of them.</summary>
    public bool Matches(ReadOnlySpan<byte> key) =>
        IsPrefix ? key.StartsWith(_prefix)
        : _range is var (start, end) ? key.SequenceCompareTo(start) >= 0 && key.SequenceCompareTo(end) < 0
        : GlobPattern.Matches(_pattern, key);

    /// <summary>The keys from a start up to an end, which all have a prefix. Only the roles of spaces have such patterns.</summary>
    internal static KeyPattern OfRange(byte[] prefix, byte[] start, byte[] end, KeyAccess access) => new(prefix, start, end, access);

    /// <summary>Whether all keys of a range are among them. An empty start or end is the first or last of all keys.</summary>
    internal bool Covers(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end)
    {
        if ((!IsPrefix && _range is null) || start.SequenceCompareTo(_range?.Start ?? _prefix) < 0)
        {
            return false;
        }

        ReadOnlySpan<byte> last = _range is { } range ? range.End : KeyRange.EndOfPrefix(_prefix);
        return last.IsEmpty || (!end.IsEmpty && end.SequenceCompareTo(last) <= 0);
    }

    /// <summary>The same pattern for the stored keys of a database.</summary>
    internal KeyPattern InDatabase(int database) => new(Text, Access, database);

    /// <inheritdoc/>
    public override string ToString() => Access switch
    {
        KeyAccess.Read => "%R~" + Text,
        KeyAccess.Write => "%W~" + Text,
        _ => "~" + Text,
    };

    private static KeyAccess? ReadAccess(string letters)
    {
        KeyAccess access = KeyAccess.None;
        foreach (char letter in letters)
        {
            KeyAccess next = char.ToUpperInvariant(letter) switch
            {
                'R' => KeyAccess.Read,
                'W' => KeyAccess.Write,
                _ => KeyAccess.None,
            };
            if (next == KeyAccess.None || (access & next) != KeyAccess.None)
            {
                return null;
            }

            access |= next;
        }

        return access;
    }
}
