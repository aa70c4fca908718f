using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.SystemGroup;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Ordering;

/// <summary>Routes the requests of a <see cref="PipelinedSession"/>, and limits how many it holds and for how long.</summary>
internal sealed class RoutedTarget(
    EngineSession session, IReplySink client, EngineOptions options, RoutingTable table, PartitionAvailability availability,
    ISystemGroup systemGroup, Func<long> nowMicros) : IPipelineTarget
{
    public RequestBuffers Buffers => session.Buffers;

    public PlantedBugs Bugs => options.Bugs;

    public uint FeatureLevel => systemGroup.FeatureLevel;

    // The Redis front end limits its pending commands itself, and its clients set no deadlines.
    private bool IsNative => client.Order == RequestOrder.SharedKeys;

    public SlotLayout? Layout => table.Layout;

    public PartitionBy PartitionBy => table.PartitionBy;

    public bool IsWithdrawing
    {
        get => session.IsWithdrawing;
        set => session.IsWithdrawing = value;
    }

    public byte[][] TakeDelayed() => session.TakeDelayed();

    public long? Admit(in Request request, long heldBytes)
    {
        if (heldBytes >= options.MaxHeldBytes && IsNative)
        {
            const string Detail = "too much request data is queued on this connection; wait for replies, then retry";
            session.Refuse(options.Self, request.Id, FaultCode.Overloaded, Outcome.NotApplied, Detail, 100);
            return null;
        }

        return nowMicros() + ((request.TimeoutMs == 0 ? Limits.DefaultTimeoutMs : request.TimeoutMs) * 1000L);
    }

    /// <remarks>
    /// A Redis command gets its whole timeout however long it was held, unless its partition has no leader or its slots are moving. A
    /// pipeline therefore waits for those once, and not once for each command.
    /// </remarks>
    public uint? TimeoutOf(in Request request, Route route, long deadlineMicros)
    {
        PartitionId? leaderless =
            availability.HasDoubts && route.Binding != Binding.None && availability.IsInDoubt(route.Partition) ? route.Partition : null;
        if (leaderless is null && route.Lane != Lane.Moving && !IsNative)
        {
            return request.TimeoutMs;
        }

        long leftMs = (table.Deadlines.Extend(deadlineMicros, table.Deadlines.Leaderless) - nowMicros()) / 1000;
        if (leftMs > 0)
        {
            return (uint)leftMs;
        }

        if (leaderless is { } unavailable)
        {
            session.RefuseNoLeader(options.Self, request.Id, unavailable);
        }
        else if (route.Lane == Lane.Moving)
        {
            session.RefuseMoved(options.Self, request.Id);
        }
        else
        {
            session.RefuseLate(options.Self, request.Id, request.Operation, mayBeApplied: false);
        }

        return null;
    }

    public void Submit(ReadOnlySpan<byte> requests) => session.Submit(requests);

    public bool TryRun(ulong id, IKeyProgram program, IReadOnlyList<byte[]> keys, uint timeoutMs) =>
        session.TryRun(id, program, keys, timeoutMs);

    public SlowRequest? FindSlow(ulong id) => session.FindSlow(id);

    public void Dispose() => session.Dispose();
}
