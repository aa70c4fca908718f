using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>XINFO: the functions that describe a stream, its groups and their consumers.</summary>
internal static class InfoFunctions
{
    private const int DefaultCount = 10;

    // Clients expect the size of Redis' radix tree. How blocks are cut here differs between replicas, so they get what Redis would need at least.
    private const int EntriesOfNode = 100;

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.XInfoStream, Stream),
        new(Function.XInfoGroups, Groups),
        new(Function.XInfoConsumers, Consumers),
    ];

    private static ApplyStatus Stream(ref CallContext call)
    {
        ApplyStatus status = Open(call, call.NextKey(), out StreamView stream);
        bool isFull = call.ArgumentsLeft > 0;
        long count = DefaultCount;
        if (status == ApplyStatus.Applied && isFull)
        {
            status = call.ArgumentsLeft is not (1 or 3) || !call.Next().Is("full"u8) || (call.ArgumentsLeft > 0 && !call.Next().Is("count"u8))
                ? call.RefuseSubcommand("XINFO"u8, "STREAM"u8)
                : call.ArgumentsLeft == 0 || DecimalInteger.TryParse(call.Next(), out count) ? status : ApplyStatus.NotAnInteger;
        }

        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        ResultWriter result = call.Result;
        StreamItem counters = stream.Counters;
        long nodes = (stream.Length + EntriesOfNode - 1) / EntriesOfNode;
        result.Map((isFull ? 9 : 10) + (call.Rules.FollowsRedis8 ? 6 : 0));
        result.Named("length"u8).Integer(stream.Length);
        result.Named("radix-tree-keys"u8).Integer(nodes);
        result.Named("radix-tree-nodes"u8).Integer(nodes + 1);
        result.Named("last-generated-id"u8).Id(counters.Id);
        result.Named("max-deleted-entry-id"u8).Id(counters.MaxDeletedId);
        result.Named("entries-added"u8).Integer(counters.Count);
        result.Named("recorded-first-entry-id"u8).Id(stream.FirstId);
        if (call.Rules.FollowsRedis8)
        {
            WriteIdempotency(call, stream);
        }

        if (isFull)
        {
            WriteAll(call, stream, count < 0 ? DefaultCount : count == 0 ? long.MaxValue : count);
        }
        else
        {
            result.Named("groups"u8).Integer(stream.Groups.Count);
            WriteEnd(call, "first-entry"u8, stream, 0);
            WriteEnd(call, "last-entry"u8, stream, stream.Length - 1);
        }

        return call.EndReading();
    }

    private static void WriteIdempotency(in CallContext call, StreamView stream)
    {
        StreamIdempotency state = stream.Idempotency;
        (long producers, long messages) = (0, 0);
        ReadOnlySpan<byte> last = default;
        foreach (StreamItem item in stream.In(stream.AllOf(StreamPart.Produced)))
        {
            call.Meter.Add(4);
            if (!state.HasExpired(item.Id, call.NowMs))
            {
                (producers, messages) = (producers + (item.Producer.SequenceEqual(last) ? 0 : 1), messages + 1);
                last = item.Producer;
            }
        }

        ResultWriter result = call.Result;
        result.Named("idmp-duration"u8).Integer((long)state.DurationSeconds);
        result.Named("idmp-maxsize"u8).Integer((long)state.MaxMessages);
        result.Named("pids-tracked"u8).Integer(producers);
        result.Named("iids-tracked"u8).Integer(messages);
        result.Named("iids-added"u8).Integer((long)state.Added);
        result.Named("iids-duplicates"u8).Integer((long)state.Duplicates);
    }

    private static void WriteEnd(in CallContext call, ReadOnlySpan<byte> name, StreamView stream, long index)
    {
        ResultWriter result = call.Result.Named(name);
        if (stream.Length > 0 && call.AdmitsElement(stream[index].Fields))
        {
            result.Entry(stream[index]);
        }
        else
        {
            result.Null();
        }
    }

    private static void WriteAll(in CallContext call, StreamView stream, long count)
    {
        ResultWriter result = call.Result;
        result.Bytes("entries"u8);
        call.WriteEntries(stream, new ItemRange(0, stream.Length).Take(count));
        result.Named("groups"u8).Array((int)stream.Groups.Count);
        foreach (long index in stream.ByName(stream.Groups))
        {
            call.Meter.Add(8 * WorkMeter.TreeSteps);
            StreamItem group = stream[index];
            result.Map(call.Rules.FollowsRedis8 ? 8 : 7);
            result.Named("name"u8).Bytes(group.Group);
            WriteProgress(call, stream, group);
            result.Named("pel-count"u8).Integer(stream.PendingOf(group.Group).Count);
            if (call.Rules.FollowsRedis8)
            {
                result.Named("nacked-count"u8).Integer(ReleaseFunction.Survey(call, stream, group.Group).Count);
            }

            WritePending(call, stream, stream.PendingOf(group.Group), count);
            ItemRange consumers = stream.ConsumersOf(group.Group);
            result.Named("consumers"u8).Array((int)consumers.Count);
            foreach (long at in stream.ByName(consumers))
            {
                call.Meter.Add(4 * WorkMeter.TreeSteps);
                StreamItem consumer = stream[at];
                result.Map(call.Rules.FollowsRedis8 ? 5 : 4);
                result.Named("name"u8).Bytes(consumer.Consumer);
                result.Named("seen-time"u8).Integer((long)consumer.TimeMs);
                if (call.Rules.FollowsRedis8)
                {
                    result.Named("active-time"u8).Integer(consumer.ActiveMs);
                }

                ItemRange owned = stream.OwnedBy(group.Group, consumer.Consumer);
                result.Named("pel-count"u8).Integer(owned.Count);
                WritePending(call, stream, owned, count);
            }
        }
    }

    private static void WritePending(in CallContext call, StreamView stream, ItemRange range, long count)
    {
        ResultWriter result = call.Result;
        result.Named("pending"u8).Array((int)range.Take(count).Count);
        for (StreamCursor items = stream.In(range.Take(count)); !call.HasLongResult && items.MoveNext();)
        {
            call.Meter.Add(WorkMeter.TreeSteps);
            bool namesConsumer = items.Current.Part == StreamPart.Pending;
            StreamItem pending = stream.PendingAt(items.Current);
            result.Array(namesConsumer ? 4 : 3);
            result.Id(pending.Id);
            if (namesConsumer)
            {
                result.Bytes(pending.Consumer);
            }

            result.Integer(call.Rules.FollowsRedis8 && pending.IsReleased ? 0 : (long)pending.TimeMs);
            result.Integer(pending.Count);
        }
    }

    private static ApplyStatus Groups(ref CallContext call)
    {
        ApplyStatus status = Open(call, call.NextKey(), out StreamView stream);
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        ResultWriter result = call.Result;
        result.Array((int)stream.Groups.Count);
        foreach (long index in stream.ByName(stream.Groups))
        {
            call.Meter.Add(8 * WorkMeter.TreeSteps);
            StreamItem group = stream[index];
            result.Map(6);
            result.Named("name"u8).Bytes(group.Group);
            result.Named("consumers"u8).Integer(stream.ConsumersOf(group.Group).Count);
            result.Named("pending"u8).Integer(stream.PendingOf(group.Group).Count);
            WriteProgress(call, stream, group);
        }

        return call.EndReading();
    }

    private static void WriteProgress(in CallContext call, StreamView stream, scoped in StreamItem group)
    {
        ResultWriter result = call.Result;
        result.Named("last-delivered-id"u8).Id(group.Id);
        result.Named("entries-read"u8).IntegerOrNull(group.Count == StreamItem.UnknownCount ? null : group.Count);
        result.Named("lag"u8).IntegerOrNull(call.Rules.FollowsRedis8 ? stream.Progress.LagInRedis8(group) : stream.Progress.LagOf(group));
    }

    private static ApplyStatus Consumers(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> group = call.Next();
        ApplyStatus status = Open(call, key, out StreamView stream);
        if (status != ApplyStatus.Applied || !stream.TryGetGroup(group, out _))
        {
            return status != ApplyStatus.Applied ? status : call.RefuseGroup(key, group);
        }

        ResultWriter result = call.Result;
        ItemRange consumers = stream.ConsumersOf(group);
        result.Array((int)consumers.Count);
        foreach (long index in stream.ByName(consumers))
        {
            call.Meter.Add(4 * WorkMeter.TreeSteps);
            StreamItem consumer = stream[index];
            result.Map(call.Rules.FollowsRedis8 ? 4 : 3);
            result.Named("name"u8).Bytes(consumer.Consumer);
            result.Named("pending"u8).Integer(stream.OwnedBy(group, consumer.Consumer).Count);
            result.Named("idle"u8).Integer(call.IdleSince(consumer.TimeMs));
            if (call.Rules.FollowsRedis8)
            {
                long inactiveMs = consumer.ActiveMs < 0 ? StreamItem.NeverActive : call.IdleSince((ulong)consumer.ActiveMs);
                result.Named("inactive"u8).Integer(inactiveMs);
            }
        }

        return call.EndReading();
    }

    private static ApplyStatus Open(in CallContext call, in CallKey key, out StreamView stream)
    {
        bool isStream = call.TryOpenStream(key, out StreamEdit edit);
        stream = isStream ? edit.View : default;
        return !isStream ? ApplyStatus.WrongType : stream.Exists ? ApplyStatus.Applied : call.RefuseAbsentKey();
    }

    private static ResultWriter Named(this ResultWriter result, scoped ReadOnlySpan<byte> name)
    {
        result.Bytes(name);
        return result;
    }

    private static void IntegerOrNull(this ResultWriter result, long? number)
    {
        if (number is { } known)
        {
            result.Integer(known);
        }
        else
        {
            result.Null();
        }
    }
}
