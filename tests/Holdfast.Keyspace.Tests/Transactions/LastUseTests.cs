using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using static Holdfast.Keyspace.Tests.LongCalls.BulkScript;

namespace Holdfast.Keyspace.Tests.Transactions;

/// <summary>A trial stores no change that nothing would see, and still predicts exactly what applying its operations gives.</summary>
public sealed class LastUseTests : IDisposable
{
    private const int MaxValueBytes = 20_000;
    private static readonly Slot Slot = new(0);

    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _tried;

    // Applies the same operations without a trial, as a home partition does.
    private readonly KeyspaceState _direct;
    private ulong _nowMs = 1_000;
    private ulong _id;

    public LastUseTests()
    {
        KeyspaceOptions options = Collect.Options with { MaxValueBytes = MaxValueBytes };
        (_tried, _direct) = (new KeyspaceState(_arena, options), new KeyspaceState(_arena, options));
        Apply(_tried, Command.Level(FeatureLevels.Newest));
        Apply(_direct, Command.Level(FeatureLevels.Newest));
    }

    public void Dispose()
    {
        _tried.Dispose();
        _direct.Dispose();
        _arena.Dispose();
    }

    [Theory]
    [InlineData(1UL, 3)]
    [InlineData(2UL, 12)]
    [InlineData(3UL, 60)]
    public void A_trial_gives_the_results_of_the_real_execution(ulong seed, int keys)
    {
        var random = new SeededRandom(seed);
        HashSet<ApplyStatus> seen = [];
        for (int step = 0; step < 2_000; step++, _nowMs += 3)
        {
            bool isOfScripts = random.Chance(0.3);
            var batch = new StoredBatch(isOfScripts || random.Chance(0.3) ? BatchMode.Atomic : BatchMode.Sequential);
            var members = new ArrayBufferWriter<byte>();
            for (int i = 0, count = 1 + random.Next(isOfScripts ? 2 : 10); i < count; i++)
            {
                batch.Add(isOfScripts ? RandomEffects(random, keys) : RandomOperation(random, keys));
                new RoundMember { Index = (ushort)i, Operations = 1, IsSequential = random.Chance(0.9) }.Write(members);
            }

            seen.Add(Compare(batch, !isOfScripts && random.Chance(0.5) ? members.WrittenSpan : default));
        }

        Assert.Superset(new HashSet<ApplyStatus> { ApplyStatus.Applied, ApplyStatus.WrongType, ApplyStatus.LimitExceeded }, seen);
        Assert.NotEqual(default, _direct.Expired.Tally);
        Assert.Equal(_direct.Expired.Tally, _tried.Expired.Tally);
    }

    [Fact]
    public void A_trial_stores_only_the_values_that_a_later_operation_uses()
    {
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Put(Slot, "unused"u8, new byte[1_000]));
        batch.Add(Command.Put(Slot, "read"u8, new byte[10]));
        batch.Add(Command.Increment(Slot, "count"u8, 1));
        batch.Add(Command.Get(Slot, "read"u8));
        Command prepare = Step(CommandKind.Prepare, batch);

        Apply(_tried, prepare);
        Assert.Equal(10, _tried.Store.StoredBytes - prepare.Value.Length);

        Apply(_tried, Step(CommandKind.Finish, flags: TransactionFlags.Commits));
        Assert.Equal(10 + 1_011, _tried.Store.StoredBytes - prepare.Value.Length);
    }

    [Fact]
    public void A_trial_checks_the_edits_of_a_script_without_making_them()
    {
        var operations = new ArrayBufferWriter<byte>();
        StoredBatch.Write(ListEdit("list", EditStep.Insert, index: 0, times: 100), operations);
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Effects(operations));

        Apply(_tried, Step(CommandKind.Prepare, batch));
        Assert.Equal(0, _tried.Calls.AppliedSteps);

        Apply(_tried, Step(CommandKind.Finish, flags: TransactionFlags.Commits));
        Assert.InRange(_tried.Calls.AppliedSteps, 100, long.MaxValue);
    }

    [Fact]
    public void A_finish_without_results_runs_only_the_writes_of_a_round()
    {
        var batch = new StoredBatch(BatchMode.Sequential);
        batch.Add(Call(Function.MGet, keys: 2, "a", "b"));
        batch.Add(Command.Get(Slot, "a"u8));
        batch.Add(Command.Put(Slot, "a"u8, "value"u8));
        var members = new ArrayBufferWriter<byte>();
        new RoundMember { Operations = 3, IsSequential = true }.Write(members);
        Apply(_tried, Step(CommandKind.Prepare, batch, members: members.WrittenSpan));
        long before = _tried.Batches.Steps;

        Apply(_tried, Step(CommandKind.Finish, flags: TransactionFlags.Commits), hasResults: false);

        Assert.Equal(1, (_tried.Batches.Steps - before) / WorkMeter.KeySteps);
    }

    private static Command RandomOperation(SeededRandom random, int keys)
    {
        (string name, string other) = ($"k{random.Next(keys)}", $"k{random.Next(keys)}");
        byte[] key = Text(name);
        CommandFlags old = random.Chance(0.2) ? CommandFlags.ReturnOldValue : CommandFlags.None;
        return random.Next(25) switch
        {
            0 => Command.Put(Slot, key, new byte[random.Next(MaxValueBytes + 2_000)], flags: old),
            1 => Command.Put(Slot, key, "1"u8, Condition.Absent),
            2 => Command.Put(Slot, key, "2"u8, lifetime: Lifetime.After(10), flags: old),
            3 => Command.Put(Slot, key, "3"u8, lifetime: random.Chance(0.5) ? Lifetime.Keep : Lifetime.At(1)),
            4 or 5 => Command.Delete(Slot, key, flags: old),
            6 => Command.Increment(Slot, key, random.Chance(0.9) ? 1 : long.MaxValue),
            7 => Command.Append(Slot, key, new byte[random.Next(5_000)]),
            8 => Command.Expire(Slot, key, random.Chance(0.7) ? Lifetime.After(10) : Lifetime.At(1)),
            9 => Command.Get(Slot, key),
            10 => Command.Measure(Slot, key),
            11 => random.Chance(0.5) ? Command.Copy(Slot, key, Slot, Text(other)) : Command.Rename(Slot, key, Slot, Text(other)),
            12 => Call(Function.HSet, keys: 1, name, $"f{random.Next(2)}", "1"),
            13 => Call(Function.HDel, keys: 1, name, $"f{random.Next(2)}"),
            14 => Call(Function.HPExpire, keys: 1, name, "5", "FIELDS", "1", "f0"),
            15 => Call(Function.RPush, keys: 1, [name, .. Enumerable.Repeat("element", random.Chance(0.8) ? 1 : 200)]),
            16 => Call(Function.LPop, keys: 1, name),
            17 => Call(Function.LTrim, keys: 1, name, "0", "1"),
            18 => Call(Function.LMove, keys: 2, name, other, "LEFT", "RIGHT"),
            19 => Call(Function.MSet, keys: 2, name, other, "4", "5"),
            20 => Call(Function.Del, keys: 2, name, other),
            21 => Call(Function.MGet, keys: 2, name, other),
            22 => random.Chance(0.5) ? Call(Function.HGetAll, keys: 1, name) : Call(Function.LRange, keys: 1, name, "0", "2"),
            23 => Notify(name, operations: random.Next(3)),
            _ => ListEdit(name, EditStep.Insert, index: 0, times: 1),
        };
    }

    private static Command RandomEffects(SeededRandom random, int keys)
    {
        var operations = new ArrayBufferWriter<byte>();
        for (int left = 1 + random.Next(4); left > 0; left--)
        {
            string name = $"k{random.Next(keys)}";
            if (random.Chance(0.5))
            {
                StoredBatch.Write(Notify(name, operations: random.Next(2)), operations);
            }

            Command operation = random.Next(6) switch
            {
                0 => Command.Check(Slot, Text(name), Condition.Present),
                1 => Command.Put(Slot, Text(name), "6"u8),
                2 => Command.Delete(Slot, Text(name)),
                3 => ListEdit(name, EditStep.Remove, index: random.Next(2), times: 1),
                _ => ListEdit(name, EditStep.Insert, index: random.Next(2), times: random.Chance(0.8) ? 1 : 200),
            };
            StoredBatch.Write(operation, operations);
        }

        return Effects(operations);
    }

    private static Command Notify(string name, int operations) =>
        Call(Function.Notify, keys: 1, name, BitConverter.GetBytes(new ChangeCause(KeyEvent.Set).Bits), BitConverter.GetBytes(operations));

    private static Command Effects(ArrayBufferWriter<byte> operations)
    {
        var effects = new ArrayBufferWriter<byte>();
        new ScriptEffects { Operations = operations.WrittenSpan }.Write(effects);
        return Command.Effects(effects.WrittenSpan);
    }

    private static Command ListEdit(string name, EditStep step, int index, int times)
    {
        var log = new ArrayBufferWriter<byte>();
        EditLog.Begin(KeyType.List, log);
        for (int i = 0; i < times; i++)
        {
            EditLog.Add(new EditItem { Step = step, Index = index, Count = 1, Value = "element"u8 }, log);
        }

        return Call(Function.Edit, keys: 1, name, log.WrittenSpan.ToArray(), "");
    }

    private ApplyStatus Compare(StoredBatch batch, scoped ReadOnlySpan<byte> members)
    {
        _id++;
        (Revision, ulong, long) before = StateOf(_tried);
        (ApplyStatus Status, int FailedAt, string Items) trial = Apply(_tried, Step(CommandKind.Prepare, batch, members: members));
        Assert.Equal(before, StateOf(_tried));
        Assert.Equal(Apply(_direct, Step(CommandKind.Decide, batch, members: members)), trial);

        TransactionFlags outcome = trial.Status == ApplyStatus.Applied ? TransactionFlags.Commits : TransactionFlags.None;
        Apply(_tried, Step(CommandKind.Finish, flags: outcome), hasResults: _id % 2 == 0);
        Assert.Equal(StateOf(_direct), StateOf(_tried));
        return trial.Status;

        static (Revision, ulong, long) StateOf(KeyspaceState state) => (state.Revision, state.Table.Checksum, state.HistoryBytes);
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

        var step = new TransactionBody { Id = new TransactionId(1, _id), EndMs = 100_000, Flags = flags, Members = members };
        (step with { Operations = operations.WrittenSpan }).Write(encoded);
        return Command.Step(kind, encoded.WrittenSpan);
    }

    // The header of the results is left out, because a trial's has the revision from before the operations.
    private (ApplyStatus Status, int FailedAt, string Items) Apply(KeyspaceState state, Command command, bool hasResults = true)
    {
        ApplyResult result = default;
        var results = new ArrayBufferWriter<byte>();
        command.StampMs = _nowMs;
        state.Apply(command, ref result, hasResults ? results : null);
        ReadOnlySpan<byte> items = results.WrittenSpan[Math.Min(results.WrittenCount, BatchResultFormat.HeaderSize)..];
        return (result.Status, result.FailedAt, Convert.ToHexString(items));
    }
}
