using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Backup.Standby.Link;

namespace Holdfast.Backup.Standby.Serving;

/// <summary>A cluster's definitions and settings, as a standby copies them.</summary>
internal sealed record SiteDefinitions(Definitions Stored, IReadOnlyDictionary<string, string> Settings, DefinitionDigests Digests);

/// <summary>Reads <see cref="SiteDefinitions"/>, and computes the digests only when a version has changed. Thread-safe.</summary>
internal sealed class DefinitionReader(ClusterCalls calls)
{
    private volatile Digested? _last;

    /// <summary>The settings that a standby copies. Its machines may have another size.</summary>
    public static IReadOnlyDictionary<string, string> CopiedSettings(SharedSettings settings) => new SortedDictionary<string, string>(
        settings.Values.Where(static setting => setting.Key != SharedSettings.MaxMemory).ToDictionary(), StringComparer.Ordinal);

    /// <summary>A user without the times at which its secrets were used, which each site records for itself.</summary>
    public static UserChange WithoutUses(UserChange user) =>
        user with { AddSecrets = [.. user.AddSecrets.Select(static secret => secret with { UsedMs = 0 })] };

    public static string DigestOf<T>(T value, JsonTypeInfo<T> type) =>
        Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(value, type)).AsSpan(0, 16));

    public async Task<SiteDefinitions> ReadAsync(CancellationToken cancellation)
    {
        Definitions stored = await calls.ReadDefinitionsAsync(cancellation);
        SharedSettings settings = calls.Cluster.Settings;
        IReadOnlyDictionary<string, string> copied = CopiedSettings(settings);
        if (_last is not { } last || last.Versions != stored.Versions || last.SettingsVersion != settings.Version)
        {
            IEnumerable<UserChange> users = (stored.Users?.Users ?? []).OrderBy(static user => user.Name, StringComparer.Ordinal);
            _last = last = new Digested(stored.Versions, settings.Version, new DefinitionDigests(
                DigestOf(new BackupUsers(0, [.. users.Select(WithoutUses)], stored.Users?.Spaces), SiteJson.Default.BackupUsers),
                DigestOf(stored.Libraries with { Version = 0 }, SiteJson.Default.FunctionLibraries),
                DigestOf(copied, SiteJson.Default.IReadOnlyDictionaryStringString),
                stored.Indexes.Id));
        }

        return new SiteDefinitions(stored, copied, last.Digests);
    }

    private sealed record Digested(DefinitionVersions Versions, ulong SettingsVersion, DefinitionDigests Digests);
}
