using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Reads;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Reads;

public sealed class GuardedReadTests : IDisposable, IIncidentLog
{
    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 1, 1);
    private readonly List<Exception> _logged = [];

    private PartitionMachine Machine => ((PartitionReplica)_cluster[0].Engine.FindReplica(new PartitionId(0).Group)!).Machine;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void An_exception_in_a_read_fails_that_request_and_is_logged()
    {
        // The missing clock stands for any bug that a read reaches.
        var broken = new PartitionMachine(Machine.State, default, Machine.Slots, default, clock: null!);
        Reply reply = GuardedRead.Run(broken, new Request { Id = 7, Operation = Operation.Deadline }, default, new() { Log = this }, out _);

        Assert.Equal((7UL, FaultCode.InvalidArgument, Outcome.NotApplied), (reply.Id, reply.Fault, reply.Outcome));
        Assert.Single(_logged);
    }

    [Fact]
    public void A_broken_invariant_in_a_read_still_stops_the_node() => Assert.Throws<InvariantViolationException>(
        () => { GuardedRead.Run(Machine, new Request { Operation = Operation.Put }, default, new() { Log = this }, out _); });

    void IIncidentLog.InternalError(string subject, Exception failure) => _logged.Add(failure);

    void IIncidentLog.Disconnect(DisconnectReason reason, string client, string? detail) => Assert.Fail("a read disconnects nobody");
}
