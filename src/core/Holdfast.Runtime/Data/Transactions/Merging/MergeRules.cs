using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;

namespace Holdfast.Runtime.Data.Transactions.Merging;

/// <summary>What a validated batch's operations mean for merging it with others (docs/adr/0057).</summary>
internal static class MergeRules
{
    /// <summary>A larger batch gains nothing from sharing its entries.</summary>
    private const int MaxBytes = PipelinePack.MaxBytes;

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

    /// <summary>Whether a batch may be a member. A partition refuses the step if its work is too much.</summary>
    public static bool CanMerge(in Request batch)
    {
        if (batch.Operation != Operation.Batch || batch.Writer != 0 || batch.Value.Length + batch.Messages.Length > MaxBytes)
        {
            return false;
        }

        for (ReadOnlySpan<byte> rest = batch.Value; TryTake(ref rest, out Request operation);)
        {
            if (operation.Operation > Operation.Query || !operation.Operation.HasKey())
            {
                return false;
            }
        }

        return true;
    }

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

    /// <summary>Whether a batch can fail as a whole or has guards, so that younger members must not take effect before it.</summary>
    public static bool NeedsItsPlace(in Request batch)
    {
        var guards = default(GuardSearch);
        VisitGuards(batch, ref guards);
        return guards.IsFound || MayFail(batch);
    }

    /// <summary>Takes the first of a batch's operations; false at the end.</summary>
    public static bool TryTake(scoped ref ReadOnlySpan<byte> operations, out Request operation)
    {
        bool isRead = Request.TryRead(operations, out operation, out int consumed) == OperationStatus.Done;
        operations = operations[consumed..];
        return isRead;
    }

    private struct GuardSearch : INameVisitor
    {
        public bool IsFound { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => IsFound = true;

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) => IsFound = true;
    }
}
