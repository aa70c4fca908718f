using System.Diagnostics;
using System.Globalization;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>What the program takes: see <see cref="Usage"/>.</summary>
public static class SimulationCommand
{
    private const string Usage = "usage: --seed N | --seeds A..B | --soak 10m [--from N]  [--plant BUG] [--faults KIND,KIND|none]"
        + " [--proxies N] [--types all|strings] [--locks yes|no]"
        + " [--streams yes|no] [--pipelines yes|no] [--eviction yes|no] [--engines N] [--loading yes|no] [--bursts yes|no]"
        + " [--limits small|real] [--timing mixed|fixed] [--etcd yes|no] [--claims yes|no] [--search yes|no] [--resizes yes|no]"
        + " [--standby yes|no]";

    // In a soak, one seed in so many is about the formation of a cluster alone: of those that have strings and no locks.
    private const int FoundingEach = 20;
    private const int FoundingAt = 3;

    // One in so many has the clients of a cache instead of the others, and one in so many of the rest those of streams beside them.
    // The seeds without streams have clients that send pipelines.
    private const int EvictionEach = 7;
    private const int StreamsEach = 3;

    // In one of so many, the clients send their transactions in bursts.
    private const int BurstsEach = 4;

    // Two of so many have the clients of an etcd keyspace.
    private const int EtcdEach = 5;

    // One of so many has clients that WATCH absent keys.
    private const int ClaimsEach = 5;

    // In one of so many, nodes run up to so many engines.
    private const int EnginesEach = 5;
    private const int MostEngines = 3;

    // Two in so many have small limits and budgets, and no clients of streams or etcd, which expect the real limits.
    private const int LimitsEach = 13;

    // In one of so many, nodes load their partitions while they run.
    private const int LoadingEach = 3;

    // In one of so many, links are slow and nodes have different timeouts. These seeds get no further clients, which
    // expect a local network.
    private const int TimingEach = 11;

    // Five of this many seeds resize the cluster. It is a prime, so that resizes combine with every other option.
    private const int ResizesEach = 17;

    // One of this many seeds has a standby. It is a prime too.
    private const int StandbyEach = 19;

    /// <summary>Runs seeds and prints their counts. 0: all rules held; 1: one was broken, and the report says how to see it again; 2: bad usage.</summary>
    public static int Run(IReadOnlyList<string> args, ISimNodeFactory factory, TextWriter output)
    {
        if (!TryParse(args, out IEnumerable<ulong> seeds, out SimulationOptions options))
        {
            output.WriteLine(Usage);
            output.WriteLine($"bugs: {string.Join(", ", Enum.GetNames<PlantedBug>())}");
            output.WriteLine($"faults: {string.Join(", ", Enum.GetNames<FaultKind>())}");
            return 2;
        }

        Totals totals = new();
        var rare = new RareFaults(totals.Faults);
        foreach (ulong seed in seeds)
        {
            SeedResult result = SeedRunner.Run(seed, args.Contains("--soak") ? OfSoak(seed, options, args, rare) : options, factory);
            output.WriteLine(result);
            totals.Add(result);
            if (result.Violation is not null)
            {
                output.WriteLine(result.Report);
                return 1;
            }
        }

        totals.Print(output);
        return 0;
    }

    /// <summary>What a seed of a soak has, as far as the arguments leave that open: other clients in turn, and faults that were rare so far.</summary>
    private static SimulationOptions OfSoak(ulong seed, SimulationOptions options, IReadOnlyList<string> args, RareFaults rare)
    {
        if (IsOpen("--faults") && IsOpen("--plant"))
        {
            if (seed % FoundingEach == FoundingAt)
            {
                return SimulationOptions.Founding;
            }

            options = WithFaults(options, rare.Next([.. FaultPlan.DefaultKinds, FaultKind.ThrownException]));
        }

        options = IsOpen("--resizes") && IsOpen("--plant") && seed % ResizesEach < 5 ? options.Resizing() : options;
        options = IsOpen("--engines") && IsOpen("--plant") && seed % EnginesEach == 1 ? WithEngines(options, MostEngines) : options;
        options = IsOpen("--loading") && IsOpen("--plant") && seed % LoadingEach == 1 ? LoadingSlowly(options) : options;
        if (options.World.HasStandby || (IsOpen("--standby") && IsOpen("--plant") && seed % StandbyEach == 6))
        {
            return options.WithStandby();
        }

        if (options.World.HasMixedTiming || (IsOpen("--timing") && IsOpen("--plant") && seed % TimingEach == 2))
        {
            // Slow links and small limits together make requests so slow that they are retried.
            options = IsOpen("--limits") && IsOpen("--types") && IsOpen("--plant") && seed % 2 == 0
                ? OfAllTypes(options).WithSmallLimits()
                : options;
            return options.MixingTiming();
        }

        bool hasSmallLimits = options.World.HasSmallLimits || (IsOpen("--limits") && IsOpen("--plant") && seed % LimitsEach is 4 or 5);
        if (options.World.HasEviction || (IsOpen("--eviction") && IsOpen("--plant") && seed % EvictionEach == 0))
        {
            return hasSmallLimits ? options.Evicting().WithSmallLimits() : options.Evicting();
        }

        if (hasSmallLimits)
        {
            options = IsOpen("--pipelines") && IsOpen("--plant") && seed % StreamsEach != 0 ? options.Pipelining() : options;
            return (IsOpen("--types") && seed % 2 == 0 ? OfAllTypes(options) : options).WithSmallLimits();
        }

        options = IsOpen("--etcd") && IsOpen("--plant") && seed % EtcdEach < 2 ? options.WithEtcd() : options;
        options = IsOpen("--claims") && IsOpen("--plant") && seed % ClaimsEach == 4 ? options.Claiming() : options;
        options = IsOpen("--types") && seed % 2 == 0 ? OfAllTypes(options) : options;
        options = IsOpen("--locks") && seed % 4 < 2 ? WithLocks(options) : options;
        options = IsOpen("--bursts") && IsOpen("--plant") && seed % BurstsEach == 0 ? options.Bursting() : options;
        options = IsOpen("--pipelines") && IsOpen("--plant") && seed % StreamsEach != 0 ? options.Pipelining() : options;
        return IsOpen("--streams") && IsOpen("--plant") && seed % StreamsEach == 0 ? WithStreams(options) : options;

        bool IsOpen(string option) => !args.Contains(option);
    }

    private static bool TryParse(IReadOnlyList<string> args, out IEnumerable<ulong> seeds, out SimulationOptions options)
    {
        options = new SimulationOptions();
        IEnumerable<ulong>? found = null;
        TimeSpan? soak = null;
        ulong? from = null;
        for (int i = 0; i < args.Count; i += 2)
        {
            string value = i + 1 < args.Count ? args[i + 1] : "";
            switch (args[i])
            {
                case "--seed" when ulong.TryParse(value, CultureInfo.InvariantCulture, out ulong seed):
                    found = [seed];
                    break;
                case "--seeds" when TryParseRange(value, out ulong first, out ulong last):
                    found = Range(first, last);
                    break;
                case "--soak" when TryParseDuration(value, out TimeSpan time):
                    soak = time;
                    break;
                case "--from" when args.Contains("--soak") && ulong.TryParse(value, CultureInfo.InvariantCulture, out ulong start):
                    from = start;
                    break;
                case "--plant" when Enum.TryParse(value, ignoreCase: true, out PlantedBug bug):
                    options = options.Planting(bug);
                    break;
                case "--faults" when value == "none":
                    options = options.Healthy();
                    break;
                case "--resizes" when value is "yes" or "no":
                    options = value == "yes" ? options.Resizing() : options;
                    break;
                case "--standby" when value is "yes" or "no":
                    options = value == "yes" ? options.WithStandby() : options;
                    break;
                case "--faults" when TryParseFaults(value, out FaultKind[] faults):
                    options = WithFaults(options, faults);
                    break;
                case "--types" when value is "all" or "strings":
                    options = value == "all" ? OfAllTypes(options) : options;
                    break;
                case "--locks" when value is "yes" or "no":
                    options = value == "yes" ? WithLocks(options) : options;
                    break;
                case "--streams" when value is "yes" or "no":
                    options = value == "yes" ? WithStreams(options) : options;
                    break;
                case "--etcd" when value is "yes" or "no":
                    options = value == "yes" ? options.WithEtcd() : options;
                    break;
                case "--claims" when value is "yes" or "no":
                    options = value == "yes" ? options.Claiming() : options;
                    break;
                case "--search" when value is "yes" or "no":
                    options = value == "yes" ? options.Searching() : options;
                    break;
                case "--bursts" when value is "yes" or "no":
                    options = value == "yes" ? options.Bursting() : options;
                    break;
                case "--pipelines" when value is "yes" or "no":
                    options = value == "yes" ? options.Pipelining() : options;
                    break;
                case "--eviction" when value is "yes" or "no":
                    options = value == "yes" ? options.Evicting() : options;
                    break;
                case "--loading" when value is "yes" or "no":
                    options = value == "yes" ? LoadingSlowly(options) : options;
                    break;
                case "--limits" when value is "small" or "real":
                    options = value == "small" ? options.WithSmallLimits() : options;
                    break;
                case "--timing" when value is "mixed" or "fixed":
                    options = value == "mixed" ? options.MixingTiming() : options;
                    break;
                case "--proxies" when int.TryParse(value, CultureInfo.InvariantCulture, out int proxies):
                    options = options with { World = options.World with { Proxies = proxies } };
                    break;
                case "--engines" when int.TryParse(value, CultureInfo.InvariantCulture, out int engines) && engines is >= 1 and <= EngineIndex.MaxEngines:
                    options = WithEngines(options, engines);
                    break;
                default:
                    seeds = [];
                    return false;
            }
        }

        // Keys that may be evicted are of no use to other clients, in whatever order these were asked for.
        options = options.World.HasEviction ? options.Evicting() : options;
        found = soak is null ? found : For(soak.Value, from);
        seeds = found ?? [];
        return found is not null;
    }

    private static SimulationOptions WithFaults(SimulationOptions options, IReadOnlyCollection<FaultKind> faults) =>
        faults.SequenceEqual(SimulationOptions.Founding.Faults) ? SimulationOptions.Founding with { World = SimulationOptions.Founding.World with { Bug = options.World.Bug } }
        : options with { Faults = faults, World = options.World with { Faults = faults == FaultPlan.DefaultKinds ? [] : faults } };

    private static SimulationOptions OfAllTypes(SimulationOptions options) => options with { World = options.World with { HasCollections = true } };

    private static bool TryParseFaults(string text, out FaultKind[] faults)
    {
        string[] names = text.Split(',');
        faults = [.. names.Where(name => Enum.TryParse(name, ignoreCase: true, out FaultKind _)).Select(name => Enum.Parse<FaultKind>(name, ignoreCase: true))];
        return faults.Length == names.Length;
    }

    private static SimulationOptions LoadingSlowly(SimulationOptions options) => options with { World = options.World with { LoadsSlowly = true } };

    private static SimulationOptions WithEngines(SimulationOptions options, int most) => options with { World = options.World with { MostEngines = most } };

    private static SimulationOptions WithLocks(SimulationOptions options) => options with { World = options.World with { HasLocks = true } };

    private static SimulationOptions WithStreams(SimulationOptions options) => options with { World = options.World with { HasStreams = true } };

    private static bool TryParseRange(string text, out ulong first, out ulong last)
    {
        int dots = text.IndexOf("..", StringComparison.Ordinal);
        first = last = 0;
        return dots > 0
            && ulong.TryParse(text.AsSpan(0, dots), CultureInfo.InvariantCulture, out first)
            && ulong.TryParse(text.AsSpan(dots + 2), CultureInfo.InvariantCulture, out last)
            && first <= last;
    }

    private static bool TryParseDuration(string text, out TimeSpan time)
    {
        time = default;
        if (text.Length < 2 || !int.TryParse(text.AsSpan(0, text.Length - 1), CultureInfo.InvariantCulture, out int count))
        {
            return false;
        }

        time = text[^1] switch
        {
            's' => TimeSpan.FromSeconds(count),
            'm' => TimeSpan.FromMinutes(count),
            'h' => TimeSpan.FromHours(count),
            _ => default,
        };
        return time > TimeSpan.Zero;
    }

    private static IEnumerable<ulong> Range(ulong first, ulong last)
    {
        for (ulong seed = first; seed < last; seed++)
        {
            yield return seed;
        }

        yield return last;
    }

    // Unless it is told, a soak begins where no earlier one began; each seed that it prints can be run again by itself.
    private static IEnumerable<ulong> For(TimeSpan time, ulong? from)
    {
        Stopwatch watch = Stopwatch.StartNew();
        for (ulong seed = from ?? (ulong)Stopwatch.GetTimestamp(); watch.Elapsed < time; seed++)
        {
            yield return seed;
        }
    }

    private sealed class Totals
    {
        private readonly WorkCounts _work = new();
        private long _seeds;
        private long _invoked;
        private long _acknowledged;
        private long _ended;
        private long _undecided;

        public FaultCounts Faults { get; } = new();

        public void Add(SeedResult result)
        {
            Faults.Add(result.Faults);
            _work.Add(result.Work);
            _seeds++;
            _invoked += result.Invoked;
            _acknowledged += result.Acknowledged;
            _ended += result.Ended;
            _undecided += result.Undecided.Count;
        }

        public void Print(TextWriter output)
        {
            output.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{_seeds} seeds, {_invoked} operations, {_acknowledged} acknowledged, {_ended} keys ended, {_undecided} keys undecided, no rule broken"));
            foreach ((WorkKind kind, long count) in _work.All)
            {
                Print(output, kind.ToString(), count);
            }

            foreach ((FaultKind kind, long count) in Faults.All)
            {
                Print(output, kind.ToString(), count);
            }
        }

        private static void Print(TextWriter output, string kind, long count) =>
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  {kind,-20} {count,10}"));
    }
}
