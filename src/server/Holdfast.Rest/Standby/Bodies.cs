using System.Text.Json.Serialization;
using Holdfast.Api;

namespace Holdfast.Rest.Standby;

/// <summary>The body of <c>PUT /v1/standby</c>.</summary>
/// <param name="Primary">Endpoints of the primary.</param>
/// <param name="User">The user of the link.</param>
/// <param name="Secret">Its secret.</param>
/// <param name="Tls">Whether the link uses TLS. By default it does, unless all endpoints are on this machine.</param>
/// <param name="Ca">The authorities of the primary's certificates, in PEM. The default is this node's, or else the system's.</param>
/// <param name="Self">The endpoints at which the primary reaches this cluster. The default is the addresses of its nodes.</param>
/// <param name="Replace">Whether this cluster's data may be discarded.</param>
/// <param name="Users">Whether the primary's users replace this cluster's, which is the default.</param>
public sealed record FollowBody(
    IReadOnlyList<string>? Primary, string? User, string? Secret, bool? Tls, string? Ca, IReadOnlyList<string>? Self, bool? Replace,
    bool? Users);

/// <summary>The body of <c>POST /v1/standby/promote</c>.</summary>
/// <param name="Detach">Whether the former primary is left alone, instead of becoming a standby.</param>
/// <param name="AcceptIncomplete">Whether to promote even in the middle of a full copy.</param>
public sealed record PromoteBody(bool? Detach, bool? AcceptIncomplete);

/// <summary>The role of a cluster, as <see cref="Backup.Standby.SiteStatus"/> describes it.</summary>
public sealed record SiteBody(
    string Role,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] StandbyView? Standby,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? PrimaryId,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] bool? Loading,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? Writes,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] TakeoverBody? TookOver,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Unnotified)
{
    /// <summary>Whether a standby copies the users, or a primary did before it took over. A migration doesn't.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Users { get; init; }

    /// <summary>Of a standby: the node's time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Time { get; init; }
}

/// <summary>The last takeover of a primary.</summary>
/// <param name="Time">When it took over.</param>
/// <param name="From">The id of the cluster that it had followed.</param>
/// <param name="Lossless">Whether it had all writes of that cluster.</param>
/// <param name="DataUntil">It had at least those from before this time; null if it had no complete copy.</param>
public sealed record TakeoverBody(DateTimeOffset Time, string? From, bool Lossless, DateTimeOffset? DataUntil);
