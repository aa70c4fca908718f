using System.Globalization;
using System.Text;

namespace Holdfast.Api;

/// <summary>
/// A space that a restore or an import is building. Clients don't see it until it is published, which replaces the space in one step.
/// An abandoned draft expires.
/// </summary>
/// <param name="Space">The space that it is to replace.</param>
/// <param name="Id">A random number that keeps concurrent attempts apart.</param>
public sealed record SpaceDraft(SpaceName Space, ulong Id)
{
    /// <summary>How long a draft lasts after its last write. Part of what the log means: never changes.</summary>
    public const int LifetimeMs = 600_000;

    /// <summary>The stored key. Its hash tag puts it in the slot of the space.</summary>
    public ReadOnlyMemory<byte> Key => (byte[])
    [
        .. SpaceName.Prefix, (byte)'{', .. Space.Key.Span, (byte)'}',
        .. Encoding.ASCII.GetBytes(Id.ToString("x16", CultureInfo.InvariantCulture)),
    ];

    /// <summary>Whether a stored key names a draft.</summary>
    public static bool IsKey(ReadOnlySpan<byte> key) =>
        SpaceName.IsReserved(key) && key[SpaceName.Prefix.Length..] is [(byte)'{', .. var tag] && SpaceName.IsReserved(tag);

    /// <summary>The space that the draft with a stored key is to replace; null for other keys.</summary>
    public static SpaceName? SpaceOf(ReadOnlySpan<byte> key) =>
        IsKey(key) && key.IndexOf((byte)'}') is > 0 and int end ? SpaceName.OfKey(key[(SpaceName.Prefix.Length + 1)..end]) : null;
}
