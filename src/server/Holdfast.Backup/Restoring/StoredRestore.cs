using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Api;

namespace Holdfast.Backup.Restoring;

/// <summary>The state for resuming a restore, which is stored in <see cref="UnfinishedRestore.Details"/>.</summary>
/// <param name="Options">Its options, with the cluster and the time or point that it chose.</param>
/// <param name="UndoPoint">The restore point from before its first attempt.</param>
/// <param name="UndoProblem">Why that point could not be saved.</param>
internal sealed record StoredRestore(RestoreOptions Options, string? UndoPoint, string? UndoProblem)
{
    /// <summary>Reads the details of a restore.</summary>
    public static StoredRestore Of(UnfinishedRestore restore) =>
        JsonSerializer.Deserialize(restore.Details, StoredRestoreJson.Default.StoredRestore)!;

    /// <summary>Serializes the details.</summary>
    public string Write() => JsonSerializer.Serialize(this, StoredRestoreJson.Default.StoredRestore);
}

/// <summary>The JSON format of <see cref="StoredRestore"/>. Later versions read it, so its properties keep their names.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(StoredRestore))]
internal sealed partial class StoredRestoreJson : JsonSerializerContext;

/// <summary>Reading the backup failed after a restore had started to change the cluster.</summary>
public sealed class IncompleteRestoreException(string message, Exception cause) : Exception(message, cause);
