using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// Nodes that run an older program get the newest one by one. The last is put back: once while its disk hangs, so that its directory is not prepared
/// for the next feature level, and once at about the time when it is.
/// </summary>
internal static class Upgrade
{
    /// <summary>Longer than nodes take to tell one another what they support, and to act on it.</summary>
    private const long HangsMicros = 1_500 * VirtualTime.Millisecond;

    private const long PutBackMicros = 700 * VirtualTime.Millisecond;

    /// <summary>Whether there are nodes with an older program.</summary>
    public static bool IsPossible(World world) => Founders(world).Any(IsOlder);

    public static IEnumerable<Func<bool>> Tell(World world, Stage stage)
    {
        SimHost last = stage.Leader;
        uint older = Founders(world).Min(host => host.MaxFeatureLevel);
        foreach (SimHost host in Founders(world).Where(host => host != last))
        {
            host.Run(FeatureLevels.Newest);
            yield return () => HasPartitions(host);
        }

        last.Run(FeatureLevels.Newest);
        last.Disk.HangsUntil = world.Now + (2 * HangsMicros);
        yield return After(world, HangsMicros);

        last.Run(older);
        last.Disk.HangsUntil = 0;
        yield return After(world, PutBackMicros);

        last.Run(FeatureLevels.Newest);
        yield return After(world, world.Now % PutBackMicros);

        last.Run(older);
        yield return After(world, PutBackMicros);

        last.Run(FeatureLevels.Newest);
        yield return () => Founders(world).All(HasNewestLevel);
        world.Count(FaultKind.Upgrade);
    }

    private static IEnumerable<SimHost> Founders(World world) => world.Hosts.Where(host => host is { Joins: false, IsProxy: false });

    private static bool IsOlder(SimHost host) => host.MaxFeatureLevel < FeatureLevels.Newest;

    private static Func<bool> After(World world, long micros)
    {
        long until = world.Now + micros;
        return () => world.Now >= until;
    }

    private static bool HasPartitions(SimHost host) => host.Groups.Exists(facts => !facts.Group.IsSystem && facts.Applied > LogIndex.Zero);

    private static bool HasNewestLevel(SimHost host) => HasPartitions(host) && host.Groups.TrueForAll(facts => facts.Group.IsSystem || facts.FeatureLevel == FeatureLevels.Newest);
}
