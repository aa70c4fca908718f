using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;

namespace Holdfast.Backup.Restoring;

/// <summary>Decides what a restore has to change first, so that no space admits a client that it refused in the backup.</summary>
/// <param name="saved">The users of the backup; null if its cluster had none.</param>
/// <param name="current">The users of this cluster; null if it has none.</param>
/// <param name="options">What is restored.</param>
/// <param name="spaces">The spaces that are restored.</param>
internal sealed class SpaceProtectionPlan(BackupUsers? saved, BackupUsers? current, RestoreOptions options, IReadOnlyList<SpaceName> spaces)
{
    private static readonly string[] OpenRules = ["on", "nopass", "~*", "+@all"];

    /// <summary>The spaces that may have content. An empty one exposes nothing, and each restored cluster has one.</summary>
    public required IReadOnlySet<SpaceName> Used { get; init; }

    /// <summary>Refuses an anonymous restore that would replace a private space, or the users that protect one.</summary>
    /// <exception cref="BackupRefusedException">The client has to log in.</exception>
    public void CheckClient()
    {
        if (options.IsAnonymous && current?.Spaces?.FirstOrDefault(
            access => access.IsPrivate && (options.WithSettings || IsRestored(access.Keyspace))) is { } kept)
        {
            throw new BackupRefusedException(new Fault(FaultCode.Forbidden, Outcome.NotApplied,
                $"the etcd keyspace '{kept.Keyspace}' is private, so it and the users can't be restored without a login; "
                + "log in as an administrator, or restore with --no-etcd and without --users"));
        }
    }

    /// <summary>The changes to make before any key is restored: the users that can log in, and then the privacy of the spaces.</summary>
    public (IReadOnlyList<UserChange> Users, IReadOnlyList<UserChange> Access) FindChanges()
    {
        // Shared spaces that only the backup's 'default' user kept from anonymous clients.
        string[] exposed =
        [
            .. spaces.Where(Used.Contains).Select(static space => space.ToString())
                .Where(name => !IsPrivateIn(current, name) && WidensAnonymousAccess()),
        ];
        string[] names =
        [
            .. (saved?.Spaces ?? []).Where(static access => access.IsPrivate).Select(static access => access.Keyspace)
                .Where(name => !IsPrivateIn(current, name) && (options.WithSettings || IsRestored(name)))
                .Union(options.WithSettings ? [] : exposed, StringComparer.Ordinal),
        ];
        bool needsAllUsers = options.WithSettings && names.Length + exposed.Length > 0;
        return (
            [.. (saved?.Users ?? []).Where(user => needsAllUsers || (user.Member is { } member && names.Contains(member.Keyspace)))],
            [.. names.Select(name => MakePrivate(name).In(name))]);
    }

    private static bool IsPrivateIn(BackupUsers? users, string name) => AccessIn(users, name) is { IsPrivate: true };

    private static SpaceAccess? AccessIn(BackupUsers? users, string name) => users?.Spaces?.FirstOrDefault(space => space.Keyspace == name);

    private static IReadOnlyList<string> DefaultRulesOf(BackupUsers? users) =>
        users?.Users.FirstOrDefault(static user => user.Name == "default")?.Rules ?? OpenRules;

    private bool IsRestored(string name) => spaces.Any(space => space.ToString() == name);

    private SpaceAccessChange MakePrivate(string name) => AccessIn(saved, name) is { } access
        ? new(SpaceAccessAction.Restore, Restored: access with { IsPrivate = true })
        : new(SpaceAccessAction.MakePrivate);

    private bool WidensAnonymousAccess()
    {
        (IReadOnlyList<string> before, IReadOnlyList<string> now) = (DefaultRulesOf(saved), DefaultRulesOf(current));
        bool wasOpen = OpenRules.All(before.Contains) && !before.Any(static rule => rule.StartsWith('-'));
        return !wasOpen && now.Contains("on") && now.Contains("nopass") && !now.SequenceEqual(before, StringComparer.Ordinal);
    }
}
