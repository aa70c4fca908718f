using System.Text.Json.Serialization;

namespace Holdfast.Transfer.Migrate.Checking;

/// <summary>What a check found.</summary>
internal sealed record CheckReport
{
    /// <summary>The old server's address, without a password.</summary>
    public required string Server { get; init; }

    /// <summary>What runs there.</summary>
    public required string Version { get; init; }

    /// <summary>For how many seconds it has counted commands.</summary>
    public required long UptimeSeconds { get; init; }

    /// <summary>The memory that it uses.</summary>
    public required long MemoryBytes { get; init; }

    /// <summary>How many keys it has.</summary>
    public required long Keys { get; init; }

    /// <summary>How many of them were looked at.</summary>
    public required long SampledKeys { get; init; }

    /// <summary>What matters, the worst first.</summary>
    public required IReadOnlyList<Finding> Findings { get; init; }

    /// <summary>The commands that were given, the most frequent first.</summary>
    public required IReadOnlyList<CommandUse> Commands { get; init; }

    /// <summary>How the keys are named.</summary>
    public required IReadOnlyList<KeyPattern> Patterns { get; init; }

    /// <summary>Whether Holdfast has all that programs use there.</summary>
    public bool Complete => !Findings.Any(finding => finding.Kind is FindingKind.Missing or FindingKind.Unseen);
}

/// <summary>A report in the manner of the HTTP API.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(CheckReport))]
internal sealed partial class CheckJson : JsonSerializerContext;
