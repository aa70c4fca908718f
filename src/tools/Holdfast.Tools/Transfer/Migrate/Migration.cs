using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Api;
using Holdfast.Client;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Migrate;

/// <summary>How far a cluster has taken over from another server.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<MigrationState>))]
internal enum MigrationState
{
    /// <summary>A first copy is under way: the cluster has some of the keys.</summary>
    [JsonStringEnumMemberName("copying")]
    Copying,

    /// <summary>The cluster has what the other server had at the <see cref="Migration.Place"/>.</summary>
    [JsonStringEnumMemberName("following")]
    Following,

    /// <summary>The same, and the last changes are awaited, so that clients can switch.</summary>
    [JsonStringEnumMemberName("switching")]
    Switching,

    /// <summary>Clients write to the cluster: nothing is taken from the other server any more.</summary>
    [JsonStringEnumMemberName("switched")]
    Switched,
}

/// <summary>
/// What a cluster knows of its migration. It stands among the keys, so that it changes in one transaction with what was taken over, and
/// so that two followers don't get into each other's way.
/// </summary>
/// <param name="From">The other server's address, without a password.</param>
/// <param name="State">How far it is.</param>
/// <param name="Place">Where in the other server's changes it is, in that server's words; where to go on after a break.</param>
internal sealed record Migration(string From, MigrationState State, string Place)
{
    /// <summary>Counts the changes of the record, so that each differs from the one before.</summary>
    public long Step { get; init; }

    /// <summary>What the follower does, for people.</summary>
    public string? Note { get; init; }

    /// <summary>How much later keys expire than they should, in ms: while the cluster follows, the other server tells it what has expired.</summary>
    public long LaterMs { get; init; }

    /// <summary>When the place was stored, in ms since the Unix epoch.</summary>
    public long AppliedAtMs { get; init; }

    /// <summary>The keys that the cluster couldn't take, as <see cref="Redis.Replay.MissingKeys"/> writes them.</summary>
    public string? Missing { get; init; }

    /// <summary>Whether some of those keys did not fit into <see cref="Missing"/>.</summary>
    public bool HasMoreMissing { get; init; }

    /// <summary>A line for each of the first keys that no cluster can have, because of its name or database.</summary>
    public string? Unstorable { get; init; }

    /// <summary>Whether the copy from Redis has all JSON documents. Versions before 0.5.0 skipped some without a record.</summary>
    public bool HasAllDocuments { get; init; }

    /// <summary>The JSON module of the Redis.</summary>
    public DocumentModule Documents { get; init; }

    /// <summary>The cluster's count of evicted keys when the copy began; -1 once that count has changed.</summary>
    public long Evictions { get; init; }

    /// <summary>How many keys the copy has newer. A Redis may evict the hash that lists them, and this shows if it has.</summary>
    public int AheadKeys { get; init; }

    /// <summary>The names of commands that were left out, separated by blanks.</summary>
    public string? SkipReport { get; init; }

    /// <summary>Whether the switch made the Redis refuse writes.</summary>
    public bool IsFenced { get; init; }

    /// <summary>Whether the Redis also refuses them after a restart.</summary>
    public bool IsFenceSaved { get; init; }

    /// <summary>The <c>run_id</c> of the Redis at the switch. After a restart, it may have older data.</summary>
    public string? RunId { get; init; }

    /// <summary>In a mirror's record: the Redis's count of write commands when the mirror last lifted the fence.</summary>
    public long WritesAtLift { get; init; }

    /// <summary>In a mirror's record: whether other clients may have written to the Redis since the switch.</summary>
    public bool HasForeignWrites { get; init; }

    /// <summary>Whether the cluster took over without the last changes of the other server.</summary>
    public bool WasSourceLost { get; init; }

    /// <summary>In a mirror's record: the <see cref="Changes.Omissions.Text"/>.</summary>
    public string? Omitted { get; init; }

    /// <summary>Of a cluster that has taken over: the token of a watch that tells all changes since.</summary>
    public string? Since { get; init; }

    /// <summary>Whether clients may have written before <see cref="Since"/>, because the switch was interrupted.</summary>
    public bool IsSinceLate { get; init; }

    /// <summary>The <see cref="Primitives.SlotLayout"/> at <see cref="Since"/>; null if no slot had moved.</summary>
    public byte[]? SinceLayout { get; init; }

    /// <summary>The key that holds it, in the first database.</summary>
    public static byte[] Key { get; } = [.. KeptKeys.Migration];

    /// <summary>The key by which somebody asks the follower to let clients switch.</summary>
    public static byte[] SwitchKey { get; } = [.. KeptKeys.Migration, .. ":switch"u8];

    /// <summary>The key of a server that a cluster mirrors to, which says how far that is.</summary>
    public static byte[] MirrorKey { get; } = [.. KeptKeys.Mirror];

    /// <summary>Beside such a key stands one with the keys that the copy has newer.</summary>
    public static ReadOnlySpan<byte> AheadSuffix => ":ahead"u8;

    /// <summary>The keys that are about migrations themselves, and so belong to one server alone.</summary>
    public static IReadOnlyList<byte[]> OwnKeys { get; } = [Key, [.. Key, .. AheadSuffix], SwitchKey, MirrorKey, [.. MirrorKey, .. AheadSuffix]];

    /// <summary>Whether a key is one of those.</summary>
    public static bool IsOwn(ReadOnlySpan<byte> key)
    {
        foreach (byte[] own in OwnKeys)
        {
            if (key.SequenceEqual(own))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The record of a cluster; null if it has none.</summary>
    public static async Task<Migration?> ReadAsync(IHoldfastClient cluster, CancellationToken cancellationToken) =>
        await cluster.GetAsync(Key, cancellationToken: cancellationToken) is { } stored ? Parse(stored.Value) : null;

    /// <exception cref="TransferException">It is none.</exception>
    public static Migration Parse(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, MigrationJson.Default.Migration) ?? throw new JsonException("it is null");
        }
        catch (JsonException wrong)
        {
            throw new TransferException(
                $"the key holdfast:migration does not hold a valid migration record ({wrong.Message}); if no migration is running, "
                + $"delete it");
        }
    }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, MigrationJson.Default.Migration);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(Migration))]
internal sealed partial class MigrationJson : JsonSerializerContext;
