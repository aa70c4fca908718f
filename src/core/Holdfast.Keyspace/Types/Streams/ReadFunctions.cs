using System.Buffers.Binary;
using Holdfast.Api;

namespace Holdfast.Keyspace;

/// <summary>XREAD and XREADGROUP. Blocking is the front end's business.</summary>
internal static class ReadFunctions
{
    // A blocked consumer that finds nothing writes its seen-time at most this often.
    private const int SeenIntervalMs = 1000;

    // No waiter is woken when an entry becomes claimable, so CLAIM polls: at this interval, plus 1 ms for each 100 pending entries.
    private const int ClaimPollMs = 200;

    // A read with such a COUNT is short, however long its stream is.
    private const int SmallCount = 1000;

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.XRead, static (ref call) => Read(ref call, hasGroup: false)),
        new(Function.XReadGroup, static (ref call) => Read(ref call, hasGroup: true)) { Effort = new WriteEffort(EstimateGroupRead) },
        new(Function.XPeek, Peek),
    ];

    private static ApplyStatus Read(ref CallContext call, bool hasGroup)
    {
        CallContext keys = call;
        while (call.KeysLeft > 0)
        {
            call.NextKey();
        }

        var reader = new Reader(call.Meter)
        {
            HasGroup = hasGroup,
            Group = hasGroup ? call.Next() : default,
            Consumer = hasGroup ? call.Next() : default,
        };
        if (!DecimalInteger.TryParse(call.Next(), out long count) || call.Next() is not [var options, .. var claim])
        {
            return call.RefuseSyntax();
        }

        long? byteLimit = null;
        if ((options & (byte)StreamReadOptions.HasByteLimit) != 0 && claim.Length >= sizeof(uint)
            && (call.IsQuery || (hasGroup ? call.Rules.HasGroupByteLimits : call.Rules.HasWholeStreamReads)))
        {
            byteLimit = (long)BinaryPrimitives.ReadUInt32LittleEndian(claim[^sizeof(uint)..]) * keys.KeysLeft;
            claim = claim[..^sizeof(uint)];
        }

        if (!(claim.IsEmpty || (hasGroup && call.Rules.FollowsRedis8 && claim.Length == sizeof(long)))
            || call.ArgumentsLeft != keys.KeysLeft)
        {
            return call.RefuseSyntax();
        }

        reader.MinIdleMs = claim.IsEmpty ? null : BinaryPrimitives.ReadInt64LittleEndian(claim);
        reader.Options = (StreamReadOptions)options;
        reader.Budget = new EntryBudget(call, byteLimit);
        bool isCapped = hasGroup || call.Rules.HasWholeStreamReads;
        reader.Count = Math.Min(count > 0 ? count : long.MaxValue, isCapped ? reader.Budget.MaxEntries : long.MaxValue);
        ApplyStatus status = reader.Consumer.Length > StreamItem.MaxNameBytes ? call.RefuseLongName() : Check(reader, keys, ids: call);
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        if (ExceedsResultLimit(reader, keys, ids: call))
        {
            return call.RefuseLength();
        }

        // The number of streams comes first, and is known last.
        var found = new ResultBuffer();
        int streams = 0;
        while (keys.KeysLeft > 0)
        {
            CallKey key = keys.NextKey();
            _ = reader.Open(call, key, call.Next(), out StreamEdit? stream, out StreamId? after);
            streams += stream is not null && reader.TryServe(call.WithResult(found), key, stream, after) ? 1 : 0;
        }

        if (streams == 0)
        {
            call.Result.NullArray();
            return status;
        }

        call.Result.Array(streams);
        call.WriteResult(found.WrittenSpan);
        return status;
    }

    // CLAIM also scans the pending entries.
    private static long EstimateGroupRead(CallContext call)
    {
        CallContext keys = call;
        while (call.KeysLeft > 0)
        {
            call.NextKey();
        }

        ReadOnlySpan<byte> group = call.Next();
        call.Next();
        long count = DecimalInteger.TryParse(call.Next(), out long given) && given > 0 ? given : long.MaxValue;
        bool claims = call.Next().Length > sizeof(long);
        bool mayBeLong = claims || count > SmallCount / Math.Max(keys.KeysLeft, 1);
        long effort = 0;
        while (mayBeLong && keys.KeysLeft > 0 && call.ArgumentsLeft > 0)
        {
            bool readsNew = call.Next() is [(byte)'>'];
            if (keys.TryOpenStream(keys.NextKey(), out StreamEdit stream))
            {
                StreamView view = stream.View;
                long pending = claims || !readsNew ? view.AllOf(StreamPart.Pending).Count : 0;
                long undelivered = readsNew ? view.EntriesAfter(LastDelivered(view, group).Id).Count : 0;
                effort += (Math.Min(count, pending + undelivered) * StreamCalls.ChangesPerDelivery) + (claims ? pending : 0);
            }
        }

        return effort;
    }

    private static ApplyStatus Check(scoped in Reader reader, CallContext keys, CallContext ids)
    {
        ApplyStatus status = ApplyStatus.Applied;
        while (status == ApplyStatus.Applied && keys.KeysLeft > 0)
        {
            status = reader.Open(ids, keys.NextKey(), ids.Next(), out _, out _);
        }

        return status;
    }

    private static bool ExceedsResultLimit(scoped Reader reader, CallContext keys, CallContext ids)
    {
        long storedBytes = 0;
        for (CallContext rest = keys; rest.KeysLeft > 0;)
        {
            storedBytes += rest.MemoryOf(rest.NextKey());
        }

        if (!reader.Budget.NeedsDryRun(storedBytes))
        {
            return false;
        }

        while (keys.KeysLeft > 0 && !reader.Budget.IsOverResultLimit)
        {
            _ = reader.Open(ids, keys.NextKey(), ids.Next(), out StreamEdit? stream, out StreamId? after);
            if (stream is not null)
            {
                reader.DryRun(ids, stream.View, after);
            }
        }

        return reader.Budget.IsOverResultLimit;
    }

    private static ApplyStatus Peek(ref CallContext call)
    {
        CallKey key = call.NextKey();
        ReadOnlySpan<byte> id = call.Next();
        var reader = new Reader(call.Meter) { HasGroup = call.ArgumentsLeft > 0, Group = call.ArgumentsLeft > 0 ? call.Next() : default };
        ApplyStatus status = reader.Open(call, key, id, out StreamEdit? stream, out StreamId? after);
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        StreamView view = stream!.View;
        bool isHistory = reader.HasGroup && after is not null;
        bool needsRead = isHistory || view.EntriesAfter(after ?? LastDelivered(view, reader.Group).Id).Count > 0;
        if (call.Rules.FollowsRedis8 && call.ArgumentsLeft > 0)
        {
            var consumer = new StreamItem { Part = StreamPart.Consumer, Group = reader.Group, Consumer = call.Next() };
            needsRead |= !view.TryGet(consumer, out StreamItem known) || call.IdleSince(known.TimeMs) >= SeenIntervalMs;
        }

        long? delayMs = call.Rules.FollowsRedis8 && call.ArgumentsLeft > 0 && DecimalInteger.TryParse(call.Next(), out long minIdleMs)
            ? IdleEntries.DelayMs(call, view, reader.Group, minIdleMs)
            : null;
        needsRead |= delayMs == 0;
        call.Result.Array(delayMs is null ? 2 : 3);
        call.Result.Integer(needsRead ? 1 : 0);
        call.Result.Id(after ?? StreamId.Max);
        if (delayMs is { } delay)
        {
            call.Result.Integer(Math.Clamp(delay, 1, ClaimPollMs + (view.PendingOf(reader.Group).Count / 100)));
        }

        return status;
    }

    private static StreamItem LastDelivered(StreamView stream, ReadOnlySpan<byte> group)
    {
        _ = stream.TryGetGroup(group, out StreamItem found);
        return found with { Group = group };
    }

    private ref struct Reader(WorkMeter meter)
    {
        public EntryBudget Budget;

        public bool HasGroup { get; init; }

        public ReadOnlySpan<byte> Group { get; init; }

        public ReadOnlySpan<byte> Consumer { get; init; }

        public StreamReadOptions Options { get; set; }

        public long Count { get; set; }

        /// <summary>The argument of CLAIM; null without that option.</summary>
        public long? MinIdleMs { get; set; }

        /// <summary>Finds a stream, and after which ID it is read: null for what the group has not been delivered. A reader that waited passes over another type.</summary>
        public readonly ApplyStatus Open(scoped in CallContext call, scoped in CallKey key, scoped ReadOnlySpan<byte> id, out StreamEdit? stream, out StreamId? after)
        {
            // Redis 8 gives a consumer that has waited the same errors as any other.
            bool hasWaited = (Options & StreamReadOptions.HasWaited) != StreamReadOptions.None && !(HasGroup && call.Rules.FollowsRedis8);
            stream = call.TryOpenStream(key, out StreamEdit opened) ? opened : null;
            after = null;
            if (HasGroup && hasWaited && stream is not { View.Exists: true })
            {
                return call.Refuse("UNBLOCKED the stream key no longer exists"u8);
            }

            if (stream is null)
            {
                return hasWaited ? ApplyStatus.Applied : ApplyStatus.WrongType;
            }

            if (HasGroup && !stream.View.TryGetGroup(Group, out _))
            {
                return hasWaited
                    ? call.Refuse("NOGROUP the consumer group this client was blocked on no longer exists"u8)
                    : call.RefuseKeyOrGroup(key, Group, " in XREADGROUP with GROUP option"u8);
            }

            switch (id)
            {
                case [(byte)'$'] when HasGroup:
                    return call.Refuse("The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set."u8);
                case [(byte)'$']:
                    after = stream.View.Counters.Id;
                    return ApplyStatus.Applied;
                case [(byte)'+'] when call.Rules.FollowsRedis8 && HasGroup:
                    return call.Refuse([
                        .. "The + ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by "u8,
                        .. "specifying a proper ID, or use the > ID to get new messages. "u8,
                        .. "The + ID would just return an empty result set."u8]);
                case [(byte)'+'] when call.Rules.FollowsRedis8:
                    after = (stream.View.Length > 0 ? stream.View[stream.View.Length - 1].Id.Previous : null) ?? StreamId.Zero;
                    return ApplyStatus.Applied;
                case [(byte)'>']:
                    return HasGroup ? ApplyStatus.Applied : call.Refuse("The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option."u8);
                default:
                    bool isId = StreamCalls.TryParseId(id, out StreamId given);
                    after = HasGroup && given == StreamId.Max ? null : given;
                    return isId ? ApplyStatus.Applied : call.RefuseId();
            }
        }

        /// <summary>Takes from the budget what <see cref="TryServe"/> would take, and changes nothing else.</summary>
        public void DryRun(scoped in CallContext call, StreamView view, StreamId? after)
        {
            if (HasGroup && after is { } seen)
            {
                _ = SelectOwned(view, seen);
            }
            else
            {
                _ = SelectNext(call, view, after, out _);
            }
        }

        /// <summary>Writes the key and its entries; false when there is nothing to say of it.</summary>
        public bool TryServe(scoped in CallContext call, scoped in CallKey key, StreamEdit stream, StreamId? after)
        {
            if (HasGroup && after is { } seen)
            {
                BeginStream(call, key);
                ServeAgain(call, stream, seen);
                return true;
            }

            StreamView view = stream.View;
            ItemRange range = SelectNext(call, view, after, out List<StreamId>? idle);
            int claimed = idle?.Count ?? 0;
            if (range.Count + claimed == 0)
            {
                if (HasGroup && call.Rules.FollowsRedis8)
                {
                    stream.SeeAttempt(Group, Consumer, call.NowMs);
                }

                return false;
            }

            BeginStream(call, key);
            if (idle is null)
            {
                call.Result.Array((int)range.Count);
                for (StreamCursor entries = view.In(range); entries.MoveNext(); meter.Add(WorkMeter.TreeSteps))
                {
                    call.Result.Entry(entries.Current);
                }
            }
            else
            {
                Claim(call, stream, idle, range);
            }

            if (HasGroup)
            {
                Deliver(call, stream, stream.View.IdsOf(range, meter), hasClaimed: claimed > 0);
            }

            return true;
        }

        private ItemRange SelectNext(scoped in CallContext call, StreamView view, StreamId? after, out List<StreamId>? idle)
        {
            idle = MinIdleMs is { } minIdleMs ? Afford(view, IdleEntries.Find(call, view, Group, minIdleMs, Count)) : null;
            return Afford(view, view.EntriesAfter(after ?? LastDelivered(view, Group).Id).Take(Count - (idle?.Count ?? 0)));
        }

        private List<StreamId> SelectOwned(StreamView view, StreamId after) =>
            Afford(view, view.IdsOf(view.OwnedBy(Group, Consumer, after.Next ?? after, StreamId.Max).Take(Count), meter));

        // Writes the claimed entries and then the new ones, each with its idle time and the number of its earlier deliveries.
        private readonly void Claim(scoped in CallContext call, StreamEdit stream, List<StreamId> idle, ItemRange fresh)
        {
            call.Result.Array(idle.Count + (int)fresh.Count);
            foreach (StreamId id in idle)
            {
                meter.Add(StreamCalls.ChangesPerDelivery * WorkMeter.TreeSteps);
                _ = stream.View.TryGetEntry(id, out StreamItem entry);
                _ = stream.View.TryGetPending(Group, id, out StreamItem pending);
                call.Result.Entry(entry, parts: 4);
                call.Result.Integer(IdleEntries.IdleMsOf(call, pending));
                call.Result.Integer(pending.Count);
                stream.Put(Delivery(call, id, call.CountDelivery(pending.Count)));
            }

            foreach (StreamItem entry in stream.View.In(fresh))
            {
                meter.Add(WorkMeter.TreeSteps);
                call.Result.Entry(entry, parts: 4);
                call.Result.Integer(0);
                call.Result.Integer(0);
            }
        }

        // Keeps as many of the first IDs as fit into the result.
        private List<StreamId> Afford(StreamView stream, List<StreamId> ids)
        {
            int count = 0;
            while (count < ids.Count && Budget.TryAdd(stream.TryGetEntry(ids[count], out StreamItem next) ? next : default))
            {
                meter.Add(WorkMeter.TreeSteps);
                count++;
            }

            ids.RemoveRange(count, ids.Count - count);
            return ids;
        }

        // In Redis 8, a consumer is active only when entries become pending for it.
        private readonly void See(scoped in CallContext call, StreamEdit stream, bool isActive)
        {
            if (isActive || !call.Rules.FollowsRedis8)
            {
                stream.See(Group, Consumer, call.NowMs);
            }
            else
            {
                stream.SeeAttempt(Group, Consumer, call.NowMs);
            }
        }

        private static void BeginStream(scoped in CallContext call, scoped in CallKey key)
        {
            call.Result.Array(2);
            call.Result.Bytes(key.Key);
        }

        private ItemRange Afford(StreamView stream, ItemRange range)
        {
            long count = 0;
            StreamCursor entries = stream.In(range);
            while (entries.MoveNext() && Budget.TryAdd(entries.Current))
            {
                meter.Add(StreamView.ItemSteps);
                count++;
            }

            return range.Take(count);
        }

        private readonly void Deliver(scoped in CallContext call, StreamEdit stream, List<StreamId> ids, bool hasClaimed)
        {
            StreamProgress progress = stream.View.Progress;
            StreamItem group = LastDelivered(stream.View, Group);
            bool needsAck = (Options & StreamReadOptions.NoAck) == StreamReadOptions.None;
            See(call, stream, isActive: needsAck || hasClaimed);
            foreach (StreamId id in ids)
            {
                long read = call.Rules.FollowsRedis8 ? progress.ReadInRedis8(id, group) : progress.ReadWith(id, group.Count);
                group = group with { Id = id, Count = read };
                if (needsAck)
                {
                    meter.Add(StreamCalls.ChangesPerDelivery * WorkMeter.TreeSteps);
                    stream.Put(Delivery(call, id, deliveries: 1));
                }
            }

            stream.Put(call.Bugs.DeliversAgain && ids.Count > 1 ? group with { Id = ids[^2] } : group);
        }

        // The consumer's own pending entries; of one that was deleted meanwhile, the ID alone.
        private void ServeAgain(scoped in CallContext call, StreamEdit stream, StreamId after)
        {
            See(call, stream, isActive: false);
            List<StreamId> ids = SelectOwned(stream.View, after);
            call.Result.Array(ids.Count);
            foreach (StreamId id in ids)
            {
                meter.Add(StreamCalls.ChangesPerDelivery * WorkMeter.TreeSteps);
                if (stream.View.TryGetEntry(id, out StreamItem entry) && stream.View.TryGetPending(Group, id, out StreamItem pending))
                {
                    call.Result.Entry(entry);
                    stream.Put(Delivery(call, id, call.CountDelivery(pending.Count)));
                }
                else
                {
                    call.Result.Array(2);
                    call.Result.Id(id);
                    call.Result.NullArray();
                }
            }
        }

        private readonly StreamItem Delivery(scoped in CallContext call, StreamId id, long deliveries) =>
            new() { Part = StreamPart.Pending, Group = Group, Id = id, Consumer = Consumer, TimeMs = call.NowMs, Count = deliveries };
    }
}
