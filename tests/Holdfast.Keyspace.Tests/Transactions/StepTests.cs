using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Transactions;

public sealed class StepTests : IDisposable
{
    private const ulong Now = 0x0000_0100_0000_0000;
    private static readonly Slot Slot = new(9);
    private readonly KeyspaceArena _arena = new();
    private KeyspaceState _keyspace;
    private ulong _now = Now;
    private ulong _endMs = Now + 10_000;
    private TransactionId _id = new(0x0A0B, 0x0C0D);

    public StepTests()
    {
        _keyspace = new KeyspaceState(_arena, Collect.NoHistory);
        Apply(Command.Level(OldLevels.Transactions));
        Apply(Command.Put(Slot, "key"u8, "1"u8));
    }

    public void Dispose()
    {
        Assert.Equal(_keyspace.RecomputeChecksum(), _keyspace.Checksum);
        _keyspace.Dispose();
        _arena.Dispose();
    }

    [Fact]
    public void What_is_prepared_is_answered_and_takes_effect_when_it_is_finished()
    {
        Assert.Equal(ApplyStatus.Applied, Prepare(Increment("key")));
        Assert.Equal(("1", 1UL), (Get("key"), _keyspace.Revision.Value));
        Assert.False(_keyspace.IsReadable("key"u8));

        Step(CommandKind.Finish, TransactionFlags.Commits);
        Step(CommandKind.Finish, TransactionFlags.Commits);

        Assert.Equal(("2", 2UL), (Get("key"), _keyspace.Revision.Value));
        Assert.True(_keyspace.IsReadable("key"u8));
        Assert.Empty(_keyspace.OpenTransactions);
    }

    [Fact]
    public void A_decision_applies_once_what_its_home_has_prepared()
    {
        Prepare(Increment("key"));

        // The flag is in the log, so its value is frozen.
        Assert.Equal(ApplyStatus.Applied, Step(CommandKind.Decide, (TransactionFlags)128));
        Step(CommandKind.Decide, TransactionFlags.HomePrepared);

        Assert.Equal("2", Get("key"));
        Assert.True(_keyspace.IsReadable("key"u8));
        Assert.True(Resolve());
    }

    [Fact]
    public void A_resolve_unlocks_what_the_home_has_prepared_and_a_later_decision_is_refused()
    {
        Prepare(Increment("key"));

        Assert.False(Resolve());

        Assert.True(_keyspace.IsReadable("key"u8));
        Assert.Equal(ApplyStatus.TransactionOver, Step(CommandKind.Decide, TransactionFlags.HomePrepared));
        Assert.Equal("1", Get("key"));
    }

    [Fact]
    public void A_decision_is_refused_if_its_home_was_to_prepare_and_has_not()
    {
        Assert.Equal(ApplyStatus.TransactionOver, Step(CommandKind.Decide, TransactionFlags.HomePrepared));
        Assert.Equal(ApplyStatus.TransactionOver, Prepare(Increment("key")));
    }

    [Fact]
    public void A_key_that_a_transaction_holds_is_not_evicted_though_it_was_chosen_before()
    {
        var victims = new ArrayBufferWriter<byte>();
        Assert.True(_keyspace.Eviction.TrySample(EvictionPolicy.AllKeysLru, new SeededRandom(1), out EvictionCandidate candidate));
        Assert.True(_keyspace.Eviction.TryAddVictim(candidate, victims));
        Prepare(Increment("key"));

        Assert.False(_keyspace.Eviction.TrySample(EvictionPolicy.AllKeysLru, new SeededRandom(1), out _));
        Apply(Command.Evict(victims.WrittenSpan));
        Step(CommandKind.Finish, TransactionFlags.Commits);
        Assert.Equal("2", Get("key"));
    }

    [Fact]
    public void What_is_aborted_leaves_nothing_and_can_not_be_prepared_late()
    {
        Prepare(Increment("key"));
        Step(CommandKind.Finish);
        Assert.Equal(ApplyStatus.TransactionOver, Prepare(Increment("key")));
        Assert.Equal(("1", true), (Get("key"), _keyspace.Locks.IsEmpty));

        // Its mark goes with its end, after which it would come too late.
        _now += 20_000;
        Apply(Command.Advance(_now, 10));
        Assert.Equal(ApplyStatus.TransactionOver, Prepare(Increment("key")));
        Assert.Equal(0, _keyspace.Sessions.Bytes);
    }

    [Fact]
    public void Below_level_18_a_failed_trial_leaves_no_lock()
    {
        Apply(Command.Put(Slot, "text"u8, "no number"u8));
        Assert.Equal(ApplyStatus.NotAnInteger, Prepare(Increment("text")));
        Assert.Equal((0, true), (_keyspace.OpenTransactions.Count, _keyspace.Locks.IsEmpty));
    }

    [Fact]
    public void A_locked_key_does_not_expire_and_is_changed_as_of_when_it_was_locked()
    {
        Apply(Command.Put(Slot, "short"u8, "5"u8, lifetime: Lifetime.At(Now + 100)));
        Prepare(Increment("short"));
        _now += 1_000;
        Apply(Command.Advance(_now, 10));
        Assert.Equal(2, _keyspace.Count);

        Step(CommandKind.Finish, TransactionFlags.Commits);
        Assert.Equal(3UL, _keyspace.Revision.Value);
        Apply(Command.Advance(_now, 10));
        Assert.Equal(1, _keyspace.Count);
    }

    [Fact]
    public void An_advance_passes_over_locked_keys_and_hashes_without_counting_them()
    {
        Apply(Command.Level(OldLevels.FieldExpiry));
        var batch = new StoredBatch(BatchMode.Atomic);
        for (byte key = 1; key <= 4; key++)
        {
            Apply(Command.Put(Slot, [key], "1"u8, lifetime: Lifetime.At(Now + key)));
        }

        Apply(Collections.HashKeyspace.CallOf(Function.HSetEx, $"locked PXAT {Now + 5} FIELDS 1 f v"));
        Apply(Collections.HashKeyspace.CallOf(Function.HSetEx, $"unlocked PXAT {Now + 6} FIELDS 1 f v"));
        batch.Add(Command.Get(Slot, [1]));
        batch.Add(Command.Increment(Slot, [3], 1));
        batch.Add(Command.Measure(default, "locked"u8));
        Assert.Equal(ApplyStatus.Applied, Prepare(Encode(batch)));
        Assert.Equal(7, _keyspace.Count);

        _now += 1_000;
        Apply(Command.Advance(_now, 3));
        Assert.Equal((4, 0UL), (_keyspace.Count, _keyspace.NextDeadlineMs));

        Step(CommandKind.Finish, TransactionFlags.Commits);
        Apply(Command.Advance(_now, 3));
        Assert.Equal(1, _keyspace.Count);
    }

    [Fact]
    public void Locks_that_nobody_asks_about_take_no_memory_for_their_keys()
    {
        const int Keys = 1_000;
        var batch = new StoredBatch(BatchMode.Atomic);
        for (int i = 0; i < Keys; i++)
        {
            batch.Add(Command.Put(Slot, BitConverter.GetBytes(i), "1"u8));
        }

        byte[] operations = Encode(batch);
        var body = new TransactionBody { Id = _id, Operations = operations };
        Prepare(operations);
        var locks = new TransactionLocks(_keyspace.Store.Tables, _keyspace.Store.Clock, _keyspace.Sessions);
        HashSet<TransactionId> ending = [_id];
        long before = GC.GetAllocatedBytesForCurrentThread();

        locks.Lock(body);
        bool isInTheWay = locks.Names.WritesRange(_id) || locks.Names.OldestInTheWay([0, 0, 0, 0], writes: true, gone: ending) is not null;
        locks.Unlock(_id);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 4 * Keys);
        Assert.False(isInTheWay);
        Assert.False(_keyspace.IsReadable([0, 0, 0, 0]));
    }

    [Fact]
    public void All_keys_go_between_the_checks_and_what_is_put()
    {
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Check(Slot, "key"u8, Condition.Present));
        batch.Add(Command.Put(Slot, "new"u8, "2"u8));
        foreach (CommandKind kind in (ReadOnlySpan<CommandKind>)[CommandKind.Prepare, CommandKind.Decide])
        {
            Apply(Command.Put(Slot, "key"u8, "1"u8, lifetime: Lifetime.At(_now + 100)));
            Assert.Equal(ApplyStatus.Applied, Step(kind, TransactionFlags.Flushes, Encode(batch)));
            if (kind == CommandKind.Prepare)
            {
                _now += 1_000;
                Apply(Command.Advance(_now, 10));
                Assert.Equal((false, false, 0UL), (_keyspace.IsReadable("key"u8), _keyspace.IsReadable("any"u8), _keyspace.NextDeadlineMs));
                Assert.Equal(1, _keyspace.Count);
                Step(CommandKind.Finish, TransactionFlags.Commits);
            }

            Assert.Equal((1L, "2"), (_keyspace.Count, Get("new")));
            _now += 100_000;
            Apply(Command.Advance(_now, 10));
            (_id, _endMs) = (new TransactionId(5, 6), _now + 10_000);
        }
    }

    [Fact]
    public void Nothing_goes_when_a_check_fails()
    {
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Check(Slot, "key"u8, Condition.Absent));
        Assert.Equal(ApplyStatus.ConditionFailed, Step(CommandKind.Decide, TransactionFlags.Flushes, Encode(batch)));
        Assert.Equal("1", Get("key"));
    }

    [Fact]
    public void While_a_moment_is_taken_keys_can_be_read_and_a_snapshot_knows_it()
    {
        Step(CommandKind.Prepare, TransactionFlags.Cuts);
        using KeyspaceState before = _keyspace;
        _keyspace = Collect.Load(_arena, before.SnapshotAll(), Collect.NoHistory);
        Assert.True(_keyspace.IsReadable("key"u8));
        Assert.NotNull(_keyspace.Locks.OldestInTheWay("any"u8, writes: true));
        Step(CommandKind.Finish, TransactionFlags.Commits);
        Assert.True(_keyspace.Locks.IsEmpty);
    }

    [Fact]
    public void A_snapshot_has_the_locks_and_what_was_prepared()
    {
        Prepare(Increment("key"));
        using KeyspaceState before = _keyspace;
        _keyspace = Collect.Load(_arena, before.SnapshotAll(), Collect.NoHistory);

        Assert.Equal(before.Checksum, _keyspace.Checksum);
        Assert.False(_keyspace.IsReadable("key"u8));
        Step(CommandKind.Finish, TransactionFlags.Commits);
        Assert.Equal("2", Get("key"));
    }

    [Fact]
    public void A_decision_is_kept_until_all_have_carried_it_out_and_is_never_taken_twice()
    {
        byte[] participants = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(participants, 7);
        Assert.Equal(ApplyStatus.Applied, Step(CommandKind.Decide, operations: Increment("key"), participants: participants));
        Assert.Equal(ApplyStatus.Applied, Step(CommandKind.Decide, operations: Increment("key"), participants: participants));
        Assert.Equal("2", Get("key"));
        _now += 100_000;
        Apply(Command.Advance(_now, 10));
        Assert.True(Resolve());

        Step(CommandKind.Finish, TransactionFlags.Commits);
        Apply(Command.Advance(_now, 10));
        Assert.False(Resolve());
    }

    [Fact]
    public void Who_asks_before_the_decision_prevents_it()
    {
        Assert.False(Resolve());
        Assert.Equal(ApplyStatus.TransactionOver, Step(CommandKind.Decide, operations: Increment("key")));
        Assert.Equal("1", Get("key"));
    }

    /// <summary>Disks hold these bytes: a failure here is never fixed by changing the expectation, but by new kinds or flags.</summary>
    [Fact]
    public void The_bytes_of_a_step_and_of_what_is_noted_of_it_are_frozen()
    {
        Prepare(Increment("key"));
        string snapshot = Convert.ToHexString(_keyspace.SnapshotAll());
        const string Body = "0B0A000000000000 0D0C000000000000 1027000000010000 03000000 0100000000000000 0200000000000000 00 0000 00000000"
            + "01090000 00 0100 17000000 13000000 01040000 0900 0100000000000000 0300 6B6579";
        Assert.Contains(("030000000000000A0B0000000000000C0D 01 0000000000010000" + Body).Replace(" ", ""), snapshot, StringComparison.Ordinal);
    }

    private static byte[] Increment(string key)
    {
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Increment(Slot, System.Text.Encoding.UTF8.GetBytes(key), 1));
        return Encode(batch);
    }

    private static byte[] Encode(StoredBatch batch)
    {
        var encoded = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(batch.ToCommand(), encoded);
        return encoded.WrittenSpan.ToArray();
    }

    private ApplyStatus Prepare(byte[] operations) => Step(CommandKind.Prepare, operations: operations);

    private bool Resolve()
    {
        ApplyResult result = default;
        Step(CommandKind.Resolve, default, null, null, ref result);
        return result.Found;
    }

    private ApplyStatus Step(CommandKind kind, TransactionFlags flags = TransactionFlags.None, byte[]? operations = null, byte[]? participants = null)
    {
        ApplyResult result = default;
        Step(kind, flags, operations, participants, ref result);
        return result.Status;
    }

    private void Step(CommandKind kind, TransactionFlags flags, byte[]? operations, byte[]? participants, ref ApplyResult result)
    {
        var body = new ArrayBufferWriter<byte>();
        new TransactionBody
        {
            Id = _id,
            EndMs = _endMs,
            Home = new PartitionId(3),
            Age = new TransactionAge(1, 2),
            Flags = flags,
            Operations = operations,
            Participants = participants,
        }.Write(body);
        Command command = Command.Step(kind, body.WrittenSpan);
        command.StampMs = _now;
        var encoded = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(command, encoded);
        _keyspace.Apply(encoded.WrittenSpan, ref result);
    }

    private void Apply(Command command)
    {
        ApplyResult result = default;
        command.StampMs = command.Kind == CommandKind.Level ? 0 : _now;
        _keyspace.Apply(command, ref result);
    }

    private string? Get(string key) =>
        _keyspace.TryGet(Slot, System.Text.Encoding.UTF8.GetBytes(key), out ValueView value) ? System.Text.Encoding.UTF8.GetString(value.Value) : null;
}
