using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Sessions;

public sealed class AbsenceMarkTests : IDisposable
{
    private static readonly Slot Slot = new(9);
    private readonly KeyspaceArena _arena = new();
    private KeyspaceState _keyspace;
    private ulong _now = 0x0000_0100_0000_0000;

    public AbsenceMarkTests()
    {
        _keyspace = new KeyspaceState(_arena, Collect.NoHistory);
        ApplyResult result = default;
        _keyspace.Apply(Command.Level(OldLevels.AbsenceMarks), ref result);
    }

    public void Dispose()
    {
        Assert.Equal(_keyspace.RecomputeChecksum(), _keyspace.Checksum);
        _keyspace.Dispose();
        _arena.Dispose();
    }

    [Fact]
    public void A_key_keeps_its_mark_until_it_is_created_and_never_gets_it_again()
    {
        Revision mark = Mark("k"u8);
        Assert.Equal(mark, Mark("k"u8));
        for (int i = 0; i < 10_000; i++)
        {
            _keyspace.Put(Slot, BitConverter.GetBytes(i), "v"u8);
            _keyspace.Delete(Slot, BitConverter.GetBytes(i));
        }

        Assert.True(Holds(mark));
        _keyspace.Put(Slot, "k"u8, "v"u8);
        _keyspace.Delete(Slot, "k"u8);

        Assert.Equal(0, _keyspace.Marks.Count);
        Assert.NotEqual(mark, Mark("k"u8));
        Assert.False(Holds(mark));
    }

    [Theory]
    [InlineData(CommandFlags.None, true)]
    [InlineData(CommandFlags.Transient, false)]
    public void A_put_with_a_past_deadline_ends_a_mark_only_if_a_script_has_seen_the_key(CommandFlags flags, bool keepsMark)
    {
        Revision mark = Mark("k"u8);
        Apply(Command.Put(Slot, "k"u8, "v"u8, lifetime: Lifetime.At(1), flags: flags));
        Assert.Equal(keepsMark, Holds(mark));
    }

    [Fact]
    public void A_batch_that_is_undone_ends_no_mark()
    {
        Revision mark = Mark("k"u8);
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Put(Slot, "k"u8, "v"u8));
        batch.Add(Command.Check(Slot, "other"u8, Condition.Present));

        Assert.Equal(ApplyStatus.ConditionFailed, Apply(batch.ToCommand()).Status);
        Assert.True(Holds(mark));
    }

    [Fact]
    public void A_snapshot_and_the_checksum_cover_the_marks_as_they_were_when_it_began()
    {
        Apply(Command.Advance(_now, 1));
        ulong without = _keyspace.Checksum;
        Revision mark = Mark("k"u8);
        ulong with = _keyspace.Checksum;
        var snapshot = new ArrayBufferWriter<byte>();
        using (SnapshotWalk walk = _keyspace.BeginSnapshot())
        {
            _keyspace.Put(Slot, "k"u8, "v"u8);
            Assert.True(walk.Step(1 << 20, snapshot));
        }

        _keyspace.Dispose();
        _keyspace = Collect.Load(_arena, snapshot.WrittenSpan, Collect.NoHistory);

        Assert.NotEqual(without, with);
        Assert.Equal((with, 1L, 0L), (_keyspace.Checksum, _keyspace.Marks.Count, _keyspace.Sessions.Bytes));
        Assert.True(Holds(mark));
    }

    [Fact]
    public void A_prepared_transaction_commits_although_its_mark_has_expired()
    {
        var batch = new StoredBatch(BatchMode.Sequential);
        batch.Add(Command.Check(Slot, "k"u8, Condition.StillAbsent(Mark("k"u8))));
        batch.Add(Command.Put(Slot, "k"u8, "v"u8));
        Assert.Equal(ApplyStatus.Applied, Step(CommandKind.Prepare, TransactionFlags.None, Encode(batch.ToCommand())));

        Pass(2 * AbsenceMarks.LongLifeMs);

        Assert.Equal(0, _keyspace.Marks.Count);
        Step(CommandKind.Finish, TransactionFlags.Commits, []);
        Assert.Equal(1, _keyspace.Count);
    }

    [Fact]
    public void A_mark_that_is_renewed_lasts_as_long_as_a_new_one()
    {
        Revision mark = Mark("k"u8);
        Assert.True(_keyspace.Marks.IsFresh("k"u8, _now));
        Pass(AbsenceMarks.LongLifeMs);
        Assert.False(_keyspace.Marks.IsFresh("k"u8, _now));

        Mark("k"u8);
        Pass(AbsenceMarks.LongLifeMs);
        Assert.True(Holds(mark));
        Pass(AbsenceMarks.LongLifeMs);
        Assert.False(Holds(mark));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_full_table_refuses_new_marks_instead_of_dropping_old_ones_and_soon_has_room_again()
    {
        Revision mark = Mark("k"u8);
        for (int i = 1; i < AbsenceMarks.MaxCount; i++)
        {
            Mark(BitConverter.GetBytes(i));
        }

        Assert.Equal(ApplyStatus.InvalidArgument, Apply(Command.MarkAbsent(Slot, "more"u8)).Status);
        Assert.Equal((mark, 0L), (Mark("k"u8), _keyspace.Sessions.Bytes));
        Pass(AbsenceMarks.ShortLifeMs);
        Assert.Equal(AbsenceMarks.MaxCount, _keyspace.Marks.Count);
        Pass(AbsenceMarks.ShortLifeMs);
        Assert.Equal(AbsenceMarks.MaxLongLived, _keyspace.Marks.Count);
        Assert.True(Holds(mark));
    }

    [Theory]
    [Trait("Tier", "Extended")]
    [InlineData(FeatureLevels.ScaledLimits - 1, 1)]
    [InlineData(FeatureLevels.ScaledLimits, 2)]
    public void Further_limit_shares_count_only_from_their_feature_level_on(uint level, int shares)
    {
        _keyspace.Dispose();
        _keyspace = new KeyspaceState(_arena, Collect.NoHistory with { LimitShares = 2 });
        ApplyResult result = default;
        _keyspace.Apply(Command.Level(level), ref result);
        for (int i = 0; i <= 2 * AbsenceMarks.MaxCount; i++)
        {
            Apply(Command.MarkAbsent(Slot, BitConverter.GetBytes(i)));
        }

        Assert.Equal(shares * AbsenceMarks.MaxCount, _keyspace.Marks.Count);
        Pass(2 * AbsenceMarks.ShortLifeMs);
        Assert.Equal(shares * AbsenceMarks.MaxLongLived, _keyspace.Marks.Count);
    }

    /// <summary>Disks hold these bytes: never change the expectations.</summary>
    [Fact]
    public void The_bytes_of_the_commands_and_of_a_mark_are_frozen()
    {
        Assert.Equal("011B0000090001006B", Convert.ToHexString(Encode(Command.MarkAbsent(Slot, "k"u8))));
        Assert.Equal("0103400009000001006B", Convert.ToHexString(Encode(Command.Delete(Slot, "k"u8, flags: CommandFlags.Transient))));
        Assert.Equal(
            "010C0000090004070000000000000001006B",
            Convert.ToHexString(Encode(Command.Check(Slot, "k"u8, Condition.StillAbsent(new Revision(7))))));
        Mark("k"u8);
        ulong hash = _keyspace.Table.PlaceOf(Slot, "k"u8).Hash;
        string record = $"07 0000 0900 08000000 0100000000000000 50CC3D0000010000 04 {hash:X16} 0100000000000000";
        Assert.Contains(record.Replace(" ", ""), Convert.ToHexString(_keyspace.SnapshotAll()), StringComparison.Ordinal);
    }

    private static byte[] Encode(in Command command)
    {
        var encoded = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(command, encoded);
        return encoded.WrittenSpan.ToArray();
    }

    private Revision Mark(ReadOnlySpan<byte> key) => Apply(Command.MarkAbsent(Slot, key)).Revision;

    private bool Holds(Revision mark)
    {
        var batch = new StoredBatch(BatchMode.Sequential);
        batch.Add(Command.Check(Slot, "k"u8, Condition.StillAbsent(mark)));
        return Apply(batch.ToCommand()).Status == ApplyStatus.Applied;
    }

    private void Pass(ulong ms)
    {
        _now += ms;
        while (Apply(Command.Advance(_now, 10_000)).More)
        {
            // Each advance removes a bounded number of marks.
        }
    }

    private ApplyStatus Step(CommandKind kind, TransactionFlags flags, byte[] operations)
    {
        var body = new ArrayBufferWriter<byte>();
        new TransactionBody { Id = new TransactionId(1, 2), EndMs = _now + 10_000, Flags = flags, Operations = operations }.Write(body);
        return Apply(Command.Step(kind, body.WrittenSpan)).Status;
    }

    private (ApplyStatus Status, Revision Revision, bool More) Apply(Command command)
    {
        ApplyResult result = default;
        command.StampMs = _now;
        _keyspace.Apply(Encode(command), ref result, new ArrayBufferWriter<byte>());
        return (result.Status, result.Revision, result.More);
    }
}
