using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Resp.Monitoring;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Commands;

/// <summary>LATENCY.</summary>
internal static class LatencyCommands
{
    /// <summary>LATENCY LATEST: of each event its last second, how long it took then, and the longest ever.</summary>
    public static void Latest(RespSession session, in RespCommand command)
    {
        (string Name, LatencySample[] Samples, long Highest)[] events = session.Server.Latency.Find();
        session.Writer.Array(events.Length);
        foreach ((string name, LatencySample[] samples, long highest) in events)
        {
            session.Writer.Array(4);
            session.Writer.Bulk(name);
            session.Writer.Integer(samples[^1].UnixSeconds);
            session.Writer.Integer(samples[^1].Ms);
            session.Writer.Integer(highest);
        }
    }

    /// <summary>LATENCY HISTORY event: its seconds, the oldest first.</summary>
    public static void History(RespSession session, in RespCommand command)
    {
        LatencySample[] samples = Find(session.Server, command).Samples ?? [];
        session.Writer.Array(samples.Length);
        foreach (LatencySample sample in samples)
        {
            session.Writer.Array(2);
            session.Writer.Integer(sample.UnixSeconds);
            session.Writer.Integer(sample.Ms);
        }
    }

    /// <summary>LATENCY GRAPH event.</summary>
    public static void Graph(RespSession session, in RespCommand command)
    {
        (string? name, LatencySample[]? samples, long highest) = Find(session.Server, command);
        if (samples is null)
        {
            session.Writer.Error([.. "ERR No samples available for event '"u8, .. command[2], .. "'"u8]);
            return;
        }

        session.Writer.Text(LatencyGraph.Draw(name!, samples, highest, session.Server.Clock.UnixTimeMicroseconds / 1_000_000));
    }

    /// <summary>LATENCY RESET [event ...]: how many events there were.</summary>
    public static void Reset(RespSession session, in RespCommand command)
    {
        List<string> names = [];
        for (int i = 2; i < command.Count; i++)
        {
            names.Add(Encoding.Latin1.GetString(command[i]));
        }

        session.Writer.Integer(session.Server.Latency.Reset(names));
    }

    /// <summary>LATENCY DOCTOR.</summary>
    public static void Doctor(RespSession session, in RespCommand command) => session.Writer.Text(LatencyReport.Of(session.Server));

    /// <summary>LATENCY HISTOGRAM [command ...]: of each command, how many took at most so many µs.</summary>
    public static void Histogram(RespSession session, in RespCommand command)
    {
        HashSet<string> names = new(StringComparer.OrdinalIgnoreCase);
        for (int i = 2; i < command.Count; i++)
        {
            names.Add(Encoding.Latin1.GetString(command[i]));
        }

        List<(CommandSpec Spec, LatencyCounts Latencies)> timed = [];
        foreach (CommandSpec spec in CommandTable.Rows)
        {
            if (session.Server.Statistics.Latencies(spec) is { } latencies && (names.Count == 0 || names.Contains(spec.FullName) || names.Contains(spec.FullName.Split('|')[0])))
            {
                timed.Add((spec, latencies));
            }
        }

        session.Writer.Map(timed.Count);
        foreach ((CommandSpec spec, LatencyCounts latencies) in timed)
        {
            session.Writer.Bulk(spec.FullName);
            Write(session.Writer, latencies);
        }
    }

    private static void Write(RespWriter writer, LatencyCounts latencies)
    {
        // As in Redis, buckets double, and those are left out that hold no more than the one before.
        List<(long Micros, long Count)> buckets = [];
        long count = 0;
        long told = 0;
        for (int i = 0; i < latencies.Counts.Length; i++)
        {
            count += latencies.Counts[i];
            long end = LatencyCounts.Buckets.HighestOf(i) + 1;
            if (count > told && long.IsPow2(end))
            {
                buckets.Add((end, count));
                told = count;
            }
        }

        writer.Map(2);
        writer.Bulk("calls"u8);
        writer.Integer(count);
        writer.Bulk("histogram_usec"u8);
        writer.Map(buckets.Count);
        foreach ((long micros, long reached) in buckets)
        {
            writer.Integer(micros);
            writer.Integer(reached);
        }
    }

    private static (string? Name, LatencySample[]? Samples, long Highest) Find(RespServer server, in RespCommand command)
    {
        foreach ((string name, LatencySample[] samples, long highest) in server.Latency.Find())
        {
            if (Ascii.Equals(command[2], name))
            {
                return (name, samples, highest);
            }
        }

        return default;
    }
}
