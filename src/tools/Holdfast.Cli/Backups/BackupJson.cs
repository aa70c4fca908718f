using System.Text.Json.Serialization;
using Holdfast.Rest.Backups;

namespace Holdfast.Cli.Backups;

/// <summary>A line of a backup or restore, if it reports a failure.</summary>
internal sealed record FailureLine(WorkFailure? Error);

/// <summary>Why long work ended, as in a problem document.</summary>
internal sealed record WorkFailure(string Code, string Detail, string? Outcome);

/// <summary>Backups in the words of the HTTP API.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(BackupsBody))]
[JsonSerializable(typeof(BackupBody))]
[JsonSerializable(typeof(RestoreBody))]
[JsonSerializable(typeof(RestoredBody))]
[JsonSerializable(typeof(ProgressBody))]
[JsonSerializable(typeof(FailureLine))]
internal sealed partial class BackupJson : JsonSerializerContext;
