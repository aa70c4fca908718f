using Holdfast.Api;

namespace Holdfast.Verify;

/// <summary>Batches taken apart, for the checks that look at one key at a time.</summary>
internal static class BatchParts
{
    /// <summary>All operations on single keys; what a batch did to each of its keys is one, as if it had been asked alone, at the same time.</summary>
    public static IEnumerable<ClientOperation> TakenApart(this IEnumerable<ClientOperation> history) => history.SelectMany(TakenApart);

    /// <summary>The same of one operation.</summary>
    public static IEnumerable<ClientOperation> TakenApart(this ClientOperation operation)
    {
        if (operation.Operation != Operation.Batch)
        {
            return operation.Operation == Operation.List ? [] : [operation];
        }

        return operation.Outcome switch
        {
            OperationOutcome.Done => operation.Parts.Select((part, i) => Done(operation, part, i < operation.Told.Count ? operation.Told[i] : default)),
            OperationOutcome.Refused when operation.Number >= 0 && operation.Number < operation.Parts.Count =>
                [Asked(operation, operation.Parts[(int)operation.Number]) with { Fault = operation.Fault, Revision = operation.Revision }],
            OperationOutcome.Refused => [],
            _ => operation.Parts.Select(part => Asked(operation, part)),
        };
    }

    private static ClientOperation Done(ClientOperation batch, ClientOperation part, in KeyAnswer told) => Asked(batch, part) with
    {
        Found = told.Found,
        Created = told.Created,
        Read = part.Operation == Operation.Get ? told.Value : "",
        Revision = told.Revision,

        // The stored reply of a merged round also lacks the revision of a key that another member has changed.
        LacksRevision = told.Revision == 0 && (told.Changed || (told.Found && batch.Attempts > 1)),
        Number = part.Operation switch
        {
            Operation.Append => told.Length,
            Operation.Expire => told.Changed ? 1 : 0,
            Operation.Deadline => (long)told.DeadlineMs,
            _ => told.Number,
        },
        TimeToLiveMs = told.TimeToLiveMs,
    };

    private static ClientOperation Asked(ClientOperation batch, ClientOperation part) => part with
    {
        Invoked = batch.Invoked,
        InvokedAt = batch.InvokedAt,
        Completed = batch.Completed,
        CompletedAt = batch.CompletedAt,
        Client = batch.Client,
        Outcome = batch.Outcome,
        Repetition = batch.Repetition,
        Attempts = batch.Attempts,
        Doubts = batch.Doubts,
    };
}
