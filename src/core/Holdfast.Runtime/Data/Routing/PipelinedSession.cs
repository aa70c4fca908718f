using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>
/// A session for a client that pipelines requests of the native protocol. Routing keeps the order within a partition. This adds the
/// order of batches that span partitions, relative to requests that share a key with them, and of messages after earlier writes.
/// Requests without a common key still run concurrently, because clients multiplex unrelated calls over one connection.
/// </summary>
internal sealed class PipelinedSession : IRequestSession, IReplySink, IBudgetedSink
{
    private readonly EngineOptions _options;
    private readonly RoutingTable _table;
    private readonly Func<long> _nowMicros;
    private readonly IReplySink _sink;
    private readonly EngineSession _session;
    private readonly Dictionary<ulong, Footprint> _inFlight = [];
    private readonly Dictionary<ulong, Footprint> _spread = [];
    private readonly Queue<(PendingRequest Request, Footprint Keys)> _waiting = new();
    private long _waitingBytes;

    public PipelinedSession(EngineOptions options, RoutingTable table, IRequestRouter router, Func<long> nowMicros, IReplySink sink)
    {
        (_options, _table, _nowMicros, _sink) = (options, table, nowMicros, sink);
        _session = new EngineSession(router, this, isForwarder: false) { IsOrdered = true };
    }

    /// <inheritdoc/>
    public bool HasRoom => _sink.HasRoom;

    /// <inheritdoc/>
    public Reservation? ReplyMemory => (_sink as IBudgetedSink)?.ReplyMemory;

    /// <inheritdoc/>
    public void Submit(ReadOnlySpan<byte> requests)
    {
        int submitted = 0;
        int end = 0;
        while (Request.TryRead(requests[end..], out Request request, out int consumed) == OperationStatus.Done)
        {
            if (FootprintOf(request) is { } keys && (_waiting.Count > 0 || !TryStart(request.Id, keys)))
            {
                _session.Submit(requests[submitted..end]);
                Enqueue(requests.Slice(end, consumed), request, keys);
                submitted = end + consumed;
            }

            end += consumed;
        }

        _session.Submit(requests[submitted..end]);
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        for (ReadOnlySpan<byte> rest = replies; Reply.TryRead(rest, out Reply reply, out int used) == OperationStatus.Done; rest = rest[used..])
        {
            if (!_inFlight.Remove(reply.Id))
            {
                _spread.Remove(reply.Id);
            }
        }

        StartWaiting();
        _sink.OnReplies(replies);
    }

    /// <inheritdoc/>
    public bool TryRun(ulong id, IKeyProgram program, IReadOnlyList<byte[]> keys, uint timeoutMs) =>
        _session.TryRun(id, program, keys, timeoutMs);

    /// <inheritdoc/>
    public void Dispose()
    {
        _session.Dispose();
        while (_waiting.TryDequeue(out (PendingRequest Request, Footprint) waiting))
        {
            waiting.Request.Release();
        }
    }

    private static bool Overlaps(in Footprint keys, Dictionary<ulong, Footprint> requests)
    {
        foreach (Footprint other in requests.Values)
        {
            if (keys.Overlaps(other))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Null for a request that has no place in the order, or that the router is going to refuse.</summary>
    private Footprint? FootprintOf(in Request request)
    {
        OperationRow row = request.Operation.Row();
        if (request.Operation == Operation.Publish)
        {
            return new Footprint(0, null, Reach.Message);
        }

        if (row.IsAdmin || row.IsOfChannels || !ClientKey.IsOrdered(request))
        {
            return null;
        }

        if (row.HasKey && request.Operation is not (Operation.Batch or Operation.Call or Operation.Query))
        {
            return new Footprint(Crc32C.Compute(request.Key), null, Reach.Keys);
        }

        // The request may wait for room for its reply, and the node may have joined its cluster by then.
        if (_table.Ranges is not { } ranges)
        {
            return new Footprint(0, null, Reach.AllKeys) { IsSpread = true };
        }

        if (RequestCheck.Refuse(request, ranges, _table.PartitionBy, _table.MaxValueBytes, out bool isSpread) is not null)
        {
            return null;
        }

        var collector = new KeyCollector([]);
        RequestNames.Visit(request, ref collector);
        return new Footprint(0, collector.Hashes, collector.HasRange ? Reach.AllKeys : Reach.Keys) { IsSpread = isSpread };
    }

    private bool TryStart(ulong id, in Footprint keys)
    {
        if (_options.Bugs.PipelinesOvertakeTransactions)
        {
            return true;
        }

        if (keys.Reach == Reach.Message)
        {
            return _inFlight.Count + _spread.Count == 0;
        }

        if ((_spread.Count > 0 && Overlaps(keys, _spread)) || (keys.IsSpread && Overlaps(keys, _inFlight)))
        {
            return false;
        }

        (keys.IsSpread ? _spread : _inFlight)[id] = keys;
        return true;
    }

    private void Enqueue(ReadOnlySpan<byte> encoded, in Request request, in Footprint keys)
    {
        if (_waitingBytes >= _options.MaxHeldBytes)
        {
            _session.Refuse(
                _options.Self, request.Id, FaultCode.Overloaded, Outcome.NotApplied,
                    "too much request data is queued on this connection; wait for replies, then retry", 100);
            return;
        }

        long deadlineMicros = _nowMicros() + ((request.TimeoutMs == 0 ? Limits.DefaultTimeoutMs : request.TimeoutMs) * 1000L);
        _waiting.Enqueue((PendingRequest.Keep(_session, encoded, request, deadlineMicros), keys));
        _waitingBytes += encoded.Length;
    }

    private void StartWaiting()
    {
        while (_waiting.TryPeek(out (PendingRequest Request, Footprint Keys) next))
        {
            PendingRequest request = next.Request;
            long leftMs = (_table.Deadlines.Extend(request.DeadlineMicros, _table.Deadlines.Leaderless) - _nowMicros()) / 1000;
            if (leftMs <= 0)
            {
                _session.RefuseLate(_options.Self, request.Id, request.Operation, mayBeApplied: false);
            }
            else if (TryStart(request.Id, next.Keys))
            {
                Request.SetTimeout(request.Bytes, (uint)leftMs);
                _session.Submit(request.Bytes);
            }
            else
            {
                return;
            }

            _waiting.Dequeue();
            _waitingBytes -= request.Bytes.Length;
            request.Release();
        }
    }

    private enum Reach : byte
    {
        Keys,
        AllKeys,
        Message,
    }

    /// <summary>The hashes of a request's keys: <paramref name="Hashes"/>, or just <paramref name="Hash"/> where that is null.</summary>
    private readonly record struct Footprint(uint Hash, HashSet<uint>? Hashes, Reach Reach)
    {
        public bool IsSpread { get; init; }

        public bool Overlaps(in Footprint other) => Reach == Reach.AllKeys || other.Reach == Reach.AllKeys || (Hashes, other.Hashes) switch
        {
            (null, null) => Hash == other.Hash,
            (null, { } theirs) => theirs.Contains(Hash),
            ({ } ours, null) => ours.Contains(other.Hash),
            ({ } ours, { } theirs) => ours.Count < theirs.Count ? theirs.Overlaps(ours) : ours.Overlaps(theirs),
        };
    }

    private struct KeyCollector(HashSet<uint> hashes) : Keyspace.INameVisitor
    {
        public readonly HashSet<uint> Hashes => hashes;

        public bool HasRange { get; private set; }

        public readonly void Visit(ReadOnlySpan<byte> name, bool isWritten) => hashes.Add(Crc32C.Compute(name));

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) => HasRange = true;
    }
}
