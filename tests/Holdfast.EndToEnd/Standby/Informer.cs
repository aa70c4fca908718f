using System.Collections.Immutable;
using System.Net.Http.Json;
using System.Text.Json.Nodes;

namespace Holdfast.EndToEnd.Standby;

/// <summary>Mirrors a Kubernetes collection. It resumes a watch that ends, and lists again only after an error event.</summary>
internal sealed class Informer(HttpClient api, string path)
{
    private static readonly TimeSpan ReconnectDelay = TimeSpan.FromMilliseconds(200);

    private volatile ImmutableHashSet<string> _names = [];
    private string? _version;

    public IReadOnlySet<string> Names => _names;

    public static string NameOf(JsonNode? item) => (string)item!["metadata"]!["name"]!;

    public static string VersionOf(JsonNode? item) => (string)item!["metadata"]!["resourceVersion"]!;

    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await (_version is null ? ListAsync(stop) : WatchAsync(stop));
                await Task.Delay(ReconnectDelay, stop);
            }
            catch (Exception failure) when (failure is HttpRequestException or IOException or OperationCanceledException)
            {
                await Task.Delay(ReconnectDelay, CancellationToken.None);
            }
        }
    }

    private async Task ListAsync(CancellationToken stop)
    {
        JsonNode list = (await api.GetFromJsonAsync<JsonNode>(path, stop))!;
        (_names, _version) = ([.. list["items"]!.AsArray().Select(NameOf)], VersionOf(list));
    }

    private async Task WatchAsync(CancellationToken stop)
    {
        var watch = new Uri($"{path}?watch=1&resourceVersion={_version}", UriKind.Relative);
        using var events = new StreamReader(await api.GetStreamAsync(watch, stop));
        while (await events.ReadLineAsync(stop) is { } line)
        {
            JsonNode change = JsonNode.Parse(line)!;
            if ((string?)change["type"] == "ERROR")
            {
                _version = null;
                return;
            }

            string name = NameOf(change["object"]);
            _names = (string?)change["type"] == "DELETED" ? _names.Remove(name) : _names.Add(name);
            _version = VersionOf(change["object"]);
        }
    }
}
