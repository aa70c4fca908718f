using Holdfast.Consensus.Tests.Harness;
using Holdfast.Primitives;
using static Holdfast.Consensus.Tests.Harness.LoneNode;

namespace Holdfast.Consensus.Tests.Progress;

/// <summary>A leader of term 5 has six entries only on its disk, and follower 3 lacks some of them.</summary>
public sealed class StoredEntriesTests
{
    private static readonly Entry[] Stored = [Command(1, 1), Command(1, 2), Command(2, 3), Command(2, 4), Command(4, 5), Command(4, 6)];

    private readonly LoneNode _leader;

    public StoredEntriesTests()
    {
        var terms = new StoredTerms(default);
        terms.Add(Stored);
        var start = new SnapshotMeta(At(4, 6), new Configuration([Id(1), Id(2), Id(3)]));
        _leader = Leading(state: new RestoredState(new HardState(new(4), null), start, [], new(6)) { Stored = terms });
        _leader.Confirm(2);
    }

    [Theory]
    [InlineData(0, 0, 0, 0)]
    [InlineData(2, 3, 2, 3)]
    [InlineData(1, 5, 1, 2)]
    [InlineData(3, 6, 2, 4)]
    public void It_probes_where_the_logs_can_match_without_reading(ulong lastTerm, ulong lastIndex, ulong term, ulong index)
    {
        Refuse(At(lastTerm, lastIndex));

        Message probe = Assert.Single(_leader.SentOf(MessageKind.Append));
        Assert.Equal((At(term, index), 0), (probe.LogPosition, probe.Entries.Length));
        Assert.Empty(_leader.LogReads);
    }

    [Fact]
    public void It_sends_the_entries_that_it_has_read_and_then_those_in_memory()
    {
        LogReadRequest read = StartRead();
        Assert.Equal((3UL, 7UL), (read.First.Value, read.Last.Value));

        Assert.True(_leader.Node.LogRead(Id(3), Stored.AsMemory(2)));
        _leader.Run();
        Assert.Equal([At(1, 2), At(4, 6)], _leader.SentOf(MessageKind.Append).Select(static append => append.LogPosition));
        Assert.Equal([4, 1], _leader.SentOf(MessageKind.Append).Select(static append => append.Entries.Length));
    }

    [Fact]
    public void One_read_reaches_the_log_in_memory_although_entries_leave_it_meanwhile()
    {
        LogReadRequest read = StartRead();
        Entry[] onDisk = [.. Stored, .. _leader.Node.EntriesFrom(new(7)).Span];
        _leader.Node.Compact(new(7));

        Assert.True(_leader.Node.LogRead(Id(3), onDisk.AsMemory(2..(int)read.Last.Value)));
        _leader.Run();
        Assert.Equal(_leader.Node.FirstIndex, _leader.Node.Progress[2].Next);
        Assert.Single(_leader.LogReads);
    }

    [Fact]
    public void It_sends_nothing_of_a_read_that_contains_a_replaced_entry()
    {
        StartRead();

        Assert.False(_leader.Node.LogRead(Id(3), new[] { Command(2, 3), Command(2, 4), Command(3, 5) }));
        _leader.Run();
        Assert.Empty(_leader.SentOf(MessageKind.Append));
    }

    [Fact]
    public void The_follower_gets_a_snapshot_if_the_entries_are_freed_during_the_read()
    {
        StartRead();
        _leader.Node.ForgetStored(new(4));

        Assert.True(_leader.Node.LogRead(Id(3), Stored.AsMemory(2)));
        _leader.Run();
        Assert.Empty(_leader.SentOf(MessageKind.Append));
        Assert.Equal(ProgressState.Snapshot, _leader.Node.Progress[2].State);
    }

    private void Refuse(EntryId last)
    {
        _leader.Sent.Clear();
        _leader.Step(Message.AppendRefused(Id(3), Id(1), _leader.Node.Term, At(4, 6), last, LogIndex.Zero));
    }

    private LogReadRequest StartRead()
    {
        Refuse(At(1, 2));
        _leader.Sent.Clear();
        _leader.Step(Message.AppendAccepted(Id(3), Id(1), _leader.Node.Term, new(2), new(2)));
        return Assert.Single(_leader.LogReads);
    }
}
