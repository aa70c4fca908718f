using System.Diagnostics;
using System.Globalization;
using Holdfast.Bench.Compare.Load;
using Holdfast.Bench.Compare.Report;
using Holdfast.Bench.Compare.Systems;

namespace Holdfast.Bench.Compare.Cache;

/// <summary>
/// Three nodes and a redis-server as caches of twice their memory. Each worker asks one and then the other for the same keys, so both get the same load at the
/// same pace, which the slower one sets: both measure a key's age in seconds.
/// </summary>
internal sealed class CacheRun(CacheOptions options, string directory, Action<string> progress)
{
    private const int Workers = 48;
    private const int Pipeline = 16;

    /// <summary>A key with its value and its share of the indexes, about.</summary>
    private const int BytesAKey = MeasuredCache.ValueBytes + 100;

    private const string Columns = "| system | GETs/s | hit rate | errors | keys held | used_memory, of the limit | resident MiB |\n| --- | --- | --- | --- | --- | --- | --- |";

    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(100);

    private int Keys => (int)(2 * options.MaxBytes / BytesAKey);

    public async Task<string> RunAsync(Machine machine, CancellationToken stop)
    {
        string limit = options.MaxBytes.ToString(CultureInfo.InvariantCulture);
        await using var holdfast = new HoldfastCluster(options.Program, directory, members: 3, options.FirstPort, "--max-memory", limit, "--maxmemory-policy", options.Policy);
        await using var redis = new RedisServer(directory, options.FirstPort + 3, "--appendonly", "no", "--maxmemory", limit, "--maxmemory-policy", options.Policy);
        progress("starting both");
        await Task.WhenAll(holdfast.StartAsync(stop), redis.StartAsync(stop));
        await holdfast.SpreadEvenlyAsync(stop);
        using var ours = new MeasuredCache(holdfast);
        using var theirs = new MeasuredCache(redis);
        MeasuredCache[] caches = [ours, theirs];
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var keys = new SkewedKeys(Keys);
        Task<string> measuring = MeasureAsync(caches, over.Token);
        Task[] all = [measuring, .. Enumerable.Range(0, Workers).Select(worker => WorkAsync(caches, keys, worker, over.Token))];
        Task first = await Task.WhenAny(all);
        await over.CancelAsync();
        await Task.WhenAll(all).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first; // A worker ends first only by failing.
        string table = await measuring;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"Taken {machine.Taken:yyyy-MM-dd HH:mm} UTC at {machine.Commit}, {machine.Processor}, {machine.Cores} cores, {machine.FileSystem}.\n"
            + $"{options.Seconds} s of {options.Policy} in {options.MaxBytes >> 20} MiB, with {Keys:N0} keys.\n\n{table}");
    }

    private static async Task WorkAsync(MeasuredCache[] caches, SkewedKeys keys, int worker, CancellationToken over)
    {
        // At first the rarest keys fill the memory, each asked for once: by the skewed load alone that would take minutes.
        var random = new Random(worker);
        int rarest = keys.Count - 1 - worker + Workers;
        int Next() => (rarest = Math.Max(0, rarest - Workers)) >= keys.Count / 2 ? rarest : keys.Next(random);
        using RespClient first = await caches[0].ConnectAsync(worker, over);
        using RespClient second = await caches[1].ConnectAsync(worker, over);
        while (true)
        {
            string[] wanted = [.. Enumerable.Range(0, Pipeline).Select(_ => RespClient.KeyOf(Next()))];
            await caches[0].UseAsync(first, wanted, over);
            await caches[1].UseAsync(second, wanted, over);
        }
    }

    private static async Task LookUntilAsync(MeasuredCache[] caches, Func<bool> isOver, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(BetweenLooks);
        do
        {
            await Task.WhenAll(caches.Select(cache => cache.LookAsync(stop)));
        }
        while (!isOver() && await timer.WaitForNextTickAsync(stop));
    }

    private async Task<string> MeasureAsync(MeasuredCache[] caches, CancellationToken stop)
    {
        progress("filling both until they evict");
        await LookUntilAsync(caches, () => caches.All(static cache => cache.HasEvicted), stop);
        Array.ForEach(caches, static cache => cache.TakeStretch());
        progress($"measuring for {options.Seconds} s; a row for each minute\n{Columns}");
        var sums = new CacheStretch?[caches.Length];
        long start = Stopwatch.GetTimestamp();
        double Elapsed() => Stopwatch.GetElapsedTime(start).TotalSeconds;
        for (double from = 0; from < options.Seconds; from = Elapsed())
        {
            await LookUntilAsync(caches, () => Elapsed() >= Math.Min(from + 60, options.Seconds), stop);
            for (int i = 0; i < caches.Length; i++)
            {
                CacheStretch stretch = caches[i].TakeStretch();
                sums[i] = sums[i]?.Then(stretch) ?? stretch;
                progress(RowOf(caches[i], stretch, Elapsed() - from));
            }
        }

        IEnumerable<string> rows = caches.Zip(sums, (cache, sum) => RowOf(cache, sum!.Value, Elapsed()));
        IEnumerable<string> errors = caches.SelectMany(static cache => cache.Errors.Select(error => $"{cache.Name} answered {error.Key} {error.Value} times."));
        return string.Join('\n', [Columns, .. rows, .. errors, ""]);
    }

    private string RowOf(MeasuredCache cache, CacheStretch stretch, double seconds)
    {
        double gets = stretch.Hits + stretch.Misses;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"| {cache.Name} | {gets / seconds:N0} | {stretch.Hits / gets:P2} | {stretch.Errors} | {stretch.Keys:N0} "
            + $"| {(double)stretch.LeastBytes / options.MaxBytes:P1} to {(double)stretch.MostBytes / options.MaxBytes:P1} | {stretch.ResidentBytes >> 20} |");
    }
}
