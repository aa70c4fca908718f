using Holdfast.Api;

namespace Holdfast.Json;

internal delegate void CommandBody(ref JsonCall call);

/// <summary>A command on documents.</summary>
public sealed class JsonCommand
{
    private JsonCommand(Function function, CommandBody body, byte eventNumber = (byte)KeyEvent.None) =>
        (Function, Body, Event) = (function, body, (KeyEvent)eventNumber);

    /// <summary>All commands. The numbers of their events are in snapshots: never change or reuse one.</summary>
    public static IReadOnlyList<JsonCommand> All { get; } =
    [
        new(Function.JsonGet, GetCommands.Get),
        new(Function.JsonMGet, GetCommands.MGet) { SkipsOtherTypes = true },
        new(Function.JsonType, InspectCommands.Type) { DependsOnProtocol = true },
        new(Function.JsonStrLen, InspectCommands.StrLen),
        new(Function.JsonArrLen, InspectCommands.ArrLen),
        new(Function.JsonArrIndex, InspectCommands.ArrIndex),
        new(Function.JsonObjLen, InspectCommands.ObjLen),
        new(Function.JsonObjKeys, InspectCommands.ObjKeys),
        new(Function.JsonResp, InspectCommands.Resp),
        new(Function.JsonMemory, InspectCommands.Memory),
        new(Function.JsonSet, SetCommands.Set, 128),
        new(Function.JsonMSet, SetCommands.MSet, 129),
        new(Function.JsonMerge, SetCommands.Merge, 130),
        new(Function.JsonDel, SetCommands.Delete, 131),
        new(Function.JsonClear, SetCommands.Clear, 132),
        new(Function.JsonNumIncrBy, UpdateCommands.Calculate, 133) { DependsOnProtocol = true },
        new(Function.JsonNumMultBy, UpdateCommands.Calculate, 134) { DependsOnProtocol = true },
        new(Function.JsonNumPowBy, UpdateCommands.Calculate, 135) { DependsOnProtocol = true },
        new(Function.JsonToggle, UpdateCommands.Toggle, 136),
        new(Function.JsonStrAppend, UpdateCommands.StrAppend, 137),
        new(Function.JsonArrAppend, UpdateCommands.ArrInsert, 138),
        new(Function.JsonArrInsert, UpdateCommands.ArrInsert, 139),
        new(Function.JsonArrPop, UpdateCommands.ArrPop, 140),
        new(Function.JsonArrTrim, UpdateCommands.ArrTrim, 141),
    ];

    public Function Function { get; }

    /// <summary>The keyspace event of a write, which has the command's name.</summary>
    public KeyEvent Event { get; }

    /// <summary>Whether its result has another shape in RESP3.</summary>
    public bool DependsOnProtocol { get; private init; }

    /// <summary>Whether a key of another type counts as absent.</summary>
    public bool SkipsOtherTypes { get; private init; }

    internal CommandBody Body { get; }
}
