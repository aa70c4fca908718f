using System.Text.Json;
using Holdfast.Api;

namespace Holdfast.Rest.Metrics;

/// <summary>The state and the lag of a standby cluster.</summary>
internal static class StandbyMetrics
{
    /// <summary>Writes the metrics. <paramref name="standby"/> is null on a primary.</summary>
    public static void Write(MetricsList list, StandbyView? standby)
    {
        list.Gauge("holdfast_standby", "1 if the cluster is a standby. 0 on a primary, and while no node reports a standby's state.",
            standby is null ? 0 : 1);
        if (standby is null)
        {
            return;
        }

        list.Begin("holdfast_standby_state", "gauge",
            "1 for the standby's current state: connecting, copying, following, failing, diverged or taking-over.");
        foreach (StandbyState state in Enum.GetValues<StandbyState>())
        {
            list.Add(state == standby.State ? 1 : 0, ("state", JsonNamingPolicy.KebabCaseLower.ConvertName(state.ToString())));
        }

        if (standby.LagMs is { } lag)
        {
            list.Gauge("holdfast_standby_lag_seconds",
                "The standby has all writes that its primary acknowledged up to this long ago. Absent until it has a complete copy.",
                lag / 1e3);
        }
    }
}
