using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Routing;

namespace Holdfast.Runtime.Data.Transactions;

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

    /// <summary>A longer reply is put together over several turns.</summary>
    private const int JoinedBytesPerTurn = 8 << 20;

    private readonly Dictionary<ulong, (Reading Reading, int Part)> _inFlight = [];
    private readonly ArrayBufferWriter<byte> _requests = new();
    private readonly PooledBuffer _payload = new(leastBytes: 4096, keptBytes: 64 << 10);
    private readonly EngineOptions _options;
    private readonly RoutingTable _table;
    private readonly RequestCounts _counts;
    private readonly Func<long> _nowMicros;
    private readonly Action<PendingRequest> _routeToLog;
    private ulong _lastNumber;

    // Only one at a time, because the budget counts a reply only once it is complete.
    private (Reading Reading, ItemJoin Join)? _joining;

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
    public bool HasWork => _joining is not null;

    /// <summary>The request that reads one partition's operations of a batch with these flags.</summary>
    public static Request RequestFor(PartitionId partition, ReadOnlySpan<byte> operations, RequestFlags flags) =>
        new() { Operation = Operation.ReadBatch, Partition = partition, Value = operations, Flags = flags & RequestFlags.Sequential };

    /// <summary>Starts one. The batch was validated.</summary>
    public void Begin(in PendingRequest request, SpreadBatch batch, PartitionId home)
    {
        var reading = new Reading(request, batch, home);
        for (int i = 0; i < batch.Parts.Count; i++)
        {
            // What a replica has applied is committed. Without one, the first pass only finds out the revision.
            reading.Since[i] = _table.LocalReplica(batch.Parts[i].Partition) is { IsSound: true } own ? own.Machine.State.Revision : null;
        }

        Count++;
        SendPass(reading);
    }

    /// <summary>Copies a slice of a large reply, and sends it if it is complete.</summary>
    public void BeginTurn()
    {
        if (_joining is var (reading, join) && join.Step(JoinedBytesPerTurn))
        {
            _joining = null;
            Answer(reading, new Reply { Number = -1, Payload = join.Finish().Span });
        }
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        for (; Reply.TryRead(replies, out Reply reply, out int consumed) == OperationStatus.Done; replies = replies[consumed..])
        {
            if (_inFlight.Remove(reply.Id, out (Reading Reading, int Part) sent) && !sent.Reading.IsOver)
            {
                Take(sent.Reading, sent.Part, reply);
            }
        }
    }

    private void SendPass(Reading reading)
    {
        RequestFlags flags = reading.Batch.IsSequential ? RequestFlags.Sequential : RequestFlags.None;
        reading.BeginPass();
        for (int i = 0; i < reading.Since.Length; i++)
        {
            if (i != reading.Kept && reading.Batch.Parts[i] is { Indexes.Count: > 0 } part)
            {
                Request read = RequestFor(part.Partition, part.Operations.Join(), flags);
                read.Id = ++_lastNumber;
                long deadlineMicros = _table.Deadlines.Extend(reading.Request.DeadlineMicros, part.Partition);
                read.TimeoutMs = (uint)Math.Max(1, (deadlineMicros - _nowMicros()) / 1_000);
                read.Flags |= reading.Since[i] is null ? RequestFlags.None : RequestFlags.IfRevision;
                read.Revision = reading.Since[i].GetValueOrDefault();
                read.Write(_requests);
                reading.Outstanding++;
                _inFlight.Add(read.Id, (reading, i));
            }
        }

        Session.Submit(_requests.WrittenSpan);
        _requests.ResetWrittenCount();
    }

    private void Take(Reading reading, int index, Reply reply)
    {
        SpreadBatch.Part part = reading.Batch.Parts[index];
        if (reply.Fault != FaultCode.None)
        {
            // A failed check is a linearizable read of its own. For other faults the log's way knows how to wait and retry.
            reply.Number = part.IndexInBatch(reply.Number);
            if (reply.Fault.Row().IsResult)
            {
                Answer(reading, reply);
            }
            else
            {
                GiveUp(reading);
            }

            return;
        }

        if (reading.Batch.WouldExceed(_options.ResultLimit, part, reply.Payload.Length))
        {
            Answer(reading, TransactionReplies.OverBudget(_options.ResultLimit));
            return;
        }

        part.KeepItems(reply.Payload, Session.Buffers);
        if (reading.Since[index] is null || (reply.Flags & ReplyFlags.More) != ReplyFlags.None)
        {
            reading.Changed.Add(index);
        }

        reading.Since[index] = reply.Revision;
        if (--reading.Outstanding > 0)
        {
            return;
        }

        if (reading.Changed.Count == 0 || _options.Bugs.SkipsReadValidation)
        {
            AnswerItems(reading, reading.Batch.BeginMerge(id: default));
        }
        else if (reading.Passes < MaxPasses)
        {
            SendPass(reading);
        }
        else
        {
            GiveUp(reading);
        }
    }

    private void AnswerItems(Reading reading, ItemJoin items)
    {
        // A proxy replies only to its own clients, which no older node has to understand.
        if (items.Bytes > _options.MaxReplyBytesAt(_table.Node?.FeatureLevel ?? FeatureLevels.Newest))
        {
            Answer(reading, TransactionReplies.ReplyTooLong);
        }
        else if (items.Bytes <= JoinedBytesPerTurn)
        {
            items.CopyTo(_payload);
            Answer(reading, new Reply { Number = -1, Payload = _payload.Written });
            _payload.Clear();
        }
        else if (_joining is null)
        {
            _joining = (reading, items);
        }
        else
        {
            Answer(reading, new Reply { Number = -1, Payload = items.Finish().Span });
        }
    }

    private void Answer(Reading reading, Reply reply)
    {
        // One that goes to the log is counted there, and scripts are counted by their runner.
        _counts.AddSpanning(reading.Request.Session.IsOfCluster ? 0 : 1);
        End(reading);
        (reply.Id, reply.ServedBy, reply.Partition) = (reading.Request.Id, _options.Self, reading.Home);
        reading.Request.Session.Reply(reply);
        reading.Request.Release();
    }

    private void GiveUp(Reading reading)
    {
        End(reading);
        IEnumerable<PartitionId> partitions = reading.Batch.Parts.Select(static part => part.Partition);
        if (_table.Deadlines.Extend(reading.Request.DeadlineMicros, partitions) - _nowMicros() >= 1_000)
        {
            _routeToLog(reading.Request);
            return;
        }

        reading.Request.Session.RefuseLate(_options.Self, reading.Request.Id, Operation.Batch, mayBeApplied: false);
        reading.Request.Release();
    }

    private void End(Reading reading)
    {
        reading.IsOver = true;
        Count--;
        for (int i = 0; i < reading.Since.Length; i++)
        {
            reading.Batch.Parts[i].ReleaseItems(Session.Buffers);
        }
    }

    private sealed class Reading(PendingRequest request, SpreadBatch batch, PartitionId home)
    {
        public PendingRequest Request => request;

        public SpreadBatch Batch => batch;

        public PartitionId Home => home;

        /// <summary>For each part, a committed revision of its partition; null if none is known.</summary>
        public Revision?[] Since { get; } = new Revision?[batch.Parts.Count];

        public int Passes { get; private set; }

        /// <summary>The part that this pass doesn't read again; -1 if it reads all.</summary>
        public int Kept { get; private set; } = -1;

        public int Outstanding { get; set; }

        /// <summary>The parts whose keys may have changed since their revision in <see cref="Since"/>, as far as this pass knows.</summary>
        public List<int> Changed { get; } = [];

        public bool IsOver { get; set; }

        public void BeginPass()
        {
            // A part can be kept only if it was read in the same pass that found all the others unchanged.
            Kept = Kept < 0 && Changed is [var only] && batch.Parts.Count(static part => part.Indexes.Count > 0) > 1 ? only : -1;
            Changed.Clear();
            Passes++;
        }
    }
}
