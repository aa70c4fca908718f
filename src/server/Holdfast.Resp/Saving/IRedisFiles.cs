namespace Holdfast.Resp.Saving;

/// <summary>The files that a Redis has left in the node's directory, which backup jobs may still copy. Thread-safe.</summary>
public interface IRedisFiles
{
    /// <summary>Whether there is an append-only file. The node never updates it.</summary>
    bool HasAppendOnlyFile { get; }

    /// <summary>Whether the RDB file is the one that the node has imported or written, so that it may be replaced unasked.</summary>
    bool OwnsDump { get; }

    /// <summary>The rules of the directive <c>save</c>.</summary>
    IReadOnlyList<(int Seconds, int Changes)> SavePoints { get; }

    /// <summary>When the RDB file was written; null if there is none.</summary>
    DateTimeOffset? FindDumpTime();

    /// <summary>Replaces the RDB file atomically and durably.</summary>
    /// <exception cref="IOException">Reading the content or writing it failed. The old file is still there.</exception>
    Task ReplaceDumpAsync(IAsyncEnumerable<byte[]> content);
}
