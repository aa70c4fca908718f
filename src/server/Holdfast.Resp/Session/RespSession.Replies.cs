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
    // Without the request's key.
    private const int MaxRequestHeaderBytes = 512;

    // Whether the pending commands do nothing but send requests, which the engine's session keeps in order.
    private bool _isPlain;

    // Whether the input continues after the current command.
    private bool _hasMoreInput;

    /// <inheritdoc/>
    /// <remarks>A script's commands are in order anyway, and the cluster port has Redis Cluster's rules.</remarks>
    public bool IsPipelined { get; }

    /// <inheritdoc/>
    public RequestOrder Order => _isPlain ? Context.Order : RequestOrder.None;

    /// <inheritdoc/>
    public bool NeedsRevisions => Tracking is not null;

    /// <summary>Whether only a part of a pipeline has its replies so far. The host may wait briefly, to send them all together.</summary>
    public bool ExpectsMoreReplies => Replies.ExpectsNextSoon;

    /// <summary>Writes the reply of a command that needs no request. In a transaction, the reply is kept for EXEC.</summary>
    internal RespWriter Writer => QueuingInto is { } transaction ? transaction.Writer(Client.Resp3) : Replies.Writer;

    /// <summary>Whether the current command follows others with which it may be packed.</summary>
    internal bool JoinsPack => _isPlain && Replies.Count > 0;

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
            AskAsItem(request);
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

    /// <inheritdoc cref="ReplyQueue.Add(GatheredReply, bool)"/>
    internal void Gather(GatheredReply gathered, bool exclusive) => Replies.Add(gathered, exclusive);

    /// <inheritdoc cref="ReplyQueue.Hold"/>
    internal HeldReply Hold(ReadOnlySpan<byte> bytes) => Replies.Hold(bytes);

    /// <summary>Sends a request of a pending command.</summary>
    /// <param name="request">The request.</param>
    /// <param name="mayBeStale">Whether any replica may serve it, if the client allows stale reads.</param>
    /// <param name="waitMs">How long it may block, in addition to the usual timeout.</param>
    internal void Send(Request request, bool mayBeStale = true, uint waitMs = 0) => Send(ref request, mayBeStale, waitMs);

    /// <summary>Memory for a huge value with room for its request's header, which saves a copy. Null for other values.</summary>
    internal ArraySegment<byte>? AllocateShared(ReadOnlySpan<byte> key, int length) =>
        length < SharedArrays.MinBytes || InTransaction || Context.IsCall
            ? default(ArraySegment<byte>?)
            : SharedArrays.Allocate(length, key.Length + MaxRequestHeaderBytes);

    private void Send(ref Request request, bool mayBeStale, uint waitMs)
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
        if (request.Operation != Operation.Publish || Order == RequestOrder.Strict || Options.Bugs.PublishesEarly
            || !_requests.TryDefer(request, Replies.First))
        {
            _requests.Send(request);
        }
    }

    // As in Redis, TOUCH counts as a use even after CLIENT NO-TOUCH ON.
    private bool IsNoTouchRead(in Request request) =>
        request.Operation is Operation.Get or Operation.Measure or Operation.Query or Operation.Batch
        && Replies.Spec is { Name: not "touch" } spec && (spec.Traits & CommandTraits.ReadOnly) != CommandTraits.None
        && Server.Cluster.Current.FeatureLevel?.Active >= FeatureLevels.NoTouch;

    private void SendOrdered(ref Request request, bool isOverPartitions)
    {
        if (isOverPartitions && !_isPlain)
        {
            Replies.HoldBackUntil(RequestId.Command(request.Id));
        }

        Send(ref request, mayBeStale: true, waitMs: 0);
    }

    /// <summary>
    /// Whether a command must wait for the replies to earlier ones. The engine's session orders the requests of plain commands. Any other
    /// command that other clients can observe runs alone (docs/adr/0057).
    /// </summary>
    private bool WaitsForEarlier(CommandSpec spec, in RespCommand command)
    {
        if (!IsPipelined)
        {
            return Replies.Count > 0 && (HasKeysOverPartitions || StartsAfterReplies(spec));
        }

        bool isPlain = IsPlain(spec, command);
        if (Replies.Count > 0)
        {
            return !_isPlain || !(isPlain || IsPrivate(spec) || (spec.RunsScript && Options.Bugs.StartsScriptsEarly));
        }

        if (_isPlain != isPlain)
        {
            // What completed commands have left in the buffer keeps their order.
            _requests.Flush();
            _isPlain = !_isPlain;
        }

        return false;
    }

    private bool IsPlain(CommandSpec spec, in RespCommand command) => InTransaction ? _transactions!.IsPlain(spec)
        : spec.IsPlainIf is { } test ? spec.TakesCount(command.Count) && test(this, command)
        : spec is { MayBlock: false, RunsScript: false, ComesAfterReplies: false, BeginsWatch: false, OverPartitions: false }
            and ({ Keys.First: > 0, Channels: null } or { Channels.IsFirstAlone: true })
            || spec.Handler == TransactionCommands.Multi;

    // Commands such as PING and SELECT send no request, and other clients can't see their effect.
    private bool IsPrivate(CommandSpec spec) => !InTransaction && !spec.BeginsWatch && !spec.ComesAfterReplies
        && (spec.Word.Categories & (CommandCategories.Connection | CommandCategories.Transaction)) != CommandCategories.None
        && (spec.Traits & CommandTraits.Admin) == CommandTraits.None && spec.Name is not ("wait" or "waitaof" or "tracking");

    // A sequential batch reports a failure with the operation's own error text.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private void AskAsItem(in Request request)
    {
        BatchBuilder batch = new();
        batch.Add(request);
        AskForBatch(ReplyShape.ItemResult, batch.ToRequest(request.Key, sequential: true));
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
        ResumeHeldRequests();
    }

    // The engine's session holds requests back while there is no room for replies.
    private void ResumeHeldRequests()
    {
        if (IsPipelined && Replies.Count > 0)
        {
            _requests.Gate.Submit(default);
        }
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
