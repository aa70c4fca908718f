using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Carries out a call.</summary>
internal delegate ApplyStatus FunctionBody(ref CallContext call);

/// <summary>The length of the value that a call needs by its arguments.</summary>
internal delegate long FunctionReach(CallContext call);

/// <summary>What carries each function out. Those of one type of value are in one file.</summary>
internal static class FunctionBodies
{
    private static readonly Dictionary<Function, FunctionBody> Bodies = new(
        HashFunctions.All.Concat(ListFunctions.All).Concat(SetFunctions.All).Concat(SortedSetFunctions.All).Concat(SortedSetRanges.All).Concat(SortedSetAlgebra.All)
        .Concat(HyperLogLogFunctions.All).Concat(GeoFunctions.All).Concat(GeoSearchFunctions.All).Concat(SortFunctions.All).Concat(LockFunctions.All)
        .Concat(EntryFunctions.All).Concat(ReadFunctions.All).Concat(GroupFunctions.All).Concat(PendingFunctions.All).Concat(ClaimFunctions.All).Concat(InfoFunctions.All))
    {
        [Function.GetRange] = StringFunctions.GetRange,
        [Function.SetRange] = StringFunctions.SetRange,
        [Function.IncrByFloat] = StringFunctions.IncrByFloat,
        [Function.Lcs] = CommonSubsequence.Lcs,
        [Function.ObjectEncoding] = KeyFunctions.ObjectEncoding,
        [Function.MemoryUsage] = KeyFunctions.MemoryUsage,
        [Function.GetBit] = BitFunctions.GetBit,
        [Function.SetBit] = BitFunctions.SetBit,
        [Function.BitCount] = BitFunctions.BitCount,
        [Function.BitPos] = BitFunctions.BitPos,
        [Function.BitOp] = BitFunctions.BitOp,
        [Function.BitField] = BitFieldFunctions.BitField,
        [Function.BitFieldReadOnly] = BitFieldFunctions.BitFieldReadOnly,
        [Function.MSetNx] = StringFunctions.MSetNx,
        [Function.Describe] = WholeFunctions.Describe,
        [Function.Edit] = WholeFunctions.Edit,
        [Function.Restore] = WholeFunctions.Restore,
    };

    // For functions that pad a value.
    private static readonly Dictionary<Function, FunctionReach> Reaches = new()
    {
        [Function.SetRange] = StringFunctions.ReachOfSetRange,
        [Function.SetBit] = BitFunctions.ReachOfSetBit,
        [Function.BitField] = BitFieldFunctions.ReachOfBitField,
    };

    // By the first of their keys whose string they work with; the others may hold anything.
    private static readonly Dictionary<Function, int> OfStrings = new()
    {
        [Function.GetRange] = 0,
        [Function.SetRange] = 0,
        [Function.IncrByFloat] = 0,
        [Function.Lcs] = 0,
        [Function.GetBit] = 0,
        [Function.SetBit] = 0,
        [Function.BitCount] = 0,
        [Function.BitPos] = 0,
        [Function.BitOp] = 1,
        [Function.BitField] = 0,
        [Function.BitFieldReadOnly] = 0,
        [Function.PfAdd] = 0,
        [Function.PfCount] = 0,
        [Function.PfMerge] = 0,
    };

    /// <summary>From which of its keys on a function needs strings, where they are there.</summary>
    public static int FirstStringOf(Function function) => OfStrings.GetValueOrDefault(function, int.MaxValue);

    /// <summary>The length to which a call pads its key's value, by its arguments; zero if it pads none.</summary>
    public static long ReachOf(Function function, CallContext call) => Reaches.TryGetValue(function, out FunctionReach? reach) ? reach(call) : 0;

    /// <summary>What carries a function out that was read from a request or the log, and so is known.</summary>
    public static FunctionBody Of(Function function) =>
        Bodies.TryGetValue(function, out FunctionBody? body) ? body : throw Invariant.Unreachable("every function of the table can be carried out");
}
