namespace Holdfast.Simulation.Tests;

public sealed class SimulationCommandTests : IDisposable
{
    private readonly StringWriter _output = new();

    public void Dispose() => _output.Dispose();

    [Theory]
    [InlineData()]
    [InlineData("--seed")]
    [InlineData("--seed", "x")]
    [InlineData("--seeds", "5..4")]
    [InlineData("--soak", "10")]
    [InlineData("--seed", "1", "--from", "2")]
    [InlineData("--seed", "1", "--plant", "gremlin")]
    [InlineData("--seed", "1", "--faults", "Partition,gremlin")]
    public void Bad_usage_is_told_and_has_status_2(params string[] args)
    {
        Assert.Equal(2, Run(args));
        Assert.StartsWith("usage:", _output.ToString());
    }

    [Fact]
    public void A_range_of_seeds_prints_each_and_the_counts_of_faults()
    {
        Assert.Equal(0, Run("--seeds", "3..4"));

        string text = _output.ToString();
        Assert.Contains("seed 3:", text);
        Assert.Contains("seed 4:", text);
        Assert.Contains("2 seeds,", text);
        Assert.Contains(nameof(FaultKind.Partition), text);
    }

    [Fact]
    public void A_soak_begins_with_the_seed_that_it_is_told()
    {
        Assert.Equal(1, Run("--soak", "1h", "--from", "7", "--plant", nameof(PlantedBug.ReadsWithoutRound), "--types", "strings", "--locks", "no"));
        Assert.StartsWith("seed 7:", _output.ToString());
    }

    [Fact]
    public void A_planted_bug_ends_with_status_1_and_a_report()
    {
        Assert.Equal(1, Run("--seeds", "1..10", "--plant", nameof(PlantedBug.ReadsWithoutRound)));
        Assert.Contains("replay: ", _output.ToString());
    }

    [Fact]
    public void A_report_names_the_faults_that_were_asked_for()
    {
        Assert.Equal(1, Run("--seeds", "1..20", "--plant", nameof(PlantedBug.ReadsWithoutRound), "--faults", "IsolatedLeader,OneWayPartition,Pause"));
        Assert.Contains("--faults IsolatedLeader,OneWayPartition,Pause", _output.ToString());
    }

    [Fact]
    public void A_formation_that_a_soak_found_to_fail_is_seen_again()
    {
        string[] formation = ["--seeds", "14..50", "--plant", nameof(PlantedBug.FormsInOneRound), "--faults", nameof(FaultKind.LostFounder)];
        Assert.Equal(1, SimulationCommand.Run(formation, new EngineFactory(), _output));
        Assert.Contains($"--plant {nameof(PlantedBug.FormsInOneRound)} --faults {nameof(FaultKind.LostFounder)}", _output.ToString());
    }

    [Fact]
    public void A_soak_draws_every_other_seed_from_the_rarest_faults()
    {
        var counts = new FaultCounts();
        foreach (FaultKind kind in FaultPlan.DefaultKinds.Except([FaultKind.BitFlip, FaultKind.HungDisk]))
        {
            counts.Increment(kind);
        }

        var rare = new RareFaults(counts);
        Assert.Equal(FaultPlan.DefaultKinds, rare.Next(FaultPlan.DefaultKinds));
        IReadOnlyCollection<FaultKind> next = rare.Next(FaultPlan.DefaultKinds);
        Assert.Contains(FaultKind.BitFlip, next);
        Assert.Contains(FaultKind.HungDisk, next);
        Assert.True(next.Count < 10);
        Assert.Equal(FaultPlan.DefaultKinds, rare.Next(FaultPlan.DefaultKinds));
    }

    private int Run(params string[] args) => SimulationCommand.Run(args, new LedgerFactory(), _output);
}
