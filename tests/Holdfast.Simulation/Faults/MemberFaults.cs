using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>Nodes and replicas that come and go, and what goes wrong meanwhile.</summary>
internal static class MemberFaults
{
    public static IReadOnlyList<FaultAction> All { get; } =
    [
        // A group of two voters needs both, so none gives up its vote while a disk is lost, or may turn out to be.
        new(FaultKind.MembershipChange, (world, random) =>
            world.Hosts.Any(host => host.IsLost || host.Disk.IsDamaged) ? null : NodeFaults.Control(world, random, FaultKind.MembershipChange, ControlAction.ChangeMembership)),
        new(FaultKind.ReplicaMove, (world, random) => NodeFaults.Control(world, random, FaultKind.ReplicaMove, ControlAction.MoveReplica)),
        new(FaultKind.CrashInMove, CrashInMove),
        new(FaultKind.NodeJoins, Join),
        new(FaultKind.NodeDrained, (world, random) =>
            NodeFaults.Control(world, random, FaultKind.NodeDrained, ControlAction.DrainNode) is null ? null : () => NodeFaults.SomeUp(world, random)?.TryControl(ControlAction.KeepNode, random)),
        new(FaultKind.NodeRemoved, (world, random) =>
            world.Hosts.Any(host => host.IsLost) ? null : NodeFaults.Control(world, random, FaultKind.NodeRemoved, ControlAction.RemoveNode)),
    ];

    private static Action? Join(World world, SeededRandom random)
    {
        if (world.Hosts.FirstOrDefault(host => host is { Joins: true, Boot: 0 }) is not { } spare)
        {
            return null;
        }

        world.Count(FaultKind.NodeJoins);
        spare.Start();
        return FaultAction.Over;
    }

    private static Action? CrashInMove(World world, SeededRandom random)
    {
        MapFacts? map = world.Hosts.Select(host => host.Node?.Map).OfType<MapFacts>().MaxBy(map => map.Version);
        if (map is not { Moving.Count: > 0 })
        {
            return null;
        }

        SimHost[] needed = [.. world.Hosts.Where(host => host.Node is not null && (map.Moving.Contains(host.Id) || Stage.Of(host, GroupId.System) is { Role: GroupRole.Leader }))];
        if (needed.Length == 0)
        {
            return null;
        }

        world.Count(FaultKind.CrashInMove);
        SimHost crashed = random.Pick(needed);
        crashed.Crash();
        return crashed.Start;
    }
}
