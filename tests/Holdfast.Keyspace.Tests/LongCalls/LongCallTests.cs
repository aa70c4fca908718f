using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using static Holdfast.Keyspace.Tests.LongCalls.BulkScript;

namespace Holdfast.Keyspace.Tests.LongCalls;

/// <summary>Calls that run in slices, compared with a keyspace that runs each in one piece.</summary>
public sealed class LongCallTests : IDisposable
{
    private const int SliceSteps = 8000;

    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _sliced;
    private readonly KeyspaceState _plain;

    public LongCallTests()
    {
        _sliced = new KeyspaceState(_arena, Collect.Options with { SliceSteps = SliceSteps });
        _plain = new KeyspaceState(_arena, Collect.Options);
        ApplyToBoth(Stored(Command.Level(FeatureLevels.Newest)));
    }

    public void Dispose()
    {
        _sliced.Dispose();
        _plain.Dispose();
        _arena.Dispose();
    }

    [Theory]
    [InlineData(1)]
    [LongRunData(2)]
    [Trait("Tier", "Extended")]
    public void A_write_that_runs_ahead_shows_nothing_until_it_is_applied_and_then_has_its_usual_effect(ulong seed)
    {
        var script = new BulkScript(seed);
        var random = new SeededRandom(seed);
        int suspended = 0;
        for (int i = 0; i < 600; i++)
        {
            byte[] command = script.Next();
            ulong before = _sliced.Checksum;
            SnapshotWalk? walk = null;
            bool isRunning = _sliced.Lookahead.Begin(command);
            suspended += isRunning ? 1 : 0;

            // Some are applied before their calls are done.
            while (isRunning && !random.Chance(0.01))
            {
                isRunning = !_sliced.Lookahead.Step();
                walk ??= random.Chance(0.03) ? _sliced.BeginSnapshot() : null;
                _sliced.Reclaim(1 << 16);
            }

            Assert.Equal(before, walk is null ? _sliced.Checksum : _sliced.RecomputeChecksum());
            ApplyToBoth(command);
            if (walk is not null)
            {
                Assert.Equal(before, ChecksumOf(walk));
            }
        }

        Assert.InRange(suspended, 50, 600);
        Assert.Equal(_plain.Checksum, _sliced.RecomputeChecksum());
        AssertNothingLeaks();
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_write_that_ran_early_has_its_usual_effect_whatever_was_applied_meanwhile()
    {
        var script = new BulkScript(5);
        var random = new SeededRandom(5);
        (int reused, int repeated) = (0, 0);
        for (int i = 0; i < 800; i++)
        {
            byte[] command = script.Next();
            var early = _sliced.NewLookahead();
            bool isLong = early.Begin(command);
            while (isLong && !early.Step())
            {
                if (random.Chance(0.2))
                {
                    ApplyToBoth(random.Chance(0.005) ? Stored(Command.Flush()) : script.Next());
                    _sliced.Reclaim(long.MaxValue);
                }
            }

            ApplyToBoth(Stored(Command.Advance(_sliced.TimeMs + 1, 1)));
            bool runsAgain = _sliced.Lookahead.Begin(command, early);
            early.Clear();
            reused += isLong && !runsAgain ? 1 : 0;
            repeated += isLong && runsAgain ? 1 : 0;
            ApplyToBoth(command);
        }

        Assert.InRange(reused, 30, 800);
        Assert.InRange(repeated, 1, 800);
        Assert.Equal(_plain.Checksum, _sliced.RecomputeChecksum());
        AssertNothingLeaks();
    }

    [Theory]
    [InlineData(500, true)]
    [InlineData(3001, false)]
    [InlineData(3000, false)]
    public void A_restore_that_ran_early_gets_its_deadline_from_the_time_of_its_entry(ulong ms, bool isRelative)
    {
        var log = new ArrayBufferWriter<byte>();
        EditLog.Begin(KeyType.Set, log);
        EditLog.Add(new EditItem { Step = EditStep.Clear }, log);
        for (int i = 0; i < 5000; i++)
        {
            EditLog.Add(new EditItem { Step = EditStep.Put, Name = Text(i) }, log);
        }

        byte[] flags = [isRelative ? (byte)2 : (byte)0];
        Command restore = Call(Function.Restore, 1, "s", log.WrittenSpan.ToArray(), BitConverter.GetBytes(ms), flags);
        var early = _sliced.NewLookahead();
        Assert.True(early.Begin(Stored(restore with { StampMs = 1000 })));
        while (!early.Step())
        {
        }

        byte[] command = Stored(restore with { StampMs = 3000 });
        Assert.False(_sliced.Lookahead.Begin(command, early));
        early.Clear();
        ApplyToBoth(command);

        Assert.Equal(ms == 3000 ? 0 : 1, _sliced.Count);
        Assert.Equal(_plain.NextDeadlineMs, _sliced.NextDeadlineMs);
        AssertNothingLeaks();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_edit_runs_ahead_only_if_the_condition_on_its_key_is_met(bool isStale)
    {
        var log = new ArrayBufferWriter<byte>();
        EditLog.Begin(KeyType.List, log);
        for (int i = 0; i < 5000; i++)
        {
            EditLog.Add(new EditItem { Step = EditStep.Insert, Index = i, Value = Text(i) }, log);
        }

        Command edit = Call(Function.Edit, 1, "queue", log.WrittenSpan.ToArray(), "");
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Delete(default, "delayed"u8));
        batch.Add(Command.Check(default, "queue"u8, Condition.Absent));
        batch.Add(edit);
        byte[] command = Stored(batch.ToCommand());
        if (isStale)
        {
            ApplyToBoth(command);
        }

        Assert.Equal(!isStale, _sliced.Lookahead.Begin(command));

        ApplyToBoth(command);
        Assert.Equal(1, _sliced.Count);
    }

    [Fact]
    public void A_dump_counts_what_it_has_collected_as_working_memory()
    {
        const int Fields = 5000;
        string value = new('v', 1000);
        ApplyToBoth(Stored(Call(Function.HSet, 1, ["h", .. Enumerable.Range(0, Fields).SelectMany(i => new object[] { i, value })])));
        Command query = Call(Function.Describe, 1, "h");
        using LongCall call = _sliced.Calls.BeginQuery(query.Value, query.Slots, nowMs: 0);
        long maxBytes = 0;
        while (!call.Step())
        {
            maxBytes = Math.Max(maxBytes, call.WorkingBytes);
        }

        Assert.InRange(maxBytes, Fields * value.Length, 4 * Fields * value.Length);
    }

    [Fact]
    public void A_dump_that_ran_early_is_not_used_once_a_field_has_expired()
    {
        string value = new('v', 200);
        ApplyToBoth(Stored(Call(Function.HSet, 1, ["h", .. Enumerable.Range(0, 5000).SelectMany(field => new object[] { field, value })])));
        Command expire = Call(Function.HPExpireAt, 1, "h", 2000, "FIELDS", 1, 7);
        expire.StampMs = 1000;
        ApplyToBoth(Stored(expire));
        var batch = new StoredBatch(BatchMode.Sequential);
        batch.Add(Command.Put(default, "k"u8, "v"u8));
        batch.Add(Call(Function.Describe, 1, "h"));
        Command dump = batch.ToCommand();
        var early = _sliced.NewLookahead();
        Assert.True(early.Begin(Stored(dump)));
        while (!early.Step())
        {
        }

        dump.StampMs = 3000;
        byte[] command = Stored(dump);
        _sliced.Lookahead.Begin(command, early);
        early.Clear();
        ApplyToBoth(command);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_long_query_shows_the_moment_at_which_it_began_whatever_is_written_or_flushed_meanwhile()
    {
        var script = new BulkScript(3);
        var random = new SeededRandom(3);
        int suspended = 0;
        for (int i = 0; i < 600; i++)
        {
            ApplyToBoth(script.Next());
            Command query = script.Query();
            ApplyStatus expected = _plain.Calls.Query(query.Value, query.Slots, out ReadOnlySpan<byte> shown);
            byte[] result = shown.ToArray();
            if (_sliced.Calls.TryQuery(query.Value, query.Slots, nowMs: 0, out ApplyStatus status, out shown))
            {
                Assert.Equal((expected, Convert.ToHexString(result)), (status, Convert.ToHexString(shown)));
                continue;
            }

            suspended++;
            using LongCall call = _sliced.Calls.BeginQuery(query.Value, query.Slots, nowMs: 0);
            while (!call.Step() && !random.Chance(0.01))
            {
                ApplyToBoth(random.Chance(0.005) ? Stored(Command.Flush()) : script.Next());
                _sliced.Reclaim(long.MaxValue);
            }

            Assert.True(!call.IsDone || (call.Status == expected && call.Result.SequenceEqual(result)));
        }

        Assert.InRange(suspended, 30, 600);
        AssertNothingLeaks();
    }

    [Fact]
    public void The_logs_of_bulk_commands_rebuild_the_same_collections()
    {
        var script = new BulkScript(4);
        for (int i = 0; i < 400; i++)
        {
            Revision before = _plain.Revision;
            Apply(_plain, script.Next());
            foreach (Told change in _plain.ChangesAfter(before.Value))
            {
                Apply(_sliced, Stored(change.Kind == ChangeKind.Edit
                    ? Call(Function.Edit, 1, change.Key, change.Value, Array.Empty<byte>())
                    : Command.Delete(default, change.Key)));
            }
        }

        foreach (Pair pair in _plain.ListAll().Where(pair => pair.Key[0] == 'z'))
        {
            Command range = Call(Function.ZRange, 1, pair.Key, 0, -1, "WITHSCORES");
            _plain.Calls.Query(range.Value, range.Slots, out ReadOnlySpan<byte> original);
            _sliced.Calls.Query(range.Value, range.Slots, out ReadOnlySpan<byte> rebuilt);
            Assert.True(original.SequenceEqual(rebuilt));
        }
    }

    [Theory]
    [InlineData(Function.SUnion)]
    [InlineData(Function.SUnionStore)]
    [InlineData(Function.SDiff)]
    [InlineData(Function.SDiffStore)]
    [InlineData(Function.ZUnionStore)]
    [InlineData(Function.ZDiffStore)]
    public void Ten_times_the_keys_and_members_take_about_ten_times_the_steps(Function function)
    {
        long StepsWith(int keys)
        {
            Apply(_plain, Stored(Call(Function.SAdd, 1, ["first", .. Enumerable.Range(0, keys * 20).Select(member => (object)-member)])));
            for (int key = 0; key < keys; key++)
            {
                Apply(_plain, Stored(Call(Function.SAdd, 1, [key, .. Enumerable.Range(key * 20, 20).Cast<object>()])));
            }

            object[] destination = function.Row().IsWrite ? ["out"] : [];
            object[] names = [.. destination, "first", .. Enumerable.Range(0, keys).Cast<object>()];
            long before = _plain.Steps;
            Apply(_plain, Stored(Call(function, names.Length, names)));
            return _plain.Steps - before;
        }

        long few = StepsWith(100);
        Assert.InRange(StepsWith(1000), 5 * few, 15 * few);
    }

    [Theory]
    [InlineData(false, 500)]
    [InlineData(true, 2_500)]
    public void A_log_of_short_elements_is_checked_and_applied_in_short_slices(bool isMalformed, int maxElementsPerSlice)
    {
        const int Members = 20_000;
        var log = new ArrayBufferWriter<byte>();
        EditLog.Begin(KeyType.Set, log);
        EditLog.Add(new EditItem { Step = EditStep.Clear }, log);
        foreach (byte[] member in Enumerable.Range(0, Members).Select(BitConverter.GetBytes).OrderBy(HashOf))
        {
            EditLog.Add(new EditItem { Step = EditStep.Put, Name = member }, log);
        }

        byte[] command = Stored(Call(Function.Edit, 1, "s0", log.WrittenSpan[..^(isMalformed ? 1 : 0)].ToArray(), Array.Empty<byte>()));
        Assert.True(_sliced.Lookahead.Begin(command));
        int slices = 1;
        while (!_sliced.Lookahead.Step())
        {
            slices++;
        }

        Assert.InRange(Members / slices, 1, maxElementsPerSlice);
        ApplyToBoth(command);

        uint HashOf(byte[] member) => _plain.Store.Elements.OrderOf(member);
    }

    [Fact]
    public void Applying_a_write_that_ran_ahead_does_not_repeat_its_work()
    {
        ApplyToBoth(Stored(Call(Function.ZAdd, 1,
            ["z0", .. Enumerable.Range(0, 20_000).SelectMany(member => new object[] { member % 7, member })])));
        var batch = new StoredBatch(BatchMode.Sequential);
        batch.Add(Command.Delete(default, "other"u8));
        batch.Add(Call(Function.ZUnionStore, 2, "z1", "z0"));
        byte[] command = Stored(batch.ToCommand());
        Assert.True(_sliced.Lookahead.Begin(command));
        while (!_sliced.Lookahead.Step())
        {
        }

        // The result is in memory once, before and after.
        _sliced.Reclaim(long.MaxValue);
        long used = _sliced.UsedBytes;
        ApplyToBoth(command);
        Assert.InRange(_sliced.UsedBytes, used - 1000, used + 1000);
    }

    [Fact]
    public void A_retry_of_a_long_write_that_was_applied_does_not_run_again()
    {
        ApplyToBoth(Stored(Call(Function.SAdd, 1, ["s0", .. Enumerable.Range(0, 20_000).Cast<object>()])));
        Command write = Call(Function.ZUnionStore, 2, "z0", "s0");
        write.Origin = CommandOrigin.OfSession(id: 7, sequence: 1, lowestOpen: 1);
        write.StampMs = 1000;
        byte[] command = Stored(write);
        Assert.True(_sliced.Lookahead.Begin(command));
        ApplyToBoth(command);

        Assert.False(_sliced.Lookahead.Begin(command));
        ApplyToBoth(command);
    }

    [Fact]
    public void A_keyspace_can_be_disposed_while_calls_are_suspended()
    {
        ApplyToBoth(Stored(Call(Function.SAdd, 1, ["s0", .. Enumerable.Range(0, 20_000).Cast<object>()])));
        Command query = Call(Function.ZUnion, 1, "s0");
        Assert.False(_sliced.Calls.BeginQuery(query.Value, query.Slots, nowMs: 0).Step());
        ApplyToBoth(Stored(Command.Flush()));
        ApplyToBoth(Stored(Call(Function.SAdd, 1, ["s0", .. Enumerable.Range(0, 20_000).Cast<object>()])));
        Assert.True(_sliced.Lookahead.Begin(Stored(Call(Function.ZUnionStore, 2, "z0", "s0"))));
        Assert.False(_sliced.Lookahead.Step());

        _sliced.Dispose();

        Assert.Equal(0, _sliced.MemoryBytes);
    }

    private static (ApplyStatus, string, long, ulong) Apply(KeyspaceState keyspace, byte[] command)
    {
        var results = new ArrayBufferWriter<byte>();
        ApplyResult result = default;
        keyspace.Apply(command, ref result, results);
        return (result.Status, Convert.ToHexString([.. result.Payload, .. results.WrittenSpan]), result.Length, keyspace.Checksum);
    }

    private void ApplyToBoth(byte[] command) => Assert.Equal(Apply(_plain, command), Apply(_sliced, command));

    private ulong ChecksumOf(SnapshotWalk walk)
    {
        var output = new ArrayBufferWriter<byte>();
        using (walk)
        {
            while (!walk.Step(1 << 20, output))
            {
            }
        }

        using KeyspaceState restored = Collect.Load(_arena, output.WrittenSpan);
        return restored.RecomputeChecksum();
    }

    // Key by key: a flush would free blocks whatever refers to them.
    private void AssertNothingLeaks()
    {
        ApplyToBoth(Stored(Command.Advance(_sliced.TimeMs + 1000, 1000)));
        _sliced.ListAll().ForEach(pair => ApplyToBoth(Stored(Command.Delete(default, pair.Key))));
        _sliced.Reclaim(long.MaxValue);
        _plain.Reclaim(long.MaxValue);
        Assert.Equal(_plain.UsedBytes, _sliced.UsedBytes);
        Assert.InRange(_sliced.UsedBytes, 0, 4000);
    }
}
