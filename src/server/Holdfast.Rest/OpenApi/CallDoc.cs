using System.Text.Json.Nodes;

namespace Holdfast.Rest.OpenApi;

/// <summary>What <c>GET /openapi/v1.json</c> says of one method of a path, besides what its verb says.</summary>
/// <param name="Summary">What it does, in one line.</param>
internal sealed record CallDoc(string Summary)
{
    /// <summary>More about it, in Markdown; null when the summary says all.</summary>
    public string? Details { get; init; }

    /// <summary>Parameters of the query and headers that it reads.</summary>
    public IReadOnlyList<ParameterDoc> Parameters { get; init; } = [];

    /// <summary>The forms that its body may have; none: it takes no body.</summary>
    public IReadOnlyList<ContentDoc> Body { get; init; } = [];

    /// <summary>Whether it can't do without a body.</summary>
    public bool NeedsBody { get; init; } = true;

    /// <summary>How it answers when all is well.</summary>
    public IReadOnlyList<AnswerDoc> Answers { get; init; } = [];

    /// <summary>The statuses of its problems besides those that any call may have.</summary>
    public IReadOnlyList<int> Refusals { get; init; } = [];

    /// <summary>A call that takes nothing and answers with JSON.</summary>
    public static CallDoc OfView(string summary, Shape shape, params ParameterDoc[] parameters) =>
        new(summary) { Parameters = parameters, Answers = [AnswerDoc.Json(200, "The current state, as seen by this node", shape)] };
}

/// <summary>A parameter of a call.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Place">Where it stands: <c>path</c>, <c>query</c> or <c>header</c>.</param>
/// <param name="What">What it says.</param>
/// <param name="Schema">What it may be, as JSON Schema.</param>
internal sealed record ParameterDoc(string Name, string Place, string What, string Schema)
{
    private const string Text = """{"type":"string"}""";

    /// <summary>Whether the call can't do without it.</summary>
    public bool IsRequired { get; init; }

    /// <summary>One of the query.</summary>
    public static ParameterDoc Query(string name, string what, string schema = Text) => new(name, "query", what, schema);

    /// <summary>One that is true or false.</summary>
    public static ParameterDoc Flag(string name, string what) => new(name, "query", what, """{"type":"boolean"}""");

    /// <summary>A number of the query.</summary>
    public static ParameterDoc Number(string name, string what, string bounds = "\"minimum\":1") => new(name, "query", what, $$"""{"type":"integer",{{bounds}}}""");

    /// <summary>A header.</summary>
    public static ParameterDoc Header(string name, string what) => new(name, "header", what, Text);
}

/// <summary>A form of a body.</summary>
/// <param name="Type">Its media type.</param>
/// <param name="Shape">What is in it.</param>
internal sealed record ContentDoc(string Type, Shape Shape)
{
    /// <summary>For a stream of lines or events: the shapes that one line, or the data of one event, can have.</summary>
    public IReadOnlyList<Shape> Items { get; init; } = [];

    /// <summary>Any bytes.</summary>
    public static ContentDoc Bytes { get; } = new("application/octet-stream", Shape.Any);

    /// <summary>JSON.</summary>
    public static ContentDoc Json(Shape shape) => new("application/json", shape);
}

/// <summary>A way to answer when all is well.</summary>
/// <param name="Status">The status.</param>
/// <param name="What">What it means.</param>
/// <param name="Content">The forms that the body may have.</param>
internal sealed record AnswerDoc(int Status, string What, params ContentDoc[] Content)
{
    /// <summary>The headers that it may have besides those of all answers, by the names in <see cref="AnswerHeaders"/>.</summary>
    public IReadOnlyList<string> Headers { get; init; } = [];

    /// <summary>An answer in JSON.</summary>
    public static AnswerDoc Json(int status, string what, Shape shape) => new(status, what, ContentDoc.Json(shape));
}

/// <summary>The headers of answers, each described once.</summary>
internal static class AnswerHeaders
{
    /// <summary>Those of an answer about one key.</summary>
    public static readonly string[] OfKey = ["ETag", "Holdfast-Revision", "Holdfast-Partition", "Holdfast-Served-By"];

    /// <summary>What each says.</summary>
    public static readonly IReadOnlyDictionary<string, string> All = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["ETag"] = "The key's revision in quotes, for `If-Match` and `If-None-Match`",
        ["Holdfast-Revision"] = "The key's revision",
        ["Holdfast-Partition"] = "The partition that holds the key",
        ["Holdfast-Served-By"] = "The node that served the request",
        ["Holdfast-Ttl"] = "Milliseconds until the key expires; absent if it never expires",
        ["Holdfast-Staleness"] = "Maximum staleness of the response in milliseconds; 0 means linearizable",
        ["Content-Range"] = "The range of the value's bytes that this response contains",
        ["Location"] = "The URL of the created resource or of the operation's progress",
    };

    /// <summary>The headers as components of the document.</summary>
    public static JsonObject Describe() => new(All.Select(static header => KeyValuePair.Create<string, JsonNode?>(
        header.Key, new JsonObject { ["description"] = header.Value, ["schema"] = new JsonObject { ["type"] = "string" } })));
}
