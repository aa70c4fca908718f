using System.Globalization;
using Holdfast.Cli.Hosting;
using Holdfast.Workbench.Bench;
using Holdfast.Workbench.Bench.Workload;

namespace Holdfast.Cli.Settings;

/// <summary>The settings of <c>bench</c>.</summary>
internal static class BenchSettings
{
    private const int MaxClients = 4096;
    private const int MaxLanes = 65_536;

    private static readonly Setting<BenchProtocol> Protocol = new(
        "protocol", new(Subject.Benchmark, "name", "Protocol to use: resp, http or native", "resp"),
        BenchProtocol.Resp,
        (string text, out BenchProtocol value) => Parsers.Word(
            text, out value, ("resp", BenchProtocol.Resp), ("http", BenchProtocol.Http), ("native", BenchProtocol.Native)),
        "'resp', 'http' or 'native'");

    private static readonly Setting<Mix> Workload = new(
        "workload", new(Subject.Benchmark, "name", "Workload: a, b, c, d, e or f from YCSB, or set, get or incr", "a"),
        Known("a"), Mix.TryParse, "'a' to 'f', 'set', 'get' or 'incr'");

    private static readonly Setting<double?> Rate = new(
        "rate",
        new(
            Subject.Benchmark, "n",
            "Operations per second. Latency is measured from each operation's scheduled start, which avoids coordinated omission.",
            "as fast as possible"),
        null, Parsers.Optional<double>(IsRate), "a number of operations per second");

    private static readonly Setting<int> Clients = new(
        "clients", new(Subject.Benchmark, "n", "Number of connections", "64"),
        64, Parsers.Between(1, MaxClients), "a number from 1 to 4096");

    private static readonly Setting<int> Pipeline = new(
        "pipeline", new(Subject.Benchmark, "n", "Maximum operations in flight per connection", "1"),
        1, Parsers.Between(1, 1024), "a number from 1 to 1024");

    private static readonly Setting<TimeSpan?> Duration = new(
        "duration", new(Subject.Benchmark, "time", "How long to measure", "10s, or until --requests is reached"),
        null, Parsers.Optional<TimeSpan>(Parsers.Duration), "a duration such as 10s or 10m");

    private static readonly Setting<int?> Requests = new(
        "requests", new(Subject.Benchmark, "n", "Number of operations to measure"),
        null, Parsers.Optional(Parsers.Between(1, int.MaxValue)), "a positive integer");

    private static readonly Setting<TimeSpan> Warmup = new(
        "warmup", new(Subject.Benchmark, "time", "How long to run before measuring; 0s skips the warmup", "2s"),
        TimeSpan.FromSeconds(2), IsWarmup, "a duration such as 2s");

    private static readonly Setting<int> Keys = new(
        "keys", new(Subject.Benchmark, "n", "Number of keys", "100000"),
        100_000, Parsers.Between(1, int.MaxValue), "a positive integer");

    private static readonly Setting<string> KeyPrefix = new(
        "key-prefix", new(Subject.Benchmark, "prefix", "Prefix of the keys", "bench:"),
        "bench:", IsPrefix, "a string of at most 1000 bytes");

    private static readonly Setting<int> ValueBytes = new(
        "value-bytes", new(Subject.Benchmark, "n", "Size of each value in bytes", "256"),
        256, Parsers.Between(0, 16 * 1024 * 1024), "a number from 0 to 16777216");

    private static readonly Setting<Distribution?> KeyDistribution = new(
        "distribution", new(Subject.Benchmark, "name", "Key distribution: uniform, zipfian or latest", "depends on the workload"),
        null,
        Parsers.Optional<Distribution>((string text, out Distribution value) => Parsers.Word(
            text, out value, ("uniform", Distribution.Uniform), ("zipfian", Distribution.Zipfian), ("latest", Distribution.Latest))),
        "'uniform', 'zipfian' or 'latest'");

    private static readonly Setting<uint> Seed = new(
        "seed", new(Subject.Benchmark, "n", "Random seed for keys, values and the order of operations", "1"),
        1u, Parsers.Id, "a non-negative integer");

    private static readonly Setting<bool> Load = new(
        "load", new(Subject.Benchmark, null, "Before a read workload, write all keys, even those that already exist"),
        false, Parsers.Switch, "true or false", isSwitch: true);

    private static readonly Setting<bool> SkipLoad = new(
        "skip-load", new(Subject.Benchmark, null, "Do not write the keys before the run, even if some keys are missing"),
        false, Parsers.Switch, "true or false", isSwitch: true);

    /// <summary>Where the plots go.</summary>
    public static Setting<string?> Report { get; } = new(
        "report", new(Subject.Benchmark, "file", "Write an SVG chart of latency and throughput to this file"),
        null, Parsers.Text!, "a file");

    public static IReadOnlyList<Setting> All { get; } =
    [
        Protocol, Workload, Rate, Clients, Pipeline, Duration, Requests, Warmup, Keys, KeyPrefix, ValueBytes, KeyDistribution, Seed,
        Load, SkipLoad, Report,
    ];

    /// <summary>What the settings ask for.</summary>
    /// <exception cref="UsageException">They can't be read, or don't go together.</exception>
    public static BenchPlan Plan(SettingSources sources)
    {
        Mix mix = Workload.In(sources);
        int? requests = Requests.In(sources);
        var plan = new BenchPlan
        {
            Endpoints = ClientSettings.Endpoint.In(sources),
            Timeout = ClientSettings.Timeout.In(sources),
            Protocol = Protocol.In(sources),
            Mix = mix,
            Distribution = KeyDistribution.In(sources) ?? mix.Distribution,
            Rate = Rate.In(sources),
            Clients = Clients.In(sources),
            Pipeline = Pipeline.In(sources),
            Duration = Duration.In(sources) ?? (requests is null ? TimeSpan.FromSeconds(10) : null),
            Operations = requests,
            Warmup = Warmup.In(sources),
            Keys = Keys.In(sources),
            KeyPrefix = KeyPrefix.In(sources),
            ValueBytes = ValueBytes.In(sources),
            Seed = Seed.In(sources),
            Load = (Load.In(sources), SkipLoad.In(sources)) switch
            {
                (true, true) => throw new UsageException("--load and --skip-load cannot be used together"),
                (true, _) => LoadMode.Always,
                (_, true) => LoadMode.Never,
                _ => LoadMode.IfAbsent,
            },
        };
        Check(plan);
        return plan;
    }

    private static void Check(BenchPlan plan)
    {
        if (plan.Protocol == BenchProtocol.Http && plan.Pipeline > 1)
        {
            throw new UsageException(
                "--pipeline needs --protocol resp or native, because HTTP/1.1 sends one request at a time per connection; raise "
                + "--clients instead");
        }

        if (plan.Protocol == BenchProtocol.Resp && plan.Mix.Scans)
        {
            throw new UsageException(
                $"workload {plan.Mix.Name} needs ordered scans, which the Redis protocol does not support; add --protocol native or http");
        }

        if ((long)plan.Clients * plan.Pipeline > MaxLanes)
        {
            throw new UsageException(
                $"--clients multiplied by --pipeline is {(long)plan.Clients * plan.Pipeline}; the maximum is {MaxLanes}");
        }
    }

    private static Mix Known(string name) => Mix.TryParse(name, out Mix mix) ? mix : throw new ArgumentException(name, nameof(name));

    private static bool IsRate(string text, out double value) =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out value) && value is >= 0.001 and <= 10_000_000;

    private static bool IsWarmup(string text, out TimeSpan value)
    {
        value = TimeSpan.Zero;
        return text is "0" or "0s" || Parsers.Duration(text, out value);
    }

    private static bool IsPrefix(string text, out string value) => System.Text.Encoding.UTF8.GetByteCount(value = text) <= 1000;
}
