using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Api;
using Holdfast.Backup.Standby.Link;

namespace Holdfast.Backup.Standby.State;

/// <summary>How a standby becomes a primary. The names are stored: never change or reuse one.</summary>
internal enum TakeoverKind
{
    /// <summary>The primary has yielded, and has sent its last changes.</summary>
    Planned,

    /// <summary>The primary may have further writes, and is notified as soon as it can be reached.</summary>
    Forced,

    /// <summary>The same, but both clusters then go their own ways.</summary>
    Detached,
}

/// <summary>A takeover that has been decided.</summary>
/// <param name="Kind">How it happens.</param>
/// <param name="Epoch">Its number.</param>
/// <param name="AcceptsIncomplete">Whether it happens even in the middle of a full copy.</param>
internal sealed record TakeoverPlan(TakeoverKind Kind, ulong Epoch, bool AcceptsIncomplete = false);

/// <summary>The role that a cluster is meant to have. The system group stores it, and its leader carries it out.</summary>
internal sealed record SiteRecord
{
    /// <inheritdoc cref="SiteRole.Version"/>
    [JsonIgnore]
    public ulong Version { get; init; }

    /// <inheritdoc cref="SiteRole.IsStandby"/>
    public bool IsStandby { get; init; }

    /// <inheritdoc cref="SiteRole.CopiesUsers"/>
    public bool CopiesUsers { get; init; }

    /// <summary>The number of the last takeover that it knows of.</summary>
    public ulong Epoch { get; init; }

    /// <summary>Of a standby: its primary. Of a primary: the former one, until that has yielded.</summary>
    public SitePeer? Peer { get; init; }

    /// <summary>The id of that cluster. Another cluster at its address is never followed.</summary>
    public string? PeerId { get; init; }

    /// <summary>A revision that the peer had.</summary>
    public ulong PeerRevision { get; init; }

    /// <summary>How the peer reaches this cluster; null for the addresses of its nodes.</summary>
    public SiteAddress? Self { get; init; }

    /// <summary>Whether its data is still to be replaced by a full copy.</summary>
    public bool Replaces { get; init; }

    /// <summary>Whether it has stopped its writes for a switchover, and has not received changes since.</summary>
    public bool HasYielded { get; init; }

    /// <summary>The takeover in progress.</summary>
    public TakeoverPlan? Takeover { get; init; }

    public static SiteRecord Of(SiteRole role) => role.Version == 0
        ? new SiteRecord()
        : JsonSerializer.Deserialize(role.Details.Span, StateJson.Default.SiteRecord)! with { Version = role.Version };

    /// <summary>The role that follows this one's <see cref="Version"/>.</summary>
    public SiteRole ToNextRole() =>
        new(Version + 1, IsStandby, CopiesUsers, JsonSerializer.SerializeToUtf8Bytes(this, StateJson.Default.SiteRecord));
}

/// <summary>What a cluster's data is a copy of. The partitions store it, in the same transaction as the data.</summary>
internal sealed record SitePosition
{
    /// <summary>The <see cref="SiteRecord.Version"/> that its writer acted on.</summary>
    public ulong SiteVersion { get; init; }

    /// <summary>The term in which its writer led the system group.</summary>
    public ulong Term { get; init; }

    /// <summary>The id of the cluster that all data came from; null if the data is this cluster's own.</summary>
    public string? Source { get; init; }

    /// <summary>The positions in that cluster; null until a full copy is complete. While loading, it has later changes too.</summary>
    public IReadOnlyList<ulong>? Positions { get; init; }

    /// <summary>The source's <see cref="SiteInfo.Epoch"/>.</summary>
    public ulong Epoch { get; init; }

    /// <summary>The source's <see cref="SiteInfo.Recoveries"/>.</summary>
    public ulong? Recoveries { get; init; }

    /// <summary>The source's definitions at those positions.</summary>
    public DefinitionDigests? Definitions { get; init; }

    /// <inheritdoc cref="StandbyView.DataUntil"/>
    public DateTimeOffset? DataUntil { get; init; }

    /// <summary>The number of changes applied, apart from expiries.</summary>
    public long Writes { get; init; }

    /// <summary>The cluster's last takeover.</summary>
    public SiteFork? Fork { get; init; }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(KebabCase<TakeoverKind>)])]
[JsonSerializable(typeof(SiteRecord))]
[JsonSerializable(typeof(SitePosition))]
internal sealed partial class StateJson : JsonSerializerContext;
