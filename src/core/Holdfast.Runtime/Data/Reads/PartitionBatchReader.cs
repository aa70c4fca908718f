using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions.Merging;
using Holdfast.Runtime.Data.Writes;

namespace Holdfast.Runtime.Data.Reads;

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

        if (reply.Fault == FaultCode.None && PipelinePack.IsPack(request))
        {
            reply.Payload = AddUses(request.Value, reply.Payload);
        }

        rest = reply.Fault == FaultCode.None && _longQueries.Count > 0 ? new SlicedBatch(machine, request, _longQueries) : null;
        return reply;
    }

    /// <summary>Gives the items of <see cref="UseReads"/> the results that these have as requests of their own.</summary>
    private ReadOnlySpan<byte> AddUses(scoped ReadOnlySpan<byte> operations, ReadOnlySpan<byte> items)
    {
        ArrayBufferWriter<byte>? output = null;
        ReadOnlySpan<byte> rest = items;
        while (MergeRules.TryTake(ref operations, out Request operation) && BatchItem.TryRead(ref rest, out BatchItem item))
        {
            if (UseReads.IsOne(operation))
            {
                if (output is null)
                {
                    output = new ArrayBufferWriter<byte>(items.Length);
                    output.Write(items[..^(rest.Length + BatchItem.HeaderBytes + item.Payload.Length)]);
                }

                Reply own = machine.Read(operation, SlotHash.Of(operation.Key, machine.PartitionBy));
                machine.NoteUses(operation, ref own);
                item.Length = own.Number;
                item.Payload = own.Payload.ToArray();
            }

            if (output is not null)
            {
                item.Write(output);
            }
        }

        return output is null ? items : output.WrittenSpan;
    }
}
