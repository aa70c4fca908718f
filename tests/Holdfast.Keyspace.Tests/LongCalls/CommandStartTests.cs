using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using static Holdfast.Keyspace.Tests.LongCalls.BulkScript;

namespace Holdfast.Keyspace.Tests.LongCalls;

/// <summary>A long write was started at 2,000 ms, and reaches the log at 3,000 ms.</summary>
public sealed class CommandStartTests : IDisposable
{
    private const ulong StartMs = 2_000;
    private const ulong EntryMs = 3_000;

    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _state;

    public CommandStartTests()
    {
        _state = new KeyspaceState(_arena, Collect.Options);
        Apply(Command.Level(FeatureLevels.Newest));
        Apply(Call(Function.HSet, 1, "hash", "one", "1", "two", "2") with { StampMs = 1_000 });
    }

    public void Dispose()
    {
        _state.Dispose();
        _arena.Dispose();
    }

    [Theory]
    [InlineData(true, StartMs)]
    [InlineData(false, EntryMs)]
    public void Only_a_command_with_a_start_acts_at_an_earlier_time(bool hasStart, ulong expectedMs)
    {
        ApplyLate(ExpireHash(), hasStart);
        Assert.Equal(expectedMs + 10_000, DeadlineOf("hash"));

        Apply(ExpireHash());
        Assert.Equal(EntryMs + 10_000, DeadlineOf("hash"));
    }

    [Fact]
    public void A_key_that_has_expired_since_the_start_does_not_come_back()
    {
        Apply(Command.Expire(default, "hash"u8, Lifetime.At(2_500)));

        ApplyLate(ExpireHash());

        Assert.Null(DeadlineOf("hash"));
    }

    [Theory]
    [InlineData(2_000, StartMs)]
    [InlineData(2_001, EntryMs)]
    [InlineData(3_000, EntryMs)]
    [InlineData(3_001, StartMs)]
    public void A_field_that_has_expired_since_the_start_makes_the_command_act_at_group_time(int fieldMs, ulong expectedMs)
    {
        Apply(Call(Function.HPExpireAt, 1, "hash", $"{fieldMs}", "FIELDS", "1", "one"));

        ApplyLate(ExpireHash());

        Assert.Equal(expectedMs + 10_000, DeadlineOf("hash"));
    }

    [Fact]
    public void A_transaction_commits_at_the_time_at_which_its_prepare_was_started()
    {
        ApplyLate(Step(CommandKind.Prepare, TransactionFlags.None, Stored(ExpireHash())));
        Apply(Step(CommandKind.Finish, TransactionFlags.Commits, []) with { StampMs = 4_000 });

        Assert.Equal(StartMs + 10_000, DeadlineOf("hash"));
    }

    [Fact]
    public void A_command_does_not_act_before_a_change_of_its_key()
    {
        ApplyLate(ExpireHash(), meanwhile: () => Apply(Call(Function.HSet, 1, "hash", "three", "3") with { StampMs = 2_500 }));

        Assert.Equal(EntryMs + 10_000, DeadlineOf("hash"));
    }

    [Fact]
    public void A_lease_does_not_begin_before_the_previous_one_was_removed()
    {
        Apply(Command.Put(default, "lock"u8, "first"u8, lifetime: Lifetime.At(2_500)));
        var batch = new StoredBatch(BatchMode.Sequential);
        batch.Add(Command.Put(default, "lock"u8, "second"u8, Condition.Absent, Lifetime.After(100)));

        ApplyLate(batch.ToCommand(), meanwhile: () => Apply(Command.Advance(2_500, limit: 10)));

        Assert.Equal(EntryMs + 100, DeadlineOf("lock"));
    }

    [Fact]
    public void The_start_is_block_12_of_a_command_with_calls()
    {
        Apply(Command.Put(default, "second"u8, "2"u8));
        var start = CommandStart.Of(Call(Function.SUnion, 3, "hash", "absent", "second"), _state.Store);
        byte[] stored = Stored(ExpireHash() with { ResultLimit = 7, Start = start });

        Assert.Equal("0018" + "07000000" + "E803000000000000" + "BB5948CE222D44DF", Convert.ToHexString(stored[2..24]));
        Assert.Equal(stored[8..24], CommandCodec.StartBlockOf(stored).ToArray());
        Assert.False(CommandCodec.TryDecode(Stored(Command.Flush() with { Start = start }), out _, out _));
    }

    private static Command ExpireHash()
    {
        var batch = new StoredBatch(BatchMode.Sequential);
        batch.Add(Command.Expire(default, "hash"u8, Lifetime.After(10_000)));
        return batch.ToCommand();
    }

    private static Command Step(CommandKind kind, TransactionFlags flags, byte[] operations)
    {
        var body = new ArrayBufferWriter<byte>();
        new TransactionBody { Id = new TransactionId(1, 2), EndMs = 10_000, Flags = flags, Operations = operations }.Write(body);
        return Command.Step(kind, body.WrittenSpan);
    }

    private ulong? DeadlineOf(string key) => _state.TryGet(default, Text(key), out ValueView value) ? value.DeadlineMs : null;

    private void ApplyLate(Command command, bool hasStart = true, Action? meanwhile = null)
    {
        var start = CommandStart.Of(command with { StampMs = StartMs }, _state.Store);
        meanwhile?.Invoke();
        Apply(command with { StampMs = EntryMs, Start = hasStart ? start : default(CommandStart) });
    }

    private void Apply(Command command)
    {
        ApplyResult result = default;
        _state.Apply(Stored(command), ref result);
        Assert.Equal(ApplyStatus.Applied, result.Status);
    }
}
