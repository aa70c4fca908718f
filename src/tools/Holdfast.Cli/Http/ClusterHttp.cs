using System.Text.Json.Serialization;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Spaces;
using Holdfast.Cli.Users;
using Holdfast.Client;
using Holdfast.Client.Cluster;
using Holdfast.Rest.Cluster;
using Holdfast.Rest.Spaces;
using Holdfast.Transfer;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Cli.Http;

/// <inheritdoc cref="IClusterHttp"/>
internal sealed class ClusterHttp(HoldfastClientOptions options) : IClusterHttp
{
    /// <summary>
    /// The defaults of the settings of 0.4.0, whose nodes don't say which ones are stored. The text of Lua's numbers also depends on the
    /// cluster's age. The pipeline order of newer nodes has another default.
    /// </summary>
    private static readonly (string Name, string Value)[] Defaults =
    [
        (SharedSettings.LuaNumberText, SharedSettings.RedisNumbers),
        (SharedSettings.PipelineOrder, SharedSettings.PartitionOrder),
        (SharedSettings.KeyspaceEvents, ""),
    ];

    private readonly KeyspaceApi _keyspaces = new(options);
    private readonly UserApi _users = new(options);
    private readonly ClusterApi _cluster = new(options);

    public static ClusterInventory OpenInventory(IHoldfastClient client, HoldfastClientOptions options, bool isStale = false) =>
        new(client, options, new ClusterHttp(options), isStale);

    public async Task<IEnumerable<string>> ListKeyspacesAsync(CancellationToken cancellationToken) =>
        (await AwaitAsync(_keyspaces.ListAsync(cancellationToken))).Keyspaces.Select(static space => space.Name);

    public async Task<KeyspaceProtection> ReadProtectionAsync(SpaceName space, CancellationToken cancellationToken)
    {
        KeyspaceAccessBody access = await AwaitAsync(_keyspaces.ReadAccessAsync(space, cancellationToken));
        return access.Private ? KeyspaceProtection.Private
            : access.Users.Any(static user => user is { Anonymous: true, Read: "all" }) ? KeyspaceProtection.Open
            : KeyspaceProtection.Login;
    }

    public async Task<string> ImportAsync(
        SpaceName space, string? id, KeyspacePart part, long? revision, CancellationToken cancellationToken)
    {
        ImportPartBody body = KeyspaceApi.PartOf(part.Leases, part.Keys) with
        {
            Id = id,
            Revision = revision,
            Private = part.Protection == KeyspaceProtection.Private,
        };
        return (await AwaitAsync(_keyspaces.ImportAsync(space, body, cancellationToken))).Id;
    }

    public async Task<IReadOnlyDictionary<string, string>> ReadSettingsAsync(CancellationToken cancellationToken)
    {
        SettingsBody body = await _cluster.GetAsync("/v1/settings", SettingsJson.Default.SettingsBody, cancellationToken);
        var settings = new SortedDictionary<string, string>(body.Shared?.ToDictionary() ?? [], StringComparer.Ordinal);
        foreach ((string name, string old) in Defaults)
        {
            string preset = name == SharedSettings.PipelineOrder && body.Shared is not null ? SharedSettings.StrictOrder : old;
            if (body.Runtime.TryGetValue(name, out string? value) && value != preset)
            {
                settings.TryAdd(name, value);
            }
        }

        return settings;
    }

    public async Task<IReadOnlyDictionary<string, string>> ReadUsersAsync(CancellationToken cancellationToken) =>
        (await _users.ListAsync(cancellationToken)).ToDictionary(
            static user => user.Name,
            static user => $"{user.Enabled} {string.Join(' ', user.Rules)} {string.Join(',', user.EtcdRoles ?? [])} {user.Limits}");

    public void Dispose()
    {
        _keyspaces.Dispose();
        _users.Dispose();
        _cluster.Dispose();
    }

    private static async Task<T> AwaitAsync<T>(Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (CommandFailedException lost)
        {
            throw new TransferException(lost.Message, TransferFailure.Unavailable);
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(SettingsBody))]
internal sealed partial class SettingsJson : JsonSerializerContext;
