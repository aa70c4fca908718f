using System.Globalization;
using System.IO.Compression;
using System.Reflection;
using System.Text;
using System.Text.Json.Nodes;
using Holdfast.Client;
using Holdfast.Client.Cluster;

namespace Holdfast.Cli.Bundles;

/// <summary>The diagnostics of all nodes of a cluster (docs/adr/0066).</summary>
/// <param name="Reports">One report for each node, and for each other endpoint.</param>
internal sealed record DebugBundle(IReadOnlyList<NodeDiagnostics> Reports)
{
    private const int MaxResponseBytes = 32 * 1024 * 1024;

    /// <summary>Collects from the given endpoints in parallel, and then from all nodes that they know.</summary>
    public static async Task<DebugBundle> CollectAsync(HoldfastClientOptions options, CancellationToken cancellationToken)
    {
        using HttpClient http = NodeHttp.Open(options);
        http.MaxResponseContentBufferSize = MaxResponseBytes;
        Task<NodeDiagnostics[]> CollectFromAsync(IEnumerable<Endpoint> addresses) =>
            Task.WhenAll(addresses.Distinct()
                .Select(at => NodeDiagnostics.CollectAsync(http, at, options.ConnectTimeout, cancellationToken)));

        NodeDiagnostics[] given = await CollectFromAsync(options.Endpoints);
        (uint Id, Endpoint Address)[] members = [.. given.SelectMany(static report => report.Members).Distinct()];
        NodeDiagnostics[] found = await CollectFromAsync(members
            .Where(member => !given.Any(report => report.Node == member.Id || report.Address == member.Address))
            .Select(static member => member.Address));

        NodeDiagnostics[] all = [.. given, .. found];
        foreach (NodeDiagnostics report in all)
        {
            report.Node ??= members.Where(member => member.Address == report.Address).Select(member => (uint?)member.Id).FirstOrDefault();
        }

        // A node may have been given under several names.
        return new DebugBundle(
        [
            .. all.GroupBy(FolderOf).Select(static same => same.MaxBy(static report => report.Files.Count)!)
                .OrderBy(static report => report.Node ?? uint.MaxValue),
        ]);
    }

    /// <summary>The folder of a report in the archive.</summary>
    public static string FolderOf(NodeDiagnostics report) => report.Node is { } id
        ? string.Create(CultureInfo.InvariantCulture, $"node-{id}")
        : "endpoint-" + string.Concat(report.Address.ToString().Select(static c => char.IsAsciiLetterOrDigit(c) || c == '.' ? c : '-'));

    /// <summary>Writes the ZIP archive.</summary>
    public void Write(Stream output, DateTimeOffset now)
    {
        using var zip = new ZipArchive(output, ZipArchiveMode.Create, leaveOpen: true);
        Add(zip, "manifest.json", BundlePart.ToText(new JsonObject
        {
            ["created"] = now.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture),
            ["version"] = typeof(DebugBundle).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion,
            ["complete"] = Reports.All(static report => report.Missing.Count == 0),
            ["nodes"] = new JsonArray([.. Reports.Select(Describe)]),
        }));
        foreach (NodeDiagnostics report in Reports)
        {
            foreach ((BundlePart part, string content) in report.Files)
            {
                Add(zip, $"{FolderOf(report)}/{part.File}", content);
            }
        }
    }

    private static JsonObject Describe(NodeDiagnostics report) => new()
    {
        ["node"] = report.Node,
        ["address"] = report.Address.ToString(),
        ["folder"] = FolderOf(report),
        ["missing"] = new JsonObject(report.Missing.Select(static gap => KeyValuePair.Create(gap.Key.File, (JsonNode?)gap.Value))),
    };

    private static void Add(ZipArchive zip, string name, string content)
    {
        using Stream entry = zip.CreateEntry(name).Open();
        entry.Write(Encoding.UTF8.GetBytes(content));
    }
}
