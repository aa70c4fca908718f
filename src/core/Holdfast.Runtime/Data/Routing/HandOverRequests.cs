using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>The three steps of a hand-over (docs/adr/0085). Each can be repeated, and a delayed copy changes nothing.</summary>
internal static class HandOverRequests
{
    /// <summary>
    /// The source removes the keys of the move's first slots, and stores them as a parcel. The reply's number is how many slots it gave,
    /// and its revision is their size in bytes, or that of the first slot if it gave none. Its payload is the parcel, until Drop.
    /// </summary>
    /// <param name="layout">The layout with the move.</param>
    /// <param name="goalBytes">The source gives no further slot that would take the parcel above this size.</param>
    /// <param name="maxBytes">It gives nothing if the first slot is larger than this. Zero cancels the move, unless it has begun.</param>
    public static Request Give(SlotLayout layout, long goalBytes, long maxBytes) => new()
    {
        Operation = Operation.GiveSlots,
        Partition = layout.Move!.Value.Source,
        Value = layout.ToBytes(),
        Revision = new Revision((ulong)goalBytes),
        Argument = maxBytes,
    };

    /// <summary>The target inserts the keys of a parcel, and owns their slots. It can't refuse them.</summary>
    public static Request Take(SlotMove move, ReadOnlySpan<byte> parcel) =>
        new() { Operation = Operation.TakeSlots, Partition = move.Target, Value = parcel };

    /// <summary>The source frees its parcel, which the target has taken.</summary>
    public static Request Drop(SlotMove move) => new() { Operation = Operation.DropParcel, Partition = move.Source, Argument = move.Id };

    /// <summary>Whether a valid request may move keys, and so has to wait for prepared transactions. A cancellation doesn't.</summary>
    public static bool MovesKeys(in Request request) =>
        request.Operation == Operation.TakeSlots || request is { Operation: Operation.GiveSlots, Argument: > 0 };

    /// <summary>The move of a Give or a Take; null if the request is malformed.</summary>
    public static SlotMove? MoveOf(in Request request) => request.Operation == Operation.GiveSlots
        ? SlotLayout.TryRead(request.Value, out SlotLayout? layout) ? layout.Move : null
        : Parcel.TryRead(request.Value, out Parcel parcel) ? parcel.Layout.Move : null;

    /// <summary>Whether a step is well-formed, and for the right partition.</summary>
    public static bool IsValid(in Request step) =>
        step is { Flags: RequestFlags.None, Session.IsNone: true, Token.IsEmpty: true, Argument: >= 0, Revision.Value: <= long.MaxValue }
        && step.Operation switch
        {
            Operation.GiveSlots => MoveOf(step)?.Source == step.Partition,
            Operation.TakeSlots => MoveOf(step)?.Target == step.Partition && Parcel.IsIntact(step.Value),
            _ => step.Argument is > 0 and <= uint.MaxValue,
        };
}
