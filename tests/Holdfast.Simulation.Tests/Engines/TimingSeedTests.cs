namespace Holdfast.Simulation.Tests;

/// <summary>Lease reads in clusters whose nodes disagree on their timeouts.</summary>
public class TimingSeedTests
{
    [Fact]
    [Trait("Tier", "Extended")]
    public void All_rules_hold_on_slow_links_while_nodes_restart_with_other_timeouts()
    {
        SeedResult result = SeedRunner.Run(seed: 7, new SimulationOptions().MixingTiming(), new EngineFactory());

        Assert.True(result.Violation is null, result.Report);
        Assert.Empty(result.Undecided);
    }

    [Theory]
    [InlineData(PlantedBug.None)]
    [InlineData(PlantedBug.StretchesLeases)]
    public void A_leader_with_a_longer_timeout_than_its_followers_serves_stale_reads_only_if_its_lease_is_longer_too(PlantedBug bug)
    {
        bool isBroken = false;
        for (uint patient = 0; patient < 3; patient++)
        {
            var factory = new EngineFactory
            {
                Configure = options => options with { ReadsByLease = true, ElectionTimeoutMs = options.Self.Value == patient ? 2_000 : 0 },
            };
            using var scenario = new OldLeader(seed: 1, bug, factory);
            scenario.ReadAtPreferredLeader();
            scenario.Play(paused: false, Contact.CutOff, Contact.CutOff);
            isBroken |= scenario.Linearizability.Broken is not null;
        }

        Assert.Equal(bug != PlantedBug.None, isBroken);
    }
}
