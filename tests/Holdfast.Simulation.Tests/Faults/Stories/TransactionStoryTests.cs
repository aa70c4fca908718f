namespace Holdfast.Simulation.Tests;

/// <summary>Transactions over partitions that lose those whom they need.</summary>
[Trait("Tier", "Extended")]
public class TransactionStoryTests
{
    [Fact]
    public void Whoever_crashes_in_a_transaction_it_is_done_everywhere_or_nowhere() => AssertHarmless(
        FaultKind.CrashInTransaction, new SimulationOptions { Faults = [FaultKind.CrashInTransaction] }, LongRun.Count(3, 6));

    [Fact]
    public void What_a_silent_partition_left_open_is_finished_as_it_was_decided() =>
        AssertHarmless(FaultKind.StrandedTransaction, SimulationOptions.Stranding, LongRun.Count(1, 3));

    private static void AssertHarmless(FaultKind story, SimulationOptions options, int seeds)
    {
        var results = new SeedResult[seeds];
        Parallel.For(0, seeds, i => results[i] = SeedRunner.Run((ulong)i + 1, options, new EngineFactory()));

        SeedResult? broken = results.FirstOrDefault(result => result.Violation is not null);
        Assert.True(broken is null, broken?.Report);
        Assert.All(results, result => Assert.True(result.Faults[story] > 0, result.ToString()));
    }
}
