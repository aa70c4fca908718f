using Holdfast.Api;
using Holdfast.Backup.Format;

namespace Holdfast.Backup.Restoring;

/// <summary>Which keys are restored, and under what names.</summary>
internal sealed class RestoredKeys(RestoreOptions options)
{
    /// <summary>Whether all keys are restored, under their own names.</summary>
    public bool AreAll => HasKeys && options.Prefix.IsEmpty && options.Into.IsEmpty;

    /// <summary>Whether ordinary keys are restored at all.</summary>
    public bool HasKeys => options.Space is null;

    /// <summary>The first name that a restored key can have.</summary>
    public byte[] Start { get; } = [.. options.Into.Span, .. options.Prefix.Span];

    /// <summary>What follows all names that restored keys can have; empty for nothing.</summary>
    public byte[] End { get; } = KeyRange.EndOfPrefix([.. options.Into.Span, .. options.Prefix.Span]);

    /// <summary>The space that a change belongs to; null if it isn't restored, or the change is of an ordinary key.</summary>
    public SpaceName? SpaceOf(in ChangeItem change) =>
        change.IsOfSpace() && SpaceName.OfKey(change.Key) is { } space && ((AreAll && !options.SkipsSpaces) || space.Equals(options.Space))
            ? space
            : null;

    /// <summary>The name under which an ordinary key's change is restored; null when it isn't.</summary>
    /// <exception cref="BackupRefusedException">It would be longer than a key may be.</exception>
    public byte[]? NameOf(in ChangeItem change)
    {
        // An earlier version may have stored a key whose name is now reserved. It can only be restored under another name.
        ReadOnlySpan<byte> key = change.Key;
        if (!HasKeys || change.IsOfSpace() || !key.StartsWith(options.Prefix.Span) || (options.Into.IsEmpty && SpaceName.IsReserved(key)))
        {
            return null;
        }

        byte[] name = [.. options.Into.Span, .. key];
        return name.Length <= Limits.MaxKeyBytes ? name : throw new Cluster.BackupRefusedException(new Fault(
            FaultCode.KeyTooLarge, Outcome.NotApplied,
            $"a key of {key.Length} bytes would be too long after adding the prefix "
            + $"'{System.Text.Encoding.UTF8.GetString(options.Into.Span)}'"));
    }
}
