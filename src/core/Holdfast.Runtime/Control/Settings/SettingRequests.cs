using System.Text;
using Google.Protobuf;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Peers;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Settings;

/// <summary>
/// Changes of the shared settings. The reply waits until all nodes that are up have the change, so a client that enables
/// notifications at one node can subscribe at another.
/// </summary>
internal sealed class SettingRequests(NodeId self, SystemRecords records, ISystemGroup group, PeerTable peers, RaftClock clock)
    : SystemRequestQueue(self, group, clock)
{
    private const long SpreadTimeoutMicros = 2_000_000;

    /// <inheritdoc/>
    protected override SiteRole Site => records.Settings.Site;

    /// <summary>The sites may have different machines.</summary>
    protected override bool IsCopied(Change change) => Read(change).Name != SharedSettings.MaxMemory;

    /// <inheritdoc/>
    protected override Progress Check(Change change)
    {
        SharedSettings current = records.Settings;
        if (change.CommittedMicros is null)
        {
            (string name, string value) = Read(change);
            bool isStored = RoleOf(change) is { } role
                ? role.Version == Site.Version && role.Details.Span.SequenceEqual(Site.Details.Span)
                : current.Values.GetValueOrDefault(name, SharedSettings.Unset) == value;
            if (!IsSuperseded(change) || !isStored)
            {
                return Progress.Pending;
            }

            change.CommittedMicros = NowMicros;
        }

        ulong version = change.Proposed!.Settings.Version;
        long untilMicros = Math.Min(change.CommittedMicros.Value + SpreadTimeoutMicros, change.Request.DeadlineMicros);
        bool isSpread = peers.All.All(peer => !peers.IsUp(peer) || peer.Report?.SettingVersion >= version);
        return isSpread || NowMicros >= untilMicros ? Succeed(change, version) : Progress.Committed;
    }

    /// <inheritdoc/>
    protected override bool IsSuperseded(Change change) => change.Proposed?.Settings.Version <= records.Settings.Version;

    /// <inheritdoc/>
    protected override (SystemCommand? Command, Fault? Fault) Plan(Change change)
    {
        if (RoleOf(change) is { } role)
        {
            return FeatureLevel < FeatureLevels.Standby ? (null, BadRequest("a standby needs Holdfast 0.5 or later on all nodes"))
                : role.Version != Site.Version + 1
                    ? (null, new Fault(FaultCode.ConditionFailed, Outcome.NotApplied, "the role of the cluster has just changed; retry"))
                : (ToCommand(records.Settings with { Version = records.Settings.Version + 1, Site = role }), null);
        }

        (string name, string value) = Read(change);
        if (SharedSettings.LevelOf(name, value) is not { } level)
        {
            return (null, BadRequest("either this is not a cluster-wide setting, or the value is invalid"));
        }

        if (FeatureLevel < level)
        {
            return (null, BadRequest("this setting can't be stored until all nodes run a version that supports it"));
        }

        return (ToCommand(records.Settings.With(name, value)), null);
    }

    private static SystemCommand ToCommand(SharedSettings next)
    {
        var state = new SettingState { Version = next.Version };
        state.Settings.Add(next.Values.Select(static setting => new SettingRecord { Name = setting.Key, Value = setting.Value }));
        state.Site = next.Site is not { Version: > 0 } site ? null : new SiteRecord
        {
            Version = site.Version,
            IsStandby = site.IsStandby,
            CopiesUsers = site.CopiesUsers,
            Details = ByteString.CopyFrom(site.Details.Span),
        };
        return new SystemCommand { Settings = state };
    }

    private static SiteRole? RoleOf(Change change) =>
        change.Request.Decode() is { Writer: not 0 } request && Read(change).Name == SiteRole.SettingName ? SiteRole.Of(request) : null;

    private static (string Name, string Value) Read(Change change)
    {
        Request request = change.Request.Decode();
        return (Encoding.UTF8.GetString(request.Key), Encoding.UTF8.GetString(request.Value));
    }
}
