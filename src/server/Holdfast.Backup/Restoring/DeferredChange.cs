using Holdfast.Api;

namespace Holdfast.Backup.Restoring;

/// <summary>A change from <see cref="DeferredChanges"/>.</summary>
/// <param name="Encoded">The encoded change.</param>
/// <param name="Continues">Whether it builds on the previous one.</param>
internal readonly record struct DeferredChange(ReadOnlyMemory<byte> Encoded, bool Continues)
{
    /// <summary>The decoded change.</summary>
    internal ChangeItem Change
    {
        get
        {
            ReadOnlySpan<byte> encoded = Encoded.Span;
            _ = ChangeItem.TryRead(ref encoded, out ChangeItem change);
            return change;
        }
    }
}
