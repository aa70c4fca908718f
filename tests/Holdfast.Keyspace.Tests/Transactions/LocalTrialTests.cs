using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Transactions;

/// <summary>Only the replica that replies to a prepare runs its trial. The others must reach the same state without it.</summary>
public sealed class LocalTrialTests : IDisposable
{
    private const int MaxValueBytes = 4 << 20;
    private static readonly Slot Slot = new(9);
    private static readonly KeyspaceOptions Options = Collect.Options with { MaxValueBytes = MaxValueBytes };

    private readonly KeyspaceArena _arena = new();
    private KeyspaceState _leader;
    private KeyspaceState _follower;
    private ulong _nowMs = 1_000;
    private ulong _id = 1;

    public LocalTrialTests() => (_leader, _follower) = (new KeyspaceState(_arena, Options), new KeyspaceState(_arena, Options));

    public void Dispose()
    {
        _leader.Dispose();
        _follower.Dispose();
        _arena.Dispose();
    }

    [Theory]
    [InlineData(OldLevels.LocalTrials - 1)]
    [InlineData(FeatureLevels.Newest)]
    [Trait("Tier", "Extended")]
    public void A_follower_has_the_state_of_the_leader_after_each_step(uint level)
    {
        var random = new SeededRandom(1);
        byte[] tooLong = new byte[MaxValueBytes + 1];
        HashSet<ApplyStatus> seen = [];
        Apply(Command.Level(level));
        Apply(Command.Put(Slot, "large"u8, tooLong.AsSpan(1)));
        for (; _id <= 400; _id++, _nowMs += 10)
        {
            var batch = new StoredBatch(BatchMode.Atomic);
            var members = new ArrayBufferWriter<byte>();
            for (ushort i = 0; i < 3; i++)
            {
                string name = $"k{random.Next(4)}";
                byte[] key = Encoding.ASCII.GetBytes(name);
                batch.Add(random.Next(40) switch
                {
                    0 => Command.Put(Slot, key, tooLong),
                    < 4 => Command.Put(Slot, key, "1"u8) with { Condition = Condition.Absent },
                    < 8 => Command.Get(Slot, "large"u8),
                    < 10 => Command.Check(Slot, key, Condition.Absent),
                    < 14 => Command.Delete(Slot, key),
                    < 18 => Command.Append(Slot, key, tooLong.AsSpan(0, 3_000)),
                    < 22 => Command.Put(Slot, key, "1"u8, lifetime: Lifetime.After(25)),
                    < 28 => Call(Function.RPush, [$"list {name}", .. Enumerable.Repeat("element", random.Next(300) + 1)]),
                    < 30 => Call(Function.LPop, [$"list {name}"]),
                    _ => Command.Put(Slot, key, Encoding.ASCII.GetBytes($"{_id}")),
                });
                new RoundMember { Index = i, Operations = 1, IsSequential = random.Chance(0.3) }.Write(members);
            }

            ReadOnlySpan<byte> round = random.Chance(0.7) ? members.WrittenSpan : default;
            ApplyStatus status = Apply(Step(CommandKind.Prepare, batch, members: round));
            if (random.Chance(0.2))
            {
                (_leader, _follower, _nowMs) = (_follower, _leader, _nowMs + 30);
                Apply(Command.Advance(_nowMs, limit: 10));
                status = Apply(Step(CommandKind.Prepare, batch, members: round));
            }

            seen.Add(status);
            Apply(Step(CommandKind.Finish, flags: status == ApplyStatus.Applied ? TransactionFlags.Commits : TransactionFlags.None));
        }

        Assert.Superset(new HashSet<ApplyStatus> { ApplyStatus.Applied, ApplyStatus.ConditionFailed, ApplyStatus.ValueTooLarge }, seen);
        Assert.Equal(level >= OldLevels.AtomicLimits, seen.Contains(ApplyStatus.LimitExceeded));
        Assert.Equal(_leader.SnapshotAll(), _follower.SnapshotAll());
    }

    [Fact]
    public void A_failed_trial_keeps_its_locks_until_the_abort_and_fails_again_at_a_new_leader()
    {
        Apply(Command.Level(FeatureLevels.Newest));
        Apply(Command.Put(Slot, "text"u8, "no number"u8));
        StoredBatch batch = BatchOf(Command.Increment(Slot, "text"u8, 1));
        Assert.Equal(ApplyStatus.NotAnInteger, Apply(Step(CommandKind.Prepare, batch)));

        using KeyspaceState deposed = _leader;
        _leader = Collect.Load(_arena, _follower.SnapshotAll(), Options);
        Assert.False(_leader.IsReadable("text"u8));
        Assert.Equal(ApplyStatus.NotAnInteger, Apply(Step(CommandKind.Prepare, batch)));

        Apply(Step(CommandKind.Finish));
        Assert.Equal((0, true), (_leader.OpenTransactions.Count, _leader.Locks.IsEmpty));
    }

    [Fact]
    public void A_repeated_prepare_checks_the_mark_of_a_watched_key_again()
    {
        Apply(Command.Level(FeatureLevels.Newest));
        StoredBatch batch = BatchOf(Command.Check(Slot, "absent"u8, Condition.StillAbsent(new Revision(5))));

        Assert.Equal(ApplyStatus.ConditionFailed, Apply(Step(CommandKind.Prepare, batch)));
        Assert.Equal(ApplyStatus.ConditionFailed, Apply(Step(CommandKind.Prepare, batch)));
    }

    [Fact]
    public void A_repeated_prepare_keeps_to_its_result_limit()
    {
        Apply(Command.Level(FeatureLevels.Newest));
        Apply(Command.Put(Slot, "long"u8, new byte[2 << 20]));
        Command prepare = Step(CommandKind.Prepare, BatchOf(Command.Get(Slot, "long"u8))) with { ResultLimit = 1 << 20 };

        Assert.Equal(ApplyStatus.LimitExceeded, Apply(prepare));
        Assert.Equal(ApplyStatus.LimitExceeded, Apply(prepare));
    }

    [Fact]
    public void A_trial_frees_no_closed_results_to_make_room_for_a_receipt()
    {
        Apply(Command.Level(FeatureLevels.Newest));
        ulong next = 1;
        while (Apply(Receipt(new SessionNumber(7, next, 1), replyBytes: 1 << 20).ToCommand()) == ApplyStatus.Applied)
        {
            next++;
        }

        // This closes all results, but frees only the first.
        Assert.Equal(ApplyStatus.Applied, Apply(Receipt(new SessionNumber(7, next, next), replyBytes: 0).ToCommand()));

        StoredBatch large = Receipt(new SessionNumber(7, next + 1, next), replyBytes: 3 << 20);
        Assert.Equal(ApplyStatus.ConditionFailed, Apply(Step(CommandKind.Prepare, large)));
    }

    [Fact]
    public void A_follower_runs_no_long_call_ahead_of_a_prepare()
    {
        using var state = new KeyspaceState(_arena, Options with { SliceSteps = 1_000 });
        ApplyResult result = default;
        state.Apply(Command.Level(FeatureLevels.Newest), ref result);
        var prepare = new ArrayBufferWriter<byte>();
        StoredBatch batch = BatchOf(Call(Function.SAdd, ["set", .. Enumerable.Range(0, 5_000).Select(static i => $"member {i}")]));
        CommandCodec.Encode(Step(CommandKind.Prepare, batch) with { StampMs = _nowMs }, prepare);

        Assert.False(state.Lookahead.Begin(prepare.WrittenSpan));
        state.Lookahead.MayReply = true;
        Assert.True(state.Lookahead.Begin(prepare.WrittenSpan));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_early_run_of_a_finish_stops_if_another_entry_ends_its_transaction(bool isEndedMeanwhile)
    {
        using var state = new KeyspaceState(_arena, Options with { SliceSteps = 1_000 });
        ApplyResult result = default;
        state.Apply(Command.Level(FeatureLevels.Newest), ref result);
        StoredBatch batch = BatchOf(Call(Function.SAdd, ["set", .. Enumerable.Range(0, 5_000).Select(static i => $"member {i}")]));
        state.Apply(Step(CommandKind.Prepare, batch) with { StampMs = _nowMs }, ref result);
        var finish = new ArrayBufferWriter<byte>();
        CommandCodec.Encode(Step(CommandKind.Finish, flags: TransactionFlags.Commits) with { StampMs = _nowMs }, finish);
        CommandLookahead early = state.NewLookahead();
        Assert.True(early.Begin(finish.WrittenSpan));
        Assert.False(early.Step());

        state.Apply(isEndedMeanwhile ? Step(CommandKind.Finish) : Command.Put(Slot, "other"u8, "1"u8), ref result);

        Assert.Equal(isEndedMeanwhile, early.Step());
        early.Clear();
    }

    private static StoredBatch BatchOf(in Command operation)
    {
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(operation);
        return batch;
    }

    private static StoredBatch Receipt(SessionNumber number, int replyBytes)
    {
        ArrayBufferWriter<byte> receipts = new(), effects = new();
        new ScriptReceipt { Number = number, Reply = new byte[replyBytes] }.Write(receipts);
        new ScriptEffects { Receipts = receipts.WrittenSpan }.Write(effects);
        return BatchOf(Command.Effects(effects.WrittenSpan));
    }

    private static Command Call(Function function, string[] arguments)
    {
        byte[][] encoded = [.. arguments.Select(Encoding.ASCII.GetBytes)];
        byte[] body = new byte[CallBody.HeaderBytes + encoded.Sum(static argument => CallBodyWriter.SizeOf(argument))];
        var writer = new CallBodyWriter(body, function, 1, arguments.Length);
        foreach (byte[] argument in encoded)
        {
            writer.Add(argument);
        }

        return Command.Call(body, BitConverter.GetBytes(Slot.Value));
    }

    private Command Step(
        CommandKind kind, StoredBatch? batch = null, TransactionFlags flags = TransactionFlags.None,
        scoped ReadOnlySpan<byte> members = default)
    {
        ArrayBufferWriter<byte> operations = new(), encoded = new();
        if (batch is not null)
        {
            CommandCodec.Encode(batch.ToCommand(), operations);
        }

        var step = new TransactionBody { Id = new TransactionId(_id, 0), EndMs = 100_000, Flags = flags, Members = members };
        (step with { Operations = operations.WrittenSpan }).Write(encoded);
        return Command.Step(kind, encoded.WrittenSpan);
    }

    // Applies a command on both replicas, compares them, and returns the leader's status.
    private ApplyStatus Apply(Command command)
    {
        ApplyResult replied = default;
        ApplyResult unused = default;
        command.StampMs = _nowMs;
        _leader.Apply(command, ref replied, new ArrayBufferWriter<byte>());
        _follower.Apply(command, ref unused);
        Assert.Equal(
            (_leader.Revision, _leader.Checksum, _leader.HistoryBytes, _leader.Locks.Count, _leader.NextDeadlineMs),
            (_follower.Revision, _follower.Checksum, _follower.HistoryBytes, _follower.Locks.Count, _follower.NextDeadlineMs));
        return replied.Status;
    }
}
