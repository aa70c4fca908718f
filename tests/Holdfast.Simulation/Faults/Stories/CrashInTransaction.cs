using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// Nodes crash at the moments of a transaction over partitions at which it needs them: who decides, right before the decision or right after it was
/// proposed or committed, perhaps as the successor of the one that began it; who holds what was prepared; or all, perhaps once snapshots hold it, too.
/// </summary>
internal static class CrashInTransaction
{
    /// <summary>Transactions come all the time, and are over in some ms.</summary>
    public const long LastsMicros = VirtualTime.Second;

    private const int Moments = 6;

    private const long AskAgainMicros = 5 * VirtualTime.Millisecond;

    /// <summary>Within it nobody takes a transaction for left behind yet.</summary>
    private const long SnapshotsMicros = 300 * VirtualTime.Millisecond;

    public static IEnumerable<Func<bool>> Tell(World world, Stage stage)
    {
        SimHost leader = stage.Leader;
        SimHost[] crash = [leader];
        LogIndex? decision = null;
        switch (world.Now / VirtualTime.Millisecond % Moments)
        {
            case 0:
                yield return () => IsPreparedFor(world, stage.Group.Partition);
                break;
            case 1:
                yield return () => ProposedDecision(stage, leader) is not null;
                break;
            case 2:
                yield return () => IsPreparedFor(world, stage.Group.Partition);
                yield return HandsOver(world, stage, leader);
                yield return () =>
                {
                    crash = [.. stage.Voters.Where(voter => voter != leader && stage.Of(voter) is { Role: GroupRole.Leader })];
                    decision = crash.Select(successor => ProposedDecision(stage, successor)).FirstOrDefault(index => index is not null);
                    return decision is not null;
                };
                yield return () => crash.All(successor => stage.Of(successor) is not { } facts || facts.Commit >= decision);
                break;
            case 3:
                yield return () => (decision = ProposedDecision(stage, leader)) is not null;
                yield return () => stage.Of(leader) is not { } facts || facts.Commit >= decision;
                Crash(leader);
                long until = world.Now + SnapshotsMicros;
                yield return TakesSnapshots(world, until);
                crash = [.. world.Hosts];
                break;
            case 4:
                yield return () => stage.Of(leader) is { PreparedFor: not null };
                break;
            default:
                crash = [.. world.Hosts];
                yield return () => stage.Of(leader) is { PreparedFor: not null };
                break;
        }

        world.Count(FaultKind.CrashInTransaction);
        foreach (SimHost host in crash.Where(host => host.Node is not null))
        {
            Crash(host);
        }
    }

    private static void Crash(SimHost host)
    {
        host.Crash();
        host.ScheduleStart();
    }

    private static Func<bool> TakesSnapshots(World world, long until)
    {
        SeededRandom random = new((ulong)world.Now);
        long next = 0;
        return () =>
        {
            if (world.Now >= next)
            {
                next = world.Now + AskAgainMicros;
                _ = random.Pick(world.Hosts).TryControl(ControlAction.ForceSnapshot, random);
            }

            return world.Now >= until;
        };
    }

    /// <summary>Whether another partition has prepared something that this one decides.</summary>
    public static bool IsPreparedFor(World world, PartitionId home) => world.Hosts.Any(host => host.Groups.Exists(group => group.PreparedFor == home));

    /// <summary>Asks a node to hand over some group that it leads, again and again, until it no more leads this one.</summary>
    private static Func<bool> HandsOver(World world, Stage stage, SimHost leader)
    {
        SeededRandom random = new((ulong)world.Now);
        long next = 0;
        return () =>
        {
            if (world.Now >= next)
            {
                next = world.Now + AskAgainMicros;
                _ = leader.TryControl(ControlAction.TransferLeadership, random);
            }

            return stage.Of(leader) is not { Role: GroupRole.Leader };
        };
    }

    /// <summary>Where a node's log has a decision that is not committed as far as the node knows; null where it has none.</summary>
    private static LogIndex? ProposedDecision(Stage stage, SimHost host)
    {
        if (host.Node is not { } node || stage.Of(host) is not { } facts)
        {
            return null;
        }

        for (LogIndex index = facts.Commit.Next; index <= facts.Last; index = index.Next)
        {
            if (node.TryReadEntry(stage.Group, index, out EntryFacts entry) && entry.Decides)
            {
                return index;
            }
        }

        return null;
    }
}
