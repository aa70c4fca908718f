using Holdfast.Api;

namespace Holdfast.Runtime.Data.Drafts.Remote;

/// <summary>How an operation on several keys uses each of them.</summary>
internal static class KeyRoles
{
    /// <summary>The function of a call or query; none for other operations.</summary>
    public static Function FunctionOf(in Request operation) =>
        operation.Operation is Operation.Call or Operation.Query ? CallBody.FunctionOf(operation.Value) : Function.None;

    /// <summary>Whether the operation only replaces its key at this index, or tests whether it exists.</summary>
    public static bool IgnoresContent(in Request operation, int index) => FunctionOf(operation) switch
    {
        Function.SInterStore or Function.SUnionStore or Function.SDiffStore or Function.ZInterStore or Function.ZUnionStore
            or Function.ZDiffStore or Function.ZRangeStore or Function.GeoSearchStore or Function.BitOp => index == 0,
        Function.SortStore or Function.GeoRadiusStore or Function.GeoRadiusByMemberStore => index == 1,
        Function.MSet or Function.MSetNx or Function.Absent => true,
        _ => operation.Operation is Operation.Copy or Operation.Rename && index == 1,
    };

    /// <summary>Whether it stores the places that it finds.</summary>
    public static bool IsGeoStore(Function function) =>
        function is Function.GeoSearchStore or Function.GeoRadiusStore or Function.GeoRadiusByMemberStore;

    /// <summary>Whether only the members of its smallest source matter.</summary>
    public static bool IsIntersection(Function function) => function is Function.SInter or Function.SInterCard or Function.SInterStore
        or Function.ZInter or Function.ZInterCard or Function.ZInterStore;

    /// <summary>Whether only the members of its first source matter.</summary>
    public static bool IsDifference(Function function) =>
        function is Function.SDiff or Function.SDiffStore or Function.ZDiff or Function.ZDiffStore;
}
