using System.Text;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Sessions;

public sealed class SessionTests : IDisposable
{
    private const ulong Now = 1_700_000_000_000;
    private const ulong Id = 0xA1B2_C3D4_E5F6_0718;
    private static readonly Slot Slot = new(5);
    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _keyspace;
    private ulong _now = Now;

    public SessionTests() => _keyspace = new KeyspaceState(_arena, Collect.Options);

    public void Dispose()
    {
        Assert.Equal(_keyspace.RecomputeChecksum(), _keyspace.Checksum);
        _keyspace.Dispose();
        _arena.Dispose();
    }

    [Fact]
    public void A_command_that_comes_again_gives_what_it_gave_and_does_nothing()
    {
        Command put = Command.Put(Slot, "k"u8, "new"u8, flags: CommandFlags.ReturnOldValue);
        Apply(Command.Put(Slot, "k"u8, "old"u8), 1);
        (Outcome first, bool repeatedFirst) = Apply(put, 2);
        Apply(Command.Put(Slot, "k"u8, "later"u8), 3);
        (ulong revision, ulong checksum) = (_keyspace.Revision.Value, _keyspace.Checksum);
        (Outcome again, bool repeated) = Apply(put, 2);
        Assert.Equal((false, true), (repeatedFirst, repeated));
        Assert.Equal(first, again);
        Assert.Equal("6F6C64", again.OldValue);
        Assert.Equal((revision, checksum), (_keyspace.Revision.Value, _keyspace.Checksum));
        Assert.Equal("later", Get("k"));
    }

    [Fact]
    public void Increments_batches_clears_and_refusals_are_repeated_whole()
    {
        var builder = new StoredBatch(BatchMode.Sequential);
        builder.Add(Command.Increment(Slot, "n"u8, 5));
        builder.Add(Command.Get(Slot, "n"u8));
        builder.Add(Command.Increment(Slot, "text"u8, 1));
        Apply(Command.Put(Slot, "text"u8, "x"u8), 1);
        List<byte[]> commands =
        [
            Encoded(Command.Increment(Slot, "n"u8, 7), 2),
            Encoded(Command.Increment(Slot, "text"u8, 7), 3),
            Encoded(Command.Put(Slot, "n"u8, [], Condition.Absent), 4),
            Encoded(Command.Put(Slot, [], []), 5),
            Encoded(builder.ToCommand(), 6),
            Encoded(Command.Expire(Slot, "n"u8, Lifetime.After(1000)), 7),
            Encoded(Command.Clear([], [], 1), 8),
            Encoded(Command.Delete(Slot, "text"u8, flags: CommandFlags.ReturnOldValue), 9),
            Encoded(Command.Delete(Slot, "absent"u8), 10),
            Encoded(Command.Flush(), 11),
        ];
        builder.Reset(BatchMode.Atomic);
        builder.Add(Command.Put(Slot, "n"u8, []));
        builder.Add(Command.Check(Slot, "absent"u8, Condition.Present));
        commands.Add(Encoded(builder.ToCommand(), 12));
        List<Outcome> outcomes = [.. commands.Select(command => Outcome.Apply(_keyspace, command).Outcome)];
        Assert.Equal(
            [
                ApplyStatus.Applied, ApplyStatus.NotAnInteger, ApplyStatus.ConditionFailed, ApplyStatus.InvalidKey, ApplyStatus.Applied,
                ApplyStatus.Applied, ApplyStatus.Applied, ApplyStatus.Applied, ApplyStatus.NotFound, ApplyStatus.Applied,
                ApplyStatus.ConditionFailed,
            ],
            outcomes.Select(outcome => outcome.Status));
        Assert.Equal((7L, 1), (outcomes[0].Number, outcomes[10].FailedAt));
        Assert.True(outcomes[6].More);
        Assert.NotEmpty(outcomes[4].BatchResults);
        ulong checksum = _keyspace.Checksum;
        foreach ((byte[] command, Outcome outcome) in commands.Zip(outcomes).Reverse())
        {
            Assert.Equal((outcome, true), Outcome.Apply(_keyspace, command));
        }

        Assert.Equal(checksum, _keyspace.Checksum);
    }

    [Fact]
    public void Nobody_need_listen_for_the_results_of_a_batch_to_be_kept()
    {
        var builder = new StoredBatch(BatchMode.Atomic);
        builder.Add(Command.Increment(Slot, "n"u8, 5));
        byte[] command = Encoded(builder.ToCommand(), 1);
        ApplyResult silent = default;
        _keyspace.Apply(command, ref silent);
        (Outcome again, bool repeated) = Outcome.Apply(_keyspace, command);
        Assert.True(repeated);
        Assert.True(BatchResults.TryOpen(Convert.FromHexString(again.BatchResults), out BatchResults results));
        Assert.True(results.TryReadNext(out StoredItem item));
        Assert.Equal(5, item.Number);
    }

    [Fact]
    public void A_session_begins_with_number_1_and_any_other_of_an_unknown_one_is_refused()
    {
        Assert.Equal(ApplyStatus.SessionUnknown, Apply(Put("k"), 2).Outcome.Status);
        Assert.Equal(ApplyStatus.SessionUnknown, Apply(Command.Touch(CommandOrigin.OfSession(Id, 3, 1)), 3).Outcome.Status);
        Assert.Equal((0L, 0UL, 0L), (_keyspace.Count, _keyspace.Revision.Value, _keyspace.Sessions.SessionCount));
        Assert.Equal(ApplyStatus.Applied, Apply(Put("k"), 1).Outcome.Status);
        Assert.Equal(ApplyStatus.Applied, Apply(Put("k"), 3).Outcome.Status);
        Assert.Equal(ApplyStatus.Applied, Apply(Put("k"), 2).Outcome.Status);
        Assert.Equal(1, _keyspace.Sessions.SessionCount);
    }

    [Fact]
    public void Sessions_and_tokens_have_their_own_numbers()
    {
        Assert.False(Apply(Put("k"), 1).Repeated);
        Assert.False(Outcome.Apply(_keyspace, From(Put("k"), CommandOrigin.OfSession(Id + 1, 1, 1))).Repeated);
        Assert.False(Outcome.Apply(_keyspace, From(Put("k"), CommandOrigin.OfToken([1, 0, 0], 1))).Repeated);
        Assert.True(Outcome.Apply(_keyspace, From(Put("k"), CommandOrigin.OfSession(Id + 1, 1, 1))).Repeated);
        Assert.Equal(2, _keyspace.Sessions.SessionCount);
    }

    [Fact]
    public void What_a_session_has_closed_is_refused_and_its_results_go()
    {
        for (ulong sequence = 1; sequence <= 70; sequence++)
        {
            Apply(Put("k"), sequence);
        }

        long bytes = _keyspace.Sessions.Bytes;
        Assert.Equal(ApplyStatus.Applied, Apply(Put("k"), 71, lowestOpen: 69).Outcome.Status);
        Assert.True(_keyspace.Sessions.Bytes < bytes / 2);
        Assert.Equal(Outcome.Refused(ApplyStatus.SequenceClosed), Apply(Put("k"), 68).Outcome);
        Assert.True(Apply(Put("k"), 69).Repeated);

        // It never moves back.
        Apply(Put("k"), 72, lowestOpen: 3);
        Assert.Equal(ApplyStatus.SequenceClosed, Apply(Put("k"), 68).Outcome.Status);
        Assert.Equal(72UL, _keyspace.Revision.Value);
    }

    [Fact]
    public void A_session_that_closes_each_command_before_the_next_keeps_one_result()
    {
        for (ulong sequence = 1; sequence <= 200; sequence++)
        {
            Apply(Put("k"), sequence, lowestOpen: sequence);
            Assert.True(Apply(Put("k"), sequence, lowestOpen: sequence).Repeated);
            Assert.Equal(2, _keyspace.Sessions.State.Count);
        }

        Assert.InRange(_keyspace.Sessions.Bytes, 1, 250);
    }

    [Fact]
    public void Results_that_come_in_any_order_are_found_and_each_is_kept_once()
    {
        ulong[] numbers = [1, 130, 64, 63, 2, 65, 129, 127, 66, 128, 3];
        foreach (ulong number in numbers)
        {
            Assert.False(Apply(Command.Increment(Slot, "n"u8, 1), number).Repeated);
        }

        for (int i = 0; i < numbers.Length; i++)
        {
            (Outcome outcome, bool repeated) = Apply(Command.Increment(Slot, "n"u8, 1), numbers[i]);
            Assert.Equal((i + 1L, true), (outcome.Number, repeated));
        }

        Assert.Equal(4, _keyspace.Sessions.State.Count);
    }

    [Fact]
    public void Large_results_are_freed_as_they_are_closed_while_their_block_stays()
    {
        for (ulong sequence = 1; sequence <= 20; sequence++)
        {
            Command put = Command.Put(Slot, "k"u8, new byte[100], flags: CommandFlags.ReturnOldValue);
            Assert.Equal(sequence > 1 ? 200 : 0, Apply(put, sequence).Outcome.OldValue.Length);
        }

        // The first has no old value. The block and the session are two more.
        Assert.Equal(21, _keyspace.Sessions.State.Count);
        Touch(21, 11);
        Assert.Equal(12, _keyspace.Sessions.State.Count);
        Assert.Equal(ApplyStatus.SequenceClosed, Apply(Put("k"), 10).Outcome.Status);
        (Outcome again, bool repeated) = Apply(Put("k"), 11);
        Assert.Equal((200, true), (again.OldValue.Length, repeated));
    }

    [Fact]
    public void Closed_results_are_freed_so_many_a_command()
    {
        for (ulong block = 0; block < 100; block++)
        {
            Apply(Put("k"), (block * ResultBlock.Numbers) + 1);
        }

        Assert.Equal(101, _keyspace.Sessions.State.Count);
        Apply(Put("k"), 6400, lowestOpen: 6400);
        Assert.Equal(102 - SessionTable.MaxFreed, _keyspace.Sessions.State.Count);
        for (int i = 0; i < 6; i++)
        {
            Touch(6401, 6400);
        }

        Assert.Equal(2, _keyspace.Sessions.State.Count);
    }

    [Fact]
    public void A_touch_keeps_no_result_and_gives_that_of_the_command_with_its_number()
    {
        Assert.Equal((ApplyStatus.Applied, false), Touch(1, 1));
        Assert.Equal((ApplyStatus.Applied, false), Touch(1, 1));
        Assert.Equal((0UL, 1L), (_keyspace.Revision.Value, _keyspace.Sessions.State.Count));
        Outcome put = Apply(Put("k"), 1).Outcome;
        Assert.Equal((put, true), Apply(Command.Touch(CommandOrigin.OfSession(Id, 1, 1)), 1));
        Assert.Equal((ApplyStatus.Applied, false), Touch(5, 5));
        Assert.Equal((ApplyStatus.SequenceClosed, false), Touch(4, 4));
        Assert.Equal((ApplyStatus.Applied, false), Touch(64, 64));
        Assert.Equal(1, _keyspace.Sessions.State.Count);
    }

    [Fact]
    public void With_pieces_a_number_may_be_at_any_distance_from_the_lowest_open_one()
    {
        ApplyResult result = default;
        _keyspace.Apply(Command.Level(OldLevels.Pieces), ref result);
        Apply(Put("k"), 1);
        Assert.Equal(ApplyStatus.Applied, Apply(Put("k"), 1UL << 40).Outcome.Status);
    }

    [Fact]
    public void A_number_10_000_above_the_lowest_open_one_is_refused()
    {
        Apply(Put("k"), 1);
        Assert.Equal(ApplyStatus.Applied, Apply(Put("k"), 10_000).Outcome.Status);
        Assert.Equal(Outcome.Refused(ApplyStatus.SessionsFull), Apply(Put("k"), 10_001).Outcome);
        Assert.Equal(ApplyStatus.Applied, Apply(Put("k"), 10_001, lowestOpen: 2).Outcome.Status);
        Assert.Equal(ApplyStatus.SessionsFull, Apply(Put("k"), ulong.MaxValue).Outcome.Status);
        Assert.Equal(ApplyStatus.Applied, Apply(Put("k"), ulong.MaxValue, lowestOpen: ulong.MaxValue).Outcome.Status);
    }

    [Fact]
    public void A_session_lives_10_minutes_after_its_last_command_and_11_at_most()
    {
        Apply(Put("k"), 1);
        _now += SessionTable.SlackMs;
        Apply(Put("k"), 2);
        ulong deadline = _keyspace.NextDeadlineMs;
        Assert.Equal(Now + SessionTable.LifeMs + SessionTable.SlackMs, deadline);
        _now += 1;
        Apply(Put("k"), 3);
        Assert.Equal(_now + SessionTable.LifeMs + SessionTable.SlackMs, _keyspace.NextDeadlineMs);
        _now = _keyspace.NextDeadlineMs - 1;
        Assert.True(Apply(Put("k"), 1).Repeated);
        _now++;
        Assert.Equal(ApplyStatus.SessionUnknown, Apply(Put("k"), 2).Outcome.Status);
        Assert.Equal((3UL, 1L), (_keyspace.Revision.Value, _keyspace.Sessions.SessionCount));
    }

    [Fact]
    public void A_session_that_begins_anew_knows_nothing_of_its_earlier_life()
    {
        for (ulong sequence = 1; sequence <= 50; sequence++)
        {
            Apply(Put("k"), sequence, lowestOpen: sequence > 20 ? 20UL : 1);
        }

        _now = _keyspace.NextDeadlineMs;
        Assert.Equal(ApplyStatus.Applied, Apply(Command.Increment(Slot, "n"u8, 1), 1).Outcome.Status);
        Assert.True(Apply(Command.Increment(Slot, "n"u8, 1), 1).Repeated);
        for (ulong sequence = 50; sequence > 1; sequence--)
        {
            Assert.Equal((51 - (long)sequence) + 1, Apply(Command.Increment(Slot, "n"u8, 1), sequence).Outcome.Number);
            Assert.True(Apply(Command.Increment(Slot, "n"u8, 1), sequence).Repeated);
        }

        Assert.Equal((1L, 2L), (_keyspace.Sessions.SessionCount, _keyspace.Sessions.State.Count));
    }

    /// <summary>Logs mean something else with other numbers: a failure here is never fixed by changing the expectation.</summary>
    [Fact]
    public void The_numbers_that_the_log_rests_on_are_frozen()
    {
        Assert.Equal((64L << 20, 64), (SessionTable.MaxBytes, SessionTable.RecordCost));
        Assert.Equal((600_000UL, 60_000UL), (SessionTable.LifeMs, SessionTable.SlackMs));
        Assert.Equal((10_000UL, 16, 1L << 20), (SessionTable.MaxOpen, SessionTable.MaxFreed, SessionTable.MaxFreedBytes));
        Assert.Equal((64, 64), (ResultBlock.Numbers, ResultBlock.MaxResultSize));
        Assert.Equal(
            (8, 9, 10, 11),
            ((int)ApplyStatus.SessionUnknown, (int)ApplyStatus.SequenceClosed, (int)ApplyStatus.TokenMismatch, (int)ApplyStatus.SessionsFull));
    }

    [Fact]
    public void A_flush_forgets_no_session()
    {
        Outcome put = Apply(Put("k"), 1).Outcome;
        Outcome.Apply(_keyspace, Command.Flush());
        Assert.Equal((put, true), Apply(Put("k"), 1));
        Assert.Equal(0, _keyspace.Count);
    }

    [Fact]
    public void Commands_without_an_origin_leave_the_table_and_the_checksum_as_they_were()
    {
        Apply(Put("k"), 1);
        ulong ofSessions = _keyspace.Sessions.State.Checksum;
        Outcome.Apply(_keyspace, Command.Flush());
        Outcome.Apply(_keyspace, Put("k"));
        Assert.Equal(ofSessions, _keyspace.Sessions.State.Checksum);
        Assert.Equal(1UL, _keyspace.Sessions.Changes.Value / 2);
    }

    private static Command Put(string key) => Command.Put(Slot, Encoding.ASCII.GetBytes(key), "v"u8);

    private Command From(Command command, CommandOrigin origin)
    {
        command.StampMs = _now;
        command.Origin = origin;
        return command;
    }

    private byte[] Encoded(Command command, ulong sequence) =>
        Outcome.Encode(From(command, CommandOrigin.OfSession(Id, sequence, 1)));

    private (Outcome Outcome, bool Repeated) Apply(Command command, ulong sequence, ulong lowestOpen = 1) =>
        Outcome.Apply(_keyspace, From(command, command.Origin.IsNone ? CommandOrigin.OfSession(Id, sequence, lowestOpen) : command.Origin));

    private (ApplyStatus Status, bool Repeated) Touch(ulong sequence, ulong lowestOpen)
    {
        (Outcome outcome, bool repeated) = Apply(Command.Touch(CommandOrigin.OfSession(Id, sequence, lowestOpen)), sequence);
        return (outcome.Status, repeated);
    }

    private string Get(string key)
    {
        Assert.True(_keyspace.TryGet(Slot, Encoding.ASCII.GetBytes(key), out ValueView view));
        return Encoding.ASCII.GetString(view.Value);
    }
}
