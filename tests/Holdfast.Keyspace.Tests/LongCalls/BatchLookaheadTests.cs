using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using static Holdfast.Keyspace.Tests.LongCalls.BulkScript;

namespace Holdfast.Keyspace.Tests.LongCalls;

/// <summary>Long calls in batches, compared with a keyspace that runs nothing ahead.</summary>
public sealed class BatchLookaheadTests : IDisposable
{
    private const int Elements = 3000;

    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _sliced;
    private readonly KeyspaceState _plain;

    public BatchLookaheadTests()
    {
        _sliced = new KeyspaceState(_arena, Collect.Options with { SliceSteps = 8000 });
        _plain = new KeyspaceState(_arena, Collect.Options);
        Apply(Stored(Command.Level(FeatureLevels.Newest)));
        Apply(Stored(Call(Function.RPush, 1, ["$l", .. Enumerable.Range(0, Elements).Cast<object>()])));
        Apply(Stored(Call(Function.SAdd, 1, ["$s", .. Enumerable.Range(0, Elements).Cast<object>()])));
        Apply(Stored(Call(Function.ZUnionStore, 2, "$z", "$s")));
        Apply(Batch("Put $k"));
    }

    public static TheoryData<string> LongBatches =>
    [
        "RPush $o -1; Sort $l",
        "Sort $l; RPush $l -1; Delete $l",
        "Copy $s $t; ZUnionStore $u $s $z; SortStore $l $l DESC",
        string.Join("; ", Enumerable.Repeat("Sort $l LIMIT 0 1", 16)),
    ];

    public void Dispose()
    {
        _sliced.Dispose();
        _plain.Dispose();
        _arena.Dispose();
    }

    [Theory]
    [MemberData(nameof(LongBatches))]
    public void A_long_call_is_computed_once_and_before_its_batch_is_applied(string commands)
    {
        byte[] batch = Batch(commands, stampMs: 1000);
        ulong before = _sliced.Checksum;
        CommandLookahead early = RunEarly(batch);
        Assert.Equal(before, _sliced.RecomputeChecksum());

        Apply(Stored(Command.Put(default, "other"u8, "1"u8)));
        batch = Batch(commands, stampMs: 2000);
        Finish(_sliced.Lookahead, _sliced.Lookahead.Begin(batch, early));
        early.Clear();
        Assert.InRange(_sliced.Lookahead.Steps, 0, 20 * Elements);

        Assert.True(AdoptsResults(batch));
        AssertNothingLeaks();
    }

    [Theory]
    [InlineData("LSet $l 5 -5")]
    [InlineData("LMove $l $l LEFT RIGHT")]
    [InlineData("Delete $l")]
    [InlineData("Flush")]
    public void A_result_is_not_used_if_its_key_has_changed(string meanwhile)
    {
        byte[] batch = Batch("SortStore $l $d BY nosort; LPush $d 1; Sort $d BY nosort");
        CommandLookahead early = _sliced.NewLookahead();
        Assert.True(early.Begin(batch));
        early.Step();

        Apply(meanwhile == "Flush" ? Stored(Command.Flush()) : Batch(meanwhile));
        Finish(early, isRunning: true);
        _sliced.Lookahead.Begin(batch, early);
        early.Clear();

        Apply(batch);
        AssertNothingLeaks();
    }

    [Theory]
    [InlineData("RPush $l -1; Sort $l")]
    [InlineData("Rename $l $t; Sort $t; Sort $l")]
    [InlineData("Delete $l; SAdd $l x; ZUnionStore $u $l $s")]
    public void A_call_on_a_key_that_its_batch_writes_first_is_left_to_the_batch(string commands) =>
        Assert.False(_sliced.Lookahead.Plan(Batch(commands)));

    [Fact]
    public void A_batch_reports_progress_while_it_runs_a_long_call_itself()
    {
        int reports = 0;
        _sliced.OnProgress = () => reports++;
        long before = _sliced.Steps;

        Apply(Batch($"RPush $l -1; {string.Join("; ", Enumerable.Repeat("Sort $l LIMIT 0 1", 100))}"));

        Assert.InRange((_sliced.Steps - before) / Math.Max(reports, 1), 1 << 19, 1 << 21);
        Assert.InRange(reports, 2, int.MaxValue);
    }

    [Theory]
    [InlineData(1)]
    [LongRunData(2)]
    [LongRunData(3)]
    public void Random_batches_have_their_usual_effect_whatever_is_applied_during_their_early_run(ulong seed)
    {
        var script = new BulkScript(seed, keysOfType: 2);
        var random = new SeededRandom(seed);
        for (int i = 0; i < LongRun.Count(200, 600); i++)
        {
            byte[] batch = script.NextMixedBatch();
            CommandLookahead early = _sliced.NewLookahead();
            for (bool isRunning = early.Begin(batch); isRunning; isRunning = !early.Step())
            {
                _sliced.Reclaim(long.MaxValue);
                if (random.Chance(0.03))
                {
                    Apply(random.Chance(0.02) ? Stored(Command.Flush()) : script.Next());
                }
            }

            bool isLong = _sliced.Lookahead.Begin(batch, early);
            early.Clear();
            Finish(_sliced.Lookahead, isLong && random.Chance(0.9));
            Apply(batch);
        }

        Apply(Stored(Command.Advance(_sliced.TimeMs + 1000, 1000)));
        AssertNothingLeaks();
    }

    [Theory]
    [InlineData("ZAdd $z 1 a; ZRange $z 0 9")]
    [InlineData("RPush $l 1; Sort $l BY nosort LIMIT 0 5")]
    [InlineData("RPush $l 1; LTrim $l 1 -1")]
    [InlineData("RPush $o 1; Sort $o")]
    [InlineData("Rename $l $t; Expire $t")]
    public void A_short_batch_runs_nothing_ahead(string commands) => Assert.False(_sliced.Lookahead.Plan(Batch(commands)));

    [Fact]
    public void Only_the_first_long_calls_of_a_batch_run_ahead()
    {
        long StepsAheadOf(int sorts)
        {
            byte[] batch = Batch(string.Join("; ", Enumerable.Repeat("Sort $l LIMIT 0 1", sorts)));
            Finish(_sliced.Lookahead, _sliced.Lookahead.Begin(batch));
            long steps = _sliced.Lookahead.Steps;
            Apply(batch);
            return steps;
        }

        Assert.Equal(StepsAheadOf(16), StepsAheadOf(40));
        AssertNothingLeaks();
    }

    [Fact]
    public void A_long_call_repeats_only_a_small_part_of_a_slice()
    {
        byte[] batch = Batch("ZUnionStore $u $s $z");
        long before = _plain.Scope.Meter.Steps;
        Apply(_plain, batch);
        long steps = _plain.Scope.Meter.Steps - before;

        Finish(_sliced.Lookahead, _sliced.Lookahead.Begin(batch));

        Assert.InRange(_sliced.Lookahead.Steps - steps, 0, _sliced.Estimates.SliceSteps / 4);
    }

    [Fact]
    public void A_batch_whose_check_fails_runs_no_call()
    {
        Assert.False(_sliced.Lookahead.Begin(Batch("Absent $s; Sort $l")));
        Assert.True(_sliced.Lookahead.Begin(Batch("Absent $o; Sort $l")));
    }

    [Fact]
    public void A_keyspace_can_be_disposed_during_an_early_run()
    {
        CommandLookahead early = _sliced.NewLookahead();
        Assert.True(early.Begin(Batch("Sort $l")));
        Assert.False(early.Step());

        _sliced.Dispose();
        early.Clear();

        Assert.Equal(0, _sliced.MemoryBytes);
    }

    // Keys start with a dollar sign.
    private static byte[] Batch(string commands, ulong stampMs = 0)
    {
        var batch = new StoredBatch(BatchMode.Sequential);
        foreach (string[] words in commands.Split("; ").Select(static command => command.Split(' ')))
        {
            batch.Add(words[0] switch
            {
                "Put" => Command.Put(default, Text(words[1]), "1"u8),
                "Delete" => Command.Delete(default, Text(words[1])),
                "Absent" => Command.Check(default, Text(words[1]), Condition.Absent),
                "Expire" => Command.Expire(default, Text(words[1]), Lifetime.After(1_000_000)),
                "Copy" => Command.Copy(default, Text(words[1]), default, Text(words[2])),
                "Rename" => Command.Rename(default, Text(words[1]), default, Text(words[2])),
                _ => Call(Enum.Parse<Function>(words[0]), words.Count(static word => word[0] == '$'), words[1..]),
            });
        }

        return Stored(batch.ToCommand() with { StampMs = stampMs });
    }

    private static void Finish(CommandLookahead lookahead, bool isRunning)
    {
        while (isRunning)
        {
            isRunning = !lookahead.Step();
        }
    }

    private static (ApplyStatus, string, ulong) Apply(KeyspaceState keyspace, byte[] command)
    {
        var results = new ArrayBufferWriter<byte>();
        ApplyResult result = default;
        keyspace.Apply(command, ref result, results);
        return (result.Status, Convert.ToHexString(results.WrittenSpan), keyspace.Checksum);
    }

    private void Apply(byte[] command) => Assert.Equal(Apply(_plain, command), Apply(_sliced, command));

    private CommandLookahead RunEarly(byte[] batch)
    {
        CommandLookahead early = _sliced.NewLookahead();
        Assert.True(early.Begin(batch));
        Finish(early, isRunning: true);
        return early;
    }

    // Each of these calls reads at least a byte of each element, unless its result is adopted.
    private bool AdoptsResults(byte[] batch)
    {
        long before = _sliced.Store.TouchedBytes;
        Apply(batch);
        return _sliced.Store.TouchedBytes - before < Elements;
    }

    private void AssertNothingLeaks()
    {
        Assert.Equal(_plain.Checksum, _sliced.RecomputeChecksum());
        _sliced.ListAll().ForEach(pair => Apply(Stored(Command.Delete(default, pair.Key))));
        _sliced.Reclaim(long.MaxValue);
        _plain.Reclaim(long.MaxValue);
        Assert.Equal(_plain.UsedBytes, _sliced.UsedBytes);
    }
}
