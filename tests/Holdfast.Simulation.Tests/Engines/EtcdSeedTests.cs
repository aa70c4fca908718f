using Xunit.Abstractions;

namespace Holdfast.Simulation.Tests;

/// <summary>As <see cref="EngineSeedTests"/>, with the clients of an etcd keyspace and no others.</summary>
public class EtcdSeedTests(ITestOutputHelper output)
{
    private const int MostHunted = 10;

    private static readonly SimulationOptions Options = new()
    {
        World = new WorldOptions { Nodes = 3, SpareNodes = 1, Proxies = 1, Partitions = 2, HasEtcd = true },
        Clients = 0,
        MinOperations = 0,
    };

    [Fact]
    [Trait("Tier", "Extended")]
    public void Seeds_hold_every_rule_of_etcd_and_do_enough() =>
        SeedSeries.AssertCovers(Options, WorkKind.EtcdRevision, WorkKind.EtcdWatchCompacted, maxSeeds: 2);

    /// <summary>See <see cref="EngineSeedTests.A_planted_bug_is_found"/>.</summary>
    [Theory]
    [Trait("Tier", "Extended")]
    [Trait("Tier", "Long")]
    [InlineData(PlantedBug.ForgetsSessions, SpaceOrder.UniqueRule, 9)]
    [InlineData(PlantedBug.SkipsReadIndex, SpaceOrder.RealTimeRule, 1)]
    [InlineData(PlantedBug.IgnoresCompares, SpaceOrder.ResultRule, 1)]
    [InlineData(PlantedBug.LosesEventsOnRejoin, WatchRecord.EventRule, 1)]
    [InlineData(PlantedBug.ReportsProgressEarly, WatchRecord.ProgressRule, 1)]
    [InlineData(PlantedBug.IgnoresRenewals, SpaceLeases.EarlyRule, 1)]
    [InlineData(PlantedBug.SkipsLeaseGrace, SpaceLeases.EarlyRule, 1)]
    [InlineData(PlantedBug.ProlongsLeasesForever, EtcdTraffic.LeasesEndRule, 1)]
    public void A_planted_bug_is_found(PlantedBug bug, string rule, ulong seed) => AssertFound(bug, rule, seed);

    [Theory]
    [Trait("Tier", "Extended")]
    [InlineData(PlantedBug.DeletesKeysOfLockRetries, SpaceLocks.ExclusionRule, 1)]
    public void A_planted_bug_of_locks_is_found(PlantedBug bug, string rule, ulong seed) => AssertFound(bug, rule, seed);

    private void AssertFound(PlantedBug bug, string rule, ulong seed)
    {
        SeedResult? found = BugHunt.Find(bug, Options, new EngineFactory(), seed, MostHunted, rule);
        Assert.True(found is not null, $"{bug} was not found in {MostHunted} seeds");
        output.WriteLine(found.ToString());
    }
}
