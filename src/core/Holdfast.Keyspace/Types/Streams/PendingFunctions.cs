using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>The functions that show and acknowledge a group's pending entries.</summary>
internal static class PendingFunctions
{
    // What it costs to look at a pending entry, in bytes of a budget.
    private const int CostOfPending = 32;

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.XAck, Acknowledge) { Effort = WriteEffort.PerArgument },
        new(Function.XPending, Pending),
    ];

    /// <summary>Opens a stream that has a group.</summary>
    public static ApplyStatus OpenGroup(in CallContext call, in CallKey key, ReadOnlySpan<byte> group, out StreamEdit stream) =>
        !call.TryOpenStream(key, out stream) ? ApplyStatus.WrongType
        : !stream.View.TryGetGroup(group, out _) ? call.RefuseKeyOrGroup(key, group)
        : ApplyStatus.Applied;

    private static ApplyStatus Acknowledge(ref CallContext call)
    {
        if (!call.TryOpenStream(call.NextKey(), out StreamEdit stream))
        {
            return ApplyStatus.WrongType;
        }

        ReadOnlySpan<byte> group = call.Next();
        if (stream.View.TryGetGroup(group, out _) && !call.HasIdsLeft())
        {
            return call.RefuseId();
        }

        int acknowledged = 0;
        while (call.ArgumentsLeft > 0)
        {
            acknowledged += StreamCalls.TryParseId(call.Next(), out StreamId id) && stream.Take(new StreamItem { Part = StreamPart.Pending, Group = group, Id = id }) ? 1 : 0;
        }

        call.Result.Integer(acknowledged);
        return ApplyStatus.Applied;
    }

    private static ApplyStatus Pending(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> group = call.Next();
        return call.ArgumentsLeft switch
        {
            0 => Summarize(call, key, group),
            >= 3 and <= 6 => List(ref call, key, group),
            _ => call.RefuseSyntax(),
        };
    }

    private static ApplyStatus Summarize(in CallContext call, in CallKey key, ReadOnlySpan<byte> group)
    {
        ApplyStatus status = OpenGroup(call, key, group, out StreamEdit stream);
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        StreamView view = stream.View;
        ItemRange pending = view.PendingOf(group);
        ResultWriter result = call.Result;
        result.Array(4);
        result.Integer(pending.Count);
        if (pending.Count == 0)
        {
            result.Null();
            result.Null();
            result.NullArray();
            return status;
        }

        result.Id(view[pending.Start].Id);
        result.Id(view[pending.End - 1].Id);
        List<(byte[] Consumer, long Owned)> owners = view.OwnersOf(group, call.Meter);
        result.Array(owners.Count);
        Span<byte> digits = stackalloc byte[DecimalInteger.MaxLength];
        foreach ((byte[] consumer, long owned) in owners)
        {
            result.Array(2);
            result.Bytes(consumer);
            call.Result.Bytes(digits[..DecimalInteger.Format(owned, digits)]);
        }

        return call.EndReading();
    }

    private static ApplyStatus List(ref CallContext call, scoped in CallKey key, scoped ReadOnlySpan<byte> group)
    {
        ReadOnlySpan<byte> start = call.Next();
        long leastIdle = 0;
        if (start.Is("idle"u8))
        {
            if (!DecimalInteger.TryParse(call.Next(), out leastIdle))
            {
                return ApplyStatus.NotAnInteger;
            }

            if (call.ArgumentsLeft < 3)
            {
                return call.RefuseSyntax();
            }

            start = call.Next();
        }

        ReadOnlySpan<byte> end = call.Next();
        if (!DecimalInteger.TryParse(call.Next(), out long count))
        {
            return ApplyStatus.NotAnInteger;
        }

        ApplyStatus status = call.ReadBounds(start, end, out StreamId first, out StreamId last);
        if (status != ApplyStatus.Applied || (status = OpenGroup(call, key, group, out StreamEdit stream)) != ApplyStatus.Applied)
        {
            return status;
        }

        StreamView view = stream.View;
        ItemRange range = call.ArgumentsLeft > 0 ? view.OwnedBy(group, call.Next(), first, last) : view.PendingOf(group, first, last);
        var found = new ResultBuffer();
        CallContext listing = call.WithResult(found);
        int shown = 0;
        for (StreamCursor items = view.In(range); shown < count && !listing.HasLongResult && items.MoveNext();)
        {
            call.CountWork(CostOfPending);
            call.Meter.Add(WorkMeter.TreeSteps);
            StreamItem pending = view.PendingAt(items.Current);
            long idle = call.Rules.FollowsRedis8 && pending.IsReleased ? -1 : call.IdleSince(pending.TimeMs);
            if (idle < 0 || idle >= leastIdle)
            {
                shown++;
                listing.Result.Array(4);
                listing.Result.Id(pending.Id);
                listing.Result.Bytes(pending.Consumer);
                listing.Result.Integer(idle);
                listing.Result.Integer(pending.Count);
            }
        }

        call.Result.Array(shown);
        call.WriteResult(found.WrittenSpan);
        return call.EndReading();
    }
}
