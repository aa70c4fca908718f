using Holdfast.Redis;
using Holdfast.Transfer.Redis;

namespace Holdfast.Transfer.Replay;

/// <summary>A point from which a replay can resume.</summary>
/// <param name="Offset">The replication offset, or the line of a file.</param>
/// <param name="Database">The database that the source has selected there.</param>
internal readonly record struct ReplayPosition(long Offset, int Database);

/// <summary>A command that a Redis ran, or one of the steps that repeat it in a cluster.</summary>
/// <param name="Words">Its name and arguments.</param>
/// <param name="Database">The database that it runs in.</param>
internal sealed record ReplayCommand(byte[][] Words, int Database)
{
    /// <summary>The name in capitals.</summary>
    public string Name { get; } = CommandWords.Upper(Words[0]);

    public long Bytes { get; } = Words.Sum(word => (long)word.Length);

    /// <summary>The position after it; null for a step that leaves its command half done.</summary>
    public ReplayPosition? After { get; init; }

    /// <summary>The line on which it begins, if it is from a file.</summary>
    public long Line { get; init; }

    /// <summary>The keys that must exist when its transaction runs (see <see cref="RequiredKeys"/>).</summary>
    public IReadOnlyList<SourceKey> Requires { get; init; } = [];

    /// <summary>Whether it deletes all keys, of one database or of all.</summary>
    public bool IsFlush => Name is "FLUSHDB" or "FLUSHALL";

    public void AddTo(RedisTransaction transaction) => transaction.Add(Database, [.. Words.Select(word => (RedisWord)word)]);
}
