using System.Text.Json.Serialization;

namespace Holdfast.Transfer.Migrate.Checking;

/// <summary>What something means for a move. The worst comes first.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<FindingKind>))]
internal enum FindingKind
{
    /// <summary>Programs use it, and Holdfast lacks it.</summary>
    [JsonStringEnumMemberName("missing")]
    Missing,

    /// <summary>The old server didn't show it, so that nobody can say.</summary>
    [JsonStringEnumMemberName("unseen")]
    Unseen,

    /// <summary>It is there and does something else.</summary>
    [JsonStringEnumMemberName("differs")]
    Differs,

    /// <summary>It is as it was.</summary>
    [JsonStringEnumMemberName("fine")]
    Fine,
}

/// <summary>Something that was found out about the old server.</summary>
/// <param name="Kind">What it means.</param>
/// <param name="What">What was found, in some words.</param>
/// <param name="Why">What follows from it.</param>
internal sealed record Finding(FindingKind Kind, string What, string Why);

/// <summary>A command that programs gave the old server.</summary>
/// <param name="Name">Its name, in capitals.</param>
/// <param name="Calls">How often.</param>
/// <param name="Offered">Whether Holdfast has it.</param>
/// <param name="Limits">What it doesn't do here; empty when no program will notice.</param>
/// <param name="ForOperators">Whether operators and other servers give it, and no programs.</param>
internal sealed record CommandUse(string Name, long Calls, bool Offered, string Limits, bool ForOperators);
