using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Backup.Format;
using Holdfast.Backup.Stores;

namespace Holdfast.Backup.Restoring;

/// <summary>Some changes on the way to a moment.</summary>
/// <param name="Block">The changes.</param>
/// <param name="After">Only those with a later revision count: an earlier part had the others.</param>
/// <param name="Through">Only those up to this revision count: the restore may end inside a part.</param>
/// <param name="IsCopy">Whether they are of the copy of all pairs.</param>
/// <param name="Done">How many files have been read.</param>
internal readonly record struct ReplayedBlock(DataBlock Block, ulong After, ulong Through, bool IsCopy, int Done)
{
    /// <summary>Rises from block to block in the order in which they are applied, whatever the order in which they are read.</summary>
    public long Position { get; init; }

    /// <summary>The changes that don't count because all their keys were deleted later.</summary>
    public required FlushedKeys Flushed { get; init; }

    /// <summary>Whether a change of the block counts.</summary>
    public bool Includes(in ChangeItem change) =>
        change.Revision.Value > After && change.Revision.Value <= Through && !Flushed.Contains(Block.Partition, change);
}

/// <summary>Reads what a moment is restored from.</summary>
internal static class Replay
{
    /// <summary>Reads the copy and the changes, in the order in which they are applied or with the copy last.</summary>
    /// <exception cref="DamagedBackupException">A file isn't whole.</exception>
    public static async IAsyncEnumerable<ReplayedBlock> ReadAsync(
        IFileSource store, RestorePlan plan, bool copyLast, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var flushed = new FlushedKeys(plan);
        IReadOnlyList<ulong> reached = [];
        int done = 0;
        (long copyPosition, long changePosition) = (long.MinValue, 0);
        foreach (ReadPart part in copyLast ? plan.Changes.Append(plan.Copy) : plan.Parts)
        {
            bool isCopy = part.Manifest.Kind == BackupKind.Pairs;
            long count = 0;
            foreach (BackupFile file in part.Manifest.Files)
            {
                done++;
                await foreach (DataBlock block in DataReader.ReadAsync(store, file, cancellation))
                {
                    count += CountOf(block, file);
                    (ulong after, ulong through) =
                        isCopy ? (0, ulong.MaxValue) : (reached.At(block.Partition), part.Manifest.To.At(block.Partition));
                    yield return new ReplayedBlock(block, after, through, isCopy, done)
                    {
                        Position = isCopy ? ++copyPosition : ++changePosition,
                        Flushed = flushed,
                    };
                }
            }

            if (count != part.Manifest.Count)
            {
                throw new DamagedBackupException(part.Part.Name,
                    $"its files contain {count} changes, but the manifest lists {part.Manifest.Count}");
            }

            reached = isCopy ? reached : part.Manifest.To;
        }
    }

    private static long CountOf(DataBlock block, BackupFile file)
    {
        ReadOnlySpan<byte> rest = block.Changes.Span;
        long count = 0;
        while (ChangeItem.TryRead(ref rest, out _))
        {
            count++;
        }

        return rest.IsEmpty ? count : throw new DamagedBackupException(file.Name, "the file contains an invalid change record");
    }
}
