using System.Text.Json.Nodes;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.OpenApi;

/// <summary>Describes problems, and which codes there are with which status.</summary>
internal static class ProblemSchemas
{
    /// <summary>What the answers of a status are called.</summary>
    public static string NameOf(int status) => $"Problem{status}";

    /// <summary>Any problem.</summary>
    public static JsonObject All() => new()
    {
        ["type"] = "object",
        ["required"] = new JsonArray("type", "title", "status", "detail", "code"),
        ["properties"] = new JsonObject
        {
            ["type"] = Text("`urn:holdfast:` followed by the error code"),
            ["title"] = Text("A short title for the error code"),
            ["status"] = new JsonObject { ["type"] = "integer" },
            ["detail"] = Text("A human-readable explanation"),
            ["code"] = Text("The machine-readable error code"),
            ["outcome"] = new JsonObject { ["enum"] = new JsonArray("not-applied", "unknown"), ["description"] =
                "For a write: whether it took effect" },
            ["revision"] = new JsonObject { ["type"] = new JsonArray("integer", "null"), ["description"] =
                "For a failed condition: the key's current revision, or null if the key does not exist" },
            ["index"] = new JsonObject { ["type"] = "integer", ["description"] =
                "The zero-based index of the operation or key that failed" },
            ["token"] = new JsonObject { ["type"] = "integer", ["description"] = "If another client holds the lock: the lock's token" },
            ["owner"] = Text("If another client holds the lock: the holder's name"),
            ["error"] = Text("For Redis commands: a copy of `detail`, for clients that expect this field"),
            ["waiting_for"] = Text("What the node is waiting for before it is ready"),
        },
    };

    /// <summary>The answer with a status.</summary>
    public static JsonObject Answer(int status)
    {
        string[] codes = [.. Problem.Kinds.Where(kind => kind.Status == status).Select(static kind => kind.Code).Distinct().Order(StringComparer.Ordinal)];
        var answer = new JsonObject
        {
            ["description"] = $"Possible values of `code`: {string.Join(", ", codes.Select(static code => $"`{code}`"))}",
            ["content"] = new JsonObject
            {
                ["application/problem+json"] = new JsonObject
                {
                    ["schema"] = new JsonObject
                    {
                        ["$ref"] = "#/components/schemas/Problem",
                        ["properties"] = new JsonObject { ["code"] = new JsonObject { ["enum"] = new JsonArray([.. codes.Select(static code => JsonValue.Create(code))]) } },
                    },
                },
            },
        };
        if (status is 429 or 503)
        {
            answer["headers"] = new JsonObject { ["Retry-After"] = new JsonObject { ["description"] = "Seconds to wait before retrying",
                ["schema"] = new JsonObject { ["type"] = "integer" } } };
        }

        return answer;
    }

    private static JsonObject Text(string description) => new() { ["type"] = "string", ["description"] = description };
}
