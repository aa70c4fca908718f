using System.Text;

namespace Holdfast.Api;

/// <summary>The keys in which migrations and imports store their progress. They are never evicted.</summary>
public static class KeptKeys
{
    /// <summary>An import's key ends with this and <see cref="ImportIdLength"/> characters that identify the file.</summary>
    public const string ImportInfix = ":import-";

    /// <summary>See <see cref="ImportInfix"/>.</summary>
    public const int ImportIdLength = 12;

    /// <summary>Up to where the cluster has the changes of the server that it follows.</summary>
    public static ReadOnlySpan<byte> Migration => "holdfast:migration"u8;

    /// <summary>Up to where a mirror has the changes of its cluster.</summary>
    public static ReadOnlySpan<byte> Mirror => "holdfast:mirror"u8;

    /// <summary>Whether a key is an import's, or begins with one of the others.</summary>
    public static bool Contain(ReadOnlySpan<byte> key) => key.StartsWith(Migration) || key.StartsWith(Mirror)
        || (key.Length >= ImportInfix.Length + ImportIdLength
            && Ascii.Equals(key[^(ImportInfix.Length + ImportIdLength)..^ImportIdLength], ImportInfix));
}
