using Holdfast.Api;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Views;

/// <summary>The status of a standby, as its nodes report it to each other.</summary>
internal static class StandbyReports
{
    /// <summary>Well above the lag of a standby that keeps up, and below the time for which the primary keeps its changes.</summary>
    private const long MaxLagMs = 30_000;

    private const long MaxSkewMs = 1_000;

    public static StandbyReport? Write(StandbyView? standby) => standby is null ? null : new StandbyReport
    {
        State = (uint)standby.State,
        Primary = standby.Primary,
        DataUntilMs = standby.DataUntil?.ToUnixTimeMilliseconds() ?? 0,
        LagMs = standby.LagMs ?? 0,
        Problem = standby.Problem ?? "",
        ClockSkewMs = standby.ClockSkewMs,
    };

    public static StandbyView? Find(IEnumerable<NodeReport?> reports) =>
        Choose(reports.Select(static report => report?.Standby).OfType<StandbyReport>().Select(Read));

    /// <summary>The status of the node that follows the primary. The others know only that the cluster is a standby.</summary>
    public static StandbyView? Choose(IEnumerable<StandbyView?> views) =>
        views.OfType<StandbyView>().MaxBy(static view => (view.State != StandbyState.Connecting, view.DataUntil));

    public static NodeProblem? ProblemOf(StandbyView? standby) => standby switch
    {
        { State: StandbyState.Diverged } => new NodeProblem
        {
            Code = "standby-diverged",
            What = $"the standby does not follow {standby.Primary}: {standby.Problem}",
            Remedy = "save what you need with 'holdfast migrate compare' and 'holdfast export', "
                + "then discard this cluster's data with 'holdfast standby follow --replace'",
        },
        { Problem: { } cause } => new NodeProblem
        {
            Code = "standby-failing",
            What = $"the standby gets no changes from its primary: {cause}",
            Remedy = "fix the cause, and it resumes automatically; if the primary is lost, run 'holdfast standby promote'",
        },
        { LagMs: > MaxLagMs } => new NodeProblem
        {
            Code = "standby-behind",
            What = $"the standby is more than {MaxLagMs / 1_000} seconds behind {standby.Primary}",
            Remedy = "wait while it catches up; if the lag keeps growing, give the link more bandwidth or the standby faster machines",
        },
        { ClockSkewMs: > MaxSkewMs or < -MaxSkewMs } => new NodeProblem
        {
            Code = "standby-clock-skew",
            What = $"the clocks of the standby and of {standby.Primary} differ by more than a second, so keys would expire "
                + $"{(standby.ClockSkewMs > 0 ? "early" : "late")} after a takeover",
            Remedy = "synchronize the clocks of both sites with NTP",
        },
        _ => null,
    };

    private static StandbyView Read(StandbyReport report) => new((StandbyState)report.State, report.Primary)
    {
        DataUntil = report.DataUntilMs > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(report.DataUntilMs) : null,
        LagMs = report.DataUntilMs > 0 ? report.LagMs : null,
        Problem = report.Problem.Length > 0 ? report.Problem : null,
        ClockSkewMs = report.ClockSkewMs,
    };
}
