using System.Text.Json.Nodes;
using Holdfast.Rest.Routing;

namespace Holdfast.Rest.OpenApi;

/// <summary>Writes the routing table as an OpenAPI 3.1 document.</summary>
internal sealed class ApiDocument
{
    private const string Introduction = """
        Keys can contain any byte and must be percent-encoded, except for `/` in a path.
        Errors are `application/problem+json` documents with a `code`.
        A failed write also has an `outcome`: `not-applied` or `unknown`. Status 503 always means `not-applied`.
        """;

    private readonly JsonObject _schemas = new() { ["Problem"] = ProblemSchemas.All() };
    private readonly SortedSet<int> _refusals = [];

    private ApiDocument()
    {
    }

    /// <summary>The document of all that stands at some paths, where <c>{name}</c> is a parameter.</summary>
    public static JsonObject Of(IEnumerable<(string Path, Resource Resource)> routes, string version)
    {
        var document = new ApiDocument();
        var paths = new JsonObject();
        foreach ((string path, Resource resource) in routes.OrderBy(static route => route.Path, StringComparer.Ordinal))
        {
            paths[path] = document.Describe(path, resource);
        }

        return new JsonObject
        {
            ["openapi"] = "3.1.0",
            ["info"] = new JsonObject
            {
                ["title"] = "Holdfast",
                ["version"] = version,
                ["description"] = Introduction.ReplaceLineEndings(" "),
                ["license"] = new JsonObject { ["name"] = "Apache-2.0", ["identifier"] = "Apache-2.0" },
            },
            ["servers"] = new JsonArray(new JsonObject { ["url"] = "/" }),
            ["security"] = new JsonArray([.. SecuritySchemes().Select(static scheme => new JsonObject { [scheme.Key] = new JsonArray() }), new JsonObject()]),
            ["paths"] = paths,
            ["components"] = new JsonObject
            {
                ["schemas"] = document._schemas,
                ["responses"] = new JsonObject(document._refusals.Select(static status => KeyValuePair.Create<string, JsonNode?>(ProblemSchemas.NameOf(status), ProblemSchemas.Answer(status)))),
                ["headers"] = AnswerHeaders.Describe(),
                ["securitySchemes"] = SecuritySchemes(),
            },
        };
    }

    private static JsonObject SecuritySchemes() => new()
    {
        ["bearer"] = new JsonObject { ["type"] = "http", ["scheme"] = "bearer", ["description"] = "A user's secret (API key)" },
        ["basic"] = new JsonObject { ["type"] = "http", ["scheme"] = "basic", ["description"] = "A user name and secret (API key)" },
        ["session"] = new JsonObject { ["type"] = "apiKey", ["in"] = "cookie", ["name"] = "holdfast_session", ["description"] =
            "A browser session" },
        ["certificate"] = new JsonObject { ["type"] = "mutualTLS", ["description"] = "A client certificate that names the user" },
    };

    private JsonObject Describe(string path, Resource resource)
    {
        var described = new JsonObject();
        JsonNode[] named =
        [
            .. path.Split('/').Where(static segment => segment.StartsWith('{')).Select(static segment => new JsonObject
            {
                ["name"] = segment.Trim('{', '}'),
                ["in"] = "path",
                ["required"] = true,
                ["schema"] = new JsonObject { ["type"] = "string" },
            }),
        ];
        if (named.Length > 0)
        {
            described["parameters"] = new JsonArray(named);
        }

        foreach (Verb verb in resource.Verbs)
        {
            described[verb.Method.ToLowerInvariant()] = Describe(path, verb);
        }

        return described;
    }

    private JsonObject Describe(string path, Verb verb)
    {
        CallDoc doc = verb.Doc;
        var described = new JsonObject { ["operationId"] = IdOf(path, verb.Method), ["tags"] = new JsonArray(TagOf(path)), ["summary"] = doc.Summary };
        if (doc.Details is not null)
        {
            described["description"] = doc.Details;
        }

        if (!verb.Needs.AsksForUser)
        {
            described["security"] = new JsonArray();
        }

        // Where the key stands in the path it can't be a parameter, too.
        ParameterDoc[] parameters = [.. doc.Parameters.Where(parameter => !path.Contains($"{{{parameter.Name}}}", StringComparison.Ordinal))];
        if (parameters.Length > 0)
        {
            described["parameters"] = new JsonArray([.. parameters.Select(Describe)]);
        }

        if (doc.Body.Count > 0)
        {
            described["requestBody"] = new JsonObject { ["required"] = doc.NeedsBody, ["content"] = Describe(doc.Body) };
        }

        described["responses"] = DescribeAnswers(verb);
        return described;
    }

    private JsonObject DescribeAnswers(Verb verb)
    {
        var answers = new JsonObject();
        foreach (AnswerDoc answer in verb.Doc.Answers)
        {
            var described = new JsonObject { ["description"] = answer.What };
            if (answer.Headers.Count > 0)
            {
                described["headers"] = new JsonObject(answer.Headers.Select(static name => KeyValuePair.Create<string, JsonNode?>(name, Reference("headers", name))));
            }

            if (answer.Content.Length > 0 && verb.Method != "HEAD")
            {
                described["content"] = Describe(answer.Content);
            }

            answers[$"{answer.Status}"] = described;
        }

        IEnumerable<int> refusals = [.. Refusals.OfAll, .. verb.Needs.AsksForUser ? Refusals.OfUsers : [], .. verb.Doc.Refusals];
        foreach (int status in refusals.Distinct().Order())
        {
            _refusals.Add(status);
            answers[$"{status}"] = Reference("responses", ProblemSchemas.NameOf(status));
        }

        return answers;
    }

    private static JsonNode Describe(ParameterDoc parameter)
    {
        var described = new JsonObject { ["name"] = parameter.Name, ["in"] = parameter.Place, ["description"] = parameter.What, ["schema"] = JsonNode.Parse(parameter.Schema) };
        if (parameter.IsRequired)
        {
            described["required"] = true;
        }

        return described;
    }

    /// <summary>A body may have several shapes of one media type.</summary>
    private JsonObject Describe(IReadOnlyList<ContentDoc> content) => new(content.GroupBy(static form => form.Type).Select(forms =>
    {
        var media = new JsonObject { ["schema"] = SchemaOf(forms.Select(static form => form.Shape)) };
        if (forms.SelectMany(static form => form.Items).ToArray() is [_, ..] items)
        {
            // OpenAPI 3.1 has no keyword for the items of a stream.
            media["x-item-schema"] = SchemaOf(items);
        }

        return KeyValuePair.Create<string, JsonNode?>(forms.Key, media);
    }));

    private JsonNode SchemaOf(IEnumerable<Shape> alternatives)
    {
        JsonNode[] schemas = [.. alternatives.Select(SchemaOf)];
        return schemas is [var only] ? only : new JsonObject { ["anyOf"] = new JsonArray(schemas) };
    }

    private JsonNode SchemaOf(Shape shape)
    {
        if (shape.Name is not { } name)
        {
            return shape.ToSchema();
        }

        if (!_schemas.ContainsKey(name))
        {
            _schemas[name] = shape.ToSchema();
        }

        return Reference("schemas", name);
    }

    private static JsonObject Reference(string kind, string name) => new() { ["$ref"] = $"#/components/{kind}/{name}" };

    /// <summary>A name for generated clients, such as <c>getClusterNodes</c>.</summary>
    private static string IdOf(string path, string method) => method.ToLowerInvariant() + string.Concat(
        path.Replace("v1", "", StringComparison.Ordinal).Split(['/', '{', '}', '.'], StringSplitOptions.RemoveEmptyEntries).Select(static part => char.ToUpperInvariant(part[0]) + part[1..]));

    private static string TagOf(string path) => path.Split('/', StringSplitOptions.RemoveEmptyEntries) switch
    {
        ["v1", "kv" or "locks" or "batch" or "watch" or "command", ..] => "keys",
        ["v1", "cluster" or "events" or "slow" or "traffic" or "hotkeys" or "memory", ..] => "cluster",
        ["v1", "users" or "session", ..] => "users",
        ["v1", ..] or ["health" or "metrics" or "openapi", ..] => "operation",
        _ => "short forms",
    };
}
