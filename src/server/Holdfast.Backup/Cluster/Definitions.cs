using Holdfast.Api;
using Holdfast.Backup.Format;
using Holdfast.Search;

namespace Holdfast.Backup.Cluster;

/// <summary>The users, libraries and indexes of one time. They are in no history.</summary>
internal sealed record Definitions(BackupUsers? Users, FunctionLibraries Libraries, IndexCatalog Indexes, long IndexesVersion)
{
    /// <summary>Their versions.</summary>
    public DefinitionVersions Versions => new(Users?.Version ?? 0, Libraries.Version, IndexesVersion, Indexes.Id);
}
