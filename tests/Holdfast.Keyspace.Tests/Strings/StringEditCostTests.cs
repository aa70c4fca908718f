using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using static Holdfast.Keyspace.Tests.Strings.StringCalls;

namespace Holdfast.Keyspace.Tests.Strings;

/// <summary>The work and memory of short writes to long strings.</summary>
public sealed class StringEditCostTests : IDisposable
{
    private const int Long = 4 << 20;

    // Hashing the pieces around a few bytes, before and after they change.
    private const int BytesPerWrite = 1100;

    private static readonly byte[] Key = [.. "key"u8];
    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _keyspace;

    public StringEditCostTests()
    {
        _keyspace = new KeyspaceState(_arena, Collect.Options);
        _keyspace.Apply(Command.Level(OldLevels.StringDeltas));
    }

    public static TheoryData<string> Writes => ["setbit", "setrange", "bitfield", "append", "expire"];

    private long Touched => _keyspace.Cost * 8;

    public void Dispose()
    {
        Assert.Equal(_keyspace.RecomputeChecksum(), _keyspace.Checksum);
        _keyspace.Dispose();
        _arena.Dispose();
    }

    [Theory]
    [MemberData(nameof(Writes))]
    public void A_write_costs_what_it_changes_alone_in_a_batch_and_in_a_batch_that_is_undone(string write)
    {
        const int Rounds = 300;
        _keyspace.Put(StringCalls.Slot, Key, new byte[Long]);
        _keyspace.Apply(Command.Append(StringCalls.Slot, Key, "room"u8));
        (long touched, long memory, long history) = (Touched, _keyspace.MemoryBytes, _keyspace.HistoryBytes);
        long allocated = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < Rounds; i++)
        {
            Assert.Equal(ApplyStatus.Applied, _keyspace.Apply(Write(write, 2 * i)));
            var batch = new StoredBatch(BatchMode.Atomic);
            batch.Add(Write(write, (2 * i) + 1));
            Assert.Equal(ApplyStatus.Applied, _keyspace.Apply(batch.ToCommand()));
            batch.Add(Write(write, 1000 + i));
            batch.Add(Failing());
            Assert.Equal(ApplyStatus.InvalidArgument, _keyspace.Apply(batch.ToCommand()));
        }

        Assert.Equal((2UL * Rounds) + 2, _keyspace.Revision.Value);
        Assert.InRange(Touched - touched, 0, 4 * Rounds * BytesPerWrite);
        Assert.InRange(_keyspace.HistoryBytes - history, 1, 2 * Rounds * 80);
        Assert.InRange(_keyspace.MemoryBytes - memory, 0, Long / 16);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, Long);
    }

    [Fact]
    public void Adding_to_a_dense_HyperLogLog_counts_as_little_work_toward_the_next_snapshot()
    {
        _keyspace.Put(StringCalls.Slot, Key, [.. "HYLL"u8, .. new byte[12 + (12 << 10)]]);

        Assert.Equal(ApplyStatus.Applied, _keyspace.Apply(Call(Function.PfAdd, Key, 1)));

        Assert.InRange(_keyspace.Calls.AppliedSteps, 1, 200);
    }

    [Fact]
    public void A_string_that_grows_step_by_step_is_copied_a_few_times_in_all()
    {
        const int Step = 200;
        for (int at = 0; at < Long; at += Step)
        {
            _keyspace.Apply(Call(Function.SetBit, Key, at * 8L, 1));
        }

        Assert.InRange(Touched, Long, 12L * Long);
        Assert.InRange(_keyspace.UsedBytes, Long - Step, Long * 3 / 2);
    }

    [Fact]
    public void A_snapshot_and_a_cut_each_cause_at_most_one_copy()
    {
        _keyspace.Put(StringCalls.Slot, Key, new byte[Long]);
        using SnapshotWalk walk = _keyspace.BeginSnapshot();
        _keyspace.Cuts.Begin(new TransactionId(1, 2));
        (long touched, long memory) = (Touched, _keyspace.MemoryBytes);
        var output = new ArrayBufferWriter<byte>();
        for (int i = 0; i < 100; i++)
        {
            walk.Step(100_000, output);
            _keyspace.Apply(Write("setbit", i));
        }

        Assert.InRange(Touched - touched, Long, Long + (100 * BytesPerWrite));
        Assert.InRange(_keyspace.MemoryBytes - memory, Long, (2 * Long) + (Long / 16));
    }

    [Fact]
    public void The_history_keeps_a_whole_value_only_after_deltas_of_a_quarter_of_its_length()
    {
        const int Length = 100_000;
        _keyspace.Put(StringCalls.Slot, Key, new byte[Length]);
        for (int i = 0; i < 1000; i++)
        {
            _keyspace.Apply(Call(Function.SetRange, Key, i, new byte[88]));
        }

        // Each delta takes 100 bytes, so the put and three of the changes start a chain.
        Assert.InRange(_keyspace.HistoryBytes, 4 * Length, (4 * Length) + (1001 * 160));
    }

    [Fact]
    public void A_failed_batch_gives_back_the_memory_by_which_it_grew_a_string()
    {
        _keyspace.Put(StringCalls.Slot, Key, new byte[5000]);
        long used = _keyspace.UsedBytes;
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Call(Function.SetBit, Key, Long * 8L, 1));
        batch.Add(Failing());
        Assert.Equal(ApplyStatus.InvalidArgument, _keyspace.Apply(batch.ToCommand()));
        Assert.Equal(used, _keyspace.UsedBytes);
    }

    [Theory]
    [InlineData("setbit", 1)]
    [InlineData("setrange", 4)]
    [InlineData("bitfield", 9)]
    public void The_work_that_limits_a_batch_is_the_whole_length_below_the_feature_level(string write, long work)
    {
        using var released = new KeyspaceState(_arena, Collect.Options);
        released.Apply(Command.Level(OldLevels.StringDeltas - 1));
        foreach (KeyspaceState keyspace in (KeyspaceState[])[released, _keyspace])
        {
            keyspace.Put(StringCalls.Slot, Key, new byte[Long]);
            keyspace.Apply(Write(write, 7));
        }

        Assert.Equal((Long, work), (released.Calls.Work, _keyspace.Calls.Work));
        released.Apply(Command.Level(OldLevels.StringDeltas));
        Assert.Equal(released.Checksum, _keyspace.Checksum);
    }

    [Fact]
    public void PFADD_gives_the_same_values_as_below_the_feature_level_and_the_history_keeps_little_of_them()
    {
        using var released = new KeyspaceState(_arena, Collect.Options);
        released.Apply(Command.Level(OldLevels.StringDeltas - 1));
        foreach (KeyspaceState keyspace in (KeyspaceState[])[released, _keyspace])
        {
            keyspace.Apply(Call(Function.PfAdd, Key, [.. Enumerable.Range(0, 5000).Cast<object>()]));
            for (int i = 0; i < 500; i++)
            {
                keyspace.Apply(Call(Function.PfAdd, Key, $"a{i}", $"b{i}"));
            }

            keyspace.Apply(Call(Function.PfMerge, Key));
        }

        Assert.Equal(released.ChangesAfter(0), _keyspace.ChangesAfter(0));
        Assert.InRange(_keyspace.HistoryBytes, 1, released.HistoryBytes / 20);
    }

    [Fact]
    public void Readers_that_need_no_values_or_only_the_last_get_many_changes_in_one_page()
    {
        _keyspace.Put(StringCalls.Slot, Key, new byte[Long]);
        for (int i = 0; i < 100; i++)
        {
            _keyspace.Apply(Write("setbit", i));
        }

        var keys = new ChangeCollector();
        Assert.False(_keyspace.ReadChanges(new ChangeQuery { MaxBytes = 10_000, MaxStringBytes = 0 }, ref keys).More);
        Assert.Equal(Enumerable.Repeat(0, 101), keys.Changes.Select(change => change.Value.Length));

        var last = new ChangeCollector();
        ChangesResult page = _keyspace.ReadChanges(new ChangeQuery { MaxBytes = 10_000, LastOnlyUntil = new Revision(61) }, ref last);
        Assert.Equal((61UL, 60L), (page.Through.Value, BitSpan.Count(Assert.Single(last.Changes).Value)));
    }

    /// <summary>Disks hold these bytes: a failure here is never fixed by changing the expectation.</summary>
    [Fact]
    public void The_bytes_of_a_delta_in_a_snapshot_are_frozen()
    {
        const string Change = "05 01 0000 0000 B80B0000 0200000000000000 0000000000000000 0000000000000000 0100000000000000";
        const string Delta = "0B 0A000000 02010000 02000000 1122";
        Assert.Contains((Change + Delta).Replace(" ", ""), Convert.ToHexString(SnapshotWithDelta()));
    }

    [Theory]
    [InlineData("0B0A000000B70B0000020000001122", "malformed partial value")]
    [InlineData("0B0A000000FFFFFFFF020000001122", "malformed partial value")]
    [InlineData("0B0A00000002010000030000001122", "malformed partial value")]
    [InlineData("0BFFFFFF7F02010000020000001122", "partial value with an invalid length")]
    [InlineData("0B0000000002010000020000001122", "partial value with an invalid length")]
    public void A_snapshot_with_a_damaged_delta_is_refused(string delta, string reason)
    {
        string snapshot = Convert.ToHexString(SnapshotWithDelta()).Replace("0B0A00000002010000020000001122", delta);
        byte[] damaged = Convert.FromHexString(snapshot);
        Assert.Contains(reason, Assert.Throws<SnapshotFormatException>(() => Collect.Load(_arena, damaged)).Message);
    }

    private static Command Write(string write, int number) => write switch
    {
        "setbit" => Call(Function.SetBit, Key, number * 8191, 1),
        "setrange" => Call(Function.SetRange, Key, number * 1021, "part"),
        "bitfield" => Call(Function.BitField, Key, "INCRBY", "u32", number * 8191, 1),
        "append" => Command.Append(StringCalls.Slot, Key, "more"u8),
        _ => Command.Expire(StringCalls.Slot, Key, Lifetime.At((ulong)number + 1)),
    };

    private byte[] SnapshotWithDelta()
    {
        _keyspace.Put(StringCalls.Slot, Key, new byte[3000]);
        _keyspace.Apply(Call(Function.SetRange, Key, 0x102, new byte[] { 0x11, 0x22 }));
        return _keyspace.SnapshotAll();
    }
}
