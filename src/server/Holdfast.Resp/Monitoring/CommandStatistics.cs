using Holdfast.Api;
using Holdfast.Resp.Commands;

namespace Holdfast.Resp.Monitoring;

/// <summary>
/// The counters of INFO. Each engine writes its own part from its own thread, so no write needs to be atomic. Any engine reads the sum.
/// </summary>
internal sealed class CommandStatistics
{
    private const int RateMs = 1000;

    private readonly List<CommandStatistics> _parts;
    private Counters _counters = new();
    private long _rate;
    private long _rateSinceMs;
    private long _looksAtRateMs;
    private long _callsBefore;
    private long _inputBefore;
    private long _outputBefore;
    private long _inputRate;
    private long _outputRate;
    private ExpiryTally _expiredBefore;
    private (long Own, long Others) _evictedBefore;

    /// <summary>The first part.</summary>
    public CommandStatistics() => _parts = [this];

    private CommandStatistics(List<CommandStatistics> parts)
    {
        _parts = parts;
        parts.Add(this);
    }

    /// <summary>How many commands were carried out.</summary>
    public long Calls => _parts.Sum(static part => part._counters.Calls.Sum());

    /// <summary>How many commands were answered with an error, unknown ones included.</summary>
    public long Errors =>
        _parts.Sum(static part => part._counters.Rejected.Sum() + part._counters.Failed.Sum() + part._counters.Unknown);

    /// <summary>How many keys that were read were there.</summary>
    public long Hits => _parts.Sum(static part => part._counters.Hits);

    /// <summary>How many keys that were read were not there.</summary>
    public long Misses => _parts.Sum(static part => part._counters.Misses);

    /// <summary>How many bytes of commands came.</summary>
    public long InputBytes => _parts.Sum(static part => part._counters.InputBytes);

    /// <summary>How many bytes of replies went out.</summary>
    public long OutputBytes => _parts.Sum(static part => part._counters.OutputBytes);

    /// <summary>How many commands a second were carried out lately.</summary>
    public long CallsPerSecond => Interlocked.Read(ref _parts[0]._rate);

    /// <summary>The recent bytes of commands per second.</summary>
    public long InputPerSecond => Interlocked.Read(ref _parts[0]._inputRate);

    /// <summary>The recent bytes of replies per second.</summary>
    public long OutputPerSecond => Interlocked.Read(ref _parts[0]._outputRate);

    /// <summary>How many keys and fields had expired when an operator last reset the statistics.</summary>
    public ExpiryTally ExpiredBefore
    {
        get => _parts[0]._expiredBefore;
        set => _parts[0]._expiredBefore = value;
    }

    /// <summary>What is known of each command that was sent.</summary>
    public IEnumerable<CommandCounts> Commands =>
        from spec in CommandTable.Rows
        let counts = new CommandCounts(
            spec.FullName,
            _parts.Sum(part => part._counters.Calls[spec.Number]),
            _parts.Sum(part => part._counters.ElapsedMicros[spec.Number]),
            _parts.Sum(part => part._counters.Rejected[spec.Number]),
            _parts.Sum(part => part._counters.Failed[spec.Number]))
        where counts.Calls + counts.Rejected > 0
        select counts;

    /// <summary>The calls and latencies of each command that was called.</summary>
    public IEnumerable<CommandTotals> Totals =>
        from spec in CommandTable.Rows
        let calls = _parts.Sum(part => part._counters.Calls[spec.Number])
        where calls > 0
        select new CommandTotals(spec.FullName, calls, Latencies(spec), spec.MayBlock);

    /// <summary>A part for another engine.</summary>
    public CommandStatistics AddPart() => new(_parts);

    /// <summary>A command is carried out.</summary>
    public void Begin(CommandSpec spec) => _counters.Calls[spec.Number]++;

    /// <summary>A command that the store had to be asked for was answered.</summary>
    public void End(CommandSpec spec, long elapsedMicros)
    {
        _counters.ElapsedMicros[spec.Number] += elapsedMicros;
        (_counters.Latencies[spec.Number] ??= new LatencyCounts()).Add(elapsedMicros);
    }

    /// <summary>How long commands took that the store had to be asked for; null when there was none of this kind.</summary>
    public LatencyCounts? Latencies(CommandSpec spec) =>
        _parts.Select(part => part._counters.Latencies[spec.Number]).OfType<LatencyCounts>().ToArray() is { Length: > 0 } counted
            ? LatencyCounts.Sum(counted)
            : null;

    /// <summary>Output was written.</summary>
    public void Give(long bytes) => _counters.OutputBytes += bytes;

    /// <summary>A command that was carried out is answered with an error.</summary>
    public void Fail(CommandSpec spec) => _counters.Failed[spec.Number]++;

    /// <summary>A command is refused as it stands; null for one that there is not.</summary>
    public void Reject(CommandSpec? spec)
    {
        if (spec is null)
        {
            _counters.Unknown++;
        }
        else
        {
            _counters.Rejected[spec.Number]++;
        }
    }

    /// <summary>Keys were read.</summary>
    public void Read(int hits, int misses)
    {
        _counters.Hits += hits;
        _counters.Misses += misses;
    }

    /// <summary>Input was used up.</summary>
    public void Take(int bytes, long nowMs)
    {
        _counters.InputBytes += bytes;
        if (nowMs < _looksAtRateMs)
        {
            return;
        }

        CommandStatistics first = _parts[0];
        long since = Volatile.Read(ref first._rateSinceMs);
        _looksAtRateMs = since + RateMs;
        if (nowMs - since >= RateMs && Interlocked.CompareExchange(ref first._rateSinceMs, nowMs, since) == since)
        {
            UpdateRate(ref first._rate, ref first._callsBefore, Calls, nowMs - since);
            UpdateRate(ref first._inputRate, ref first._inputBefore, InputBytes, nowMs - since);
            UpdateRate(ref first._outputRate, ref first._outputBefore, OutputBytes, nowMs - since);
        }
    }

    /// <summary>How many keys this node had evicted, and how many the others, when an operator last reset the statistics.</summary>
    public (long Own, long Others) EvictedBefore
    {
        get => _parts[0]._evictedBefore;
        set => _parts[0]._evictedBefore = value;
    }

    /// <summary>Sets all counters to zero. They are replaced rather than cleared, because other engines may be writing them.</summary>
    public void Reset()
    {
        _parts.ForEach(static part => Volatile.Write(ref part._counters, new Counters()));
        Interlocked.Exchange(ref _parts[0]._callsBefore, 0);
    }

    private static void UpdateRate(ref long rate, ref long totalBefore, long total, long elapsedMs) =>
        Interlocked.Exchange(ref rate, Math.Max(0, total - Interlocked.Exchange(ref totalBefore, total)) * 1000 / elapsedMs);

    private sealed class Counters
    {
        public long[] Calls { get; } = new long[CommandTable.Rows.Count];

        public LatencyCounts?[] Latencies { get; } = new LatencyCounts?[CommandTable.Rows.Count];

        public long[] ElapsedMicros { get; } = new long[CommandTable.Rows.Count];

        public long[] Rejected { get; } = new long[CommandTable.Rows.Count];

        public long[] Failed { get; } = new long[CommandTable.Rows.Count];

        public long Unknown { get; set; }

        public long Hits { get; set; }

        public long Misses { get; set; }

        public long InputBytes { get; set; }

        public long OutputBytes { get; set; }
    }
}

/// <summary>What is known of one command.</summary>
/// <param name="Name">Its full name.</param>
/// <param name="Calls">How often it was carried out.</param>
/// <param name="ElapsedMicros">How long that took, from when it was taken until it was answered.</param>
/// <param name="Rejected">How often it was refused for its number of arguments.</param>
/// <param name="Failed">How often it was carried out and answered with an error.</param>
internal readonly record struct CommandCounts(string Name, long Calls, long ElapsedMicros, long Rejected, long Failed);
