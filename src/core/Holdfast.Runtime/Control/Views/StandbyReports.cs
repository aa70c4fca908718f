using Holdfast.Api;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Views;

/// <summary>The status of a standby, as the node that follows the primary reports it to the others.</summary>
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
        reports.Select(static report => report?.Standby).OfType<StandbyReport>().MaxBy(static one => one.DataUntilMs) is not { } found
            ? null
            : new StandbyView((StandbyState)found.State, found.Primary)
            {
                DataUntil = found.DataUntilMs > 0 ? DateTimeOffset.FromUnixTimeMilliseconds(found.DataUntilMs) : null,
                LagMs = found.DataUntilMs > 0 ? found.LagMs : null,
                Problem = found.Problem.Length > 0 ? found.Problem : null,
                ClockSkewMs = found.ClockSkewMs,
            };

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
            What = $"the standby gets no changes from {standby.Primary}: {cause}",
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
}
