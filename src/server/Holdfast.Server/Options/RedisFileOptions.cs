namespace Holdfast.Server;

/// <summary>Where a Redis that the node replaces kept its data. The defaults are those of Redis.</summary>
public sealed record RedisFileOptions
{
    /// <summary>Its directory; null is the node's data directory.</summary>
    public string? Folder { get; init; }

    /// <summary>The directive <c>dbfilename</c>.</summary>
    public string DumpName { get; init; } = "dump.rdb";

    /// <summary>The directive <c>appenddirname</c>.</summary>
    public string AppendFolderName { get; init; } = "appendonlydir";

    /// <summary>The directive <c>appendfilename</c>.</summary>
    public string AppendFileName { get; init; } = "appendonly.aof";

    /// <summary>The directive <c>appendonly</c>; null if it isn't given.</summary>
    public bool? AppendOnly { get; init; }

    /// <summary>The directive <c>aof-load-truncated</c>.</summary>
    public bool LoadsTruncated { get; init; } = true;

    /// <summary>The kinds of data that the import may leave out, separated by commas; null for none.</summary>
    public string? AcceptedLoss { get; init; }

    /// <summary>The directive <c>save</c>.</summary>
    public IReadOnlyList<(int Seconds, int Changes)> SavePoints { get; init; } = DefaultSavePoints;

    private static (int, int)[] DefaultSavePoints { get; } = [(3600, 1), (300, 100), (60, 10_000)];
}

/// <summary>A request to copy Redis's data into a node that only the holder of the secret can use.</summary>
/// <param name="Path">An RDB file, an append-only file, or the manifest of one.</param>
/// <param name="IsAppendOnly">Whether it is one of the latter.</param>
/// <param name="LoadsTruncated">Whether an append-only file may end in the middle of a command.</param>
/// <param name="Node">The node's address.</param>
/// <param name="Secret">The secret of its default user.</param>
public sealed record RedisImportRequest(string Path, bool IsAppendOnly, bool LoadsTruncated, Client.Endpoint Node, string Secret)
{
    /// <inheritdoc cref="RedisFileOptions.AcceptedLoss"/>
    public string? AcceptedLoss { get; init; }
}

/// <summary>Imports all of a file, and returns a summary for the log.</summary>
/// <exception cref="IOException">Something in it can't be imported.</exception>
public delegate Task<string> RedisImporter(RedisImportRequest request, CancellationToken cancellationToken);
