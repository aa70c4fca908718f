using System.Buffers;
using System.Buffers.Text;
using Holdfast.Api;
using Holdfast.Keyspace;

namespace Holdfast.Runtime.Data.Transactions.Merging;

/// <summary>What a validated batch's operations mean for merging it with others (docs/adr/0057).</summary>
internal static class MergeRules
{
    /// <summary>A larger batch gains nothing from sharing its entries.</summary>
    private const int MaxBytes = PipelinePack.MaxBytes;

    private const int MaxPopped = 128;

    private const RequestFlags Conditions = RequestFlags.IfAbsent | RequestFlags.IfPresent | RequestFlags.IfRevision;

    /// <summary>The reply to a <see cref="PipelinePack"/> whose requests can't be committed together.</summary>
    public static Reply PackRefusal => new()
    {
        Fault = FaultCode.ValueTooLarge,
        Outcome = Outcome.NotApplied,
        Flags = ReplyFlags.AsWhole,
        Number = -1,
        Payload = "these requests can't be committed together; send them separately"u8,
    };

    /// <summary>Whether a batch may be a member, provided that each of its operations stays in one partition.</summary>
    public static bool CanMerge(in Request batch)
    {
        if (batch.Operation != Operation.Batch || batch.Value.Length + batch.Messages.Length > MaxBytes)
        {
            return false;
        }

        for (ReadOnlySpan<byte> rest = batch.Value; TryTake(ref rest, out Request operation);)
        {
            if (!CanMergeOperation(operation))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether an operation may share a step. A long write may not: it runs in slices only on keys that are unchanged.</summary>
    public static bool CanMergeOperation(in Request operation) => operation.Operation <= Operation.Query && operation.Operation.HasKey()
        && !(operation.Operation == Operation.Call && MayBeLong(operation.Value));

    /// <summary>Whether a batch can fail as a whole because of what its keys hold.</summary>
    public static bool MayFail(in Request batch)
    {
        bool isSequential = (batch.Flags & RequestFlags.Sequential) != RequestFlags.None;
        for (ReadOnlySpan<byte> rest = batch.Value; TryTake(ref rest, out Request operation);)
        {
            bool isBlind = operation.Operation is Operation.Put or Operation.Delete
                && (operation.Flags & (Conditions | RequestFlags.ReturnOld)) == RequestFlags.None;
            if (isSequential ? operation.Row().IsCheck : !isBlind)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Visits the keys that no earlier member of its round may write: those that it checks, and those whose revision it reports. The
    /// revisions of a prepare's trial are not the final ones.
    /// </summary>
    public static void VisitGuards<TVisitor>(in Request batch, ref TVisitor visitor)
        where TVisitor : INameVisitor
    {
        bool reportsRevisions = (batch.Flags & RequestFlags.WithoutRevisions) == RequestFlags.None;
        for (ReadOnlySpan<byte> rest = batch.Value; TryTake(ref rest, out Request operation);)
        {
            if (operation.Row().IsCheck || (operation.Flags & RequestFlags.IfRevision) != RequestFlags.None
                || (reportsRevisions && !operation.Operation.IsWrite()))
            {
                visitor.Visit(operation.Key, isWritten: false);
            }
        }
    }

    /// <summary>Takes the first of a batch's operations; false at the end.</summary>
    public static bool TryTake(scoped ref ReadOnlySpan<byte> operations, out Request operation)
    {
        bool isRead = Request.TryRead(operations, out operation, out int consumed) == OperationStatus.Done;
        operations = operations[consumed..];
        return isRead;
    }

    private static bool MayBeLong(ReadOnlySpan<byte> body)
    {
        _ = CallBody.TryRead(body, out CallBody call);
        if (call.Function is not (Function.LPop or Function.RPop or Function.LMPop or Function.SPop or Function.ZPopMin or Function.ZPopMax
            or Function.ZMPop))
        {
            return CommandLookahead.IsUnbounded(call.Function) && CommandLookahead.MayBeLong(body);
        }

        // The count is the last argument, where there is one.
        ReadOnlySpan<byte> last = default;
        for (ArgumentReader arguments = call.Arguments; arguments.Left > 0;)
        {
            last = arguments.Next();
        }

        return call.ArgumentCount > call.KeyCount && Utf8Parser.TryParse(last, out long count, out _) && count > MaxPopped;
    }
}
