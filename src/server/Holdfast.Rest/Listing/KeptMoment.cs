using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Listing;

/// <summary>All partitions as they are at one moment, which they keep for as long as a listing reads them.</summary>
internal sealed class KeptMoment(IRequestGate gate, Login login, GateCallPool calls) : IAsyncDisposable
{
    /// <summary>What pages are to name.</summary>
    public TransactionId Id { get; private set; }

    /// <summary>How many partitions keep it. During a split, this node may know fewer or more.</summary>
    public int Partitions { get; private set; }

    /// <summary>Asks for the present moment; or says why it can't be had.</summary>
    public async ValueTask<Problem?> BeginAsync(uint timeoutMs, CancellationToken cancellation)
    {
        using GateCall call = calls.Rent(login);
        await call.SendAsync(new Request { Operation = Operation.Cut, TimeoutMs = timeoutMs }, cancellation);
        if (call.Reply.Fault != FaultCode.None)
        {
            return Problem.Of(call.Reply.ToFault());
        }

        // Nodes of 0.4.0 return no number, but then it can't change.
        (Id, Partitions) = (TransactionId.Read(call.Payload.Span), call.Reply.Number > 0 ? (int)call.Reply.Number : gate.PartitionCount);
        return null;
    }

    /// <summary>Lets the partitions forget it, which they would do by themselves after minutes.</summary>
    public async ValueTask DisposeAsync()
    {
        if (!Id.IsNone)
        {
            await Task.WhenAll(Enumerable.Range(0, Partitions).Select(EndAsync));
        }
    }

    private async Task EndAsync(int partition)
    {
        using GateCall call = calls.Rent(login);
        await call.SendAsync(new Request { Operation = Operation.EndCut, Partition = new PartitionId((uint)partition), Cut = Id }, CancellationToken.None);
    }
}
