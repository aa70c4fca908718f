using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using static Holdfast.Keyspace.Tests.LongCalls.BulkScript;

namespace Holdfast.Keyspace.Tests.LongCalls;

public sealed class ListEstimateTests
{
    [Theory]
    [InlineData(Function.LRem, "1 5", false)]
    [InlineData(Function.LRem, "-1 9995", false)]
    [InlineData(Function.LInsert, "AFTER 5 new", false)]
    [InlineData(Function.LRem, "-1 5", true)]
    [InlineData(Function.LRem, "0 5", true)]
    [InlineData(Function.LRem, "2 5", true)]
    [InlineData(Function.LRem, "-9223372036854775808 9995", true)]
    [InlineData(Function.LInsert, "AFTER 9995 new", true)]
    public void A_search_of_a_long_list_is_estimated_by_where_it_ends(Function function, string arguments, bool isLong)
    {
        const int SliceSteps = 8_000;
        using var arena = new KeyspaceArena();
        using var keyspace = new KeyspaceState(arena, Collect.NoHistory with { SliceSteps = SliceSteps });
        ApplyResult result = default;
        byte[] push = Stored(Call(Function.RPush, 1, ["l", .. Enumerable.Range(0, 10_000).Cast<object>()]));
        keyspace.Apply(push, ref result, new ArrayBufferWriter<byte>());
        Command search = Call(function, 1, ["l", .. arguments.Split(' ')]);

        Assert.Equal(isLong, keyspace.Estimates.EstimateSteps(search.Value, search.Slots, long.MaxValue) > SliceSteps);
        Assert.Equal(isLong, keyspace.Estimates.MayTakeLong(search.Value, search.Slots));
    }
}
