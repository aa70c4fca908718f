using Holdfast.Transfer.Files.Commands;

namespace Holdfast.Transfer.Files;

/// <summary>The records and commands of an opened file.</summary>
/// <param name="Records">Its records, in their order.</param>
internal sealed record ImportContent(IAsyncEnumerable<KeyRecord> Records)
{
    /// <summary>Opens the commands of Redis that come after the records; null for none.</summary>
    public Func<Task<CommandFile>>? OpenCommands { get; init; }

    /// <summary>The <see cref="CommandFile.Mark"/> of the commands, where records come before them.</summary>
    public byte[]? Mark { get; init; }

    /// <summary>Whether the records have postponed deadlines.</summary>
    public bool HasPostponedDeadlines { get; init; }
}
