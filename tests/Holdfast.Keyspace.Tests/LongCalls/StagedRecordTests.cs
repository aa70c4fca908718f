using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using static Holdfast.Keyspace.Tests.LongCalls.BulkScript;

namespace Holdfast.Keyspace.Tests.LongCalls;

/// <summary>Commands whose strings are copied and hashed ahead of them, compared with a keyspace that applies each in one piece.</summary>
public sealed class StagedRecordTests : IDisposable
{
    private const int SliceSteps = 1000;
    private const int SliceBytes = SliceSteps * WorkMeter.BytesPerStep / 8;
    private const int Strings = 10;
    private const int ValueBytes = 70_001;
    private const int Slices = Strings * ValueBytes / (SliceBytes + StateSum.PieceSize);

    // What is left for the entry: its operations, but not their bytes.
    private const int MaxStepsAtEntry = 2 * Strings * WorkMeter.KeySteps;

    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _sliced;
    private readonly KeyspaceState _plain;

    public StagedRecordTests()
    {
        _sliced = new KeyspaceState(_arena, Collect.Options with { SliceSteps = SliceSteps });
        _plain = new KeyspaceState(_arena, Collect.Options);
        Apply(Stored(Command.Level(FeatureLevels.Newest)));
    }

    public void Dispose()
    {
        Assert.Equal(_sliced.RecomputeChecksum(), _sliced.Checksum);
        _sliced.Dispose();
        _plain.Dispose();
        _arena.Dispose();
    }

    [Fact]
    public void Strings_are_copied_in_slices_and_show_only_once_their_command_is_applied()
    {
        for (int round = 0; round < 2; round++)
        {
            byte[] command = Stored(Puts(round).ToCommand());

            Assert.InRange(RunAhead(_sliced.Lookahead, command), Slices, 2 * Slices);

            Assert.Equal(_plain.Checksum, _sliced.Checksum);
            Assert.InRange(Apply(command), 0, MaxStepsAtEntry);
        }
    }

    [Fact]
    public void A_single_string_is_copied_in_slices()
    {
        byte[] command = Stored(Command.Put(new Slot(5), "key"u8, Value(1), lifetime: Lifetime.At(5000)));

        Assert.InRange(RunAhead(_sliced.Lookahead, command), ValueBytes / SliceBytes, ValueBytes);

        Assert.InRange(Apply(command), 0, WorkMeter.KeySteps);
    }

    [Fact]
    public void Strings_that_were_not_staged_count_toward_the_work_of_the_turn() =>
        Assert.InRange(Apply(Stored(Puts(0).ToCommand())), Strings * ValueBytes / WorkMeter.BytesPerStep, long.MaxValue);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void The_strings_of_an_earlier_run_are_used_only_if_they_are_the_same(int earlierSeed)
    {
        CommandLookahead early = _sliced.NewLookahead();
        RunAhead(early, Stored(Puts(earlierSeed).ToCommand()));
        long memory = _arena.AllocatedBytes;
        byte[] command = Stored(Puts(0).ToCommand());

        RunAhead(_sliced.Lookahead, command, early);
        early.Clear();

        Assert.Equal(memory, _arena.AllocatedBytes);
        Assert.InRange(Apply(command), 0, MaxStepsAtEntry);
    }

    [Fact]
    public void A_transaction_is_prepared_and_finished_without_copying_at_its_entries()
    {
        Apply(Stored(Puts(1).ToCommand()));
        _sliced.Lookahead.MayReply = true;
        foreach (byte[] step in new[] { Step(CommandKind.Prepare, Stored(Puts(0).ToCommand())), Step(CommandKind.Finish, []) })
        {
            Assert.InRange(RunAhead(_sliced.Lookahead, step), Slices, 4 * Slices);

            Assert.InRange(Apply(step), 0, MaxStepsAtEntry);
            Assert.Equal(_sliced.RecomputeChecksum(), _sliced.Checksum);
        }
    }

    [Fact]
    public void A_leader_copies_the_strings_of_a_transaction_before_it_proposes_the_finish()
    {
        Apply(Step(CommandKind.Prepare, Stored(Puts(0).ToCommand())));
        byte[] finish = Step(CommandKind.Finish, []);
        Assert.True(StoredNames.TryFindStep(finish, out _, out TransactionBody body) && _sliced.Lookahead.MayCommitTakeLong(body));

        CommandLookahead early = _sliced.NewLookahead();
        Assert.InRange(RunAhead(early, finish), Slices, 2 * Slices);
        Assert.InRange(RunAhead(_sliced.Lookahead, finish, early), 1, Slices / 4);
        early.Clear();

        Assert.InRange(Apply(finish), 0, MaxStepsAtEntry);
    }

    [Fact]
    public void An_early_run_stops_copying_when_its_transaction_is_finished()
    {
        Apply(Step(CommandKind.Prepare, Stored(Puts(0).ToCommand())));
        CommandLookahead early = _sliced.NewLookahead();
        Assert.True(early.Begin(Step(CommandKind.Finish, [])));
        Assert.False(early.Step());

        Apply(Step(CommandKind.Finish, []));

        Assert.True(early.Step());
        Assert.Empty(_sliced.Store.Staged);
    }

    [Fact]
    public void The_strings_of_a_batch_that_fails_halfway_are_freed()
    {
        byte[] command = Stored(Puts(0, failsAt: Strings / 2).ToCommand());
        RunAhead(_sliced.Lookahead, command);
        long memory = _arena.AllocatedBytes;

        Apply(command);

        _sliced.Reclaim(long.MaxValue);
        Assert.Equal(0, _sliced.Count);
        Assert.InRange(LargeBytes(memory) - LargeBytes(_arena.AllocatedBytes), (Strings - 1) * ValueBytes, Strings * ValueBytes);

        // The arena keeps a whole block for small records.
        static long LargeBytes(long allocated) => allocated % HugeMemory.BlockSize;
    }

    [Fact]
    public void A_keyspace_frees_the_strings_of_a_run_that_was_never_applied()
    {
        CommandLookahead early = _sliced.NewLookahead();
        RunAhead(early, Stored(Puts(0).ToCommand()));
        long memory = _arena.AllocatedBytes;

        _sliced.Dispose();

        Assert.InRange(memory - _arena.AllocatedBytes, Strings * ValueBytes, long.MaxValue);
        early.Clear();
    }

    // Values of different seeds differ only in their last byte.
    private static byte[] Value(int seed) => [.. Enumerable.Range(1, ValueBytes - 1).Select(static i => (byte)(i % 251)), (byte)seed];

    private static StoredBatch Puts(int seed, int failsAt = -1)
    {
        var batch = new StoredBatch(BatchMode.Atomic);
        for (int i = 0; i < Strings; i++)
        {
            // The first key is written twice.
            byte[] key = Encoding.ASCII.GetBytes($"key{i % (Strings - 1)}");
            batch.Add(i == failsAt ? Command.Check(default, key, Condition.Present) : Command.Put(default, key, Value(seed + i)));
        }

        return batch;
    }

    private static byte[] Step(CommandKind kind, byte[] operations)
    {
        var body = new ArrayBufferWriter<byte>();
        TransactionFlags flags = kind == CommandKind.Finish ? TransactionFlags.Commits : TransactionFlags.None;
        new TransactionBody { Id = new TransactionId(1, 2), EndMs = 10_000, Flags = flags, Operations = operations }.Write(body);
        return Stored(Command.Step(kind, body.WrittenSpan) with { StampMs = 1000 });
    }

    // Returns the number of slices.
    private static int RunAhead(CommandLookahead lookahead, byte[] command, CommandLookahead? earlier = null)
    {
        Assert.True(lookahead.BeginInPlace(command, earlier));
        int slices = 1;
        while (!lookahead.Step())
        {
            slices++;
        }

        return slices;
    }

    // Returns the steps that the entry took in the sliced keyspace.
    private long Apply(byte[] command)
    {
        long steps = _sliced.Steps;
        ApplyResult sliced = default;
        ApplyResult plain = default;
        _sliced.Apply(command, ref sliced, new ArrayBufferWriter<byte>());
        _plain.Apply(command, ref plain);
        Assert.Equal((plain.Status, _plain.Checksum), (sliced.Status, _sliced.Checksum));
        Assert.Equal(_plain.SnapshotAll(), _sliced.SnapshotAll());
        return _sliced.Steps - steps;
    }
}
