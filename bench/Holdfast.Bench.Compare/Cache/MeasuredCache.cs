using System.Collections.Concurrent;
using System.Globalization;
using Holdfast.Bench.Compare.Load;
using Holdfast.Bench.Compare.Meters;
using Holdfast.Bench.Compare.Systems;

namespace Holdfast.Bench.Compare.Cache;

/// <summary>What a cache did in a stretch of time.</summary>
/// <param name="Hits">GETs that found their key.</param>
/// <param name="Misses">GETs that didn't; a SET followed each.</param>
/// <param name="Errors">Commands that were answered with an error.</param>
/// <param name="LeastBytes">The lowest <c>used_memory</c> of any process.</param>
/// <param name="MostBytes">The highest.</param>
/// <param name="ResidentBytes">The most resident memory of any process.</param>
/// <param name="Keys">How many keys it held at the end.</param>
internal readonly record struct CacheStretch(long Hits, long Misses, long Errors, long LeastBytes, long MostBytes, long ResidentBytes, long Keys)
{
    public CacheStretch Then(CacheStretch next) => new(
        Hits + next.Hits,
        Misses + next.Misses,
        Errors + next.Errors,
        Math.Min(LeastBytes, next.LeastBytes),
        Math.Max(MostBytes, next.MostBytes),
        Math.Max(ResidentBytes, next.ResidentBytes),
        next.Keys);
}

/// <summary>A system that is used as a cache. Any number of workers may use it while one task looks at it.</summary>
internal sealed class MeasuredCache(MeasuredSystem system) : IDisposable
{
    /// <summary>With this length a key takes about as much memory in both systems.</summary>
    public const int ValueBytes = 250;

    private readonly List<RespClient> _observers = [];
    private long _hits;
    private long _misses;
    private long _errors;
    private CacheStretch _seen = new() { LeastBytes = long.MaxValue };

    public string Name => system.Name;

    /// <summary>Whether it has evicted a key, as of the last look.</summary>
    public bool HasEvicted { get; private set; }

    /// <summary>How often each error was answered, by its first word.</summary>
    public ConcurrentDictionary<string, long> Errors { get; } = new(StringComparer.Ordinal);

    public Task<RespClient> ConnectAsync(int worker, CancellationToken stop) => RespClient.ConnectAsync(system.Ports[worker % system.Ports.Count], stop);

    /// <summary>Gets keys in one pipeline, and sets those that are missing in a second. All expire in a day, so that volatile policies have a choice.</summary>
    /// <exception cref="BenchmarkException">A key had another value than was set.</exception>
    public async Task UseAsync(RespClient client, string[] keys, CancellationToken stop)
    {
        var missing = new List<string[]>();
        foreach ((string key, string reply) in keys.Zip(await client.AskAllAsync([.. keys.Select(static key => new[] { "GET", key })], stop)))
        {
            if (reply.Length == 0)
            {
                Interlocked.Increment(ref _misses);
                missing.Add(["SET", key, key.PadRight(ValueBytes, 'v'), "EX", "86400"]);
            }
            else if (!IsError(reply))
            {
                bool isWhole = reply.Length == ValueBytes && reply.StartsWith(key, StringComparison.Ordinal);
                _ = isWhole ? Interlocked.Increment(ref _hits) : throw new BenchmarkException($"{Name} has '{reply}' under {key}");
            }
        }

        foreach (string reply in await client.AskAllAsync(missing, stop))
        {
            _ = IsError(reply);
        }
    }

    /// <summary>Notes the memory of each process.</summary>
    public async Task LookAsync(CancellationToken stop)
    {
        system.RequireRunning();
        while (_observers.Count < system.Ports.Count)
        {
            _observers.Add(await ConnectAsync(_observers.Count, stop));
        }

        foreach ((RespClient observer, int process) in _observers.Zip(system.ProcessIds))
        {
            string info = await observer.AskAsync(stop, "INFO", "memory", "stats", "keyspace");
            long used = NumberAfter("used_memory:", info);
            HasEvicted |= NumberAfter("evicted_keys:", info) > 0;
            _seen = _seen.Then(new CacheStretch(0, 0, 0, used, used, ProcessMeter.ResidentBytes(process), NumberAfter("db0:keys=", info)));
        }
    }

    /// <summary>What happened since the last call.</summary>
    public CacheStretch TakeStretch()
    {
        CacheStretch stretch = _seen with { Hits = Interlocked.Exchange(ref _hits, 0), Misses = Interlocked.Exchange(ref _misses, 0), Errors = Interlocked.Exchange(ref _errors, 0) };
        _seen = new CacheStretch { LeastBytes = long.MaxValue };
        return stretch;
    }

    public void Dispose() => _observers.ForEach(static observer => observer.Dispose());

    private static long NumberAfter(string name, string info) =>
        info.Split("\r\n").FirstOrDefault(line => line.StartsWith(name, StringComparison.Ordinal)) is { } found
            ? long.Parse(found[name.Length..].Split(',')[0], CultureInfo.InvariantCulture)
            : 0;

    private bool IsError(string reply)
    {
        if (reply[0] == '-')
        {
            Interlocked.Increment(ref _errors);
            Errors.AddOrUpdate(reply.Split(' ')[0], 1, static (_, count) => count + 1);
        }

        return reply[0] == '-';
    }
}
