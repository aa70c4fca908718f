using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>
/// Finds the keys of a copy that its source cluster doesn't have. Keys that a cluster can't hold, or may never have got, are kept.
/// </summary>
internal sealed class OrphanKeyScanner(CopyTarget target, KeyReader reader, MissingKeys skipped, Predicate<KeyType> hasCopiedAll)
{
    private const string Start = "0";

    private int _database;
    private string _cursor = Start;

    /// <summary>Whether all keys were scanned.</summary>
    public bool IsOver => _database == KeyDatabase.Count;

    /// <summary>Scans a page of keys, and returns the commands that delete those which the cluster doesn't have.</summary>
    public async Task<List<KeyCommand>> NextAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<byte[]> gone = await reader.AbsentAsync(await ScanAsync(cancellationToken), cancellationToken);
        return [.. (await SelectCopiedAsync(gone, cancellationToken)).SelectMany(Remove)];
    }

    /// <summary>The keys that flushes of some partitions delete, by partition; null if that is unknown, or too many for a transaction.</summary>
    public async Task<ILookup<uint, byte[]>?> ListAsync(IReadOnlySet<uint> partitions, CancellationToken cancellationToken)
    {
        // The owners at the time of the flush are known only if they have never changed.
        KeyOwners owners = await reader.ReadOwnersAsync(cancellationToken);
        if (owners.Layout.Version > 0)
        {
            return null;
        }

        Func<byte[], uint> partitionOf = owners.Of;
        List<byte[]> keys = [];
        while (!IsOver && keys.Count <= target.Support.MaxChanges)
        {
            byte[][] flushed = [.. (await ScanAsync(cancellationToken)).Where(key => partitions.Contains(partitionOf(key)))];
            keys.AddRange(await SelectCopiedAsync(flushed, cancellationToken));
        }

        return keys.Count <= target.Support.MaxChanges ? keys.ToLookup(partitionOf) : null;
    }

    private async Task<byte[][]> ScanAsync(CancellationToken cancellationToken)
    {
        (string next, IReadOnlyList<byte[]> keys) = await target.ScanAsync(_database, _cursor, cancellationToken) ?? (Start, []);
        (_database, _cursor) = next == Start ? (_database + 1, Start) : (_database, next);
        return [.. keys.Where(MayDelete)];
    }

    private async Task<List<byte[]>> SelectCopiedAsync(IReadOnlyList<byte[]> keys, CancellationToken cancellationToken)
    {
        List<byte[]> copied = [];
        foreach ((byte[] key, KeyType type) in await target.KnownAsync(keys, cancellationToken))
        {
            if (hasCopiedAll(type))
            {
                copied.Add(key);
            }
            else
            {
                target.Omissions.Add("deletions of keys that may never have been migrated", key);
            }
        }

        return copied;
    }

    private bool MayDelete(byte[] key) => !Migration.IsOwn(key) && !skipped.Contains(key);

    private static List<KeyCommand> Remove(byte[] key)
    {
        var commands = new KeyCommands(key);
        commands.Delete();
        return commands.Take();
    }
}
