using Holdfast.Api;

namespace Holdfast.EtcdSnapshot;

/// <summary>How a space is protected, as far as a snapshot file records it.</summary>
/// <param name="NeedsLogin">Whether an import has to make the space private.</param>
public sealed record SnapshotAccess(bool NeedsLogin)
{
    /// <summary>Whether etcd's authentication is enabled. etcd then needs a user <c>root</c> with the role <c>root</c>.</summary>
    public bool EnablesAuth { get; init; }

    /// <summary>The space's own users, with the names of their roles. etcd can't check Holdfast's password hashes.</summary>
    public IReadOnlyList<(string Name, IReadOnlyList<string> Roles)> Users { get; init; } = [];

    /// <summary>The space's roles.</summary>
    public IReadOnlyList<SpaceRole> Roles { get; init; } = [];
}
