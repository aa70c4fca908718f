using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Transactions.Merging;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>Answers <see cref="Operation.ReadBatch"/> from a replica's state.</summary>
internal sealed class PartitionBatchReader(PartitionMachine machine)
{
    private readonly CommandTranslator _translator = new(PlantedBugs.None);
    private readonly List<int> _longQueries = [];

    /// <summary>The reply that the batch would get from the log. It is valid until the machine's next command or read.</summary>
    /// <remarks>If the batch has long queries, <paramref name="rest"/> adds their results. A pack is refused instead.</remarks>
    public Reply Read(scoped in Request request, ulong nowMs, ResultBuffer results, out ISlicedRead? rest)
    {
        Command batch = _translator.Gather(request, machine.PartitionBy);
        results.ResetWrittenCount();
        _longQueries.Clear();
        Reply reply = machine.ReplyOfBatch(BatchReader.Read(machine.State, batch, nowMs, results, _longQueries));
        reply = _longQueries.Count > 0 && PipelinePack.IsPack(request) ? MergeRules.PackRefusal : reply;
        reply.Id = request.Id;
        if (reply.Fault == FaultCode.None && (request.Flags & RequestFlags.IfRevision) != RequestFlags.None
            && BatchReader.HasChanged(machine.State, batch, request.Revision))
        {
            reply.Flags |= ReplyFlags.More;
        }

        rest = reply.Fault == FaultCode.None && _longQueries.Count > 0 ? new SlicedBatch(machine, request, _longQueries) : null;
        return reply;
    }
}
