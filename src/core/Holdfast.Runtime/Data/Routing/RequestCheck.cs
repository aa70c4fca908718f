using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Runtime.Data.PubSub;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>Whether a request is one that the engine can carry out: front ends check too, but anybody may speak the native protocol.</summary>
internal static class RequestCheck
{
    public const string SpreadCallDetail = "the keys of a command must be in one partition, unless the command is part of a batch";

    /// <summary>Users see revisions as numbers of JSON, which are exact below 2^53: much must be left above it.</summary>
    private const ulong MostRaised = 1UL << 52;

    /// <summary>Why the request is refused; null when it is not.</summary>
    /// <param name="request">The request.</param>
    /// <param name="ranges">The partitions.</param>
    /// <param name="partitionBy">What decides a key's slot.</param>
    /// <param name="maxValueBytes">The longest value.</param>
    /// <param name="isSpread">Whether its keys are in several partitions.</param>
    public static Fault? Refuse(in Request request, SlotLayout ranges, PartitionBy partitionBy, int maxValueBytes, out bool isSpread)
    {
        isSpread = false;
        OperationRow row = request.Row();

        // A client's connection handles these itself.
        if (!row.IsRequest || request.Operation is Operation.LogIn or Operation.Layout)
        {
            return Fault(FaultCode.Unsupported, "this version does not support the operation");
        }

        if ((!request.Session.IsNone || !request.Token.IsEmpty) && !row.IsWrite)
        {
            return Fault(FaultCode.BadRequest, "a read can't have a session or an idempotency key");
        }

        if (!request.Messages.IsEmpty
            && !(request.Operation is Operation.Batch or Operation.Decide && BatchMessages.AreValid(request.Messages)))
        {
            return Fault(FaultCode.BadRequest, "only a batch can carry messages, and each must be a publish request");
        }

        if (request.Operation == Operation.Batch)
        {
            return BatchCheck.Refuse(request, ranges, partitionBy, maxValueBytes, out isSpread);
        }

        if (request.Operation == Operation.Cut)
        {
            isSpread = true;
        }

        if (!request.Cut.IsNone
            && (request.Operation is not (Operation.List or Operation.Scan or Operation.Count or Operation.Search or Operation.EndCut)
                || request.MaxStalenessMs is not null || (request.Flags & RequestFlags.Stale) != RequestFlags.None))
        {
            return Fault(FaultCode.BadRequest, "only list, scan, count and search requests can read from a snapshot, and only on the leader");
        }

        if (request.Operation == Operation.ReadBatch)
        {
            return BatchCheck.RefuseRead(request, ranges, partitionBy, maxValueBytes);
        }

        if (row.IsStep)
        {
            return StepCheck.Refuse(request, ranges, partitionBy, maxValueBytes);
        }

        return RefuseOperation(request, row, maxValueBytes)
            ?? (!row.HasKey && request.Partition.Value >= ranges.Partitions ? UnknownPartition(request)
                : request.Operation is Operation.Call or Operation.Query && CallBody.KeyCountOf(request.Value) > 1
                    && KeysPlace.Of(request, ranges, partitionBy) is null
                    && !(ranges.HasChanged && request.Binding != Binding.None)
                ? Fault(FaultCode.CrossSlot, SpreadCallDetail)
                : null);
    }

    /// <summary>Why an operation, on its own or in a batch, is refused; null when it is not.</summary>
    public static Fault? RefuseOperation(in Request request, OperationRow row, int maxValueBytes)
    {
        if ((request.Flags & row.Refuses) != RequestFlags.None)
        {
            return Fault(FaultCode.Unsupported, $"{row.Name} has an option that this version does not support");
        }

        if (ExpiryCheck.Refuse(request) is { } problem)
        {
            return Fault(FaultCode.BadRequest, problem);
        }

        if (request.Operation is Operation.Call or Operation.Query)
        {
            return CallCheck.Refuse(request, row);
        }

        if (request.Operation is Operation.Script or Operation.Draft or Operation.LockKeys)
        {
            // The sending node has limited the size of the value.
            return null;
        }

        if (request.Operation == Operation.Listing)
        {
            return ListingQuery.TryRead(request.Value, out _) ? null : Fault(FaultCode.BadRequest, "the query of a listing is malformed");
        }

        if (row.IsHandOver)
        {
            return HandOverRequests.IsValid(request) ? null : Fault(FaultCode.BadRequest, "the step of a hand-over is malformed");
        }

        if (request.Operation == Operation.ReleaseResults)
        {
            return SessionRelease.IsValid(request.Value) && request.Session.IsNone && request.Token.IsEmpty
                ? null
                : Fault(FaultCode.BadRequest, "a release of results is malformed, or has a session or an idempotency key");
        }

        if (request.Operation == Operation.CountRange)
        {
            return CountedKeys.TryRead(request.Value, out _) && request.Key.Length <= Limits.MaxKeyBytes
                ? null
                : Fault(FaultCode.BadRequest, "the key filter of the count request is malformed, or its patterns exceed 64 KiB");
        }

        if (request.Operation is Operation.Await or Operation.AwaitAbsence && !ElementWait.TryRead(request.Operation, request.Value, out _))
        {
            return Fault(FaultCode.BadRequest, "a blocking request must specify what it waits for: an element type or a revision");
        }

        if (request.Operation is Operation.Flush or Operation.Count && request.Argument is < 0 or > KeyDatabase.Count)
        {
            return Fault(FaultCode.BadRequest, "there is no such database");
        }

        if (request.Operation == Operation.RaiseRevision && request.Revision.Value > MostRaised)
        {
            return Fault(FaultCode.BadRequest, "the revision can't be raised above 2^52");
        }

        return RefuseKey(request, row) ?? (row.IsWrite && request.Value.Length > maxValueBytes
            ? Fault(FaultCode.ValueTooLarge, LimitErrors.StringTooLong(request.Value.Length, maxValueBytes))
            : null);
    }

    /// <summary>Whether a request that was checked is a forwarded script, works for one, or commits scripts.</summary>
    public static bool IsScriptRequest(in Request request) =>
        request.Operation is Operation.Script or Operation.Draft or Operation.LockKeys
        || (request.Operation == Operation.Batch && BatchCheck.HasEffects(request));

    /// <summary>
    /// The fault of a request for one partition whose keys this node's map puts into another. Once slots move, the map may be behind the
    /// partition, which then checks the keys itself.
    /// </summary>
    public static Fault? RefuseOtherKeys(SlotLayout layout) =>
        layout.HasChanged ? null : Fault(FaultCode.Moved, "the request includes keys of another partition");

    /// <summary>A fault of a request that was not carried out.</summary>
    public static Fault Fault(FaultCode code, string detail) => new(code, Outcome.NotApplied, detail);

    private static Fault? RefuseKey(in Request request, OperationRow row)
    {
        bool hasTwoKeys = row.Keys == KeyUse.Two;
        if (row.HasKey && (request.Key.IsEmpty || (hasTwoKeys && request.Value.IsEmpty)))
        {
            return Fault(FaultCode.InvalidKey, "a key must not be empty");
        }

        // Libraries, users and queries have size limits of their own. Any other request without a key is as short as one.
        bool valueIsKey = hasTwoKeys
            || (!row.HasKey && request.Operation is not (Operation.SetLibraries or Operation.SetUser or Operation.Search));
        return request.Key.Length > Limits.MaxKeyBytes || (valueIsKey && request.Value.Length > Limits.MaxKeyBytes)
            ? Fault(FaultCode.KeyTooLarge, LimitErrors.KeyTooLong)
            : null;
    }

    // A marker or a token can name a new partition before this node knows it.
    private static Fault UnknownPartition(in Request request) => Fault(
        request is { Operation: Operation.Changes, SlotVersion: not null } ? FaultCode.Moved : FaultCode.BadRequest,
        "there is no such partition");
}
