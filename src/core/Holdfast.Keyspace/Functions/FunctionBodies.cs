using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>Finds the implementation of a function. Each file of functions lists its own in <c>All</c>.</summary>
internal static class FunctionBodies
{
    private static readonly FunctionImplementation?[] ByNumber = Index(
    [
        .. BitFieldFunctions.All, .. BitFunctions.All, .. BoundedIncrement.All, .. CommonSubsequence.All, .. ConditionalWrites.All,
        .. HyperLogLogFunctions.All, .. KeyFunctions.All, .. LockFunctions.All, .. SortFunctions.All, .. StringFunctions.All,
        .. WholeFunctions.All, .. StoredCatalog.Functions, .. StoredSite.Functions,
        .. StoredTypes.All.SelectMany(static type => type.Functions.Select(own => own with { IsOfCollection = !type.Number.IsHidden() })),
    ]);

    /// <summary>The implementation of a function that was validated when its request or log entry was read.</summary>
    public static FunctionImplementation Of(Function function) =>
        Find(function) ?? throw Invariant.Unreachable("every function is listed in the All of its file");

    /// <summary>The implementation of a function; null if this version doesn't know it.</summary>
    public static FunctionImplementation? Find(Function function) => (int)function < ByNumber.Length ? ByNumber[(int)function] : null;

    private static FunctionImplementation?[] Index(FunctionImplementation[] all)
    {
        var byNumber = new FunctionImplementation?[all.Max(implementation => (int)implementation.Function) + 1];
        foreach (FunctionImplementation implementation in all)
        {
            Invariant.Require(byNumber[(int)implementation.Function] is null, "a function has one implementation");
            byNumber[(int)implementation.Function] = implementation;
        }

        return byNumber;
    }
}
