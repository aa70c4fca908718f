using System.Buffers.Binary;
using System.Security.Cryptography;
using Holdfast.Api;
using Holdfast.Backup.Format;
using Holdfast.Primitives;

namespace Holdfast.Backup.Restoring;

/// <summary>
/// Finds the changes that make up each key's final state: its last complete value, and the steps after it. Each counts once, although the
/// copy may have been read before or after it. All changes are therefore examined before any is applied.
/// </summary>
internal sealed class EditedKeys(TableStorage storage) : IDisposable
{
    private readonly KeyTable<Story> _stories = new(storage);

    // The position of each key's last block.
    private readonly Dictionary<byte[], long> _inParts = new(BytesComparer.Instance);

    /// <summary>Examines the next block.</summary>
    public void Look(in ReplayedBlock read)
    {
        ReadOnlySpan<byte> rest = read.Block.Changes.Span;
        while (ChangeItem.TryRead(ref rest, out ChangeItem change))
        {
            if (read.Includes(change) && (EditCalls.IsInParts(change) || IsInParts(change.Key)))
            {
                _inParts[change.Key.ToArray()] = read.Position;
            }

            if (!read.IsCopy && read.Includes(change))
            {
                ulong revision = change.Revision.Value;
                _stories.TryGet(change.Key, out Story story);
                ulong begin = EditScopes.Of(change) == EditScope.Whole ? Math.Max(story.Begin, revision) : story.Begin;
                _stories.Set(change.Key, new Story(begin, Math.Max(story.Last, revision), read.Position));
            }
        }
    }

    /// <summary>The position of the last block with a key that is in parts or has changed.</summary>
    public long LastPositionOf(ReadOnlySpan<byte> key) =>
        _stories.TryGet(key, out Story story) ? story.Position : _inParts.GetAlternateLookup<ReadOnlySpan<byte>>()[key];

    /// <summary>Whether a key holds only a part of its collection between two of its writes.</summary>
    public bool IsInParts(ReadOnlySpan<byte> key) =>
        _inParts.Count > 0 && _inParts.GetAlternateLookup<ReadOnlySpan<byte>>().ContainsKey(key);

    /// <summary>Whether a key's last change builds on earlier ones.</summary>
    public bool EndsWithStep(ReadOnlySpan<byte> key) => _stories.TryGet(key, out Story story) && story.Begin < story.Last;

    /// <summary>Whether a later change of the same key follows.</summary>
    public bool HasLater(in ChangeItem change) => _stories.TryGet(change.Key, out Story story) && change.Revision.Value < story.Last;

    /// <summary>Whether the next change is to be made, and with which deadline.</summary>
    /// <param name="change">The change.</param>
    /// <param name="continues">Whether it builds on elements that an earlier change wrote.</param>
    public bool Counts(ref ChangeItem change, out bool continues)
    {
        EditScope scope = EditScopes.Of(change);
        continues = scope == EditScope.Part;
        if (!_stories.TryGet(change.Key, out Story story))
        {
            return true;
        }

        ulong revision = change.Revision.Value;

        // A collection that was read whole has the revision of its last step, which must not take its place.
        bool isSuperseded = scope == EditScope.Step ? revision <= story.Begin : revision < story.Begin;

        // A key that has expired but is not removed yet still has the revision of its last write.
        bool isNext = scope == EditScope.Part
            ? revision == story.Reached && story.HasElements
            : revision > story.Reached || (revision == story.Reached && change.Kind == ChangeKind.Expire);
        if (scope == EditScope.Untold || isSuperseded || !isNext)
        {
            return false;
        }

        continues |= scope == EditScope.Step && story.HasElements;
        _stories.Set(change.Key, story with { Reached = revision, HasElements = change.Kind == ChangeKind.Edit });

        // A deadline that has passed by now, or does so meanwhile, may have been moved later.
        change.DeadlineMs = revision < story.Last ? 0 : change.DeadlineMs;
        return true;
    }

    /// <inheritdoc/>
    public void Dispose() => _stories.Dispose();

    /// <summary>A hash that replaces the key in large sets.</summary>
    public static UInt128 HashOf(ReadOnlySpan<byte> key)
    {
        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(key, hash);
        return BinaryPrimitives.ReadUInt128LittleEndian(hash);
    }

    /// <summary>What happened to a key, by revisions.</summary>
    /// <param name="Begin">The last change that tells all that the key held: what is older counts no more.</param>
    /// <param name="Last">The last change.</param>
    /// <param name="Position">The block of that change.</param>
    /// <param name="Reached">What was made last.</param>
    /// <param name="HasElements">Whether that left a collection.</param>
    private readonly record struct Story(ulong Begin, ulong Last, long Position, ulong Reached = 0, bool HasElements = false);
}
