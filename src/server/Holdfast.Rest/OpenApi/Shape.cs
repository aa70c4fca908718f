using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Primitives;
using Holdfast.Rest.Json;

namespace Holdfast.Rest.OpenApi;

/// <summary>What a body of JSON looks like. Made from the type that the body is read into or written from, so that it can't differ from it.</summary>
internal sealed class Shape
{
    private static readonly JsonSchemaExporterOptions OfBodies = new()
    {
        TreatNullObliviousAsNonNullable = true,
        TransformSchemaNode = static (context, node) => AllowOmissions(context.TypeInfo, Transform(context, node)),
    };

    private readonly Func<JsonNode> _make;

    private Shape(string? name, Func<JsonNode> make) => (Name, _make) = (name, make);

    /// <summary>What anything is like.</summary>
    public static Shape Any { get; } = new(null, static () => new JsonObject());

    /// <summary>Text.</summary>
    public static Shape Text { get; } = new(null, static () => new JsonObject { ["type"] = "string" });

    /// <summary>Its name among the document's schemas; null for one that has none.</summary>
    public string? Name { get; }

    /// <summary>The shape of a body that is read.</summary>
    public static Shape Read(JsonTypeInfo type) => Read(NameOf(type.Type), type);

    /// <summary>The shape of a body that is read, where one of the type is written, too.</summary>
    public static Shape Read(string name, JsonTypeInfo type) => new(name, () => type.GetJsonSchemaAsNode(OfBodies));

    /// <summary>The shape of a body that is written. All that it has is there, unless it is left out where it says nothing; later versions may say more.</summary>
    public static Shape Written(JsonTypeInfo type) => new(NameOf(type.Type), () =>
    {
        JsonNode schema = type.GetJsonSchemaAsNode(new JsonSchemaExporterOptions
        {
            TreatNullObliviousAsNonNullable = true,
            TransformSchemaNode = static (context, node) => Complete(context.TypeInfo, Transform(context, node)),
        });
        InlineReferences(schema, schema);
        return schema;
    });

    /// <summary>The shape of a body that is written piece by piece, without a type.</summary>
    public static Shape Streamed(string name, string schema) => new(name, () => JsonNode.Parse(schema)!);

    /// <summary>The same shape, described at its only route instead of among the document's schemas.</summary>
    public Shape Inline() => new(null, _make);

    /// <summary>A new copy of its schema.</summary>
    public JsonNode ToSchema() => _make();

    private static string NameOf(Type type) => type.IsGenericType ? "ListOf" + NameOf(type.GetGenericArguments()[0]) : type.Name.Replace("Body", "", StringComparison.Ordinal);

    /// <summary>Says of what has a converter of its own what that reads and writes.</summary>
    private static JsonNode Transform(JsonSchemaExporterContext context, JsonNode schema)
    {
        Type type = Nullable.GetUnderlyingType(context.TypeInfo.Type) ?? context.TypeInfo.Type;
        if (schema is not JsonObject || schema.AsObject().Count == 0)
        {
            return type == typeof(TimeToLive) ? JsonNode.Parse("""{"type":["integer","string"],"description":"Milliseconds, or text such as 30s"}""")!
                : type == typeof(DateTimeOffset) ? JsonNode.Parse(context.TypeInfo.Type == type ? """{"type":"string","format":"date-time"}""" : """{"type":["string","null"],"format":"date-time"}""")!
                : type == typeof(Revision) ? JsonNode.Parse("""{"type":"integer","minimum":0}""")!
                : type == typeof(WantedPartitions) ? JsonNode.Parse("""{"type":["integer","string"],"description":"1 to 1024, or auto"}""")!
                : type == typeof(byte[]) ? JsonNode.Parse("""{"type":"string"}""")!
                : schema;
        }

        if (context.PropertyInfo is { } field)
        {
            FieldConstraints.Add(field, schema.AsObject());
        }

        return schema;
    }

    /// <summary>The exporter requires every constructor parameter, but a request may omit the nullable ones.</summary>
    private static JsonNode AllowOmissions(JsonTypeInfo type, JsonNode schema)
    {
        if (type.Kind == JsonTypeInfoKind.Object && schema["required"] is JsonArray required)
        {
            IEnumerable<JsonPropertyInfo> optional = type.Properties.Where(static field => !field.IsRequired && field.IsGetNullable);
            required.RemoveAll(name => optional.Any(field => field.Name == (string?)name));
            if (required.Count == 0)
            {
                schema.AsObject().Remove("required");
            }
        }

        return schema;
    }

    private static JsonNode Complete(JsonTypeInfo type, JsonNode schema)
    {
        if (type.Kind == JsonTypeInfoKind.Object && schema is JsonObject described)
        {
            described.Remove("additionalProperties");
            described["required"] = new JsonArray([.. type.Properties.Where(static property => property.Get is not null && !IsLeftOut(property)).Select(static property => JsonValue.Create(property.Name))]);
            foreach (JsonPropertyInfo field in type.Properties.Where(static field => IsLeftOut(field) || IsAlwaysSent(field)))
            {
                ExcludeNull(described["properties"]?[field.Name] as JsonObject);
            }
        }

        return schema;
    }

    /// <summary>The exporter refers to a repeated type by a path from its own root, which is not the root of the document.</summary>
    private static void InlineReferences(JsonNode root, JsonNode? node)
    {
        if (node is not JsonObject schema)
        {
            return;
        }

        if (schema["$ref"] is JsonValue path)
        {
            JsonNode target = ((string)path!).Split('/').Skip(1).Aggregate(root, static (parent, name) => parent[name]!);
            schema.Parent![schema.GetPropertyName()] = target.DeepClone();
            return;
        }

        foreach (JsonNode? child in schema.Select(static property => property.Value).ToArray())
        {
            InlineReferences(root, child);
        }
    }

    private static void ExcludeNull(JsonObject? schema)
    {
        (schema?["enum"] as JsonArray)?.RemoveAll(static value => value is null);
        if (schema?["type"] is JsonArray { Count: 2 } types && (string?)types[1] == "null")
        {
            schema["type"] = (string?)types[0];
        }
    }

    private static bool IsAlwaysSent(JsonPropertyInfo property) =>
        property.AttributeProvider?.IsDefined(typeof(AlwaysSentAttribute), inherit: true) == true;

    private static bool IsLeftOut(JsonPropertyInfo property) =>
        property.AttributeProvider?.GetCustomAttributes(typeof(JsonIgnoreAttribute), inherit: true) is [JsonIgnoreAttribute { Condition: not JsonIgnoreCondition.Never }];
}
