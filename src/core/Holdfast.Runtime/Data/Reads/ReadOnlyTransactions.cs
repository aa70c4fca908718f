using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Reads;

/// <summary>
/// Serves read-only batches over several partitions without the log or locks (docs/adr/0057). Each leader reads its part linearizably,
/// and reports whether those keys have changed since a revision that was committed before any part was sent. If none has, all results
/// show the moment at which the parts were sent. If only one part has changed, the next pass keeps its results and reads the others.
/// If those are still unchanged, all results show the moment at which the kept part was read.
/// </summary>
internal sealed class ReadOnlyTransactions : IReplySink
{
    /// <summary>After so many passes that found changes, the batch takes locks like one that writes.</summary>
    private const int MaxPasses = 3;

    /// <summary>A longer reply gets an array of its own.</summary>
    private const int MaxPooledReplyBytes = 8 << 20;

    private const int MaxSpare = 128;

    /// <summary>How long a revision from a leader is used. It must not outlive a forced recovery, which can set revisions back.</summary>
    private const long KnownRevisionMicros = 1_000_000;

    private readonly Dictionary<PartitionId, (Revision Revision, long UntilMicros)> _knownRevisions = [];
    private readonly Dictionary<ulong, (SpreadRead Read, int Part)> _inFlight = [];
    private readonly Stack<SpreadRead> _spare = new();

    // The reads whose results didn't fit beside those of others. They run again one at a time.
    private readonly Queue<SpreadRead> _waiting = new();
    private readonly PooledBuffer _operations = new(leastBytes: 4096, keptBytes: 64 << 10);
    private readonly ArrayBufferWriter<byte> _requests = new();
    private readonly PooledBuffer _payload = new(leastBytes: 4096, keptBytes: 64 << 10);
    private readonly EngineOptions _options;
    private readonly RoutingTable _table;
    private readonly RequestCounts _counts;
    private readonly Func<long> _nowMicros;
    private readonly Action<PendingRequest> _routeToLog;
    private ulong _lastNumber;

    // The results of the reads that are not complete yet.
    private long _heldBytes;

    // The read whose results are kept even if they don't fit.
    private SpreadRead? _overdrawn;

    public ReadOnlyTransactions(
        EngineOptions options, RoutingTable table, IRequestRouter router, Func<long> nowMicros, Action<PendingRequest> routeToLog)
    {
        (_options, _table, _counts, _nowMicros, _routeToLog) = (options, table, router.Counts, nowMicros, routeToLog);
        Session = new EngineSession(router, this, isForwarder: false) { IsCounted = false, IsOfTransactions = true };
    }

    private EngineSession Session { get; }

    /// <summary>How many have no reply yet.</summary>
    public int Count { get; private set; }

    /// <summary>Whether <see cref="BeginTurn"/> has something to do.</summary>
    public bool HasWork => _overdrawn is null && _waiting.Count > 0;

    /// <summary>The request that reads one partition's operations of a batch.</summary>
    public static Request RequestFor(PartitionId partition, ReadOnlySpan<byte> operations, scoped in Request batch) => new()
    {
        Operation = Operation.ReadBatch,
        Partition = partition,
        Value = operations,
        Flags = batch.Flags & (RequestFlags.Sequential | UseMeasures.NoTouch),
        Argument = PipelinePack.IsPack(batch) ? batch.Argument : 0,
    };

    /// <summary>Starts a valid batch whose strategy is <see cref="RequestStrategy.Read"/>.</summary>
    public void Begin(in PendingRequest request, SlotLayout layout)
    {
        SpreadRead read = _spare.TryPop(out SpreadRead? spare) ? spare : new SpreadRead(Session.Buffers);
        read.Request = request;
        read.Split(request.Decode(), layout, _table.PartitionBy);
        foreach (ref SpreadRead.Part part in read.Parts)
        {
            // Any committed revision will do. Without one, the first pass only finds it out.
            part.Since = _table.LocalReplica(part.Partition) is { IsSound: true } own ? own.Machine.State.Revision
                : _knownRevisions.TryGetValue(part.Partition, out var known) && _nowMicros() < known.UntilMicros ? known.Revision
                : null;
        }

        Count++;
        SendPass(read);
    }

    /// <summary>Starts a read that has waited for memory.</summary>
    public void BeginTurn()
    {
        if (_overdrawn is null && _waiting.TryDequeue(out _overdrawn))
        {
            SendPass(_overdrawn);
        }
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        for (; Reply.TryRead(replies, out Reply reply, out int consumed) == OperationStatus.Done; replies = replies[consumed..])
        {
            if (_inFlight.Remove(reply.Id, out (SpreadRead Read, int Part) sent) && !sent.Read.IsOver)
            {
                Take(sent.Read, sent.Part, reply);
            }
        }
    }

    private void SendPass(SpreadRead read)
    {
        PendingRequest pending = read.Request;
        pending.Decode(out Request batch);
        long nowMicros = _nowMicros();
        read.BeginPass();
        for (int i = 0; i < read.Parts.Length; i++)
        {
            ref readonly SpreadRead.Part part = ref read.Parts[i];
            if (i != read.Kept && part.HasOperations)
            {
                read.WriteOperations(part, batch.Value, _operations);
                Request request = RequestFor(part.Partition, _operations.Written, batch);
                request.Id = ++_lastNumber;
                long deadlineMicros = _table.Deadlines.Extend(pending.DeadlineMicros, part.Partition);
                request.TimeoutMs = (uint)Math.Max(1, (deadlineMicros - nowMicros) / 1_000);
                request.Flags |= part.Since is null ? RequestFlags.None : RequestFlags.IfRevision;
                request.Revision = part.Since.GetValueOrDefault();
                request.Write(_requests);
                _operations.Clear();
                read.Outstanding++;
                _inFlight.Add(request.Id, (read, i));
            }
        }

        Session.Submit(_requests.WrittenSpan);
        _requests.ResetWrittenCount();
    }

    private void Take(SpreadRead read, int index, in Reply reply)
    {
        ref SpreadRead.Part part = ref read.Parts[index];
        if (reply.Fault != FaultCode.None)
        {
            // A failed check is a linearizable read of its own. For other faults the log's way knows how to wait and retry.
            if (reply.Fault.Row().IsResult)
            {
                Answer(read, reply with { Number = read.IndexInBatch(part, reply.Number) });
            }
            else
            {
                GiveUp(read);
            }

            return;
        }

        if (read.WouldExceed(_options.ResultLimit, part, reply.Payload.Length))
        {
            Answer(read, TransactionReplies.OverBudget(_options.ResultLimit));
            return;
        }

        long othersBytes = _heldBytes - read.ItemBytes;
        if (read.LacksMemory || !HasMemoryFor(read, reply.Payload.Length))
        {
            read.DropItems();
            _heldBytes = othersBytes;
            if (--read.Outstanding == 0)
            {
                _waiting.Enqueue(read);
            }

            return;
        }

        read.KeepItems(ref part, reply.Payload);
        _heldBytes = othersBytes + read.ItemBytes;
        if (part.Since is null || (reply.Flags & ReplyFlags.More) != ReplyFlags.None)
        {
            read.Changed.Add(index);
        }

        part.Since = reply.Revision;
        if (_table.LocalReplica(part.Partition) is null)
        {
            _knownRevisions[part.Partition] = (reply.Revision, _nowMicros() + KnownRevisionMicros);
        }

        if (--read.Outstanding > 0)
        {
            return;
        }

        if (read.Changed.Count == 0 || _options.Bugs.SkipsReadValidation)
        {
            AnswerItems(read);
        }
        else if (read.Passes < MaxPasses)
        {
            SendPass(read);
        }
        else
        {
            GiveUp(read);
        }
    }

    private bool HasMemoryFor(SpreadRead read, int partBytes) => PartResults.IsSmall(_options, partBytes)
        || PartResults.Fit(_options, _heldBytes + partBytes) || (_overdrawn ??= _waiting.Count == 0 ? read : null) == read;

    private void AnswerItems(SpreadRead read)
    {
        if (read.ItemBytes > _options.MaxReplyBytes)
        {
            Answer(read, TransactionReplies.ReplyTooLong);
        }
        else if (read.ItemBytes <= MaxPooledReplyBytes)
        {
            read.JoinItems(_payload);
            Answer(read, new Reply { Number = -1, Payload = _payload.Written });
            _payload.Clear();
        }
        else
        {
            Answer(read, new Reply { Number = -1, Payload = read.JoinLarge().Span });
        }
    }

    private void Answer(SpreadRead read, Reply reply)
    {
        (reply.ServedBy, reply.Partition) = (_options.Self, read.Parts[0].Partition);
        PendingRequest request = End(read);

        // One that goes to the log is counted there, and scripts are counted by their runner.
        _counts.AddSpanning(request.Session.IsOfCluster ? 0 : 1);
        reply.Id = request.Id;
        request.Session.Reply(reply);
        request.Release();
    }

    private void GiveUp(SpreadRead read)
    {
        long deadlineMicros = _table.Deadlines.Extend(read.Request.DeadlineMicros, read.Partitions);
        PendingRequest request = End(read);
        if (deadlineMicros - _nowMicros() >= 1_000)
        {
            _routeToLog(request);
            return;
        }

        request.Session.RefuseLate(_options.Self, request.Id, Operation.Batch, mayBeApplied: false);
        request.Release();
    }

    private PendingRequest End(SpreadRead read)
    {
        Count--;
        _heldBytes -= read.ItemBytes;
        _overdrawn = read == _overdrawn ? null : _overdrawn;
        PendingRequest request = read.End();
        if (read.IsReusable && _spare.Count < MaxSpare)
        {
            _spare.Push(read);
        }

        return request;
    }
}
