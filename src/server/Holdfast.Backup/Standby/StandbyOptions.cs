using Holdfast.Api;
using Holdfast.Backup.Standby.Link;

namespace Holdfast.Backup.Standby;

/// <summary>What a <see cref="StandbyService"/> takes from its node.</summary>
public sealed record StandbyOptions
{
    /// <summary>The time.</summary>
    public required TimeProvider Clock { get; init; }

    /// <summary>Creates a link to another site.</summary>
    public required Func<SitePeer, ISiteLink> Connect { get; init; }

    /// <summary>How other sites reach this cluster, unless the operator has said otherwise.</summary>
    public required Func<SiteAddress> DescribeSelf { get; init; }

    /// <summary>The node's log.</summary>
    public required Action<BackupNotice> Log { get; init; }

    /// <summary>Receives the status several times a second in a standby, and null in a primary.</summary>
    public required Action<StandbyView?> Publish { get; init; }

    /// <summary>The directory for a full copy until it is complete.</summary>
    public string ScratchDirectory { get; init; } = Path.GetTempPath();
}

/// <summary>Makes a cluster a standby.</summary>
/// <param name="Primary">The primary.</param>
public sealed record FollowOptions(SitePeer Primary)
{
    /// <summary>How the primary reaches this cluster after a takeover; null for the addresses of its nodes.</summary>
    public IReadOnlyList<string>? SelfEndpoints { get; init; }

    /// <summary>Whether this cluster's data may be discarded.</summary>
    public bool Replaces { get; init; }

    /// <summary>Whether the primary's users replace this cluster's.</summary>
    public bool CopiesUsers { get; init; } = true;
}

/// <summary>The role of a cluster, and its status.</summary>
/// <param name="Standby">The status of a standby; null for a primary.</param>
public sealed record SiteStatus(StandbyView? Standby)
{
    /// <summary>Of a standby: the id of its primary.</summary>
    public string? PrimaryId { get; init; }

    /// <summary>Of a standby: whether the primary's users replace its own.</summary>
    public bool CopiesUsers { get; init; }

    /// <summary>Of a standby: whether its data is incomplete for the moment.</summary>
    public bool IsLoading { get; init; }

    /// <summary>Of a standby: a count that rises with each write of the primary that it applies.</summary>
    public long Writes { get; init; }

    /// <summary>Of a standby: this node's time, which can be compared with <see cref="StandbyView.DataUntil"/>.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>Of a primary: its last takeover.</summary>
    public SiteFork? TookOver { get; init; }

    /// <summary>Of a primary: the endpoints of the former one, while that may still accept writes.</summary>
    public string? Unnotified { get; init; }
}
