using Holdfast.Bench.Compare.Report;
using Holdfast.Bench.Compare.Tools;

namespace Holdfast.Bench.Compare.Cache;

/// <summary>How long two caches run side by side, and with which settings.</summary>
internal sealed record CacheOptions : Measurement
{
    public const string Usage = """
        bench/cache.sh [--seconds N] [--policy NAME] [--mebibytes N] [--port N] [--directory DIR]
          --seconds N      how long to measure once both caches are full, 3600 by default
          --policy NAME    the maxmemory-policy of both, allkeys-lru by default
          --mebibytes N    the memory of both, 64 by default; the keys would take twice as much
          --port N         the first of four ports; free ones by default
          --directory DIR  where the nodes keep their data while it runs, on a disk; .build by default
        """;

    public required int Seconds { get; init; }

    public required string Policy { get; init; }

    public required long MaxBytes { get; init; }

    public required int? FirstPort { get; init; }

    /// <exception cref="FormatException">The arguments are not those of the usage text.</exception>
    public static CacheOptions Parse(ReadOnlySpan<string> arguments)
    {
        var given = new Arguments(arguments, [], ["--seconds", "--policy", "--mebibytes", "--port", "--directory", "--program"]);
        return new CacheOptions
        {
            Program = given.PathOf("--program"),
            Directory = given.PathOf("--directory"),
            Seconds = given.PositiveOf("--seconds", 3600),
            Policy = given.Of("--policy", "allkeys-lru"),
            MaxBytes = (long)given.PositiveOf("--mebibytes", 64) << 20,
            FirstPort = given.Has("--port") ? given.PositiveOf("--port", 0) : null,
        };
    }

    public override Task<string> RunAsync(Machine machine, string directory, Action<string> progress, CancellationToken stop) =>
        new CacheRun(this, directory, progress).RunAsync(machine, stop);
}
