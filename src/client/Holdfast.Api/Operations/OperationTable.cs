using Holdfast.Primitives;

using System.Runtime.CompilerServices;

namespace Holdfast.Api;

/// <summary>All operations: the one place that says of each what front ends, clients and nodes must know to bring it where it is carried out.</summary>
public static class OperationTable
{
    /// <summary>What an unknown operation is taken for: it can stand nowhere, and may have changed something.</summary>
    private static readonly OperationRow Unknown = new("unknown", OperationPlace.None, KeyUse.None) { IsWrite = true };

    private const RequestFlags OfKey = RequestFlags.IfAbsent | RequestFlags.IfPresent | RequestFlags.IfRevision;

    private const RequestFlags OfDeadline =
        RequestFlags.IfExpiring | RequestFlags.IfLasting | RequestFlags.IfLater | RequestFlags.IfEarlier;

    private static readonly OperationRow[] Rows = [Unknown, .. new OperationRow[]
    {
        new("get", OperationPlace.Both, KeyUse.One) { Access = KeyAccess.Read, ShowsValues = true, Refuses = OfDeadline },
        new("measure", OperationPlace.Both, KeyUse.One) { Command = "exists", Refuses = OfDeadline },
        new("put", OperationPlace.Both, KeyUse.One) { Command = "set", Access = KeyAccess.Write, IsWrite = true, Needs = WriteNeed.Value, Refuses = OfDeadline },
        new("append", OperationPlace.Both, KeyUse.One) { Access = KeyAccess.Write, IsWrite = true, Needs = WriteNeed.Value, Refuses = OfKey | OfDeadline },
        new("delete", OperationPlace.Both, KeyUse.One) { Command = "del", Access = KeyAccess.Write, IsWrite = true, Refuses = OfDeadline },
        new("increment", OperationPlace.Both, KeyUse.One) { Command = "incrby", Access = KeyAccess.Both, IsWrite = true, Needs = WriteNeed.Value, Refuses = OfKey | OfDeadline },
        new("list", OperationPlace.Request, KeyUse.Range) { Access = KeyAccess.Read, Refuses = OfDeadline },
        new("scan", OperationPlace.Request, KeyUse.None) { Access = KeyAccess.Read, Refuses = OfDeadline },
        new("count", OperationPlace.Request, KeyUse.None) { Command = "dbsize", Refuses = OfDeadline },
        new("clear", OperationPlace.Request, KeyUse.Range)
        {
            Access = KeyAccess.Write, IsWrite = true, NeedsTime = true, Refuses = OfDeadline,
        },
        new("flush", OperationPlace.Both, KeyUse.None)
        {
            Command = "flushall", Access = KeyAccess.Write, IsWrite = true, NeedsTime = true, Refuses = OfDeadline,
        },
        new("expire", OperationPlace.Both, KeyUse.One) { Access = KeyAccess.Write, IsWrite = true, Needs = WriteNeed.NoValue, NeedsTime = true, Refuses = OfKey },
        new("deadline", OperationPlace.Both, KeyUse.One) { Command = "pexpiretime", Access = KeyAccess.Read, Refuses = OfDeadline },
        new("batch", OperationPlace.Request, KeyUse.One) { IsWrite = true, NeedsTime = true, Refuses = OfDeadline },
        new("check", OperationPlace.Batch, KeyUse.One) { Command = "exists", IsCheck = true, Refuses = OfDeadline },
        new("copy", OperationPlace.Batch, KeyUse.Two) { Access = KeyAccess.Read, OtherAccess = KeyAccess.Write, IsWrite = true, Needs = WriteNeed.Value, Refuses = OfDeadline },
        new("rename", OperationPlace.Batch, KeyUse.Two) { Access = KeyAccess.Both, OtherAccess = KeyAccess.Write, IsWrite = true, Needs = WriteNeed.NoValue, Refuses = OfDeadline },
        new("changes", OperationPlace.Request, KeyUse.None) { Access = KeyAccess.Read, Refuses = OfDeadline },
        new("call", OperationPlace.Both, KeyUse.One) { IsWrite = true, Needs = WriteNeed.Value },
        new("query", OperationPlace.Both, KeyUse.One),
        new("move", OperationPlace.Request, KeyUse.None) { IsAdmin = true, Refuses = ~RequestFlags.None },
        new("place", OperationPlace.Request, KeyUse.None) { IsAdmin = true, Refuses = ~RequestFlags.None },
        new("read-index", OperationPlace.Request, KeyUse.None) { Refuses = ~RequestFlags.None },
        new("set-user", OperationPlace.Request, KeyUse.None) { Command = "acl|setuser", IsAdmin = true, Refuses = ~RequestFlags.None },
        new("log-in", OperationPlace.Request, KeyUse.None) { Command = "auth", Refuses = ~RequestFlags.None },
        new("count-range", OperationPlace.Request, KeyUse.Range) { Command = "list", Access = KeyAccess.Read, Refuses = ~(RequestFlags.Stale | RequestFlags.AfterStart) },
        Step("prepare"),
        Step("decide"),
        Step("finish") with { Refuses = ~RequestFlags.WithoutRevisions },
        Step("resolve"),
        new("cut", OperationPlace.Both, KeyUse.None)
        {
            Command = "list", Access = KeyAccess.Read, IsWrite = true, NeedsTime = true, Refuses = ~RequestFlags.None,
        },
        new("end-cut", OperationPlace.Request, KeyUse.None) { Command = "list", Access = KeyAccess.Read, Refuses = ~RequestFlags.None },
        new("raise-revision", OperationPlace.Request, KeyUse.None) { IsAdmin = true, IsWrite = true, Refuses = ~RequestFlags.None },
        new("publish", OperationPlace.Request, KeyUse.None) { IsOfChannels = true, Refuses = ~RequestFlags.None },
        new("subscribe", OperationPlace.Request, KeyUse.None) { IsOfChannels = true, Refuses = ~RequestFlags.None },
        new("unsubscribe", OperationPlace.Request, KeyUse.None) { IsOfChannels = true, Refuses = ~RequestFlags.None },
        new("listeners", OperationPlace.Request, KeyUse.None) { Command = "pubsub|channels", IsOfChannels = true, Refuses = ~RequestFlags.None },
        new("await", OperationPlace.Request, KeyUse.One) { Command = "blpop", Access = KeyAccess.Read, Refuses = ~RequestFlags.None },
        new("await-absence", OperationPlace.Request, KeyUse.One) { Command = "exists", Refuses = ~RequestFlags.None },
        new("set-libraries", OperationPlace.Request, KeyUse.None) { Command = "function|load", IsAdmin = true, Refuses = ~RequestFlags.None },
        OfScripts("script", OperationPlace.Request, KeyUse.None),
        OfScripts("effects", OperationPlace.Batch, KeyUse.One),
        new("read-batch", OperationPlace.Request, KeyUse.None)
        {
            Command = "exec", IsAdmin = true,
            Refuses = ~(RequestFlags.Sequential | RequestFlags.IfRevision | UseMeasures.NoTouch),
        },
        Unknown,
        Unknown,
        Unknown,
        new("set-setting", OperationPlace.Request, KeyUse.None) { Command = "config|set", IsAdmin = true, Refuses = ~RequestFlags.None },
        Unknown,
        new("broadcast", OperationPlace.Request, KeyUse.None) { IsAdmin = true, Refuses = ~RequestFlags.None },
        new("mark-absent", OperationPlace.Request, KeyUse.One)
        {
            Command = "exists", Access = KeyAccess.Read, IsWrite = true, NeedsTime = true, Refuses = ~RequestFlags.None,
        },
        OfDrafts("draft"),
        OfDrafts("lock-keys"),
        new("listing", OperationPlace.Batch, KeyUse.None)
        {
            Command = "list", Access = KeyAccess.Read, IsWrite = true, Refuses = ~RequestFlags.None,
        },
        new("probe", OperationPlace.Request, KeyUse.None) { IsAdmin = true, Refuses = ~RequestFlags.None },
        new("search", OperationPlace.Request, KeyUse.None)
        {
            Command = "ft.search", Access = KeyAccess.Read, IsAdmin = true, Refuses = ~RequestFlags.None,
        },
        Unknown,
        new("release-results", OperationPlace.Request, KeyUse.None)
        {
            IsAdmin = true, IsWrite = true, Refuses = ~RequestFlags.None,
        },
        OfHandOver("give-slots"),
        OfHandOver("take-slots"),
        OfHandOver("drop-parcel"),
        new("layout", OperationPlace.Request, KeyUse.None) { Command = "auth", Refuses = ~RequestFlags.None },
    }];

    private static OperationRow OfHandOver(string name) => new(name, OperationPlace.Request, KeyUse.None)
    {
        IsHandOver = true, IsWrite = true, IsAdmin = true, NeedsTime = true, Level = FeatureLevels.Resizing, Refuses = ~RequestFlags.None,
    };

    private static OperationRow OfScripts(string name, OperationPlace place, KeyUse keys) =>
        new(name, place, keys) { Command = "eval", IsWrite = true, Refuses = ~RequestFlags.None };

    private static OperationRow OfDrafts(string name) => new(name, OperationPlace.Request, KeyUse.None)
    {
        Command = "eval", IsAdmin = true, Refuses = ~RequestFlags.None,
    };

    private static OperationRow Step(string name) => new(name, OperationPlace.Request, KeyUse.None)
    {
        IsStep = true, IsWrite = true, IsAdmin = true, NeedsTime = true, Refuses = ~RequestFlags.None,
    };

    /// <summary>What is general about an operation.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static OperationRow Row(this Operation operation) => (int)operation < Rows.Length ? Rows[(int)operation] : Unknown;

    /// <summary>What is general about what a request asks: of a call, about the function that it names.</summary>
    public static OperationRow Row(this in Request request) =>
        request.Operation is Operation.Call or Operation.Query ? CallBody.FunctionOf(request.Value).Row() : request.Operation.Row();

    /// <summary>Whether the operation changes state, so that its errors carry an outcome.</summary>
    public static bool IsWrite(this Operation operation) => operation.Row().IsWrite;

    /// <summary>Whether the operation concerns a key; the others name their partition.</summary>
    public static bool HasKey(this Operation operation) => operation.Row().HasKey;
}
