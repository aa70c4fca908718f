using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Reads;

/// <summary>
/// The exception boundary around reads (docs/adr/0050). A read changes no replicated state, so a bug that it reaches fails only that
/// request. A broken invariant means that the state itself is wrong, and still stops the node.
/// </summary>
internal static class GuardedRead
{
    /// <summary>Answers a read. A long one continues as <paramref name="rest"/>, which completes the reply.</summary>
    public static Reply Run(
        PartitionMachine machine, in Request request, Slot slot, Incidents incidents, out ISlicedRead? rest, bool notesUses = false)
    {
        rest = null;
        try
        {
            return request.Operation switch
            {
                _ when !machine.Serves(request, slot) && !(machine.Bugs.ReadsGivenSlots && request.Operation.HasKey()) =>
                    Replies.Moved(machine.Self, request.Id, machine.Partition),
                not (Operation.Changes or Operation.EndCut) when machine.State.IsLoading && request.Writer == 0 => new Reply
                {
                    Id = request.Id,
                    ServedBy = machine.Self,
                    Partition = machine.Partition,
                    Fault = FaultCode.Loading,
                    Outcome = Outcome.NotApplied,
                    Payload = PartitionMachine.Detail(FaultCode.Loading),
                },
                Operation.Query => machine.BeginQuery(request, slot, out rest, notesUses),
                Operation.ReadBatch => machine.BeginBatch(request, out rest),
                Operation.Search => machine.BeginSearch(request, out rest),
                _ => machine.Read(request, slot),
            };
        }
        catch (Exception failure) when (CanContain(failure, incidents))
        {
            var reply = new Reply { Id = request.Id, Partition = machine.Partition };
            Fail(failure, incidents, ref reply);
            return reply;
        }
    }

    /// <summary>Runs a slice of a long read; true once <paramref name="reply"/> is complete.</summary>
    public static bool Step(ISlicedRead rest, Incidents incidents, ref Reply reply)
    {
        try
        {
            return rest.Step(ref reply);
        }
        catch (Exception failure) when (CanContain(failure, incidents))
        {
            Fail(failure, incidents, ref reply);
            return true;
        }
    }

    private static bool CanContain(Exception failure, Incidents incidents) =>
        failure is not InvariantViolationException && incidents.CanContain(failure);

    private static void Fail(Exception failure, Incidents incidents, ref Reply reply)
    {
        incidents.InternalError("a read", failure);
        (reply.Fault, reply.Outcome) = (FaultCode.InvalidArgument, Outcome.NotApplied);
        reply.Payload = "internal error; see the server's log"u8;
    }
}
