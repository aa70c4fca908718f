namespace Holdfast.Api;

/// <summary>The keys in which migrations note how far they are. These and the keys that begin with them are never evicted.</summary>
public static class KeptKeys
{
    /// <summary>Up to where the cluster has the changes of the server that it follows.</summary>
    public static ReadOnlySpan<byte> Migration => "holdfast:migration"u8;

    /// <summary>Up to where a mirror has the changes of its cluster.</summary>
    public static ReadOnlySpan<byte> Mirror => "holdfast:mirror"u8;

    /// <summary>Whether a key is one of them.</summary>
    public static bool Contain(ReadOnlySpan<byte> key) => key.StartsWith(Migration) || key.StartsWith(Mirror);
}
