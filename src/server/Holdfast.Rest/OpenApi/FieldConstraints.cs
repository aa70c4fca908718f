using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Access;
using Holdfast.Primitives;
using Holdfast.Rest.Backups;
using Holdfast.Rest.Cluster;
using Holdfast.Rest.Sessions;
using Holdfast.Rest.Users;

namespace Holdfast.Rest.OpenApi;

/// <summary>Adds to a field's schema the constraints that its C# type can't express.</summary>
internal static class FieldConstraints
{
    /// <summary>Constrains the schema of a field, if anything more is known about it.</summary>
    public static void Add(JsonPropertyInfo field, JsonObject schema)
    {
        Type owner = field.DeclaringType;
        if (field.Name == "role" && (owner == typeof(UserBody) || owner.IsAssignableTo(typeof(UserChangeBody))))
        {
            schema["enum"] = ArrayOf([.. Roles.Names.Order(StringComparer.Ordinal), null]);
        }
        else if (field.Name == "may" && owner == typeof(SessionBody))
        {
            schema["items"]!["enum"] = ArrayOf(SessionRights.Names);
        }
        else if (field.Name == "slots" && owner == typeof(PartitionBody))
        {
            schema["minItems"] = 2;
            schema["maxItems"] = 2;
        }
        else if (field.Name == "at" && owner == typeof(RestoreBody))
        {
            schema["description"] = $"Either {RestoreTime.Forms}";
        }
        else if (field.Name == "database" && owner == typeof(RestoreBody))
        {
            schema["minimum"] = 0;
            schema["maximum"] = KeyDatabase.Count - 1;
        }
    }

    private static JsonArray ArrayOf(IEnumerable<string?> values) => new([.. values.Select(static value => JsonValue.Create(value))]);
}
