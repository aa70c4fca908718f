using System.Globalization;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Holdfast.EndToEnd.Harness;
using static Holdfast.EndToEnd.EtcdApi.EtcdText;

namespace Holdfast.EndToEnd.Standby;

/// <summary>A Kubernetes controller that renews a Lease, creates ConfigMaps, and has an informer on them.</summary>
internal sealed class Controller : IAsyncDisposable
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";
    private const string Events = "/api/v1/namespaces/default/events";
    private const string Leases = "/apis/coordination.k8s.io/v1/namespaces/default/leases";

    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(200);

    private readonly ApiServer _server;
    private readonly Informer _informer;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;
    private readonly List<long> _versions = [];
    private int _events;

    public Controller(ApiServer server)
    {
        _server = server;
        _informer = new Informer(server.Client, ConfigMaps);
        _running = Task.WhenAll(_informer.RunAsync(_stop.Token), WriteAsync());
    }

    public Ledger Created { get; } = new();

    /// <summary>The ConfigMaps in a site's own keys, whatever the API server has cached.</summary>
    public static async Task<string[]> StoredAsync(Site site) =>
        [.. (await site.Etcd.ListAsync("/registry/configmaps/default")).Select(key => key.Split('/')[^1])];

    /// <summary>Checks the site's objects, their resource versions, the informer, and the etcd leases of Events.</summary>
    public async Task AssertConsistentAsync(Site site)
    {
        string[] required = Created.Required();
        string[] stored = await StoredAsync(site);
        Assert.Empty(required.Except(stored));
        lock (_versions)
        {
            Assert.Equal(_versions.Distinct().Order(), _versions);
        }

        string[] differences = [];
        await Patience.UntilAsync(
            "the informer has the stored objects, and no others",
            async () =>
            {
                IReadOnlySet<string> seen = _informer.Names;
                differences = [.. stored.Except(seen), .. seen.Except(await StoredAsync(site))];
                return differences.Length == 0;
            },
            () => $"differences: {string.Join(' ', differences)}\n{_server.Log}");

        await AssertEventsHaveLeasesAsync(site);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
    }

    private static long NumberOf(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private async Task AssertEventsHaveLeasesAsync(Site site)
    {
        var created = new { metadata = new { generateName = "event-" }, involvedObject = new { @namespace = "default" } };
        await Patience.ForAsync("an Event is created", () => SendAsync(HttpMethod.Post, Events, created), () => _server.Log);

        const string Folder = "/registry/events/default";
        JsonNode range = await site.Etcd.CallAsync("kv/range", new { key = Utf8($"{Folder}/"), range_end = Utf8($"{Folder}0") });
        Assert.InRange(range["kvs"]!.AsArray().Count, ++_events, int.MaxValue);
        foreach (JsonNode? pair in range["kvs"]!.AsArray())
        {
            JsonNode lease = await site.Etcd.CallAsync("lease/timetolive", new { ID = (string?)pair!["lease"] });
            Assert.InRange(NumberOf((string)lease["TTL"]!), 1, long.MaxValue);
        }
    }

    /// <summary>Like a leader, it writes only after it has renewed its Lease, and reads that again only if the renewal fails.</summary>
    private async Task WriteAsync()
    {
        JsonNode? lease = null;
        for (int number = 0; !_stop.IsCancellationRequested; number++)
        {
            await Task.Delay(WriteInterval);
            lease ??= await SendAsync(HttpMethod.Get, $"{Leases}/controller")
                ?? await SendAsync(HttpMethod.Post, Leases, new { metadata = new { name = "controller" } });
            if (lease is null)
            {
                continue;
            }

            lease["spec"] = new JsonObject { ["holderIdentity"] = $"renewal-{number}" };
            lease = await SendAsync(HttpMethod.Put, $"{Leases}/controller", lease);
            (string name, DateTimeOffset sent) = ($"map-{number}", DateTimeOffset.UtcNow);
            if (lease is not null && await SendAsync(HttpMethod.Post, ConfigMaps, new { metadata = new { name } }) is { } map)
            {
                lock (_versions)
                {
                    _versions.AddRange([NumberOf(Informer.VersionOf(lease)), NumberOf(Informer.VersionOf(map))]);
                }

                Created.Add(name, sent, DateTimeOffset.UtcNow);
            }
        }
    }

    /// <summary>Returns null if the request fails.</summary>
    private async Task<JsonNode?> SendAsync(HttpMethod method, string path, object? body = null)
    {
        try
        {
            using var request = new HttpRequestMessage(method, $"{path}?timeout=5s");
            request.Content = body is null ? null : JsonContent.Create(body);
            using HttpResponseMessage response = await _server.Client.SendAsync(request, _stop.Token);
            return response.IsSuccessStatusCode ? await response.Content.ReadFromJsonAsync<JsonNode>(_stop.Token) : null;
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
        {
            return null;
        }
    }
}
