using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using static Holdfast.Keyspace.Tests.LongCalls.BulkScript;

namespace Holdfast.Keyspace.Tests.LongCalls;

/// <summary>A script's commit and a backup replay many steps on a list in one call.</summary>
public sealed class ListReplayTests : IDisposable
{
    private const int Elements = 10_000;

    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _state;

    public ListReplayTests()
    {
        _state = new KeyspaceState(_arena, Collect.Options);
        Apply(Command.Level(FeatureLevels.Newest));
        Apply(Call(Function.RPush, 1, ["list", .. Enumerable.Range(0, Elements).Cast<object>()]));
    }

    public void Dispose()
    {
        _state.Dispose();
        _arena.Dispose();
    }

    [Theory]
    [InlineData(Elements - 1)]
    [InlineData(Elements / 3)]
    public void The_steps_of_an_LREM_take_linear_time(int last)
    {
        long before = _state.Steps;

        Replay(Enumerable.Range(0, last / 2).Select(i => (EditStep.Remove, last - (2 * i), 1)));

        Assert.InRange(_state.Steps - before, last, 50 * Elements);
    }

    [Fact]
    public void Steps_at_random_places_keep_the_checksum_right()
    {
        var random = new SeededRandom(1);
        int count = Elements;
        for (int round = 0; round < 300; round++)
        {
            Replay(Enumerable.Range(0, 60).Select(_ =>
            {
                EditStep step = random.Chance(0.5) ? EditStep.Insert : random.Chance(0.5) ? EditStep.Set : EditStep.Remove;
                int removed = step != EditStep.Remove || count < 10 ? 0 : random.Chance(0.005) ? 2 * count / 3 : 1;
                int index = random.Next(count - removed);
                count += step == EditStep.Insert ? 1 : -removed;
                return (step, index, removed);
            }));
        }
    }

    private void Replay(IEnumerable<(EditStep Step, int Index, int Count)> steps)
    {
        var log = new ArrayBufferWriter<byte>();
        EditLog.Begin(KeyType.List, log);
        foreach ((EditStep step, int index, int count) in steps)
        {
            EditLog.Add(new EditItem { Step = step, Index = index, Count = count, Value = Text(-index) }, log);
        }

        Apply(Call(Function.Edit, 1, "list", log.WrittenSpan.ToArray(), ""));
        Assert.Equal(_state.RecomputeChecksum(), _state.Checksum);
    }

    private void Apply(in Command command)
    {
        ApplyResult result = default;
        _state.Apply(command, ref result);
        Assert.Equal(ApplyStatus.Applied, result.Status);
    }
}
