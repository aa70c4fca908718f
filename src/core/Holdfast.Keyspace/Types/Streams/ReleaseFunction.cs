using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>XNACK: releases pending entries, so that any consumer can claim them at once.</summary>
internal static class ReleaseFunction
{
    public static FunctionImplementation[] All { get; } = [new(Function.XNack, Release) { Effort = new WriteEffort(Estimate) }];

    /// <summary>The pending entries of a group that are released, and those of a consumer with the empty name.</summary>
    private static ItemRange Unowned(StreamView stream, ReadOnlySpan<byte> group) => stream.OwnedBy(group, default);

    /// <summary>How many entries of a group are released, and the place after the last of them.</summary>
    public static (long Count, ulong NextPlace) Survey(in CallContext call, StreamView stream, ReadOnlySpan<byte> group)
    {
        (long count, ulong next) = (0, 0);
        foreach (StreamItem owned in stream.In(Unowned(stream, group)))
        {
            call.Meter.Add(WorkMeter.TreeSteps);
            if (stream.PendingAt(owned) is { IsReleased: true } pending)
            {
                (count, next) = (count + 1, Math.Max(next, pending.TimeMs + 1));
            }
        }

        return (count, next);
    }

    private static long Estimate(CallContext call) =>
        call.TryOpenStream(call.NextKey(), out StreamEdit stream) ? Unowned(stream.View, call.Next()).Count + call.ArgumentsLeft : 0;

    private static ApplyStatus Release(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> group = call.Next();
        ReadOnlySpan<byte> mode = call.Next();
        ApplyStatus status = PendingFunctions.OpenGroup(call, key, group, out StreamEdit stream);
        if (status == ApplyStatus.Applied && !mode.Is("silent"u8) && !mode.Is("fail"u8) && !mode.Is("fatal"u8))
        {
            return call.Refuse("mode must be SILENT, FAIL, or FATAL"u8);
        }

        (StreamId?[] ids, long deliveries, bool forces) = ([], -1, false);
        while (status == ApplyStatus.Applied && call.ArgumentsLeft > 0)
        {
            status = ReadOption(ref call, ref ids, ref deliveries, ref forces);
        }

        status = status != ApplyStatus.Applied ? status
            : ids.Length == 0 ? call.Refuse("syntax error, expected IDS keyword"u8)
            : Array.Exists(ids, static id => id is null) ? call.RefuseId()
            : status;
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        ulong place = Survey(call, stream.View, group).NextPlace;
        long released = 0;
        foreach (StreamId id in ids.OfType<StreamId>())
        {
            call.Meter.Add(WorkMeter.TreeSteps);
            if (stream.View.TryGetPending(group, id, out StreamItem pending) || (forces && stream.View.TryGetEntry(id, out _)))
            {
                long count = deliveries >= 0 ? deliveries
                    : mode.Is("fatal"u8) ? long.MaxValue
                    : mode.Is("silent"u8) && pending.Count > 0 ? pending.Count - 1
                    : pending.Count;
                ulong timeMs = Math.Min(place++, StreamItem.ReleasedBeforeMs - 1);
                stream.Put(new StreamItem { Part = StreamPart.Pending, Group = group, Id = id, TimeMs = timeMs, Count = count });
                released++;
            }
        }

        call.Result.Integer(released);
        return status;
    }

    private static ApplyStatus ReadOption(ref CallContext call, ref StreamId?[] ids, ref long deliveries, ref bool forces)
    {
        ReadOnlySpan<byte> word = call.Next();
        if (word.Is("ids"u8) && call.ArgumentsLeft > 0)
        {
            if (!DecimalInteger.TryParse(call.Next(), out long count) || count is < 1 or > int.MaxValue)
            {
                return call.Refuse("numids must be a positive integer"u8);
            }

            if (count > call.ArgumentsLeft)
            {
                return call.Refuse("number of IDs doesn't match numids"u8);
            }

            ids = DeletionFunctions.ReadIds(ref call, count);
            return ApplyStatus.Applied;
        }

        if (word.Is("retrycount"u8) && call.ArgumentsLeft > 0)
        {
            return !DecimalInteger.TryParse(call.Next(), out deliveries) ? ApplyStatus.NotAnInteger
                : deliveries < 0 ? call.Refuse("Invalid RETRYCOUNT value, must be >= 0"u8)
                : ApplyStatus.Applied;
        }

        forces = word.Is("force"u8);
        return forces ? ApplyStatus.Applied : call.Refuse([.. "Unrecognized XNACK option '"u8, .. StreamCalls.Shorten(word), .. "'"u8]);
    }
}
