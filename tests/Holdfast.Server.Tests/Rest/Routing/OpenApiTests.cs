using System.Text.Json.Nodes;
using Holdfast.Rest.OpenApi;
using Holdfast.Rest.Routing;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Routing;

/// <summary>What the document says of parameters is what calls know. <c>OpenApiTests</c> of EndToEnd holds answers against it.</summary>
public sealed class OpenApiTests : HostedTest
{
    private const string Unknown = "Unknown parameter 'nonsense'. The valid parameters are ";

    /// <summary>Where the parameters of a path tell which of several calls it is: a target for each.</summary>
    private static readonly Dictionary<string, string[]> Kinds = new()
    {
        ["GET /v1/kv"] = ["", "key=a", "count=1"],
        ["HEAD /v1/kv"] = ["", "key=a", "count=1"],
        ["POST /v1/kv"] = ["op=append&key=a", "op=increment&key=a"],
        ["POST /v1/kv/{key}"] = ["op=append", "op=increment"],
        ["DELETE /v1/kv"] = ["", "key=a"],
    };

    /// <summary>Bodies for those that look at them before their parameters.</summary>
    private static readonly Dictionary<string, string> Bodies = new()
    {
        ["POST /v1/cluster/nodes"] = """{"address":"d:8003"}""",
        ["PATCH /v1/cluster/nodes/{node}"] = """{"weight":2}""",
        ["PATCH /v1/cluster"] = """{"name":"shop"}""",
        ["POST /v1/users"] = """{"name":"new"}""",
        ["PATCH /v1/users/{user}"] = """{"enabled":true}""",
        ["POST /v1/users/{user}/secrets"] = """{"name":"next"}""",
    };

    [Fact]
    public async Task Each_call_knows_the_parameters_that_the_document_names()
    {
        int compared = 0;
        foreach ((string path, Resource resource) in Host.Routes.All)
        {
            foreach (Verb verb in resource.Verbs.Where(static verb => verb.Method != "HEAD"))
            {
                string name = $"{verb.Method} {path}";
                SortedSet<string> known = new(StringComparer.Ordinal);
                foreach (string kind in Kinds.GetValueOrDefault(name, [""]))
                {
                    string target = path.Replace("{user}", "default", StringComparison.Ordinal).Replace("{operation}", "17", StringComparison.Ordinal)
                        .Replace("{node}", "3", StringComparison.Ordinal).Replace("{partition}", "3", StringComparison.Ordinal) + $"?{kind}&nonsense=1";
                    Answer answer = await Host.SendAsync(verb.Method, target, Bodies.TryGetValue(name, out string? body) ? Bytes(body) : null);
                    string? detail = answer.Status == 400 ? (string?)JsonNode.Parse(answer.Text)!["detail"] : null;
                    if (detail?.StartsWith(Unknown, StringComparison.Ordinal) == true)
                    {
                        known.UnionWith(detail[Unknown.Length..].TrimEnd('.').Split(", ", StringSplitOptions.RemoveEmptyEntries));
                        compared++;
                    }
                }

                string[] named = [.. verb.Doc.Parameters.Where(static parameter => parameter.Place == "query").Select(static parameter => parameter.Name).Order(StringComparer.Ordinal)];
                Assert.True(known.Count == 0 || known.SequenceEqual(named), $"{name} knows {string.Join(", ", known)}, and the document names {string.Join(", ", named)}");
            }
        }

        Assert.True(compared > 25, $"{compared} calls named their parameters");
    }

    [Fact]
    public async Task The_document_has_every_method_of_every_path()
    {
        Answer answer = await Host.SendAsync("GET", "/openapi/v1.json");
        Assert.Equal((200, Rest.Calls.Answers.Json), (answer.Status, answer.ContentType));
        JsonObject paths = JsonNode.Parse(answer.Text)!["paths"]!.AsObject();
        Assert.Equal(
            Host.Routes.All.SelectMany(static route => route.Resource.Verbs.Select(verb => $"{verb.Method} {route.Path}")).Order(),
            paths.SelectMany(static path => path.Value!.AsObject().Where(static part => part.Key != "parameters").Select(verb => $"{verb.Key.ToUpperInvariant()} {path.Key}")).Order());
    }
}
