using Holdfast.Api;
using Holdfast.Resp.Commands;

namespace Holdfast.Resp.Server;

/// <summary>What INFO counts: commands and how long they took, keys that were found, bytes that came. Each engine writes a part of its own, and reads the sum of all.</summary>
internal sealed class CommandStatistics
{
    private const int RateMs = 1000;

    private readonly long[] _calls = new long[CommandTable.Rows.Count];
    private readonly LatencyCounts?[] _latencies = new LatencyCounts?[CommandTable.Rows.Count];
    private readonly long[] _elapsedMicros = new long[CommandTable.Rows.Count];
    private readonly long[] _rejected = new long[CommandTable.Rows.Count];
    private readonly long[] _failed = new long[CommandTable.Rows.Count];
    private readonly List<CommandStatistics> _parts;
    private long _unknown;
    private long _hits;
    private long _misses;
    private long _inputBytes;
    private long _outputBytes;
    private long _rate;
    private long _rateSinceMs;
    private long _looksAtRateMs;
    private long _callsBefore;
    private (long Own, long Others) _evictedBefore;

    /// <summary>The first part.</summary>
    public CommandStatistics() => _parts = [this];

    private CommandStatistics(List<CommandStatistics> parts)
    {
        _parts = parts;
        parts.Add(this);
    }

    /// <summary>How many commands were carried out.</summary>
    public long Calls => _parts.Sum(static part => part._calls.Sum());

    /// <summary>How many commands were answered with an error, unknown ones included.</summary>
    public long Errors => _parts.Sum(static part => part._rejected.Sum() + part._failed.Sum() + part._unknown);

    /// <summary>How many keys that were read were there.</summary>
    public long Hits => _parts.Sum(static part => part._hits);

    /// <summary>How many keys that were read were not there.</summary>
    public long Misses => _parts.Sum(static part => part._misses);

    /// <summary>How many bytes of commands came.</summary>
    public long InputBytes => _parts.Sum(static part => part._inputBytes);

    /// <summary>How many bytes of replies went out.</summary>
    public long OutputBytes => _parts.Sum(static part => part._outputBytes);

    /// <summary>How many commands a second were carried out lately.</summary>
    public long CallsPerSecond => Interlocked.Read(ref _parts[0]._rate);

    /// <summary>What is known of each command that was sent.</summary>
    public IEnumerable<CommandCounts> Commands =>
        from spec in CommandTable.Rows
        let counts = new CommandCounts(
            spec.FullName,
            _parts.Sum(part => part._calls[spec.Number]),
            _parts.Sum(part => part._elapsedMicros[spec.Number]),
            _parts.Sum(part => part._rejected[spec.Number]),
            _parts.Sum(part => part._failed[spec.Number]))
        where counts.Calls + counts.Rejected > 0
        select counts;

    /// <summary>A part for another engine.</summary>
    public CommandStatistics AddPart() => new(_parts);

    /// <summary>A command is carried out.</summary>
    public void Begin(CommandSpec spec) => Interlocked.Increment(ref _calls[spec.Number]);

    /// <summary>A command that the store had to be asked for was answered.</summary>
    public void End(CommandSpec spec, long elapsedMicros)
    {
        Interlocked.Add(ref _elapsedMicros[spec.Number], elapsedMicros);
        (_latencies[spec.Number] ??= new LatencyCounts()).Add(elapsedMicros);
    }

    /// <summary>How long commands took that the store had to be asked for; null when there was none of this kind.</summary>
    public LatencyCounts? Latencies(CommandSpec spec) =>
        _parts.Select(part => part._latencies[spec.Number]).OfType<LatencyCounts>().ToArray() is { Length: > 0 } counted ? LatencyCounts.Sum(counted) : null;

    /// <summary>Output was written.</summary>
    public void Give(long bytes) => Interlocked.Add(ref _outputBytes, bytes);

    /// <summary>A command that was carried out is answered with an error.</summary>
    public void Fail(CommandSpec spec) => Interlocked.Increment(ref _failed[spec.Number]);

    /// <summary>A command is refused as it stands; null for one that there is not.</summary>
    public void Reject(CommandSpec? spec) => Interlocked.Increment(ref spec is null ? ref _unknown : ref _rejected[spec.Number]);

    /// <summary>Keys were read.</summary>
    public void Read(int hits, int misses)
    {
        Interlocked.Add(ref _hits, hits);
        Interlocked.Add(ref _misses, misses);
    }

    /// <summary>Input was used up.</summary>
    public void Take(int bytes, long nowMs)
    {
        Interlocked.Add(ref _inputBytes, bytes);
        if (nowMs < _looksAtRateMs)
        {
            return;
        }

        CommandStatistics first = _parts[0];
        long since = Volatile.Read(ref first._rateSinceMs);
        _looksAtRateMs = since + RateMs;
        if (nowMs - since >= RateMs && Interlocked.CompareExchange(ref first._rateSinceMs, nowMs, since) == since)
        {
            long calls = Calls;
            long before = Interlocked.Exchange(ref first._callsBefore, calls);
            Interlocked.Exchange(ref first._rate, Math.Max(0, calls - before) * 1000 / (nowMs - since));
        }
    }

    /// <summary>How many keys this node had evicted, and how many the others, when an operator last reset the statistics.</summary>
    public (long Own, long Others) EvictedBefore
    {
        get => _parts[0]._evictedBefore;
        set => _parts[0]._evictedBefore = value;
    }

    /// <summary>Begins anew.</summary>
    public void Reset() => _parts.ForEach(static part => part.Clear());

    private void Clear()
    {
        Array.Clear(_calls);
        Array.Clear(_elapsedMicros);
        Array.Clear(_latencies);
        Array.Clear(_rejected);
        Array.Clear(_failed);
        Interlocked.Exchange(ref _unknown, 0);
        Interlocked.Exchange(ref _hits, 0);
        Interlocked.Exchange(ref _misses, 0);
        Interlocked.Exchange(ref _inputBytes, 0);
        Interlocked.Exchange(ref _outputBytes, 0);
        Interlocked.Exchange(ref _callsBefore, 0);
    }
}

/// <summary>What is known of one command.</summary>
/// <param name="Name">Its full name.</param>
/// <param name="Calls">How often it was carried out.</param>
/// <param name="ElapsedMicros">How long that took, from when it was taken until it was answered.</param>
/// <param name="Rejected">How often it was refused for its number of arguments.</param>
/// <param name="Failed">How often it was carried out and answered with an error.</param>
internal readonly record struct CommandCounts(string Name, long Calls, long ElapsedMicros, long Rejected, long Failed);
