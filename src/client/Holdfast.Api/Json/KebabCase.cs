using System.Text.Json;
using System.Text.Json.Serialization;

namespace Holdfast.Api;

/// <summary>Writes a state by its name in kebab-case, such as <c>no-leader</c>.</summary>
public sealed class KebabCase<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.KebabCaseLower)
    where T : struct, Enum;
