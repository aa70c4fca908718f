using System.Buffers;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Durability.Recovery;
using Holdfast.Runtime.Durability.Startup;
using Holdfast.Storage;
using Holdfast.Wire.Control;
using Holdfast.Wire.Log;
using Holdfast.Wire.Messages;

namespace Holdfast.Runtime.Tests.Durability.Startup;

/// <summary>Of all that the log holds of a group, exactly the committed entries make its state. Each puts a key named by its term and index.</summary>
public sealed class GroupLoadTests
{
    private static readonly GroupId Group = new PartitionId(0).Group;
    private static readonly EngineOptions Options = new() { Self = new NodeId(0), Address = "localhost:8000" };

    private readonly Manifest _manifest = new()
    {
        Self = new Member(),
        Formation = new Formation { Settings = new ClusterSettings { Partitions = 1, MaxValueBytes = 1000 }, Members = { new Member() } },
        Map = new ClusterMap { Partitions = { new PartitionPlacement { Replicas = { 0 } } } },
    };

    private readonly List<(LogIndex Commit, Entry[] Entries)> _records = [];

    [Fact]
    public void Entries_that_are_not_known_to_be_committed_are_left_out()
    {
        Append(commit: 0, (1, 1), (1, 2), (1, 3));
        Append(commit: 2, (1, 4));
        AssertLoads((1, 1), (1, 2));
    }

    [Fact]
    public void Entries_that_a_later_leader_overwrote_are_left_out()
    {
        Append(commit: 0, (1, 1), (1, 2), (1, 3));
        Append(commit: 1, (1, 4));
        Append(commit: 1, (2, 3));
        Append(commit: 4, (2, 4));
        AssertLoads((1, 1), (1, 2), (2, 3), (2, 4));
    }

    [Fact]
    public void Entries_that_were_written_again_count_once()
    {
        Append(commit: 0, (1, 1), (1, 2));
        Append(commit: 3, (1, 1), (1, 2), (1, 3));
        AssertLoads((1, 1), (1, 2), (1, 3));
    }

    private static byte[] KeyOf((ulong Term, ulong Index) id) => [(byte)id.Term, (byte)id.Index];

    private void Append(ulong commit, params (ulong Term, ulong Index)[] ids) => _records.Add((new LogIndex(commit), [.. ids.Select(id =>
    {
        var command = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(Command.Put(new Slot(0), KeyOf(id), "value"u8), command);
        return new Entry(new EntryId(new Term(id.Term), new LogIndex(id.Index)), EntryKind.Command, command.WrittenMemory);
    })]));

    private void AssertLoads(params (ulong Term, ulong Index)[] expected)
    {
        var replay = new GroupReplay(_manifest, Options);
        List<byte[]> log = [];
        foreach ((LogIndex commit, Entry[] entries) in _records)
        {
            log.Add(new byte[LogRecords.EntriesHeaderBytes + EntryBlock.SizeOf(entries)]);
            LogRecords.EncodeEntriesHeader(commit, log[^1]);
            EntryBlock.Encode(entries, log[^1].AsSpan(LogRecords.EntriesHeaderBytes));
            replay.Entries(Group, entries[0].Id.Index, entries[^1].Id.Index, log[^1], new RecordPlace(1, log.Count - 1, 1));
        }

        using var arena = new KeyspaceArena();
        var load = new GroupLoad(Group, replay.Groups[Group], snapshot: null);
        load.Begin(new CrashableDisk(), arena, new KeyspaceShape(_manifest, Options));
        using KeyspaceState state = load.Keyspace!;
        Array.ForEach([.. load.Places], place => load.Apply(log[place.Offset]));
        Assert.Equal(((ulong)expected.Length, expected.Length), (state.Revision.Value, (int)state.Count));
        Assert.All(expected, id => Assert.True(state.TryGet(new Slot(0), KeyOf(id), out _)));
    }
}
