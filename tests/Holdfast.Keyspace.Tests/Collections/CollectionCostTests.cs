using Holdfast.Api;
using Holdfast.Keyspace.Tests.Strings;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Collections;

public sealed class CollectionCostTests : IDisposable
{
    private static readonly byte[] Key = "key"u8.ToArray();

    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _keyspace;

    public CollectionCostTests() => _keyspace = new KeyspaceState(_arena, Collect.Options);

    public void Dispose()
    {
        _keyspace.Dispose();
        _arena.Dispose();
    }

    [Theory]
    [InlineData(FeatureLevels.BriefCopies, 1_000, 1_000, false)]
    [InlineData(FeatureLevels.BriefCopies, 3_000, 4, true)]
    [InlineData(FeatureLevels.BriefCopies - 1, 3_000, 1_043, true)]
    [InlineData(FeatureLevels.BriefCopies, 1_000, 4, true, CommandFlags.Brief)]
    [InlineData(FeatureLevels.BriefCopies, 3, 3, false, CommandFlags.Brief)]
    public void A_rename_records_all_elements_or_only_those_that_a_watch_shows(
        uint level, int elements, int recorded, bool isCut, CommandFlags flags = CommandFlags.None)
    {
        _keyspace.Apply(Command.Level(level));
        _keyspace.Apply(StringCalls.Call(Function.RPush, Key, [.. Enumerable.Repeat(new byte[1_000], elements)]));
        ulong before = _keyspace.Revision.Value;

        Assert.Equal(ApplyStatus.Applied, _keyspace.Apply(Command.Rename(StringCalls.Slot, Key, StringCalls.Slot, "moved"u8, flags)));

        List<EditStep> steps = [];
        for (var log = new EditReader(_keyspace.ChangesAfter(before)[0].Value); log.TryRead(out EditItem item);)
        {
            steps.Add(item.Step);
        }

        Assert.Equal((recorded, isCut), (steps.Count(static step => step == EditStep.Insert), steps[^1] == EditStep.Untold));
    }

    [Fact]
    public void ZADD_looks_a_member_up_once()
    {
        const int Members = 1_000;
        object[] pairs = [.. Enumerable.Range(0, Members).SelectMany(static i => new object[] { i, $"m{i}" })];
        _keyspace.Apply(StringCalls.Call(Function.ZAdd, Key, pairs));
        long before = _keyspace.Scope.Meter.Steps;

        _keyspace.Apply(StringCalls.Call(Function.ZAdd, Key, pairs));

        Assert.InRange((_keyspace.Scope.Meter.Steps - before) / Members, 2 * WorkMeter.TreeSteps, (4 * WorkMeter.TreeSteps) - 1);
    }
}
