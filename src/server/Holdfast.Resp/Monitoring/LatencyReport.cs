using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.Monitoring;

/// <summary>What LATENCY DOCTOR says: which commands took long, where their time went, and what helps.</summary>
internal static class LatencyReport
{
    private static readonly (string Stage, string Advice)[] Cures =
    [
        ("disk", "This node's disk is slow to sync. Check what else is using it, or move the data to a faster disk."),
        ("log", "Writes were queued for the write-ahead log: either an earlier sync was slow, or the write rate is too high for the disk."),
        ("majority", "Writes waited for other nodes to store them. Compare the nodes' disks in 'holdfast status', "
            + "and check the network between the nodes."),
        ("other-node", "Another node served these requests. Run 'holdfast slow' to see where that node spent the time."),
        ("queued", "Requests waited for a leader, for free capacity or for a locked key. "
            + "'holdfast status' lists the partitions that have problems."),
        ("steps", "A batch whose keys are in several partitions needs three sequential writes. If you give the keys the same hash tag, "
            + "they are in one partition, and the batch needs only one write."),
    ];

    /// <summary>The report.</summary>
    public static string Of(RespServer server)
    {
        (string Name, LatencySample[] Samples, long Highest)[] events = server.Latency.Find();
        if (server.Latency.ThresholdMs == 0 && events.Length == 0)
        {
            return "Latency monitoring is off. CONFIG SET latency-monitor-threshold <milliseconds> turns it on.\n";
        }

        var text = new StringBuilder();
        if (events.Length == 0)
        {
            return "No command has exceeded the threshold since monitoring was turned on.\n";
        }

        foreach ((string name, LatencySample[] samples, long highest) in events)
        {
            text.Append(CultureInfo.InvariantCulture,
                $"{name}: {Plural.Of(samples.Length, "latency spike")} "
                + $"(average {samples.Average(static sample => sample.Ms):0} ms, maximum {highest} ms).\n");
        }

        SlowRequest[] slow = server.Slow.ToArray();
        long whole = Math.Max(1, slow.Sum(static request => request.Micros));
        foreach ((string stage, long micros) in slow.SelectMany(static request => request.Stages).GroupBy(static stage => stage.Name)
            .Select(static stages => (stages.Key, stages.Sum(static stage => stage.Micros))).OrderByDescending(static stage => stage.Item2).Take(3))
        {
            string advice = Array.Find(Cures, cure => cure.Stage == stage).Advice;
            text.Append(CultureInfo.InvariantCulture,
                $"Recent slow requests ({slow.Length}) spent {100 * micros / whole} % of their time in the stage '{stage}'. {advice}\n");
        }

        return text.ToString();
    }
}
