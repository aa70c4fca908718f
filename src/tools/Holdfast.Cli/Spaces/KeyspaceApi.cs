using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Http;
using Holdfast.Client;
using Holdfast.Client.Cluster;
using Holdfast.Rest.Spaces;

namespace Holdfast.Cli.Spaces;

/// <summary>The etcd keyspaces of a cluster, over HTTP.</summary>
internal sealed class KeyspaceApi(HoldfastClientOptions options) : IDisposable
{
    private readonly HttpClient _http = Open(options);

    /// <summary>A part of an import with these leases and keys.</summary>
    public static ImportPartBody PartOf(IEnumerable<SpaceLease> leases, IEnumerable<SpaceKeyValue> keys) => new(
        Leases: [.. leases.Select(static lease => new ImportedLeaseBody(lease.Id, lease.Seconds))],
        Keys: [.. keys.Select(static key =>
            new ImportedKeyBody(key.Key, key.Value, key.CreateRevision, key.ModRevision, key.Version, key.Lease))]);

    public Task<KeyspacesBody> ListAsync(CancellationToken cancellationToken) =>
        CallAsync(HttpMethod.Get, "", [], KeyspaceJson.Default.KeyspacesBody, cancellationToken);

    public Task<KeyspaceAccessBody> ReadAccessAsync(SpaceName space, CancellationToken cancellationToken) =>
        CallAsync(HttpMethod.Get, $"/{space}/access", [], KeyspaceJson.Default.KeyspaceAccessBody, cancellationToken);

    public Task<KeyspaceAccessBody> SetPrivateAsync(SpaceName space, bool isPrivate, CancellationToken cancellationToken) => CallAsync(
        HttpMethod.Patch, $"/{space}/access",
        JsonSerializer.SerializeToUtf8Bytes(new KeyspaceAccessChangeBody(isPrivate), KeyspaceJson.Default.KeyspaceAccessChangeBody),
        KeyspaceJson.Default.KeyspaceAccessBody, cancellationToken);

    public Task<KeyspaceRevisionBody> RemoveAsync(SpaceName space, CancellationToken cancellationToken) =>
        CallAsync(HttpMethod.Delete, $"/{space}", [], KeyspaceJson.Default.KeyspaceRevisionBody, cancellationToken);

    public Task<KeyspaceRevisionBody> BumpAsync(SpaceName space, CancellationToken cancellationToken) =>
        CallAsync(HttpMethod.Post, $"/{space}/bump", [], KeyspaceJson.Default.KeyspaceRevisionBody, cancellationToken);

    public Task<ImportStateBody> ImportAsync(SpaceName space, ImportPartBody part, CancellationToken cancellationToken) => CallAsync(
        HttpMethod.Post, $"/{space}/import", JsonSerializer.SerializeToUtf8Bytes(part, KeyspaceJson.Default.ImportPartBody),
        KeyspaceJson.Default.ImportStateBody, cancellationToken);

    public void Dispose() => _http.Dispose();

    private static HttpClient Open(HoldfastClientOptions options)
    {
        // The node ends a call at the timeout. The client's own limit is for a node that stalls.
        HttpClient http = NodeHttp.Open(options);
        http.DefaultRequestHeaders.Add("Holdfast-Timeout", $"{(long)options.Timeout.TotalMilliseconds}ms");
        http.Timeout = 3 * options.Timeout;
        return http;
    }

    private async Task<T> CallAsync<T>(
        HttpMethod method, string path, byte[] body, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        try
        {
            using HttpResponseMessage response =
                await FirstNode.CallAsync(_http, options, method, "/v1/etcd" + path, body, cancellationToken);
            return (await response.Content.ReadFromJsonAsync(type, cancellationToken))!;
        }
        catch (Exception lost) when (lost is HttpRequestException or TaskCanceledException { InnerException: TimeoutException })
        {
            throw new CommandFailedException(
                $"the node did not respond: {lost.Message}; check the result with 'holdfast etcd list'", ExitStatus.Refused);
        }
    }
}

/// <summary>The output of <c>etcd access --json</c>.</summary>
internal sealed record AccessReport(IReadOnlyList<KeyspaceAccessBody> Keyspaces);

/// <summary>The output of <c>etcd import --json</c>.</summary>
internal sealed record ImportReport(
    string Keyspace, long Keys, long Leases, long SourceRevision, long Revision, bool SourceChanged,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] bool Private);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(AccessReport))]
[JsonSerializable(typeof(KeyspaceAccessChangeBody))]
[JsonSerializable(typeof(KeyspacesBody))]
[JsonSerializable(typeof(KeyspaceRevisionBody))]
[JsonSerializable(typeof(ImportPartBody))]
[JsonSerializable(typeof(ImportStateBody))]
[JsonSerializable(typeof(ImportReport))]
internal sealed partial class KeyspaceJson : JsonSerializerContext;
