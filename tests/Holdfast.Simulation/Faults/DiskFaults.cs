using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>Faults of disks that are not crashes.</summary>
internal static class DiskFaults
{
    public static IReadOnlyList<FaultAction> All { get; } =
    [
        new(FaultKind.SlowDisk, (world, random) =>
        {
            SimDisk disk = SomeDisk(world, FaultKind.SlowDisk, random);
            disk.Slowness = random.Next(5, 100);
            return () => disk.Slowness = 1;
        }),
        new(FaultKind.HungDisk, (world, random) =>
        {
            SimDisk disk = SomeDisk(world, FaultKind.HungDisk, random);
            disk.HangsUntil = world.Now + random.Spread(50_000, 6);
            return () => disk.HangsUntil = 0;
        }),
        new(FaultKind.FullDisk, (world, random) =>
        {
            SimDisk disk = SomeDisk(world, FaultKind.FullDisk, random);
            disk.LeaveFree(random.Next(random.Chance(0.5) ? 64 * 1024 : 1024 * 1024));
            return disk.FreeSpace;
        }),
        new(FaultKind.FailedSync, (world, random) =>
        {
            SimHost[] inUse = world.Hosts.Where(h => h.Disk.Operations > 0).ToArray();
            if (inUse.Length == 0)
            {
                return null;
            }

            random.Pick(inUse).Disk.FailNextSync();
            return FaultAction.Over;
        }),
        new(FaultKind.BitFlip, FlipBit),
        new(FaultKind.LostWrite, (world, random) => Misplace(world, FaultKind.LostWrite, random)),
        new(FaultKind.MisdirectedWrite, (world, random) => Misplace(world, FaultKind.MisdirectedWrite, random)),
        new(FaultKind.WipedDisk, Wipe),
    ];

    private static SimDisk SomeDisk(World world, FaultKind kind, SeededRandom random)
    {
        world.Count(kind);
        return random.Pick(world.Hosts).Disk;
    }

    /// <summary>How long after its next start a node may still learn that its log lacks something.</summary>
    private const long FoundWithin = 5 * VirtualTime.Second;

    private static Action? FlipBit(World world, SeededRandom random)
    {
        if (NodeFaults.SomeUp(world, random) is not { IsProxy: false } host || IsAnyNeeded(world) || !host.Disk.FlipBit(random))
        {
            return null;
        }

        world.Count(FaultKind.BitFlip);
        ReadAgain(world, host);
        return FaultAction.Over;
    }

    private static Action? Misplace(World world, FaultKind how, SeededRandom random)
    {
        if (NodeFaults.SomeUp(world, random) is not { IsProxy: false } host || IsAnyNeeded(world))
        {
            return null;
        }

        host.Disk.MisplaceNextWrite(how);
        world.After(random.Next(100, 2_000) * VirtualTime.Millisecond, () => ReadAgain(world, host));
        return FaultAction.Over;
    }

    /// <summary>The node starts again, and so finds out what is wrong with its disk.</summary>
    private static void ReadAgain(World world, SimHost host)
    {
        host.Crash();
        host.Start();
        Forget(host.Boot);

        void Forget(int boot) => world.After(FoundWithin, () =>
        {
            List<GroupFacts> groups = [];
            host.Node?.ReadGroups(groups);
            if (host.Boot == boot && host.Node is not null && groups.TrueForAll(facts => facts.IsSound))
            {
                host.Disk.WasRead();
            }
            else
            {
                Forget(host.Boot);
            }
        });
    }

    /// <summary>Whether some node lacks data, or may find out that it does: then a partition may need each of the others.</summary>
    private static bool IsAnyNeeded(World world) =>
        Membership.Missing(world) is not null || world.Hosts.Any(host => host.Disk.IsDamaged || HasPendingMembers(host));

    // A deposed leader may hold a change to two voters that the new leader never saw. It can still win, and then needs both.
    private static bool HasPendingMembers(SimHost host)
    {
        List<GroupFacts> groups = [];
        host.Node?.ReadGroups(groups);
        return groups.Exists(static facts => facts.Members is null);
    }

    // One at a time: of two disks that a partition needs, the second is beyond what replication bears.
    private static Action? Wipe(World world, SeededRandom random)
    {
        if (NodeFaults.SomeUp(world, random) is not { IsProxy: false } host || IsAnyNeeded(world))
        {
            return null;
        }

        world.Count(FaultKind.WipedDisk);
        host.LoseDisk();
        return host.Start;
    }
}
