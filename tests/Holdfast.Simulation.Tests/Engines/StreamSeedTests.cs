using Xunit.Abstractions;

namespace Holdfast.Simulation.Tests;

/// <summary>As <see cref="EngineSeedTests"/>, with clients that work with streams, and no others.</summary>
[Trait("Tier", "Extended")]
public class StreamSeedTests(ITestOutputHelper output)
{
    private const int MostHunted = 30;

    private static readonly SimulationOptions Options = new() { World = new WorldOptions { SpareNodes = 2, Proxies = 1, HasStreams = true }, Clients = 0, MinOperations = 0 };

    [Fact]
    public void Seeds_hold_every_rule_of_streams_and_do_enough() =>
        SeedSeries.AssertCovers(Options, WorkKind.EntryAdded, WorkKind.ReaderWoken, maxSeeds: 3);

    /// <summary>See <see cref="EngineSeedTests.A_planted_bug_is_found"/>.</summary>
    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(PlantedBug.ForgetsSessions, "an entry is added once", 3)]
    [InlineData(PlantedBug.ForgetsLastStreamId, "IDs only rise", 2)]
    [InlineData(PlantedBug.SkipsReadIndex, "a read shows the entries that there are", 1)]
    [InlineData(PlantedBug.DeliversAgain, "an entry goes to one consumer", 1)]
    [InlineData(PlantedBug.KeepsTurns, "who waits for an entry is woken in calm", 1)]
    [InlineData(PlantedBug.TellsLastChangeAlone, "watches are told each entry", 4)]
    public void A_planted_bug_is_found(PlantedBug bug, string rule, ulong seed)
    {
        SeedResult? found = BugHunt.Find(bug, Options with { World = Options.World with { Nodes = 3 } }, new EngineFactory(), seed, MostHunted, rule);
        Assert.True(found is not null, $"{bug} was not found in {MostHunted} seeds");
        output.WriteLine(found.ToString());
    }
}
