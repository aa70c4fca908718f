using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp;

/// <summary>
/// Keeps a pipeline in order where the engine doesn't (docs/adr/0074). A <i>run</i> is consecutive requests in one
/// <see cref="RequestSender.Lane"/>, or a single batch over partitions. Consecutive runs are sent as one sequential batch, a <i>pack</i>,
/// which takes one round of commits. Where that isn't possible, a run is sent after the replies to the run before it.
/// </summary>
internal sealed class PipelinePacker
{
    /// <summary>After a refused pack, so many further runs are sent alone. The next pack would probably be refused too.</summary>
    private const int PauseAfterRefusal = 64;

    /// <summary>An idle connection keeps room for no more requests than this.</summary>
    private const int KeptRequests = 32;

    private readonly List<Held> _held = [];
    private readonly HashSet<ulong> _inFlight = [];

    // How many of the held requests, from the first, are in flight as a pack.
    private int _packed;
    private int _pause;

    /// <summary>Whether new requests must be added here to stay in order.</summary>
    public bool IsActive => _held.Count + _inFlight.Count > 0;

    /// <summary>Whether nothing is sent, because the client must first read the replies that it has.</summary>
    public bool IsPaused { get; set; }

    /// <summary>Adds the connection's next request, which stays in one partition.</summary>
    public void Add(in Request request, int lane) => _held.Add(Held.Of(request, routes: null) with { Lane = lane });

    /// <summary>Adds the connection's next request, which is a batch over partitions.</summary>
    public void AddSpread(in Request batch, IRouteMap routes) => _held.Add(Held.Of(batch, routes));

    /// <summary>Writes the requests that can be sent now.</summary>
    public void WriteNext(IBufferWriter<byte> output)
    {
        if (!IsActive && _held.Capacity > KeptRequests)
        {
            _held.TrimExcess();
            _inFlight.TrimExcess();
        }

        if (_inFlight.Count > 0 || _held.Count == 0 || IsPaused)
        {
            return;
        }

        // Once the last run of a lane is sent, the session orders later commands behind it.
        int count = CountRun();
        bool isLast = count == _held.Count && !_held[0].IsSpread;
        int packable = _pause > 0 || count == _held.Count ? 0 : CountPackable();
        if (packable > count)
        {
            WritePack(packable, output);
            return;
        }

        _pause -= _pause > 0 && !isLast ? 1 : 0;
        for (int i = 0; i < count; i++)
        {
            output.Write(_held[i].Encoded.AsSpan());
            if (!isLast)
            {
                _inFlight.Add(_held[i].Id);
            }
        }

        Remove(count);
    }

    /// <summary>
    /// Notes a reply. If it is a pack's, returns true and the replies to the requests in it. There are none if the pack was not applied:
    /// its requests are then sent again unpacked, so that each gets its own outcome.
    /// </summary>
    public bool TryUnpack(scoped in Reply reply, out ReadOnlySpan<byte> replies)
    {
        replies = default;
        if (!_inFlight.Remove(reply.Id) || _packed == 0)
        {
            return false;
        }

        if (reply.Fault != FaultCode.None && reply.Outcome == Outcome.NotApplied)
        {
            (_pause, _packed) = (_packed + PauseAfterRefusal, 0);
            return true;
        }

        var output = new ArrayBufferWriter<byte>(reply.Payload.Length + (_packed * Reply.HeaderBytes));
        ReadOnlySpan<byte> items = reply.Payload;
        for (int i = 0; i < _packed; i++)
        {
            Reply own = reply.Fault == FaultCode.None ? TakeReply(_held[i].Decode(), ref items) : reply;
            own.Id = _held[i].Id;
            own.Write(output);
        }

        Remove(_packed);
        _packed = 0;
        replies = output.WrittenSpan;
        return true;
    }

    private static Reply TakeReply(scoped in Request request, scoped ref ReadOnlySpan<byte> items)
    {
        if (request.Operation != Operation.Batch)
        {
            Reply reply = ItemReply.Of(TakeItem(ref items), request.Operation);

            // MGET takes a key of another type for absent.
            reply.Flags = reply.Fault == FaultCode.WrongType ? ReplyFlags.None : reply.Flags;
            return reply;
        }

        if (PackRules.IsKeyMove(request, out Operation move))
        {
            return ItemReply.Of(TakeItem(ref items), move);
        }

        ReadOnlySpan<byte> start = items;
        ReadOnlySpan<byte> rest = request.Value;
        for (; Request.TryRead(rest, out _, out int used) == OperationStatus.Done; rest = rest[used..])
        {
            TakeItem(ref items);
        }

        return new Reply { Number = -1, Payload = start[..^items.Length] };
    }

    private static BatchItem TakeItem(scoped ref ReadOnlySpan<byte> items)
    {
        Invariant.Require(BatchItem.TryRead(ref items, out BatchItem item), "a pack that was applied has an item for each operation");
        return item;
    }

    private void Remove(int count)
    {
        for (int i = 0; i < count; i++)
        {
            _held[i].Release();
        }

        _held.RemoveRange(0, count);
    }

    private int CountRun()
    {
        int count = 1;
        while (count < _held.Count && !_held[0].IsSpread && !_held[count].IsSpread && _held[count].Lane == _held[0].Lane)
        {
            count++;
        }

        return count;
    }

    private int CountPackable()
    {
        int count = 0;
        for (int bytes = 0; count < _held.Count && _held[count].IsPackable; count++)
        {
            bytes += _held[count].Encoded.Count;
            if (bytes > PipelinePack.MaxBytes)
            {
                break;
            }
        }

        // A pack with a plan holds its locks longer and is not merged, so it leaves out the requests around those that need the plan.
        int firstPlanned = _held.FindIndex(0, count, static held => held.NeedsPlan());
        return firstPlanned switch
        {
            < 0 => count,
            > 0 => firstPlanned,
            _ => _held.FindLastIndex(count - 1, static held => held.NeedsPlan()) + 1,
        };
    }

    private void WritePack(int count, IBufferWriter<byte> output)
    {
        var pack = new PipelinePack(_held.Take(count).Sum(static held => held.Encoded.Count));
        for (int i = 0; i < count; i++)
        {
            pack.Add(_held[i].Decode());
        }

        Request first = _held[Math.Max(0, _held.FindIndex(0, count, static held => held.IsSpread))].Decode();
        Request request = pack.ToRequest(first.Key);
        (request.Id, request.TimeoutMs) = (first.Id, first.TimeoutMs);
        request.Write(output);
        _inFlight.Add(request.Id);
        _packed = count;
    }

    private readonly record struct Held(ArraySegment<byte> Encoded, ulong Id, bool IsPackable)
    {
        public int Lane { get; init; }

        /// <summary>The routes, if it is a batch over partitions.</summary>
        public IRouteMap? Routes { get; init; }

        public bool IsSpread => Routes is not null;

        public static Held Of(in Request request, IRouteMap? routes)
        {
            // Only batches are pooled. A pipeline holds more small requests than the pool keeps arrays.
            int size = request.EncodedBytes;
            var encoded = new ArraySegment<byte>(routes is null ? new byte[size] : BufferPool.Rent(size), 0, size);
            request.Write(new FixedBuffer(encoded));
            return new Held(encoded, request.Id, PackRules.CanPack(request)) { Routes = routes };
        }

        public void Release()
        {
            if (IsSpread)
            {
                BufferPool.Return(Encoded.Array!);
            }
        }

        public bool NeedsPlan() => Routes is not null && PackRules.NeedsPlan(Decode(), Routes);

        public Request Decode()
        {
            _ = Request.TryRead(Encoded.AsSpan(), out Request request, out _);
            return request;
        }
    }
}
