using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Holdfast.Rest.KeyValue;
using Holdfast.Rest.Users;

namespace Holdfast.Cli.Users;

/// <summary>JSON for replies and for printed output.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(UsersBody))]
[JsonSerializable(typeof(MadeUserBody))]
[JsonSerializable(typeof(MadeSecretBody))]
[JsonSerializable(typeof(ClearBody))]
[JsonSerializable(typeof(EndedSessionsBody))]
internal sealed partial class UserAnswerJson : JsonSerializerContext
{
    /// <summary>Serializes users for <c>--json</c>, without escaping the characters of rules that only HTML needs escaped.</summary>
    public static string Print<T>(T value) => JsonSerializer.Serialize(value, PrintOptions.GetTypeInfo<T>());

    private static JsonSerializerOptions PrintOptions => field ??= new(Default.Options)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        TypeInfoResolver = Default.WithAddedModifier(OmitRole),
    };

    // The command line shows a user's rules, and not the role and prefixes that the server derives from them.
    private static void OmitRole(JsonTypeInfo type)
    {
        if (type.Type == typeof(UserBody))
        {
            foreach (JsonPropertyInfo property in type.Properties.Where(static property => property.Name is "role" or "prefixes"))
            {
                property.ShouldSerialize = static (_, _) => false;
            }
        }
    }
}

/// <summary>JSON for requests. Null fields are omitted.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(UserChangeBody))]
[JsonSerializable(typeof(NewUserBody))]
[JsonSerializable(typeof(NewSecretBody))]
internal sealed partial class UserRequestJson : JsonSerializerContext;
