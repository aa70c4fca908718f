using Holdfast.Bench.Compare.Report;
using Holdfast.Bench.Compare.Tools;

namespace Holdfast.Bench.Compare.Large;

/// <summary>Which rows of large values to measure, and how.</summary>
internal sealed record LargeOptions : Measurement
{
    public const string Usage = """
        bench/large.sh [--seconds N] [--clients N] [--rows TEXT] [--port N] [--directory DIR]
          --seconds N      how long to measure each row, 3 by default
          --clients N      connections with one large request in flight each, 2 by default
          --rows TEXT      only rows whose name contains the text, such as "3 nodes, 16 MiB"
          --port N         the first of three ports; free ones by default
          --directory DIR  where the nodes keep their data while it runs, on a disk; .build by default
        """;

    public required TimeSpan Time { get; init; }

    public required int Clients { get; init; }

    public required string Rows { get; init; }

    public required int? FirstPort { get; init; }

    /// <exception cref="FormatException">The arguments are not those of the usage text.</exception>
    public static LargeOptions Parse(ReadOnlySpan<string> arguments)
    {
        var given = new Arguments(arguments, [], ["--seconds", "--clients", "--rows", "--port", "--directory", "--program"]);
        return new LargeOptions
        {
            Program = given.PathOf("--program"),
            Directory = given.PathOf("--directory"),
            Time = TimeSpan.FromSeconds(given.PositiveOf("--seconds", 3)),
            Clients = given.PositiveOf("--clients", 2),
            Rows = given.Of("--rows", string.Empty),
            FirstPort = given.Has("--port") ? given.PositiveOf("--port", 0) : null,
        };
    }

    public override Task<string> RunAsync(Machine machine, string directory, Action<string> progress, CancellationToken stop) =>
        new LargeRun(this, directory, progress).RunAsync(machine, stop);
}
