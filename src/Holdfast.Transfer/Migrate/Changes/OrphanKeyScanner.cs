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

    /// <summary>Whether all keys were looked at.</summary>
    public bool IsOver => _database == KeyDatabase.Count;

    /// <summary>Looks at some keys; gives the commands that remove those that are too many.</summary>
    public async Task<List<KeyCommand>> NextAsync(CancellationToken cancellationToken)
    {
        (string next, IReadOnlyList<byte[]> keys) = await target.ScanAsync(_database, _cursor, cancellationToken) ?? (Start, []);
        (_database, _cursor) = next == Start ? (_database + 1, Start) : (_database, next);
        IReadOnlyList<byte[]> gone = await reader.AbsentAsync([.. keys.Where(MayDelete)], cancellationToken);
        List<KeyCommand> deletions = [];
        foreach ((byte[] key, KeyType type) in await target.KnownAsync(gone, cancellationToken))
        {
            if (hasCopiedAll(type))
            {
                deletions.AddRange(Remove(key));
            }
            else
            {
                target.Omissions.Add("deletions of keys that may never have been migrated", key);
            }
        }

        return deletions;
    }

    private bool MayDelete(byte[] key) => !Migration.IsOwn(key) && !skipped.Contains(key);

    private static List<KeyCommand> Remove(byte[] key)
    {
        var commands = new KeyCommands(key);
        commands.Delete();
        return commands.Take();
    }
}
