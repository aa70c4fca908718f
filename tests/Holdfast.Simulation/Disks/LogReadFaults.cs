using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Membership;
using Holdfast.Storage;
using Holdfast.Wire.Log;
using Holdfast.Wire.Messages;

namespace Holdfast.Simulation;

/// <summary>Delays and damages the reads by which leaders serve followers from the disk, and counts the cases that occurred.</summary>
internal sealed class LogReadFaults : IWorldInvariant
{
    // The first entry that a node was seen to have at an index, at the uncommitted end of its log.
    private readonly Dictionary<(int Host, GroupId Group, LogIndex Index), Term> _tails = [];
    private readonly WorkCounts _counts = new();
    private bool _isHealed;

    /// <summary>
    /// Ends the faults. After a failed read, a follower starts over with a snapshot, so one that needs hundreds of reads would never
    /// catch up.
    /// </summary>
    public void Heal() => _isHealed = true;

    /// <summary>Some reads take so long that leaders change and segments are freed meanwhile.</summary>
    public long DrawDelay(SeededRandom random) => random.Chance(0.1) && !_isHealed ? random.Next(300) * VirtualTime.Millisecond : 0;

    /// <summary>Runs a read. It may fail only if the disk has a fault.</summary>
    public void Execute(LogRead read, World world, SimHost host, SeededRandom random)
    {
        bool isFaulty = random.Chance(0.05) && !_isHealed;
        host.Disk.ReadFaults = isFaulty ? random : null;
        try
        {
            read.Execute(host.Disk);
        }
        catch (DiskException failure)
        {
            world.Expect("a sound disk has the entries that a leader reads", isFaulty || host.Disk.IsDamaged ? null : failure.Message);
            _counts.Add(WorkKind.LogReadFailed, 1);
            throw;
        }
        finally
        {
            host.Disk.ReadFaults = null;
        }

        _counts.Add(WorkKind.LogRead, 1);
        GroupId group = StoredGroup.GroupOf(read.Group);
        _counts.Add(WorkKind.LogReadOfReplaced, EntriesOf(read).Count(
            entry => _tails.TryGetValue((host.Index, group, entry.Id.Index), out Term old) && old != entry.Id.Term));
    }

    /// <inheritdoc/>
    public string? Check(World world, SimHost stepped, ReadOnlySpan<GroupFacts> groups)
    {
        foreach (GroupFacts facts in groups)
        {
            (int, GroupId, LogIndex) key = (stepped.Index, facts.Group, facts.Last);
            if (facts.Last > facts.Commit && !_tails.ContainsKey(key) && stepped.Node!.TryReadEntry(facts.Group, facts.Last, out var last))
            {
                _tails.Add(key, last.Term);
            }
        }

        return null;
    }

    /// <summary>A segment is to be freed or prepared while a read waits.</summary>
    public void NoteUpkeepDuringRead() => _counts.Add(WorkKind.UpkeepDuringLogRead, 1);

    public void Count(WorkCounts work) => work.Add(_counts);

    private static List<Entry> EntriesOf(LogRead read)
    {
        List<Entry> entries = [];
        foreach ((ReadOnlyMemory<byte> payload, _) in read.Records)
        {
            _ = EntryBlock.TryDecode(payload[LogRecords.EntriesHeaderBytes..], entries);
        }

        return entries;
    }
}
