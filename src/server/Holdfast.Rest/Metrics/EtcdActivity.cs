namespace Holdfast.Rest.Metrics;

/// <summary>What the etcd clients of a process do.</summary>
/// <param name="Methods">The calls of each method, and how many of them failed.</param>
/// <param name="WatchStreams">The open watch streams.</param>
/// <param name="Watchers">The watchers in them.</param>
/// <param name="LaggingWatchers">The watchers that read the history.</param>
/// <param name="BacklogBytes">The memory of the events that are not written yet.</param>
/// <param name="EventsSent">The events sent so far.</param>
public sealed record EtcdActivity(
    IReadOnlyList<(string Name, long Calls, long Failures)> Methods,
    int WatchStreams,
    int Watchers,
    int LaggingWatchers,
    long BacklogBytes,
    long EventsSent)
{
    internal void WriteTo(MetricsList text)
    {
        text.Begin("holdfast_etcd_calls_total", "counter", "Number of calls to the etcd API, over gRPC and the JSON gateway.");
        foreach ((string name, long calls, _) in Methods)
        {
            text.Add(calls, ("method", name));
        }

        text.Begin("holdfast_etcd_failed_calls_total", "counter", "Number of calls to the etcd API that ended with an error.");
        foreach ((string name, _, long failures) in Methods)
        {
            text.Add(failures, ("method", name));
        }

        text.Gauge("holdfast_etcd_watch_streams", "Number of open etcd watch streams.", WatchStreams);
        text.Gauge("holdfast_etcd_watchers", "Number of etcd watchers.", Watchers);
        text.Gauge("holdfast_etcd_lagging_watchers", "Number of etcd watchers that are catching up from the history.", LaggingWatchers);
        text.Gauge("holdfast_etcd_watch_backlog_bytes", "Memory used by events that etcd watchers have not read yet.", BacklogBytes);
        text.Counter("holdfast_etcd_watch_events_total", "Number of events sent to etcd watchers.", EventsSent);
    }
}
