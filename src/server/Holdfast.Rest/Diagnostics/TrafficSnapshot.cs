using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Rest.Diagnostics;

/// <summary>A copy of the counters that a node always keeps. Two snapshots give the traffic between them.</summary>
internal sealed class TrafficSnapshot(RequestCounts requests, IEnumerable<CommandTotals> commands)
{
    private const int MinSpanning = 10;
    private const double MinSpanningShare = 0.05;
    private const int MinSlowRequests = 10;
    private const int SlowWindowMs = 60_000;

    private readonly LatencyCounts _reads = LatencyCounts.Sum([requests.Reads]);
    private readonly LatencyCounts _writes = LatencyCounts.Sum([requests.Writes]);
    private readonly long _spanning = requests.Spanning;
    private readonly SlowRequest[] _slow = requests.Slow.ToArray();
    private readonly Dictionary<string, CommandTotals> _commands = commands.ToDictionary(static command => command.Name);

    /// <summary>The traffic since an earlier snapshot.</summary>
    public TrafficBody Since(TrafficSnapshot before, uint? node, long durationMs, long unixMs)
    {
        RateBody[] rates = [Subtract("reads", _reads, before._reads), Subtract("writes", _writes, before._writes)];
        CommandRateBody[] called =
        [
            .. _commands.Values.Select(now => Subtract(now, before._commands.GetValueOrDefault(now.Name)))
                .Where(static command => command.Calls > 0).OrderByDescending(static command => command.Calls),
        ];
        string window = FormattableString.Invariant($"{durationMs / 1000.0:0.#} s");
        List<HintBody> hints = [];
        (long spanning, long total) = (_spanning - before._spanning, rates.Sum(static rate => rate.Calls));
        if (spanning >= MinSpanning && spanning >= total * MinSpanningShare)
        {
            hints.Add(Hint.SpanningKeys.With(
                $"{Plural.Grouped(spanning, "transaction or script", "transactions and scripts")} spanned partitions in {window}."));
        }

        if (Array.Find(called, static command => command.Name == "keys") is { MeanUs: { } mean } keys)
        {
            hints.Add(Hint.KeysCommand.With($"{Plural.Grouped(keys.Calls, "call")} in {window} took {Hint.Time(mean)} on average."));
        }

        hints.AddRange(StageHints([.. _slow.Where(request => request.UnixMs >= unixMs - SlowWindowMs)]));
        return new TrafficBody(node, durationMs, rates, called, hints);
    }

    private static IEnumerable<HintBody> StageHints(SlowRequest[] slow)
    {
        long total = slow.Sum(static request => request.Micros);
        (Hint Hint, string Stages, long Micros)[] waits =
        [
            (Hint.SlowDisk, "stages `log` and `disk`", slow.Sum(static request => request.Log + request.Disk)),
            (Hint.SlowReplicas, "stage `majority`", slow.Sum(static request => request.Majority)),
            (Hint.Queued, "stage `queued`", slow.Sum(static request => request.Queued)),
        ];
        return waits.Where(wait => slow.Length >= MinSlowRequests && wait.Micros > total / 2).Select(wait => wait.Hint.With(
            $"{Plural.Grouped(slow.Length, "slow request")} of the last minute took {Hint.Time((double)total / slow.Length)} on average, "
            + $"and spent {Hint.Percent(wait.Micros, total)} of that time in the {wait.Stages}."));
    }

    private static CommandRateBody Subtract(CommandTotals now, CommandTotals? before)
    {
        // CONFIG RESETSTAT starts the counters again.
        before = before?.Calls <= now.Calls ? before : null;
        RateBody timed = Subtract(now.Name, now.Latencies, before?.Latencies);
        return new CommandRateBody(now.Name, now.Calls - (before?.Calls ?? 0), timed.MeanUs, timed.P99Us, now.MayBlock);
    }

    private static RateBody Subtract(string name, LatencyCounts? now, LatencyCounts? before)
    {
        long[] counts = now?.Counts.ToArray() ?? [];
        for (int i = 0; before is not null && i < counts.Length; i++)
        {
            counts[i] = Math.Max(0, counts[i] - before.Counts[i]);
        }

        long calls = counts.Sum();
        long micros = Math.Max(0, (now?.SumMicros ?? 0) - (before?.SumMicros ?? 0));
        return calls == 0 ? new(name, 0, null, null) : new(name, calls, micros / calls, LatencyCounts.Buckets.Quantile(counts, 0.99));
    }
}
