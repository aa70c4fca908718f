using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.HandOvers;

/// <summary>Two partitions with two replicas each, which must give the same results and parcels.</summary>
internal sealed class PartitionPair : IDisposable
{
    private readonly KeyspaceState[] _leaders;
    private readonly KeyspaceState[] _followers;

    public PartitionPair(SlotLayout? layout = null, PlantedBugs? bugs = null)
    {
        Layout = layout ?? new SlotLayout(2);
        KeyspaceOptions options = Collect.Options with { Bugs = bugs ?? PlantedBugs.None };
        _leaders = [new(Arena, options), new(Arena, options)];
        _followers = [new(Arena, options), new(Arena, options)];
        ApplyToBoth(Command.Level(FeatureLevels.Newest));
    }

    public KeyspaceArena Arena { get; } = new();

    public SlotLayout Layout { get; private set; }

    public KeyspaceState this[int partition] => _leaders[partition];

    public void Dispose()
    {
        foreach (KeyspaceState state in _leaders.Concat(_followers))
        {
            state.Dispose();
            Assert.Equal(0, state.MemoryBytes);
        }

        Arena.Dispose();
    }

    public int OwnerOf(Slot slot) => (int)Layout.PartitionOf(slot).Value;

    public Outcome Apply(int partition, in Command command)
    {
        byte[] stored = Outcome.Encode(command);
        Outcome outcome = Outcome.Apply(_leaders[partition], stored).Outcome;
        Assert.Equal(outcome, Outcome.Apply(_followers[partition], stored).Outcome);
        Assert.Equal(_leaders[partition].Checksum, _followers[partition].Checksum);
        return outcome;
    }

    public Outcome Apply(in Command command) => Apply(OwnerOf(command.Slot), command);

    public void ApplyToBoth(in Command command)
    {
        Apply(0, command);
        Apply(1, command);
    }

    /// <summary>Replaces a follower by a snapshot of its leader.</summary>
    public void Reload(int partition)
    {
        _followers[partition].Dispose();
        _followers[partition] = Collect.Load(Arena, _leaders[partition].SnapshotAll());
        Assert.Equal(_leaders[partition].Slots?.Ranges, _followers[partition].Slots?.Ranges);
        Assert.Equal(_leaders[partition].ChangesAfter(0), _followers[partition].ChangesAfter(0));
    }

    /// <summary>The layout with a move of slots to the partition that doesn't own them.</summary>
    public SlotLayout Announce(SlotRange slots) => Layout.WithMove(slots, new PartitionId(1 - (uint)OwnerOf(slots.First)));

    /// <summary>Runs a whole hand-over, and returns the result of its Give. The callback follows each step, and gets its command.</summary>
    public Outcome Move(SlotRange slots, long goalBytes = 1 << 20, long maxBytes = 1 << 20, Action<int, byte[]>? afterStep = null)
    {
        SlotLayout moving = Announce(slots);
        int source = OwnerOf(slots.First);
        Outcome given = Step(source, Command.GiveSlots(moving.ToBytes(), goalBytes, maxBytes));
        if (given.Number > 0)
        {
            Step(1 - source, Command.TakeSlots(Convert.FromHexString(given.OldValue)));
            Step(source, Command.DropParcel(moving.Move!.Value.Id));
        }

        Layout = moving.AfterMove((int)given.Number);
        return given;

        Outcome Step(int partition, in Command step)
        {
            Outcome outcome = Apply(partition, step);
            Assert.Equal(ApplyStatus.Applied, outcome.Status);
            afterStep?.Invoke(partition, Outcome.Encode(step));
            return outcome;
        }
    }
}
