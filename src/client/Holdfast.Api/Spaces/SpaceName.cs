using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>The name of a space (an etcd keyspace), and the key that stores the space.</summary>
public sealed class SpaceName : IEquatable<SpaceName>
{
    /// <summary>The rule for names, for error messages.</summary>
    public const string Rule = "a keyspace name has 1 to 63 characters: lowercase letters, digits and hyphens, not starting with a hyphen";

    private const int MaxLength = 63;

    private static readonly SearchValues<byte> Letters = SearchValues.Create("abcdefghijklmnopqrstuvwxyz0123456789-"u8);
    private static readonly byte[] PrefixBytes = [.. KeyDatabase.Others, .. "16:"u8];

    private readonly string _text;

    private SpaceName(string text) => (_text, Key) = (text, (byte[])[.. Prefix, .. Encoding.ASCII.GetBytes(text)]);

    /// <summary>The space that the usual port serves.</summary>
    public static SpaceName Default { get; } = new("default");

    /// <summary>What the keys of all spaces start with: a database after the last one that SELECT can reach.</summary>
    public static ReadOnlySpan<byte> Prefix => PrefixBytes;

    /// <summary>The stored key.</summary>
    public ReadOnlyMemory<byte> Key { get; }

    /// <summary>Parses a name; false if it breaks the <see cref="Rule"/>.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out SpaceName? name)
    {
        bool isValid = IsName(Encoding.UTF8.GetBytes(text));
        name = isValid ? new SpaceName(text) : null;
        return isValid;
    }

    /// <summary>Whether a stored key has the <see cref="Prefix"/>, under which no ordinary key can be created.</summary>
    public static bool IsReserved(ReadOnlySpan<byte> key) => key is [byte.MaxValue, ..] && key.StartsWith(Prefix);

    /// <summary>Whether a stored key names a space.</summary>
    public static bool IsKey(ReadOnlySpan<byte> key) => key.StartsWith(Prefix) && IsName(key[Prefix.Length..]);

    /// <summary>The space that a stored key names; null for other keys.</summary>
    public static SpaceName? OfKey(ReadOnlySpan<byte> key) => IsKey(key) ? new(Encoding.ASCII.GetString(key[Prefix.Length..])) : null;

    /// <inheritdoc/>
    public bool Equals(SpaceName? other) => string.Equals(_text, other?._text, StringComparison.Ordinal);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as SpaceName);

    /// <inheritdoc/>
    public override int GetHashCode() => StringComparer.Ordinal.GetHashCode(_text);

    /// <inheritdoc/>
    public override string ToString() => _text;

    private static bool IsName(ReadOnlySpan<byte> text) =>
        text is { Length: > 0 and <= MaxLength } and not [(byte)'-', ..] && !text.ContainsAnyExcept(Letters);
}
