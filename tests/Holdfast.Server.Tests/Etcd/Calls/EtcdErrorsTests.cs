using System.Text;
using Grpc.Core;
using Holdfast.Api;
using static Holdfast.Etcd.Tests.Samples;

namespace Holdfast.Etcd.Tests.Calls;

public sealed class EtcdErrorsTests
{
    [Theory]
    [InlineData(SpaceError.Compacted, StatusCode.OutOfRange, "mvcc: required revision has been compacted")]
    [InlineData(SpaceError.FutureRevision, StatusCode.OutOfRange, "mvcc: required revision is a future revision")]
    [InlineData(SpaceError.LeaseTtlTooLarge, StatusCode.OutOfRange, "too large lease TTL")]
    [InlineData(SpaceError.KeyNotFound, StatusCode.InvalidArgument, "key not found")]
    [InlineData(SpaceError.DuplicateKey, StatusCode.InvalidArgument, "duplicate key given in txn request")]
    [InlineData(SpaceError.LeaseNotFound, StatusCode.NotFound, "requested lease not found")]
    [InlineData(SpaceError.LeaseExists, StatusCode.FailedPrecondition, "lease already exists")]
    public void A_refusal_by_the_state_machine_has_the_code_and_text_of_etcd(SpaceError error, StatusCode code, string text)
    {
        var reply = new Reply { Fault = FaultCode.InvalidArgument, Payload = Encoding.UTF8.GetBytes(error.Text()) };
        RpcException failure = EtcdErrors.Of(reply);
        AssertRefused(text, () => throw failure, code);
        Assert.True(failure.Is(error));
        Assert.False(failure.Is(SpaceError.Malformed));
    }

    [Theory]
    [InlineData(FaultCode.NoLeader, StatusCode.Unavailable, "no leader")]
    [InlineData(FaultCode.Starting, StatusCode.Unavailable, "no leader")]
    [InlineData(FaultCode.Stopping, StatusCode.Unavailable, "server stopped")]
    [InlineData(FaultCode.Timeout, StatusCode.Unavailable, "request timed out")]
    [InlineData(FaultCode.Overloaded, StatusCode.ResourceExhausted, "too many requests")]
    [InlineData(FaultCode.MemoryFull, StatusCode.ResourceExhausted, "mvcc: database space exceeded")]
    [InlineData(FaultCode.DiskFull, StatusCode.ResourceExhausted, "mvcc: database space exceeded")]
    [InlineData(FaultCode.ValueTooLarge, StatusCode.InvalidArgument, "request is too large")]
    [InlineData(FaultCode.Unsupported, StatusCode.FailedPrecondition, "the detail")]
    [InlineData(FaultCode.BadRequest, StatusCode.Unknown, "the detail")]
    public void A_fault_becomes_an_error_that_clients_know(FaultCode fault, StatusCode code, string text) =>
        AssertRefused(text, () => throw EtcdErrors.Of(new Fault(fault, Outcome.NotApplied, "the detail")), code);

    [Fact]
    public void Every_transient_fault_has_a_code_that_clients_retry() => Assert.All(
        Enum.GetValues<FaultCode>().Where(static fault => fault.Row().IsPassing),
        static fault => Assert.True(
            EtcdErrors.Of(new Fault(fault, Outcome.NotApplied, "")).StatusCode is StatusCode.Unavailable or StatusCode.ResourceExhausted));

    [Fact]
    public void A_write_that_may_have_been_applied_is_always_reported_as_timed_out() => Assert.All(
        Enum.GetValues<FaultCode>(),
        fault => AssertRefused(
            "request timed out", () => throw EtcdErrors.Of(new Fault(fault, Outcome.Unknown, "")), StatusCode.Unavailable));

    [Theory]
    [InlineData("/etcdserverpb.Cluster/MemberRemove", "'holdfast node'")]
    [InlineData("/etcdserverpb.Maintenance/Downgrade", "--max-feature-level")]
    [InlineData("/other.Service/Method", "no such method")]
    public void An_unimplemented_method_names_the_command_to_use(string path, string advice)
    {
        Status status = EtcdErrors.Unimplemented(path).Status;
        Assert.Equal(StatusCode.Unimplemented, status.StatusCode);
        Assert.Contains(advice, status.Detail, StringComparison.Ordinal);
    }
}
