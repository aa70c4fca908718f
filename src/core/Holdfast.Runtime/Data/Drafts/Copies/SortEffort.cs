using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>Estimates whether a program's SORT needs slices.</summary>
internal static class SortEffort
{
    // The steps of EngineOptions.SliceSteps that sorting takes for one element, at least.
    private const int ElementSteps = 16;

    /// <summary>Whether an operation is a SORT, whose first key is its source.</summary>
    public static bool IsSort(in Request operation) => operation.Operation is Operation.Query or Operation.Call
        && CallBody.FunctionOf(operation.Value) is Function.Sort or Function.SortStore;

    /// <summary>Whether a SORT of a key with so many elements may take more than a slice.</summary>
    /// <remarks>The key may be a set, which is read whole even for a short window.</remarks>
    public static bool IsLong(in Request sort, long elements, int sliceSteps) => elements > sliceSteps / ElementSteps
        && SortOptions.Read(KeyContent.ArgumentsOf(sort.Value).Others, mayStore: true, out _) is not null;
}
