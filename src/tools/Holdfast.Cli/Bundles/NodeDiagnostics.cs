using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using Holdfast.Client;
using Holdfast.Client.Connections;

namespace Holdfast.Cli.Bundles;

/// <summary>The diagnostics collected from one address.</summary>
internal sealed class NodeDiagnostics(Endpoint address)
{
    private bool _isDenied;

    public Endpoint Address => address;

    /// <summary>The ID of the node; null for a proxy, or if it is unknown.</summary>
    public uint? Node { get; set; }

    /// <summary>The filtered content of the parts that were collected.</summary>
    public Dictionary<BundlePart, string> Files { get; } = [];

    /// <summary>The other parts, each with the reason. A reason never quotes a response.</summary>
    public Dictionary<BundlePart, string> Missing { get; } = [];

    /// <summary>Whether it is worth saving. The health check needs no login, so it doesn't count if the login failed.</summary>
    public bool HasContent => Files.Count > (_isDenied ? 1 : 0);

    /// <summary>The cluster's nodes as this one knows them.</summary>
    public List<(uint Id, Endpoint Address)> Members { get; } = [];

    /// <summary>Requests all parts, one after another, so that a user's connection limit is no obstacle.</summary>
    public static async Task<NodeDiagnostics> CollectAsync(
        HttpClient http, Endpoint address, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var report = new NodeDiagnostics(address);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(timeout);
        string? failure = null;
        foreach (BundlePart part in BundlePart.All)
        {
            try
            {
                failure ??= await report.RequestAsync(http, part, deadline.Token);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                failure = string.Create(CultureInfo.InvariantCulture, $"no response within {timeout.TotalSeconds:0.###} s");
            }

            if (failure is not null)
            {
                report.Missing[part] = failure;
            }
        }

        return report;
    }

    private static string Describe(HttpStatusCode status) => $"HTTP {(int)status}" + status switch
    {
        HttpStatusCode.Unauthorized => ": the login is missing or wrong",
        HttpStatusCode.Forbidden => ": the user lacks the right 'info', or the node refuses this host name or connection",
        HttpStatusCode.ServiceUnavailable => ": the node is starting or stopping",
        _ => "",
    };

    private static uint? IdOf(JsonNode? json) => json is JsonValue value && value.TryGetValue(out uint id) ? id : null;

    /// <summary>Returns the reason if the connection failed, so that the remaining parts need not be tried.</summary>
    private async Task<string?> RequestAsync(HttpClient http, BundlePart part, CancellationToken cancellationToken)
    {
        try
        {
            using HttpResponseMessage response = await http.GetAsync(new Uri($"http://{address}{part.Path}"), cancellationToken);
            if (response.IsSuccessStatusCode || (part == BundlePart.Readiness && response.StatusCode == HttpStatusCode.ServiceUnavailable))
            {
                Add(part, part.Filter(await response.Content.ReadAsStringAsync(cancellationToken)));
            }
            else
            {
                _isDenied |= response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden;
                Missing[part] = Describe(response.StatusCode);
            }
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            Missing[part] = "the response is malformed";
        }
        catch (HttpRequestException failure)
        {
            return failure.InnerException is SocketException or TlsException
                ? $"can't connect: {failure.InnerException.Message}"
                : $"the request failed ({failure.HttpRequestError}); check that this port serves HTTP, and whether it needs TLS";
        }

        return null;
    }

    private void Add(BundlePart part, string content)
    {
        if (part == BundlePart.Settings)
        {
            Node = IdOf(JsonNode.Parse(content)!["node"]);
        }
        else if (part == BundlePart.Nodes)
        {
            foreach (JsonObject member in (JsonNode.Parse(content)!["nodes"] as JsonArray ?? []).OfType<JsonObject>())
            {
                if (member["state"]?.ToString() != "removed" && IdOf(member["id"]) is { } id
                    && Endpoint.TryParse(member["address"]?.ToString() ?? "", out Endpoint? at))
                {
                    Members.Add((id, at));
                }
            }
        }

        Files[part] = content;
    }
}
