using Holdfast.Api;

namespace Holdfast.Access;

/// <summary>
/// The part of a <see cref="UserDirectory"/> that a login keeps. It leaves out the users, because an idle connection keeps its login,
/// and each would hold on to a whole outdated directory. Immutable.
/// </summary>
internal sealed class DirectoryVersion(ulong number, Dictionary<string, SpaceAccess> spaces)
{
    public ulong Number => number;

    public IEnumerable<SpaceAccess> Spaces => spaces.Values;

    public bool HasPrivateSpace { get; } = spaces.Values.Any(static space => space.IsPrivate);

    public SpaceAccess AccessTo(string keyspace) => spaces.GetValueOrDefault(keyspace) ?? new(keyspace, IsPrivate: false, []);
}
