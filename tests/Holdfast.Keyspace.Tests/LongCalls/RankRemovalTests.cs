using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using static Holdfast.Keyspace.Tests.LongCalls.BulkScript;

namespace Holdfast.Keyspace.Tests.LongCalls;

/// <summary>A script's commit removes a range of a sorted set with one step.</summary>
public sealed class RankRemovalTests
{
    private const int Members = 1_000;

    [Theory]
    [InlineData(0, 900, 100)]
    [InlineData(500, 3, 997)]
    [InlineData(990, long.MaxValue, 990)]
    public void The_step_has_the_effect_of_ZREMRANGEBYRANK(long rank, long count, int left)
    {
        (ApplyStatus, ulong) expected = Run(FeatureLevels.Newest, Call(Function.ZRemRangeByRank, 1, "z", rank, rank + Members - left - 1));

        Assert.Equal(expected, Run(FeatureLevels.Newest, Removal(rank, count)));
        Assert.Equal(ApplyStatus.Applied, expected.Item1);
    }

    [Fact]
    public void The_step_is_refused_at_an_earlier_level() =>
        Assert.NotEqual(ApplyStatus.Applied, Run(OldLevels.RankRemovals - 1, Removal(0, 2)).Status);

    [Theory]
    [InlineData(10, false)]
    [InlineData(40_000, true)]
    public void A_short_commit_runs_in_slices_if_it_removes_many_members(int count, bool isSliced)
    {
        using var arena = new KeyspaceArena();
        using var state = new KeyspaceState(arena, Collect.Options);
        ApplyResult result = default;
        state.Apply(Command.Level(FeatureLevels.Newest), ref result);
        state.Apply(Call(Function.ZAdd, 1, ["z", .. Enumerable.Range(0, 100_000).Cast<object>()]), ref result);
        ArrayBufferWriter<byte> operations = new(), effects = new(), stored = new();
        StoredBatch.Write(Removal(0, count), operations);
        new ScriptEffects { Operations = operations.WrittenSpan }.Write(effects);
        var batch = new StoredBatch(BatchMode.Atomic);
        batch.Add(Command.Effects(effects.WrittenSpan));
        CommandCodec.Encode(batch.ToCommand(), stored);

        Assert.Equal(isSliced, state.Lookahead.Plan(stored.WrittenSpan));
    }

    private static Command Removal(long rank, long count)
    {
        var log = new ArrayBufferWriter<byte>();
        EditLog.Begin(KeyType.SortedSet, log);
        EditLog.Add(new EditItem { Step = EditStep.Remove, Index = rank, Count = count }, log);
        return Call(Function.Edit, 1, "z", log.WrittenSpan.ToArray(), "");
    }

    private static (ApplyStatus Status, ulong Checksum) Run(uint level, in Command command)
    {
        using var arena = new KeyspaceArena();
        using var state = new KeyspaceState(arena, Collect.Options);
        ApplyResult result = default;
        state.Apply(Command.Level(level), ref result);
        state.Apply(Call(Function.ZAdd, 1, ["z", .. Enumerable.Range(0, 2 * Members).Cast<object>()]), ref result);
        Assert.Equal(ApplyStatus.Applied, result.Status);
        state.Apply(command, ref result);
        Assert.Equal(state.RecomputeChecksum(), state.Checksum);
        return (result.Status, state.Checksum);
    }
}
