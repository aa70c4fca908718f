using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using static Holdfast.Keyspace.Tests.LongCalls.BulkScript;

namespace Holdfast.Keyspace.Tests.LongCalls;

public sealed class PendingSummaryTests
{
    [Fact]
    public void Consumers_without_pending_entries_add_no_work_to_the_summary()
    {
        using var arena = new KeyspaceArena();
        using var keyspace = new KeyspaceState(arena, Collect.NoHistory);
        Apply(keyspace, Call(Function.XAdd, 1, "s", 1, "a", "b"));
        Apply(keyspace, Call(Function.XGroupCreate, 1, "s", "g", 0));
        Apply(keyspace, Call(Function.XReadGroup, 1, "s", "g", "busy", 0, "\0", ">"));
        Command summary = Call(Function.XPending, 1, "s", "g");
        long steps = keyspace.Estimates.EstimateSteps(summary.Value, summary.Slots, long.MaxValue);

        for (int i = 0; i < 1_000; i++)
        {
            Apply(keyspace, Call(Function.XGroupCreateConsumer, 1, "s", "g", i));
        }

        Assert.InRange(keyspace.Estimates.EstimateSteps(summary.Value, summary.Slots, long.MaxValue), 1, 2 * steps);
    }

    private static void Apply(KeyspaceState keyspace, in Command command)
    {
        ApplyResult result = default;
        keyspace.Apply(Stored(command), ref result, new ArrayBufferWriter<byte>());
        Assert.Equal(ApplyStatus.Applied, result.Status);
    }
}
