using Holdfast.Api;

namespace Holdfast.Transfer.Inventory;

/// <summary>The parts of a cluster's inventory that only its HTTP API reaches.</summary>
internal interface IClusterHttp : IDisposable
{
    /// <summary>The names of the etcd keyspaces, as a node last saw them.</summary>
    Task<IEnumerable<string>> ListKeyspacesAsync(CancellationToken cancellationToken);

    Task<KeyspaceProtection> ReadProtectionAsync(SpaceName space, CancellationToken cancellationToken);

    /// <summary>Sends a part of an import, and returns the ID for the next one. Only the last part has a revision.</summary>
    Task<string> ImportAsync(SpaceName space, string? id, KeyspacePart part, long? revision, CancellationToken cancellationToken);

    /// <summary>The shared settings that a new cluster would not have.</summary>
    Task<IReadOnlyDictionary<string, string>> ReadSettingsAsync(CancellationToken cancellationToken);

    /// <summary>Each user with its rules and limits as text.</summary>
    Task<IReadOnlyDictionary<string, string>> ReadUsersAsync(CancellationToken cancellationToken);
}
