namespace Holdfast.Resp.Monitoring;

/// <summary>What may take long, by Redis's names.</summary>
internal static class LatencyEvent
{
    /// <summary>A command.</summary>
    public const string Command = "command";

    /// <summary>A command whose time does not grow with the data.</summary>
    public const string FastCommand = "fast-command";
}

/// <summary>When something took long.</summary>
/// <param name="UnixSeconds">The second.</param>
/// <param name="Ms">The longest in it.</param>
internal readonly record struct LatencySample(long UnixSeconds, long Ms);

/// <summary>The seconds in which commands took long, as LATENCY shows them. Thread-safe.</summary>
internal sealed class LatencyMonitor
{
    private const int MaxSamples = 160;

    private readonly Lock _lock = new();
    private readonly SortedDictionary<string, (List<LatencySample> Samples, long Highest)> _events = new(StringComparer.Ordinal);
    private long _thresholdMs;

    /// <summary>From how many ms on a command is kept; zero: none is.</summary>
    public long ThresholdMs
    {
        get => Volatile.Read(ref _thresholdMs);
        set => Volatile.Write(ref _thresholdMs, value);
    }

    /// <summary>Whether something that took so long is kept.</summary>
    public bool Keeps(long micros) => ThresholdMs is > 0 and var least && micros / 1000 >= least;

    /// <summary>Keeps a second with its longest.</summary>
    public void Add(string name, long unixSeconds, long ms)
    {
        lock (_lock)
        {
            (List<LatencySample> samples, long highest) = _events.TryGetValue(name, out (List<LatencySample>, long) known) ? known : ([], 0);
            if (samples.Count > 0 && samples[^1].UnixSeconds == unixSeconds)
            {
                samples[^1] = new LatencySample(unixSeconds, Math.Max(ms, samples[^1].Ms));
            }
            else
            {
                samples.Add(new LatencySample(unixSeconds, ms));
                samples.RemoveRange(0, Math.Max(0, samples.Count - MaxSamples));
            }

            _events[name] = (samples, Math.Max(highest, ms));
        }
    }

    /// <summary>Everything that is known, by name: the samples from the oldest on, and the longest ever.</summary>
    public (string Name, LatencySample[] Samples, long Highest)[] Find()
    {
        lock (_lock)
        {
            return [.. _events.Select(static entry => (entry.Key, entry.Value.Samples.ToArray(), entry.Value.Highest))];
        }
    }

    /// <summary>Forgets some, or all when none is named; gives how many there were.</summary>
    public int Reset(IReadOnlyCollection<string> names)
    {
        lock (_lock)
        {
            return (names.Count == 0 ? [.. _events.Keys] : names).Count(_events.Remove);
        }
    }
}
