using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Api;

namespace Holdfast.Backup.Restoring;

/// <summary>What is needed to resume a restore: the content of <see cref="UnfinishedRestore.Details"/>.</summary>
/// <param name="Options">Its options, with the cluster and the time or point that it chose.</param>
/// <param name="UndoPoint">The restore point from before its first attempt.</param>
/// <param name="UndoProblem">Why there is none.</param>
internal sealed record StoredRestore(RestoreOptions Options, string? UndoPoint, string? UndoProblem)
{
    /// <summary>Reads the details of a restore.</summary>
    public static StoredRestore Of(UnfinishedRestore restore) =>
        JsonSerializer.Deserialize(restore.Details, StoredRestoreJson.Default.StoredRestore)!;

    /// <summary>The details as text.</summary>
    public string Write() => JsonSerializer.Serialize(this, StoredRestoreJson.Default.StoredRestore);
}

/// <summary>How a <see cref="StoredRestore"/> is written. Later versions read it, so its properties keep their names.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(StoredRestore))]
internal sealed partial class StoredRestoreJson : JsonSerializerContext;

/// <summary>The backups failed after a restore had started to change the cluster.</summary>
public sealed class IncompleteRestoreException(string message, Exception cause) : Exception(message, cause);
