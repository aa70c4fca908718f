namespace Holdfast.Simulation.Tests;

/// <summary>The write path throws exceptions at seeded points.</summary>
public class ThrownExceptionTests
{
    private static readonly SimulationOptions Options = new() { Faults = [FaultKind.ThrownException] };

    [Fact]
    public void An_exception_fails_one_write_or_restarts_one_node() => Check(1, Options);

    [Theory]
    [Trait("Tier", "Extended")]
    [InlineData(2)]
    [InlineData(3)]
    public void Scripts_and_writes_in_pieces_survive_exceptions(ulong seed) => Check(seed, Options.Pipelining().WithSmallLimits());

    [Fact]
    [Trait("Tier", "Extended")]
    public void Leftovers_of_a_failed_write_in_the_log_are_found() =>
        Assert.NotNull(BugHunt.Find(PlantedBug.KeepsFailedCommands, new SimulationOptions(), new EngineFactory(), firstSeed: 1, seeds: 3));

    private static void Check(ulong seed, SimulationOptions options)
    {
        SeedResult result = SeedRunner.Run(seed, options, new EngineFactory());

        Assert.True(result.Violation is null, result.Report);
        Assert.InRange(result.Faults[FaultKind.ThrownException], 5, long.MaxValue);
    }
}
