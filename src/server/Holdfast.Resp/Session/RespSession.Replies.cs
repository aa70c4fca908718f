using System.Buffers;
using System.Runtime.CompilerServices;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Databases;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Tracking;

namespace Holdfast.Resp;

// How command handlers send requests, and how the engine's replies complete their commands.
public sealed partial class RespSession
{
    // With strict order, the lanes of published messages and of the other commands without keys.
    private const int MessageLane = -1;
    private const int ServerLane = -2;

    // The pending commands from this number on do nothing but send requests on keys.
    private ulong _firstPlain;
    private bool _wasPlain = true;

    // Whether the current command spans partitions, and the packer keeps it in order.
    private bool _isPacked;

    /// <summary>Whether only a part of a pipeline has its replies so far. The host may wait briefly, to send them all together.</summary>
    public bool ExpectsMoreReplies => Replies.ExpectsNextSoon;

    /// <summary>Writes the reply of a command that needs no request. In a transaction, the reply is kept for EXEC.</summary>
    internal RespWriter Writer => QueuingInto is { } transaction ? transaction.Writer(Client.Resp3) : Replies.Writer;

    /// <summary>Whether the current command follows one across partitions, with which it may be packed.</summary>
    internal bool JoinsPack => _requests.Packer is not null;

    /// <inheritdoc cref="ReplyQueue.Next"/>
    internal ulong NextNumber => Replies.Next;

    private bool MayReadStale => Tracking is null && Router.MayReadStale(Transaction);

    /// <summary>Sends the current command's only request. In a transaction, the request is queued.</summary>
    internal void Ask(ReplyShape shape, Request request) => Ask(shape, ref request);

    /// <summary>The same without a copy of the request, which it changes.</summary>
    internal void Ask(ReplyShape shape, ref Request request)
    {
        if (QueuingInto is { } transaction)
        {
            transaction.Take(shape, request);
            return;
        }

        // With NOLOOP, only the reply to a batch shows whether the command changed its key.
        if (Tracking is not null && request.Operation == Operation.Call && shape == ReplyShape.Result
            && Tracking.Has(TrackingOptions.NoLoop))
        {
            AskAsItem(shape, request);
            return;
        }

        request.Id = RequestId.Of(Replies.Next, 0);

        // A batch counts as a write operation, but a read-only command can use one too.
        Replies.Add(request.Operation.IsWrite() && Replies.Spec!.IsWrite).Shape = shape;
        SendOrdered(ref request, HasKeysOverPartitions);
    }

    /// <summary>Sends the current command's operations as one atomic batch. In a transaction, they join its batch.</summary>
    internal void Ask(ReplyShape shape, BatchBuilder batch, ReadOnlySpan<byte> key) => Ask(shape, batch.ToRequest(key), batch.Count);

    /// <summary>The same for a batch of so many operations that is encoded already.</summary>
    internal void Ask(ReplyShape shape, in Request batch, int count)
    {
        if (QueuingInto is { } transaction)
        {
            transaction.Take(shape, batch, count);
        }
        else
        {
            AskForBatch(shape, batch);
        }
    }

    /// <summary>Sends the current command's only request, whose reply needs more than a <see cref="ReplyShape"/>.</summary>
    internal void Ask(GatheredReply reply, Request request)
    {
        (request.Id, reply.Outstanding) = (RequestId.Of(reply.Number, 0), 1);
        Replies.Add(reply, exclusive: false);
        SendOrdered(ref request, HasKeysOverPartitions);
    }

    /// <summary>
    /// Whether a command such as MGET sends a request for each key: in a script, which then reads each key in place, and for reads
    /// after READONLY, which any replica may serve.
    /// </summary>
    internal bool SplitsKeys(bool isWrite) => IsOfScript || (!isWrite && MayReadStale);

    /// <inheritdoc cref="CommandMetrics.CountReads"/>
    internal void CountReads(int hits, int misses) => _metrics.CountReads(hits, misses);

    /// <summary>Sends one request that covers all keys of the current command. In a transaction, the request is queued.</summary>
    internal void AskTogether(ReplyShape shape, Request request)
    {
        if (QueuingInto is not null || !HasKeysOverPartitions)
        {
            Ask(shape, request);
            return;
        }

        // Only a batch can span partitions.
        AskAsItem(shape, request);
    }

    /// <inheritdoc cref="ReplyQueue.Add(GatheredReply, bool)"/>
    internal void Gather(GatheredReply gathered, bool exclusive) => Replies.Add(gathered, exclusive);

    /// <inheritdoc cref="ReplyQueue.Hold"/>
    internal HeldReply Hold(ReadOnlySpan<byte> bytes) => Replies.Hold(bytes);

    /// <summary>Sends a request of a pending command.</summary>
    /// <param name="request">The request.</param>
    /// <param name="mayBeStale">Whether any replica may serve it, if the client allows stale reads.</param>
    /// <param name="waitMs">How long it may block, in addition to the usual timeout.</param>
    internal void Send(Request request, bool mayBeStale = true, uint waitMs = 0) =>
        Send(ref request, mayBeStale, waitMs, isPacked: false);

    // A packed request is a batch over partitions that the packer keeps in order.
    private void Send(ref Request request, bool mayBeStale, uint waitMs, bool isPacked)
    {
        request.TimeoutMs = Options.RequestTimeoutMs + waitMs;
        if (Tracking is not null)
        {
            // Tracked reads are never stale: a replica may be behind the change feed, and nothing would invalidate its old value.
            request.Flags &= ~RequestFlags.WithoutRevisions;
            Tracking.Writes.OnRequest(request);
        }
        else if (mayBeStale && Router.IsStaleRead(request, Transaction))
        {
            request.Flags |= RequestFlags.Stale;
        }

        if (Client.NoTouch && IsNoTouchRead(request))
        {
            request.Flags |= UseMeasures.NoTouch;
        }

        Replies.CountRequest(request.EncodedBytes);
        if (isPacked)
        {
            _requests.SendSpread(request, Server.Routes!);
        }
        else if (request.Operation != Operation.Publish || Options.Bugs.PublishesEarly || !_requests.TryDefer(request, Replies.First))
        {
            HugeCopy?.Share(ref request);
            _requests.Send(request);
        }
    }

    // As in Redis, TOUCH counts as a use even after CLIENT NO-TOUCH ON.
    private bool IsNoTouchRead(in Request request) =>
        request.Operation is Operation.Get or Operation.Measure or Operation.Query or Operation.Batch
        && Replies.Spec is { Name: not "touch" } spec && (spec.Traits & CommandTraits.ReadOnly) != CommandTraits.None
        && Server.Cluster.Current.FeatureLevel?.Active >= FeatureLevels.NoTouch;

    // The engine keeps order only within a partition. Across partitions, either the packer does or later commands wait.
    private void SendOrdered(ref Request request, bool isOverPartitions)
    {
        if (isOverPartitions && !_isPacked)
        {
            Replies.HoldBackUntil(RequestId.Command(request.Id));
        }

        Send(ref request, mayBeStale: true, waitMs: 0, isOverPartitions && _isPacked);
    }

    /// <summary>
    /// Whether a command must wait for the replies to earlier ones. The engine orders requests only within a partition, so a command that
    /// leaves the <see cref="RequestSender.Lane"/> of the earlier ones is packed with them or waits (docs/adr/0074).
    /// </summary>
    private bool WaitsForEarlier(CommandSpec spec, in RespCommand command)
    {
        bool isPlain = IsPlain(spec);
        _firstPlain = _wasPlain ? _firstPlain : Replies.Next;
        int? lane = HasKeysOverPartitions ? null : LaneOf(spec, command);
        bool leavesLane = lane != _requests.Lane;

        // A huge command fits into no pack, and the packer would only copy it. Reads in a pack count as uses of their keys.
        bool joinsPack = leavesLane && isPlain && !Client.NoTouch && (lane is not null || InTransaction || spec.SendsOneRequest)
            && command.Bytes < SharedArrays.MinBytes && CanPack();
        _isPacked = joinsPack && HasKeysOverPartitions;
        if (Replies.Count > 0 && !joinsPack && (leavesLane || StartsAfterReplies(spec) || (!isPlain && _requests.Packer is not null)))
        {
            return true;
        }

        if (joinsPack && Replies.Count == 0)
        {
            // What completed commands have left in the buffer gets no reply that the packer could wait for.
            _requests.Flush();
        }
        else if (joinsPack)
        {
            _requests.StartPacking();
        }

        _requests.NextLane = lane ?? _requests.Lane;
        _wasPlain = isPlain;
        return false;
    }

    // A pack's reply lacks the revisions that client-side caching needs for the client's own writes.
    private bool IsPlain(CommandSpec spec) => InTransaction
        ? Tracking is null && _transactions!.IsPlain(spec)
        : (Tracking is null || (spec.Traits & CommandTraits.ReadOnly) != CommandTraits.None) && (spec is
        {
            Keys.First: > 0, Channels: null, MayBlock: false, RunsScript: false, ComesAfterReplies: false, BeginsWatch: false,
        } || spec.Handler == TransactionCommands.Multi);

    /// <summary>The lane of a command that doesn't span partitions.</summary>
    private int? LaneOf(CommandSpec spec, in RespCommand command)
    {
        if (!Context.OrdersAcrossKeys)
        {
            return _requests.Lane;
        }

        if (InTransaction)
        {
            return spec.Handler == TransactionCommands.Exec && !Transaction!.Key.IsEmpty
                ? (int)Server.Routes!.PartitionOf(Server.Routes.SlotOf(Transaction.Key)).Value
                : _requests.Lane;
        }

        if (spec.Keys is not { First: > 0, AreKeys: true })
        {
            // Other clients can't see the effect of commands such as PING, SELECT and MULTI.
            const CommandCategories OfOneClient = CommandCategories.Connection | CommandCategories.Transaction;
            bool isPrivate = (spec.Word.Categories & OfOneClient) != CommandCategories.None
                && (spec.Traits & CommandTraits.Admin) == CommandTraits.None;
            return isPrivate ? _requests.Lane : spec.Channels is { IsFirstAlone: true } ? MessageLane : ServerLane;
        }

        bool isUnordered = !spec.TakesCount(command.Count) || spec.RunsScript || (MayReadStale && !spec.IsWrite && !spec.BeginsWatch);
        return isUnordered ? _requests.Lane : (int?)Router.PartitionOf(spec, command)?.Value;
    }

    private bool CanPack() => Server.Routes is not null
        && (_requests.Packer is not null || Replies.Count == 0 || (Replies.First >= _firstPlain && _requests.HoldsAllFrom(Replies.First)));

    // A sequential batch reports a failure with the operation's own error text.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void AskAsItem(ReplyShape shape, in Request request)
    {
        BatchBuilder batch = new();
        batch.Add(request);
        ReplyShape itemShape = shape == ReplyShape.Taken ? ReplyShape.ItemTaken : ReplyShape.ItemResult;
        AskForBatch(itemShape, batch.ToRequest(request.Key, sequential: true));
    }

    private void AskForBatch(ReplyShape shape, Request batch)
    {
        batch.Flags |= RequestFlags.WithoutRevisions;
        Ask(shape, batch);
    }

    private void OnReply(in Reply reply)
    {
        if (reply.Id == RequestId.Unheard)
        {
            return;
        }

        if (_requests.Packer is { } packer && packer.TryUnpack(reply, out ReadOnlySpan<byte> unpacked))
        {
            for (; Reply.TryRead(unpacked, out Reply own, out int used) == OperationStatus.Done; unpacked = unpacked[used..])
            {
                OnReply(own);
            }

            return;
        }

        if (reply.Fault != FaultCode.None && LimitErrors.IsLimit(reply.Fault, reply.Payload))
        {
            Context.HasExceededLimit = true;
        }

        Replies.ObserveReply(reply.Payload.Length);
        if (!Login.IsUnchecked && !IsOfScript)
        {
            Login.Meter.Count(reply.Payload.Length, Context.NowMs);
        }

        Tracking?.Writes.OnReply(reply);
        ulong number = RequestId.Command(reply.Id);
        if (Replies.IsComplete(number))
        {
            return;
        }

        ref PendingCommand command = ref Replies[number];
        _metrics.CountRead(command, reply);
        _metrics.Samples?.CountReply(number, reply.Payload.Length);
        int errors = Replies.Errors;
        if (command.Gathered is { } gathered)
        {
            gathered.OnReply(this, RequestId.Part(reply.Id), reply);
            if (gathered.Outstanding > 0)
            {
                return;
            }
        }
        else if (!command.Is(PendingFlags.Silent))
        {
            if (command.Shape == ReplyShape.Dump && Dumps.TryStart(reply))
            {
                return;
            }

            Replies.WriteOrHold(ref command, number, reply);
        }

        Complete(number, errors, reply.Id);
    }

    private void OnDumpEncoded(Reply reply)
    {
        Context.ReadClock();
        (ulong number, long written, int errors) = (RequestId.Command(reply.Id), _output.WrittenBytes, Replies.Errors);
        GatheredReply? gathered = Replies[number].Gathered;
        if (gathered is null)
        {
            Replies[number].Shape = ReplyShape.Value;
            Replies.WriteOrHold(ref Replies[number], number, reply);
        }
        else
        {
            gathered.OnReply(this, RequestId.Part(reply.Id), reply);
        }

        if (gathered is not { Outstanding: > 0 })
        {
            Complete(number, errors, reply.Id);
        }

        _transactions?.ResumeReply();
        Flush(written);
    }

    /// <summary>Completes a command and writes the replies that are ready, each with the invalidations that waited for it.</summary>
    private void Complete(ulong number, int errorsBefore, ulong lastRequest = RequestId.Unheard)
    {
        ref PendingCommand command = ref Replies[number];
        if (command.Gathered is { } gathered && gathered.Describe(command.Spec!) is { } action)
        {
            Server.Access.Note(action, Login, gathered.Failed ? "failed" : AccessEvent.IsDone, (gathered as DatabaseFlush)?.Removed);
        }

        Replies.MarkComplete(ref command, number);
        CountFailure(command.Spec!, errorsBefore);
        _metrics.CountTime(command, number, lastRequest);
        while (Replies.TryWriteNext())
        {
            Tracking?.SendDue();
        }

        _requests.ReleaseDeferred(Replies.First);
    }

    private void CountFailure(CommandSpec spec, int errorsBefore)
    {
        if (Replies.Errors > errorsBefore)
        {
            Server.Statistics.Fail(spec);
        }
    }
}
