using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>The functions that hand pending entries to another consumer.</summary>
internal static class ClaimFunctions
{
    // Of XAUTOCLAIM, as in Redis.
    private const int DefaultCount = 100;
    private const int AttemptsOfEach = 10;
    private const long MostCount = long.MaxValue / 16;

    public static FunctionImplementation[] All { get; } =
    [
        new(Function.XClaim, Claim) { Effort = WriteEffort.PerArgument },
        new(Function.XAutoClaim, AutoClaim) { Effort = new WriteEffort(EstimateAutoClaim) },
    ];

    private enum Verdict
    {
        Left,
        Claimed,
        Deleted,
        ResultIsFull,
    }

    private static ApplyStatus Claim(ref CallContext call)
    {
        CallKey key = call.NextKey();
        int? byteLimit = ReadByteLimit(ref call);
        var claim = new Claimant(call.Next(), call.Next(), call.NowMs, call.Rules.FollowsRedis8, call.Meter);
        claim.Budget = new EntryBudget(call, byteLimit);
        ApplyStatus status = Open(call, key, claim, out StreamEdit stream);
        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        if (!DecimalInteger.TryParse(call.Next(), out claim.LeastIdleMs))
        {
            return call.Refuse("Invalid min-idle-time argument for XCLAIM"u8);
        }

        List<StreamId> ids = [];
        for (CallContext ahead = call; ahead.ArgumentsLeft > 0 && StreamCalls.TryParseId(ahead.Next(), out StreamId id); call = ahead)
        {
            call.Meter.Add(StreamView.ItemSteps);
            ids.Add(id);
        }

        StreamId lastId = StreamId.Zero;
        while (status == ApplyStatus.Applied && call.ArgumentsLeft > 0)
        {
            status = ReadOption(ref call, ref claim, ref lastId);
        }

        if (status != ApplyStatus.Applied)
        {
            return status;
        }

        if (claim.Budget.NeedsDryRun(call.MemoryOf(key)) && claim.DryRun(stream.View, ids, ids.Count).IsOverResultLimit)
        {
            return call.RefuseLength();
        }

        if (stream.View.TryGetGroup(claim.Group, out StreamItem group) && lastId > group.Id)
        {
            stream.Put(group with { Group = claim.Group, Id = lastId });
        }

        foreach (StreamId id in ids)
        {
            claim.Try(stream, id);
        }

        claim.NoteAttempt(stream);
        claim.Write(call.Result, stream.View);
        return status;
    }

    private static int? ReadByteLimit(ref CallContext call)
    {
        CallContext rest = call;
        int? limit = call.Rules.HasWholeStreamReads ? ClaimLimit.Read(rest.Next()) : null;
        call = limit is null ? call : rest;
        return limit;
    }

    private static ApplyStatus ReadOption(ref CallContext call, scoped ref Claimant claim, ref StreamId lastId)
    {
        ReadOnlySpan<byte> word = call.Next();
        bool isIdle = word.Is("idle"u8);
        if (word.Is("force"u8) || word.Is("justid"u8))
        {
            claim.Forces |= word.Is("force"u8);
            claim.ShowsIdsAlone |= word.Is("justid"u8);
            return ApplyStatus.Applied;
        }

        if (call.ArgumentsLeft > 0 && (isIdle || word.Is("time"u8)))
        {
            bool isNumber = DecimalInteger.TryParse(call.Next(), out long given);
            ulong timeMs = isIdle ? call.NowMs - (ulong)given : (ulong)given;
            claim.DeliveredMs = Math.Min(timeMs, call.NowMs);
            return isNumber ? ApplyStatus.Applied : call.Refuse(isIdle ? "Invalid IDLE option argument for XCLAIM"u8 : "Invalid TIME option argument for XCLAIM"u8);
        }

        if (call.ArgumentsLeft > 0 && word.Is("retrycount"u8))
        {
            return DecimalInteger.TryParse(call.Next(), out claim.Deliveries) ? ApplyStatus.Applied : call.Refuse("Invalid RETRYCOUNT option argument for XCLAIM"u8);
        }

        if (call.ArgumentsLeft > 0 && word.Is("lastid"u8))
        {
            return StreamCalls.TryParseId(call.Next(), out lastId) ? ApplyStatus.Applied : call.RefuseId();
        }

        return call.Refuse([.. "Unrecognized XCLAIM option '"u8, .. StreamCalls.Shorten(word), .. "'"u8]);
    }

    private static ApplyStatus AutoClaim(ref CallContext call)
    {
        CallKey key = call.NextKey();
        int? byteLimit = ReadByteLimit(ref call);
        var claim = new Claimant(call.Next(), call.Next(), call.NowMs, call.Rules.FollowsRedis8, call.Meter);
        ApplyStatus status = ReadAutoClaim(ref call, ref claim, out StreamId start, out long count);
        if (status != ApplyStatus.Applied || (status = Open(call, key, claim, out StreamEdit stream)) != ApplyStatus.Applied)
        {
            return status;
        }

        // The IDs of deleted entries and of JUSTID get up to half of the byte limit.
        int maxIds = byteLimit / 2 / EntryBudget.BytesPerEntry ?? int.MaxValue;
        int attempts = (int)Math.Min(count * AttemptsOfEach, Math.Min(maxIds, EntryBudget.MaxExamined(call)));
        claim.Budget = new EntryBudget(call, byteLimit - (Math.Min(count, attempts + 1) * EntryBudget.BytesPerEntry));

        // With one more, where the next call goes on.
        List<StreamId> ids = stream.View.IdsOf(stream.View.PendingOf(claim.Group, start, StreamId.Max).Take(attempts + 1), call.Meter);
        if (claim.Budget.NeedsDryRun(call.MemoryOf(key)) && claim.DryRun(stream.View, ids, count).IsOverResultLimit)
        {
            return call.RefuseLength();
        }

        List<StreamId> deleted = [];
        int next = 0;
        while (next < Math.Min(attempts, ids.Count) && count > 0 && claim.Try(stream, ids[next]) is var verdict and not Verdict.ResultIsFull)
        {
            if (verdict == Verdict.Deleted)
            {
                deleted.Add(ids[next]);
            }

            count -= verdict == Verdict.Left ? 0 : 1;
            next++;
        }

        claim.NoteAttempt(stream);
        call.Result.Array(3);
        call.Result.Id(next < ids.Count ? ids[next] : StreamId.Zero);
        claim.Write(call.Result, stream.View);
        call.Result.Array(deleted.Count);
        foreach (StreamId id in deleted)
        {
            call.Result.Id(id);
        }

        return status;
    }

    private static long EstimateAutoClaim(CallContext call)
    {
        CallKey key = call.NextKey();
        long count = DefaultCount;
        while (call.ArgumentsLeft > 1)
        {
            if (call.Next().Is("count"u8) && DecimalInteger.TryParse(call.Next(), out long given))
            {
                count = Math.Min(given, MostCount);
            }
        }

        return count > DefaultCount && call.TryOpenStream(key, out StreamEdit stream)
            ? Math.Min(count * AttemptsOfEach, stream.View.AllOf(StreamPart.Pending).Count) * StreamCalls.ChangesPerDelivery
            : 0;
    }

    private static ApplyStatus ReadAutoClaim(ref CallContext call, scoped ref Claimant claim, out StreamId start, out long count)
    {
        (start, count) = (default, DefaultCount);
        ApplyStatus status = DecimalInteger.TryParse(call.Next(), out claim.LeastIdleMs)
            ? call.ReadBound(call.Next(), isEnd: false, out start)
            : call.Refuse("Invalid min-idle-time argument for XAUTOCLAIM"u8);
        while (status == ApplyStatus.Applied && call.ArgumentsLeft > 0)
        {
            ReadOnlySpan<byte> word = call.Next();
            if (word.Is("count"u8) && call.ArgumentsLeft > 0)
            {
                status = DecimalInteger.TryParse(call.Next(), out count) && count is > 0 and <= MostCount ? status : call.Refuse("COUNT must be > 0"u8);
            }
            else
            {
                claim.ShowsIdsAlone = true;
                status = word.Is("justid"u8) ? status : call.RefuseSyntax();
            }
        }

        return status;
    }

    private static ApplyStatus Open(in CallContext call, in CallKey key, in Claimant claim, out StreamEdit stream)
    {
        ApplyStatus status = PendingFunctions.OpenGroup(call, key, claim.Group, out stream);
        return status == ApplyStatus.Applied && claim.Consumer.Length > StreamItem.MaxNameBytes ? call.RefuseLongName() : status;
    }

    private ref struct Claimant(ReadOnlySpan<byte> group, ReadOnlySpan<byte> consumer, ulong nowMs, bool followsRedis8, WorkMeter meter)
    {
        public long LeastIdleMs;

        public EntryBudget Budget;

        /// <summary>What the count of deliveries becomes; negative: it goes on.</summary>
        public long Deliveries = -1;

        private readonly List<StreamId> _claimed = [];
        private readonly ulong _nowMs = nowMs;

        public ReadOnlySpan<byte> Group { get; } = group;

        public ReadOnlySpan<byte> Consumer { get; } = consumer;

        public ulong DeliveredMs { get; set; } = nowMs;

        /// <summary>Whether it takes entries that are pending for nobody, too.</summary>
        public bool Forces { get; set; }

        public bool ShowsIdsAlone { get; set; }

        public Verdict Try(StreamEdit stream, StreamId id)
        {
            meter.Add(StreamCalls.ChangesPerDelivery * WorkMeter.TreeSteps);
            var claimed = new StreamItem { Part = StreamPart.Pending, Group = Group, Id = id, Consumer = Consumer, TimeMs = DeliveredMs };
            if (!stream.View.TryGetEntry(id, out StreamItem entry))
            {
                return stream.Take(claimed) ? Verdict.Deleted : Verdict.Left;
            }

            bool isPending = stream.View.TryGet(claimed, out StreamItem pending);
            if (!IsClaimable(isPending, pending))
            {
                return Verdict.Left;
            }

            if (!ShowsIdsAlone && !Budget.TryAdd(entry))
            {
                return Verdict.ResultIsFull;
            }

            long before = isPending ? pending.Count : 1;
            long deliveries = Deliveries >= 0 ? Deliveries : before + (ShowsIdsAlone || (followsRedis8 && before == long.MaxValue) ? 0 : 1);
            if (_claimed.Count == 0)
            {
                stream.See(Group, Consumer, _nowMs);
            }

            stream.Put(claimed with { Count = deliveries });
            _claimed.Add(id);
            return Verdict.Claimed;
        }

        /// <summary>The budget as it would be after claiming up to so many of these entries.</summary>
        public readonly EntryBudget DryRun(StreamView stream, List<StreamId> candidates, long count)
        {
            (EntryBudget budget, long ids) = (Budget, 0);
            for (int i = 0; i < candidates.Count && count > 0; i++)
            {
                meter.Add(2 * WorkMeter.TreeSteps);
                bool isPending = stream.TryGetPending(Group, candidates[i], out StreamItem pending);
                bool exists = stream.TryGetEntry(candidates[i], out StreamItem entry);
                if (!(exists ? IsClaimable(isPending, pending) : isPending))
                {
                    continue;
                }

                bool showsEntry = exists && !ShowsIdsAlone;
                ids += showsEntry ? 0 : 1;
                count -= !showsEntry || budget.TryAdd(entry) ? 1 : 0;
            }

            budget.AddIds(ids);
            return budget;
        }

        public readonly void NoteAttempt(StreamEdit stream)
        {
            if (followsRedis8)
            {
                stream.SeeAttempt(Group, Consumer, _nowMs);
            }
        }

        /// <summary>Writes the array of what it has claimed.</summary>
        public readonly void Write(ResultWriter result, StreamView stream)
        {
            result.Array(_claimed.Count);
            foreach (StreamId id in _claimed)
            {
                meter.Add(WorkMeter.TreeSteps);
                if (!ShowsIdsAlone && stream.TryGetEntry(id, out StreamItem entry))
                {
                    result.Entry(entry);
                }
                else
                {
                    result.Id(id);
                }
            }
        }

        private readonly bool IsClaimable(bool isPending, scoped in StreamItem pending) => isPending
            ? (followsRedis8 && pending.IsReleased) || (long)(_nowMs - Math.Min(pending.TimeMs, _nowMs)) >= LeastIdleMs
            : Forces;
    }
}
