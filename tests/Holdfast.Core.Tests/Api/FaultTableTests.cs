namespace Holdfast.Api.Tests;

public sealed class FaultTableTests
{
    [Fact]
    public void Every_fault_has_its_row_and_a_name_of_its_own()
    {
        FaultCode[] codes = Enum.GetValues<FaultCode>();
        Assert.All(codes, code => Assert.Equal(code, code.Row().Code));
        Assert.All(codes, code => Assert.NotEqual("unknown-fault", code.Name()));
        Assert.Equal(codes.Length, codes.Select(code => code.Name()).Distinct().Count());
    }

    [Fact]
    public void A_fault_of_a_later_version_is_told_and_nothing_concluded_from_it()
    {
        FaultRow later = ((FaultCode)200).Row();
        Assert.Equal(((FaultCode)200, "unknown-fault", 500), (later.Code, later.Name, later.HttpStatus));
        Assert.False(later.IsResult || later.IsPassing || later.IsOfOperation);
    }

    [Theory]
    [InlineData(FaultCode.ConditionFailed, ReplyFlags.None, 3)]
    [InlineData(FaultCode.ValueTooLarge, ReplyFlags.None, 3)]
    [InlineData(FaultCode.ValueTooLarge, ReplyFlags.AsWhole, null)]
    [InlineData(FaultCode.NoLeader, ReplyFlags.None, null)]
    public void A_batch_fails_by_an_operation_or_as_a_whole(FaultCode code, ReplyFlags flags, int? operation) =>
        Assert.Equal(operation, FaultTable.FailedOperation(code, flags, number: 3));
}
