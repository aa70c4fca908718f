using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Legacy;

/// <summary>Finds the writes that need <see cref="FeatureLevels.LargeRequests"/>, because they exceed the limits of older nodes.</summary>
/// <remarks>Delete it once clusters below level 18 can no longer be upgraded.</remarks>
internal static class LargeRequest
{
    /// <summary>Whether a request that was checked before is one of them.</summary>
    public static bool Is(in Request request)
    {
        NewNames names = default;
        RequestNames.Visit(request, ref names);
        return names.Found || request.Operation switch
        {
            Operation.Batch => AreLarge(request.Value),
            Operation.Prepare or Operation.Decide => AreLarge(StepRequest.BodyOf(request).Operations),
            _ => IsLargeCall(request),
        };
    }

    /// <summary>Whether a valid request is too large for a cluster below <see cref="FeatureLevels.Pieces"/>.</summary>
    public static bool NeedsPieces(in Request request) => request.Value.Length > Limits.MaxSmallBatchBytes
        && (!request.Operation.Row().IsStep || StepRequest.BodyOf(request).Operations.Length > Limits.MaxSmallBatchBytes);

    private static bool AreLarge(ReadOnlySpan<byte> operations)
    {
        for (int count = 1; Request.TryRead(operations, out Request operation, out int consumed) == OperationStatus.Done; count++)
        {
            if (count > Limits.MaxSmallBatchOperations || IsLargeCall(operation))
            {
                return true;
            }

            operations = operations[consumed..];
        }

        return false;
    }

    // A batch logs its reads too, so their functions need the level as well.
    private static bool IsLargeCall(in Request request) => request.Operation is Operation.Call or Operation.Query
        && (CallBody.IsLarge(request.Value) || CallBody.FunctionOf(request.Value) is Function.MSet or Function.Absent);

    private struct NewNames : INameVisitor
    {
        public bool Found { get; private set; }

        // Older nodes could store the empty key, but would list it under its stored name.
        public void Visit(ReadOnlySpan<byte> name, bool isWritten) =>
            Found |= name.Length > Limits.MaxShortKeyBytes || (isWritten && name.SequenceEqual(KeyDatabase.EmptyKey));

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) =>
            Found |= Math.Max(start.Length, end.Length) > Limits.MaxShortKeyBytes;
    }
}
