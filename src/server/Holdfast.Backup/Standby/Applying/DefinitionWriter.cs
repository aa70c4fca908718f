using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Standby.Link;
using Holdfast.Backup.Standby.Serving;

namespace Holdfast.Backup.Standby.Applying;

/// <summary>Makes a standby's users, libraries, settings and indexes equal to those in a reply. It writes only what differs.</summary>
internal sealed class DefinitionWriter(ClusterCalls calls, TimeProvider clock)
{
    private readonly RecordWriter _records = new(calls, clock);

    /// <summary>Writes all but the indexes, which a flush drops.</summary>
    public async Task WriteRecordsAsync(FeedReply reply, bool copiesUsers, CancellationToken cancellation)
    {
        // The standby of a primary without users keeps its own, because it would otherwise be open to everybody.
        await (reply.Users is not { } users ? Task.CompletedTask
            : copiesUsers ? WriteUsersAsync(users, cancellation)
            : ProtectSpacesAsync(users, cancellation));
        await (reply.Libraries is { } libraries ? WriteLibrariesAsync(libraries.All, cancellation) : Task.CompletedTask);
        await (reply.Settings is { } settings ? WriteSettingsAsync(settings, cancellation) : Task.CompletedTask);
    }

    public Task WriteIndexesAsync(FeedReply reply, CancellationToken cancellation) => reply.Indexes is { } catalog
        ? new CatalogWriter(calls, catalog, keepsExisting: false) { DropsOthers = true }.WriteAsync(cancellation)
        : Task.CompletedTask;

    private static string DigestOf(UserChange user) =>
        DefinitionReader.DigestOf(DefinitionReader.WithoutUses(user), SiteJson.Default.UserChange);

    private static string DigestOf(SpaceAccess access) => DefinitionReader.DigestOf(access, SiteJson.Default.SpaceAccess);

    private static IEnumerable<UserChange> ChangesTo(SpaceAccess wanted, SpaceAccess? present)
    {
        if (present is not null && DigestOf(present) == DigestOf(wanted))
        {
            yield break;
        }

        yield return new SpaceAccessChange(SpaceAccessAction.Restore, Restored: wanted).In(wanted.Keyspace);
        if (present is { IsPrivate: true } && !wanted.IsPrivate)
        {
            yield return new SpaceAccessChange(SpaceAccessAction.MakeShared).In(wanted.Keyspace);
        }
    }

    private async Task WriteUsersAsync(BackupUsers wanted, CancellationToken cancellation)
    {
        BackupUsers present = calls.Cluster.Users ?? new(0, []);
        HashSet<string> digests = [.. present.Users.Select(DigestOf)];

        // Removals come first, because a secret can belong to only one user.
        IEnumerable<string> removed = present.Users.Select(static user => user.Name).Except(wanted.Users.Select(static user => user.Name));
        await _records.ChangeUsersAsync(
            [.. removed.Select(static name => new UserChange { Kind = UserChangeKind.Remove, Name = name })], cancellation);
        await _records.ChangeUsersAsync([.. wanted.Users.Where(user => !digests.Contains(DigestOf(user)))], cancellation);

        var spaces = (calls.Cluster.Users?.Spaces ?? []).ToDictionary(static access => access.Keyspace);
        IEnumerable<SpaceAccess> access = (wanted.Spaces ?? [])
            .UnionBy(spaces.Keys.Select(static name => new SpaceAccess(name, IsPrivate: false, [])), static one => one.Keyspace);
        await _records.ChangeUsersAsync(
            [.. access.SelectMany(one => ChangesTo(one, spaces.GetValueOrDefault(one.Keyspace)))], cancellation);
    }

    /// <summary>A private space stays private, with its own users, also in a cluster that keeps its other users.</summary>
    private async Task ProtectSpacesAsync(BackupUsers wanted, CancellationToken cancellation)
    {
        SpaceName[] spaces =
        [
            .. (wanted.Spaces ?? []).Select(static access => SpaceName.TryParse(access.Keyspace, out SpaceName? name) ? name : null)
                .OfType<SpaceName>(),
        ];
        var plan = new SpaceProtectionPlan(wanted, calls.Cluster.Users, new RestoreOptions(), spaces) { Used = new HashSet<SpaceName>() };
        (IReadOnlyList<UserChange> members, IReadOnlyList<UserChange> access) = plan.FindChanges();
        await _records.ChangeUsersAsync(members, cancellation);
        await _records.ChangeUsersAsync(access, cancellation);
    }

    private Task WriteLibrariesAsync(IReadOnlyList<FunctionLibrary> wanted, CancellationToken cancellation)
    {
        FunctionLibraries present = calls.Cluster.Libraries;
        var texts = present.All.ToDictionary(static library => library.Name, static library => library.Text);
        var change = new LibraryChange(present.Version)
        {
            Removed = [.. texts.Keys.Except(wanted.Select(static library => library.Name))],
            Put = [.. wanted.Where(library => !texts.GetValueOrDefault(library.Name).Span.SequenceEqual(library.Text.Span))],
        };
        return change is { Removed: [], Put: [] } ? Task.CompletedTask : _records.ChangeLibrariesAsync(change, cancellation);
    }

    private async Task WriteSettingsAsync(IReadOnlyDictionary<string, string> wanted, CancellationToken cancellation)
    {
        IReadOnlyDictionary<string, string> present = DefinitionReader.CopiedSettings(calls.Cluster.Settings);
        foreach (string name in wanted.Keys.Union(present.Keys))
        {
            // A newer primary may have settings that this version doesn't know.
            string value = wanted.GetValueOrDefault(name, SharedSettings.Unset);
            if (value != present.GetValueOrDefault(name) && SharedSettings.LevelOf(name, value) is not null)
            {
                await _records.ChangeSettingAsync(name, value, cancellation);
            }
        }
    }
}
