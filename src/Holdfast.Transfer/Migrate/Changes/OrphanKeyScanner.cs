using Holdfast.Primitives;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate.Changes;

/// <summary>
/// Finds the keys of a copy that its source cluster doesn't have. Types and databases that a cluster can't hold are ignored.
/// </summary>
internal sealed class OrphanKeyScanner(CopyTarget target, KeyReader reader, MissingKeys skipped, bool keepsDocuments)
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
        return [.. (await target.KnownAsync(gone, withDocuments: !keepsDocuments, cancellationToken)).SelectMany(Remove)];
    }

    private bool MayDelete(byte[] key) =>
        !Migration.IsOwn(key) && !skipped.All.Contains(new SourceKey(KeyDatabase.Of(key), KeyDatabase.NameOf(key).ToArray()));

    private static List<KeyCommand> Remove(byte[] key)
    {
        var commands = new KeyCommands(key);
        commands.Delete();
        return commands.Take();
    }
}
