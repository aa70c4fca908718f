using System.Text.Json.Serialization;

namespace Holdfast.Transfer.Migrate.Comparing;

/// <summary>In what a key differs.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<DifferenceKind>))]
internal enum DifferenceKind
{
    /// <summary>The old server alone has it.</summary>
    [JsonStringEnumMemberName("missing-here")]
    MissingHere,

    /// <summary>The cluster alone has it.</summary>
    [JsonStringEnumMemberName("missing-there")]
    MissingThere,

    /// <summary>It holds something of another type.</summary>
    [JsonStringEnumMemberName("type")]
    Type,

    /// <summary>It holds something else.</summary>
    [JsonStringEnumMemberName("value")]
    Value,

    /// <summary>It expires at another time.</summary>
    [JsonStringEnumMemberName("deadline")]
    Deadline,

    /// <summary>One of them didn't show it.</summary>
    [JsonStringEnumMemberName("unseen")]
    Unseen,
}

/// <summary>A key that the old server and the cluster don't have alike.</summary>
/// <param name="Database">The number of its database.</param>
/// <param name="Key">The key.</param>
/// <param name="Kind">In what it differs.</param>
/// <param name="How">How, for a person.</param>
/// <param name="There">A number for what the old server had. Another one at the next look tells that somebody writes the key.</param>
internal sealed record Difference(int Database, byte[] Key, DifferenceKind Kind, string How, int There = 0);
