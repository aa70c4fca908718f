using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>
/// The exception boundary around reads (docs/adr/0050). A read changes no replicated state, so a bug that it reaches fails only that
/// request. A broken invariant means that the state itself is wrong, and still stops the node.
/// </summary>
internal static class GuardedRead
{
    /// <summary>Answers a read. A long query continues as <paramref name="rest"/>, and its reply has no result yet.</summary>
    public static Reply Run(PartitionMachine machine, in Request request, Slot slot, Incidents incidents, out LongCall? rest)
    {
        rest = null;
        try
        {
            return request.Operation == Operation.Query ? machine.BeginQuery(request, slot, out rest) : machine.Read(request, slot);
        }
        catch (Exception failure) when (CanContain(failure, incidents))
        {
            var reply = new Reply { Id = request.Id, Partition = machine.Partition };
            Fail(failure, incidents, ref reply);
            return reply;
        }
    }

    /// <summary>Runs a slice of a long query; true once <paramref name="reply"/> is complete.</summary>
    public static bool Step(LongCall query, Incidents incidents, ref Reply reply)
    {
        try
        {
            if (!query.Step())
            {
                return false;
            }

            PartitionMachine.SetResult(query.Status, query.Result, ref reply);
            SharedArrays.Add(query.TakeResult());
        }
        catch (Exception failure) when (CanContain(failure, incidents))
        {
            Fail(failure, incidents, ref reply);
        }

        return true;
    }

    /// <summary>The same for the long commands of a batch.</summary>
    public static bool Step(LongSorts sorts, Incidents incidents, ref Reply reply)
    {
        try
        {
            return sorts.Step(ref reply);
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
