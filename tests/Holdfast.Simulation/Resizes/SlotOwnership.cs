using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Simulation;

/// <summary>At most one partition owns each slot, and none holds keys of other slots.</summary>
internal sealed class SlotOwnership : IWorldInvariant
{
    /// <summary>For each partition, the newest version that any of its replicas has reached.</summary>
    private readonly Dictionary<PartitionId, (uint Version, SlotSet Slots)> _newest = [];

    /// <summary>After the last resize: a replica that differs from the layout, or keeps what it gave; null if there is none.</summary>
    public static string? FindLeftOver(World world) => (
        from host in world.Hosts
        where host is { Node.HasStopped: false, HasLeft: false }
        from machine in MachinesOf(host)
        let problem = !machine.Slots.Ranges.SequenceEqual(world.Layout.SlotsOf(machine.Partition).Ranges)
            ? $"it owns {Describe(machine.Slots)}, but the map gives it {Describe(world.Layout.SlotsOf(machine.Partition))}"
            : machine.State.ParcelSlots is not null ? "it has not freed its parcel"
            : FindForeignKey(machine)
        where problem is not null
        select $"n{host.Index}, partition {machine.Partition}: {problem}").FirstOrDefault();

    /// <inheritdoc/>
    public string? Check(World world, SimHost stepped, ReadOnlySpan<GroupFacts> groups)
    {
        foreach (PartitionMachine machine in groups.IsEmpty ? [] : MachinesOf(stepped))
        {
            uint version = machine.State.SlotVersion;
            if (_newest.TryGetValue(machine.Partition, out (uint Version, SlotSet Slots) known) && version <= known.Version)
            {
                continue;
            }

            _newest[machine.Partition] = (version, machine.Slots);
            if (version > 0)
            {
                world.HandOverTimes.Add(world.Now);
            }

            if ((FindOtherOwner(machine) ?? FindForeignKey(machine)) is { } problem)
            {
                return $"n{stepped.Index}, partition {machine.Partition} after move {version}: {problem}";
            }
        }

        return null;
    }

    private static IEnumerable<PartitionMachine> MachinesOf(SimHost host) => host.Node!.Engines.OfType<Engine>()
        .SelectMany(static engine => engine.Replicas).OfType<PartitionReplica>()
        .Where(static replica => replica is { IsSound: true, IsLoading: false, Raft.Applied.Value: > 0 })
        .Select(static replica => replica.Machine);

    private static string Describe(SlotSet slots) => $"[{string.Join(", ", slots.Ranges.Select(range => $"{range.First}..{range.Last}"))}]";

    private static string? FindForeignKey(PartitionMachine machine)
    {
        var finder = new ForeignKeyFinder(machine.Slots);
        machine.State.Scan(default, ScanCursor.AfterSlot(new Slot(Slot.Count - 1)), int.MaxValue, ref finder);
        return finder.Found is { } slot ? $"it owns {Describe(machine.Slots)}, and holds a key of slot {slot}" : null;
    }

    private string? FindOtherOwner(PartitionMachine machine) => _newest
        .Where(other => other.Key != machine.Partition
            && other.Value.Slots.Ranges.Any(range => machine.Slots.RangeFrom(range.First)?.First <= range.Last))
        .Select(other => $"it owns {Describe(machine.Slots)}, and partition {other.Key} owns {Describe(other.Value.Slots)}")
        .FirstOrDefault();

    private struct ForeignKeyFinder(SlotSet owned) : IPairVisitor
    {
        public Slot? Found { get; private set; }

        public void Visit(PairView pair) => Found = owned.Contains(pair.Slot) ? Found : pair.Slot;
    }
}
