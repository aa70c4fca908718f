using Holdfast.Api;
using static Holdfast.Etcd.Compare.Types;
using static Holdfast.Etcd.RangeRequest.Types;
using static Holdfast.Etcd.Tests.Samples;

namespace Holdfast.Etcd.Tests.Services;

public sealed class OperationsTests
{
    private const string KeyTooLong = "key is longer than 4096 bytes";

    [Fact]
    public void Every_operation_needs_a_key()
    {
        const string Text = "key is not provided";
        AssertRefused(Text, () => Operations.Of(new RangeRequest { RangeEnd = Bytes("z") }));
        AssertRefused(Text, () => Operations.Of(new PutRequest { IgnoreValue = true, Value = Bytes("v") }));
        AssertRefused(Text, () => Operations.Of(new DeleteRangeRequest()));
        AssertRefused(Text, () => Operations.Of(new TxnRequest { Compare = { new Compare() } }));
        AssertRefused(Text, () => Operations.Of(new TxnRequest { Failure = { new RequestOp { RequestPut = new() } } }));
    }

    [Fact]
    public void A_put_cannot_both_keep_and_set_its_value_or_lease()
    {
        var put = new PutRequest { Key = Bytes("k"), Value = Bytes("v"), Lease = 1, IgnoreValue = true, IgnoreLease = true };
        AssertRefused("value is provided", () => Operations.Of(put));
        put.IgnoreValue = false;
        AssertRefused("lease is provided", () => Operations.Of(put));
        put.Lease = 0;
        Assert.True(Operations.Of(put) is { KeepsLease: true, KeepsValue: false });
    }

    [Fact]
    public void A_put_may_have_the_longest_key_and_value_but_no_longer_ones()
    {
        var put = new PutRequest { Key = Zeros(SpaceLimits.MaxKeyBytes), Value = Zeros(SpaceLimits.MaxValueBytes) };
        Assert.Equal(SpaceLimits.MaxValueBytes, Operations.Of(put).Value.Length);
        put.Value = Zeros(SpaceLimits.MaxValueBytes + 1);
        AssertRefused("request is too large", () => Operations.Of(put));
        AssertRefused(KeyTooLong, () => Operations.Of(new PutRequest { Key = Zeros(SpaceLimits.MaxKeyBytes + 1) }));
    }

    [Fact]
    public void A_range_may_continue_after_the_longest_key()
    {
        const int Longest = SpaceLimits.MaxKeyBytes + 1;
        Assert.Equal(Longest, Operations.Keys(Zeros(Longest), Zeros(Longest)).Key.Length);
        AssertRefused(KeyTooLong, () => Operations.Keys(Zeros(Longest + 1), Bytes("")));
        AssertRefused(KeyTooLong, () => Operations.Keys(Bytes("a"), Zeros(Longest + 1)));
    }

    [Theory]
    [InlineData("KEY", "NONE", SpaceSortField.Key, false)]
    [InlineData("VERSION", "NONE", SpaceSortField.Version, false)]
    [InlineData("CREATE", "ASCEND", SpaceSortField.CreateRevision, false)]
    [InlineData("MOD", "DESCEND", SpaceSortField.ModRevision, true)]
    [InlineData("VALUE", "DESCEND", SpaceSortField.Value, true)]
    public void Sort_options_are_translated(string target, string order, SpaceSortField field, bool isDescending)
    {
        SpaceRange range = Operations.Of(new RangeRequest
        {
            Key = Bytes("k"),
            SortTarget = Enum.Parse<SortTarget>(target, ignoreCase: true),
            SortOrder = Enum.Parse<SortOrder>(order, ignoreCase: true),
        });
        Assert.Equal((field, isDescending), (range.SortBy, range.IsDescending));
    }

    [Theory]
    [InlineData(5, 0)]
    [InlineData(256, 0)]
    [InlineData(-1, 0)]
    [InlineData(0, 4)]
    [InlineData(0, -1)]
    public void Unknown_sort_and_compare_options_are_refused(int target, int relation)
    {
        var range = new RangeRequest { Key = Bytes("k"), SortTarget = (SortTarget)target, SortOrder = (SortOrder)relation };
        var compare = new Compare { Key = Bytes("k"), Target = (CompareTarget)target, Result = (CompareResult)relation };
        AssertRefused("invalid sort option", () => Operations.Of(range));
        AssertRefused("invalid compare option", () => Operations.Of(new TxnRequest { Compare = { compare } }));
    }

    [Fact]
    public void A_compare_takes_only_the_operand_of_its_target()
    {
        Compare[] compares =
        [
            new() { Key = Bytes("k"), Target = CompareTarget.Version, Result = CompareResult.Equal, Version = 1 },
            new() { Key = Bytes("k"), Target = CompareTarget.Create, Result = CompareResult.Greater, CreateRevision = 2 },
            new() { Key = Bytes("k"), Target = CompareTarget.Mod, Result = CompareResult.Less, ModRevision = 3 },
            new() { Key = Bytes("k"), Target = CompareTarget.Lease, Result = CompareResult.NotEqual, Lease = 4 },
            new() { Key = Bytes("k"), Target = CompareTarget.Value, Value = Bytes("abc") },
            new() { Key = Bytes("k"), Target = CompareTarget.Mod, Version = 5 },
        ];
        Assert.Equal(
            [
                "Version Equal 1 0", "CreateRevision Greater 2 0", "ModRevision Less 3 0",
                "Lease NotEqual 4 0", "Value Equal 0 3", "ModRevision Equal 0 0",
            ],
            Operations.Of(new TxnRequest { Compare = { compares } }).Compares
                .Select(compare => $"{compare.Field} {compare.Relation} {compare.Number} {compare.Value.Length}"));
    }

    [Fact]
    public void An_empty_operation_gets_the_error_that_etcd_gives() =>
        AssertRefused("key not found", () => Operations.Of(new TxnRequest { Success = { new RequestOp() } }));

    [Fact]
    public void Each_branch_is_checked_for_duplicate_keys_on_its_own()
    {
        const string Text = "duplicate key given in txn request";
        var put = new RequestOp { RequestPut = new() { Key = Bytes("k") } };
        Assert.Single(Operations.Of(new TxnRequest { Success = { put }, Failure = { put } }).Failure);
        AssertRefused(Text, () => Operations.Of(new TxnRequest { Success = { put, put } }));
        AssertRefused(Text, () => Operations.Of(new TxnRequest { Failure = { put, put } }));
    }
}
