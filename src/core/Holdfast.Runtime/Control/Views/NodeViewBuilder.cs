using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Runtime.Control.Events;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Runtime.Control.Resizing;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Durability.Space;

namespace Holdfast.Runtime.Control.Views;

/// <summary>
/// Builds the node's view of its cluster: ten times a second while it has readers, and otherwise once a second, or when the feature
/// level or a leader changes.
/// </summary>
internal sealed class NodeViewBuilder(
    ClusterDescriber describer,
    Readiness readiness,
    LevelRaiser levels,
    NodeProblems problems,
    PlacementDriver placement,
    EventRecorder events,
    NodeTotals totals,
    ReplicaBudgets budgets,
    HostBindings host,
    ClusterClock wallClock,
    RaftClock clock)
{
    /// <summary>How long the view is kept fresh after it was read.</summary>
    private const long ReaderTimeoutMicros = 5_000_000;

    private long _hasReadersUntilMicros;

    private bool HasReaders => clock.Micros < _hasReadersUntilMicros;

    public void Refresh(ClusterViewSource view, bool isSecond)
    {
        if (view.TakeWasRead())
        {
            _hasReadersUntilMicros = clock.Micros + ReaderTimeoutMicros;
        }

        if (HasReaders || isSecond || view.Latest.FeatureLevel?.Active != levels.Active || describer.HasOtherLeaders(view.Latest))
        {
            view.Refresh();
        }
    }

    public ClusterView Build()
    {
        ClusterView view = describer.Describe(readiness.WaitingFor(), levels.Describe(), problems.FindAll());
        return view with
        {
            IsPartlyReady = view.WaitingFor is not null && view.Health != ClusterHealth.Unavailable && readiness.HasCaughtUp(),
            Placement = ResizeStatus.WithProgress(placement.Describe(HasReaders), view.Resize),
            Events = events.All,
            Backup = host.Backup is { IsStandby: false } own ? own : view.Backup,
            Standby = host.Standby is { } standby ? StandbyReports.Choose([standby, view.Standby]) : null,
            ClockSkewMs = wallClock.SkewMs,
            LeadershipsBegun = totals.ElectionsWon,
            ElectionsStarted = totals.ElectionsStarted,
            Timing = totals.Timing,
            ReplyLimit = budgets.ReplyLimit,
        };
    }
}
