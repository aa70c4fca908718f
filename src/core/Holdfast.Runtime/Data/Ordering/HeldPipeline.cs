using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Ordering;

/// <summary>The requests that a <see cref="PipelinedSession"/> holds, in order, and the packs that they make.</summary>
internal sealed class HeldPipeline(IPipelineTarget target)
{
    /// <summary>An idle connection keeps room for no more requests than this.</summary>
    private const int KeptRequests = 32;

    private readonly Queue<HeldRequest> _requests = new();
    private bool _packReadsUses;

    // It has the layout by which the pack in flight was split.
    private CallSplitter _splitter;
    private PooledBuffer? _joined;

    public int Count => _requests.Count;

    public long Bytes { get; private set; }

    public HeldRequest First => _requests.Peek();

    private PooledBuffer Joined => _joined ??= new PooledBuffer(leastBytes: 256, keptBytes: 0);

    private CallSplitter CurrentSplitter => new(target.Layout!, target.PartitionBy);

    public void Add(ReadOnlySpan<byte> encoded, in Request request, Route route, in KeySet keys, long deadlineMicros)
    {
        ArraySegment<byte> kept = encoded.Length >= SharedArrays.MinBytes
            ? SharedArrays.Keep(encoded)
            : new ArraySegment<byte>(target.Buffers.Keep(encoded), 0, encoded.Length);
        Packing packing = PackingOf(request, encoded.Length, route);
        _requests.Enqueue(new HeldRequest(kept, route, keys, packing, PackRules.HasChecks(request), deadlineMicros));
        Bytes += encoded.Length;
    }

    /// <summary>Moves the request that was added last to the front.</summary>
    public void MoveLastToFront()
    {
        for (int i = 1; i < Count; i++)
        {
            _requests.Enqueue(_requests.Dequeue());
        }
    }

    /// <summary>Finds the routes again after the layout has changed, except for those of a pack in flight.</summary>
    public void Reroute(RequestOrder order, int packed)
    {
        for (int i = 0, count = Count; i < count; i++)
        {
            HeldRequest held = _requests.Dequeue();
            Request request = held.Decode();
            var route = Route.Of(request, order, target);
            if (route.Lane == Lane.Moving && held.Route.Lane != Lane.Moving && order != RequestOrder.SharedKeys)
            {
                // A Redis command may have waited long for its client to read. That doesn't count against its wait for the move.
                held = held with { DeadlineMicros = target.Admit(request, heldBytes: 0) ?? held.DeadlineMicros };
            }

            _requests.Enqueue(i < packed ? held : held with { Route = route, Packing = PackingOf(request, held.Encoded.Count, route) });
        }
    }

    /// <summary>Moves the last requests to the front, but behind those of a pack in flight.</summary>
    public void MoveAhead(int count, int packed)
    {
        HeldRequest[] all = [.. _requests];
        _requests.Clear();
        foreach (HeldRequest held in all[..packed].Concat(all[^count..]).Concat(all[packed..^count]))
        {
            _requests.Enqueue(held);
        }
    }

    /// <summary>Drops the first requests.</summary>
    public void Remove(int count)
    {
        for (; count > 0; count--)
        {
            ArraySegment<byte> encoded = _requests.Dequeue().Encoded;
            Bytes -= encoded.Count;
            if (encoded.Count < SharedArrays.MinBytes)
            {
                target.Buffers.Return(encoded.Array!);
            }
        }

        if (_requests is { Count: 0, Capacity: > KeptRequests })
        {
            _requests.TrimExcess();
        }
    }

    /// <summary>How many requests, from the first, make a pack. Zero if they can't, or if they are all in one lane and need none.</summary>
    public int CountPackable(bool needsRevisions)
    {
        HeldRequest first = First;
        (int count, int bytes, int packable, int inLane) = (0, 0, 0, 1);
        Packing kind = first.IsNeutral ? Packing.Neutral : KindOf(first);
        PackedUses? uses = null;
        foreach (HeldRequest next in _requests)
        {
            if (kind == Packing.Neutral && !next.IsNeutral)
            {
                kind = next.Packing == Packing.NoTouch ? Packing.NoTouch : Packing.Plain;
            }

            uses ??= next.Packing == Packing.UseRead ? new PackedUses(_requests.Take(count)) : null;

            // Messages delay the partition's other replies, so they are packed only between other requests.
            Packing packing = !next.IsNeutral ? KindOf(next) : kind == Packing.Computed ? Packing.Plain : kind;
            bool fits = packing == kind || (kind == Packing.Plain && packing == Packing.Message);
            if (!fits || packing == Packing.Never || (next.HasChecks && count > 0) || (bytes += BytesInPack(next)) > PipelinePack.MaxBytes
                || uses?.TryAdd(next) == false)
            {
                break;
            }

            inLane += count == inLane && next.Route.Lane == first.Route.Lane && !next.IsSpread ? 1 : 0;
            count++;
            packable = packing == kind ? count : packable;
        }

        return packable > inLane ? packable : 0;

        // A pack with a computed request runs on a draft as a whole, so its other requests would get no revisions.
        Packing KindOf(in HeldRequest held) => held.Packing == Packing.Computed && !needsRevisions ? Packing.Plain : held.Packing;
    }

    /// <summary>Sends the first requests as a pack with the id of the first. They stay here until its reply.</summary>
    public void SubmitPack(int count, uint timeoutMs, bool needsRevisions)
    {
        var pack = new PipelinePack((int)Math.Min(Bytes, PipelinePack.MaxBytes));
        Queue<HeldRequest>.Enumerator requests = _requests.GetEnumerator();
        bool isNoTouch = false;
        var operations = new PooledBuffer(leastBytes: 256, keptBytes: 0);
        (_packReadsUses, _splitter) = (false, CurrentSplitter);
        for (; count > 0 && requests.MoveNext(); count--)
        {
            isNoTouch |= requests.Current.Packing == Packing.NoTouch;
            _packReadsUses |= requests.Current.Packing == Packing.UseRead;
            Request next = requests.Current.Decode();
            pack.Add(requests.Current.Route.Lane == Lane.Split ? _splitter.Split(next, needsRevisions, operations) : next);
            operations.Clear();
        }

        Request first = First.Decode();
        Request request = pack.ToRequest(first.Key, needsRevisions);
        (request.Id, request.TimeoutMs) = (first.Id, timeoutMs);
        request.Flags |= isNoTouch ? UseMeasures.NoTouch : RequestFlags.None;
        SubmitBatch(request);
    }

    /// <summary>Sends the first request, of <see cref="Lane.Split"/>, as a batch. It stays here until the reply.</summary>
    public void SubmitSplit(uint timeoutMs, bool needsRevisions)
    {
        var operations = new PooledBuffer(leastBytes: First.Encoded.Count, keptBytes: 0);
        _splitter = CurrentSplitter;
        SubmitBatch(_splitter.Split(First.Decode(), needsRevisions, operations) with { TimeoutMs = timeoutMs });
        operations.Clear();
    }

    /// <summary>Drops the request that <see cref="SubmitSplit"/> has sent, and encodes its reply, until <see cref="EndReplies"/>.</summary>
    public ReadOnlySpan<byte> TakeSplitReply(in Reply ofBatch)
    {
        _splitter.Join(First.Decode(), ofBatch, Joined);
        Remove(1);
        return Joined.HandOver();
    }

    /// <summary>The replies that were taken have been delivered.</summary>
    public void EndReplies() => _joined?.Clear();

    /// <summary>Whether a pack's results lack an idle time or frequency, because its keys kept changing and it took the log.</summary>
    public bool LacksUses(int count, ReadOnlySpan<byte> items)
    {
        if (!_packReadsUses)
        {
            return false;
        }

        ReadOnlySpan<byte> receivers = default;
        foreach (HeldRequest next in _requests.Take(count))
        {
            Reply own = TakeReply(next, ref items, ref receivers);
            if (next.Packing == Packing.UseRead && UseReads.LacksResult(own))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Drops the requests of a pack that may have been applied, and encodes the reply to each.</summary>
    public ReadOnlySpan<byte> TakeReplies(int count, in Reply ofPack)
    {
        var replies = new ArrayBufferWriter<byte>(ofPack.Payload.Length + (count * Reply.HeaderBytes));
        ReadOnlySpan<byte> items = ofPack.Payload;
        ReadOnlySpan<byte> receivers = ofPack.Fault == FaultCode.None ? items[^(CountMessages(count) * BatchItem.HeaderBytes)..] : default;
        for (; count > 0; count--)
        {
            Reply own = ofPack.Fault == FaultCode.None ? TakeReply(First, ref items, ref receivers) : ofPack;
            own.Id = First.Decode().Id;
            own.Write(replies);
            Remove(1);
        }

        return replies.WrittenSpan;
    }

    private Reply TakeReply(HeldRequest held, scoped ref ReadOnlySpan<byte> items, scoped ref ReadOnlySpan<byte> receivers) =>
        held.Route.Lane == Lane.Split
            ? _splitter.TakeReply(held.Decode(), ref items, Joined)
            : PackRules.TakeReply(held.Decode(), ref items, ref receivers);

    private int BytesInPack(in HeldRequest held) =>
        held.Route.Lane == Lane.Split ? CurrentSplitter.MaxBytesOf(held.Decode()) : held.Encoded.Count;

    private Packing PackingOf(in Request request, int bytes, Route route) =>
        bytes > PipelinePack.MaxBytes ? Packing.Never : PackRules.Classify(request, route, target);

    private void SubmitBatch(Request batch)
    {
        (batch.Partition, batch.Binding) = (First.Route.Partition, First.Route.Binding == Binding.None ? Binding.None : Binding.Home);
        var encoded = new PooledBuffer(batch.EncodedBytes, keptBytes: 0);
        batch.Write(encoded);
        target.Submit(encoded.HandOver());
        encoded.Clear();
    }

    private int CountMessages(int count) => _requests.Take(count).Count(static request => request.Packing == Packing.Message);
}

/// <summary>A request that waits for its place in the order.</summary>
internal readonly record struct HeldRequest(
    ArraySegment<byte> Encoded, Route Route, KeySet Keys, Packing Packing, bool HasChecks, long DeadlineMicros)
{
    public bool IsNeutral => Packing is Packing.Neutral or Packing.UseRead;

    /// <summary>Whether routing orders it with no other request.</summary>
    public bool IsSpread => Route.Lane == Lane.None || Route.Lane == Lane.Split;

    public Request Decode()
    {
        _ = Request.TryRead(Encoded.AsSpan(), out Request request, out _);
        return request;
    }
}
