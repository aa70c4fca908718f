using System.Buffers;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Pending;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Server;

namespace Holdfast.Resp;

// How commands become pending, and how replies go out in their order.
public sealed partial class RespSession
{
    private DeferredMessages? _deferred;
    private bool _repliesOff;
    private bool _skipNext;
    private bool _silent;
    private bool _replying;
    private bool _replyingHeld;
    private int _commandBytes;

    /// <summary>
    /// Writes the reply of the command at hand, which the session answers by itself: to the output when no earlier command
    /// is pending, else to be held until its turn.
    /// </summary>
    internal RespWriter Writer
    {
        get
        {
            if (Transaction.IsTaking)
            {
                return Transaction.Writer(Client.Resp3);
            }

            if (!_replying)
            {
                _replying = true;
                _replyingHeld = _silent || _pending.Count > 0;
                if (_replyingHeld)
                {
                    _held.Begin();
                }
            }

            return new RespWriter(_replyingHeld ? _held : _output.Writer, Client.Resp3, _errors);
        }
    }

    /// <summary>Turns replies on or off from the command at hand on (CLIENT REPLY).</summary>
    internal void TurnReplies(bool on)
    {
        _repliesOff = !on;
        _silent = !on;
        _skipNext = false;
    }

    /// <summary>Drops the reply to the next command (CLIENT REPLY SKIP).</summary>
    internal void SkipNextReply() => _skipNext = !_repliesOff;

    /// <summary>Makes the command at hand pending on one request; in a transaction it is queued.</summary>
    internal void Ask(ReplyShape shape, Request request)
    {
        if (Transaction.IsTaking)
        {
            Transaction.Take(shape, request);
            return;
        }

        if (Tracking is not null && NeedsBatchToTrack(shape, request))
        {
            AskAsItem(shape, request);
            return;
        }

        request.Id = RequestId.Of(_pending.Next, 0);
        if (_isOverPartitions)
        {
            HoldBackUntil(_pending.Next);
        }

        // What only reads may go as a batch, too.
        ref PendingCommand command = ref AddPending(request.Operation.IsWrite() && _spec!.IsWrite);
        command.Shape = shape;
        Send(request);
    }

    /// <summary>Makes the command at hand pending on operations on its keys that are one change; a transaction takes them in.</summary>
    internal void Ask(ReplyShape shape, BatchBuilder batch, ReadOnlySpan<byte> key)
    {
        if (Transaction.IsTaking)
        {
            Transaction.Take(shape, batch.ToRequest(key), batch.Count);
        }
        else
        {
            AskForBatch(shape, batch.ToRequest(key));
        }
    }

    /// <summary>Makes the command at hand pending on one request that is about all its keys; in a transaction it is queued.</summary>
    internal void AskTogether(ReplyShape shape, Request request)
    {
        if (Transaction.IsTaking || !_isOverPartitions)
        {
            Ask(shape, request);
            return;
        }

        // Keys of several partitions are only together in a batch.
        AskAsItem(shape, request);
    }

    // A batch that is sequential says in the function's words why it failed.
    private void AskAsItem(ReplyShape shape, Request request)
    {
        BatchBuilder batch = new();
        batch.Add(request);
        AskForBatch(shape == ReplyShape.Taken ? ReplyShape.ItemTaken : ReplyShape.ItemResult, batch.ToRequest(request.Key, sequential: true));
    }

    private void AskForBatch(ReplyShape shape, Request batch)
    {
        batch.Flags |= RequestFlags.WithoutRevisions;
        Ask(shape, batch);
    }

    /// <summary>Makes the command at hand pending on several requests, which are sent next; its number is the next one.</summary>
    internal void Gather(GatheredReply gathered, bool exclusive)
    {
        Invariant.Require(gathered.Number == _pending.Next, "a gatherer knows its command's number");
        AddPending(gathered.IsWrite).Gathered = gathered;
        if (exclusive)
        {
            _exclusive = gathered.Number;
        }
    }

    /// <summary>The number that the command at hand gets when it becomes pending.</summary>
    internal ulong NextNumber => _pending.Next;

    /// <summary>Holds later commands back until the command of that number is answered.</summary>
    internal void HoldBackUntil(ulong number) => _exclusive = number;

    /// <summary>Encodes a request for the next hand-over.</summary>
    /// <param name="request">The request.</param>
    /// <param name="mayBeStale">Whether it may be answered by any replica, where the client lets reads be.</param>
    /// <param name="waitMs">How long it may wait by intent, besides the time that all have.</param>
    internal void Send(Request request, bool mayBeStale = true, uint waitMs = 0)
    {
        request.TimeoutMs = Options.RequestTimeoutMs + waitMs;
        if (Tracking is not null)
        {
            // Its reads are never stale: a replica may be behind the feed, and nothing would invalidate what it shows.
            request.Flags &= ~RequestFlags.WithoutRevisions;
            Tracking.Writes.OnRequest(request);
        }
        else if (mayBeStale && ReadsStale && IsStaleRead(request))
        {
            request.Flags |= RequestFlags.Stale;
        }

        _commandBytes += request.EncodedBytes;
        if (request.Operation == Operation.Publish && !Options.Bugs.PublishesEarly
            && (_deferred ??= new()).TryDefer(RequestId.Command(request.Id), _pending.First, request))
        {
            return;
        }

        if (_requests.Written.Length > 0 && _requests.Written.Length + request.EncodedBytes > HandOverBytes)
        {
            HandOver();
        }

        request.Write(_requests);
    }

    /// <summary>Keeps bytes for a reply that is being gathered.</summary>
    internal HeldReply Hold(ReadOnlySpan<byte> bytes)
    {
        _held.Begin(bytes.Length);
        _held.Write(bytes);
        return _held.End();
    }

    private void BeginCommand()
    {
        _silent = _repliesOff || _skipNext;
        _skipNext = false;
        BeginReply();
    }

    private void BeginReply()
    {
        _replying = false;
        _commandBytes = 0;
    }

    private void EndCommand()
    {
        if (_commandBytes > 0)
        {
            _pending[_pending.Next - 1].RequestBytes = _commandBytes;
            _pendingBytes += _commandBytes;
        }

        if (!_replying || !_replyingHeld)
        {
            return;
        }

        HeldReply reply = _held.End();
        if (_silent)
        {
            _held.Release(reply);
            _held.Trim();
            return;
        }

        ref PendingCommand command = ref AddPending(isWrite: false);
        command.Held = reply;
        command.Flags |= PendingFlags.Answered;
    }

    private ref PendingCommand AddPending(bool isWrite)
    {
        ref PendingCommand command = ref _pending.Add();
        command.Spec = _spec;
        command.TakenMicros = _nowMicros;
        command.Flags = (Client.Resp3 ? PendingFlags.Resp3 : PendingFlags.None) |
            (_silent ? PendingFlags.Silent : PendingFlags.None) |
            (isWrite ? PendingFlags.Write : PendingFlags.None);
        return ref command;
    }

    /// <summary>Takes the engine's reply to one request and sends out what is due.</summary>
    private void Answer(in Reply reply)
    {
        if (reply.Id == RequestId.Unheard)
        {
            return;
        }

        _expectedReplyBytes = Math.Max(reply.Payload.Length, _expectedReplyBytes - (_expectedReplyBytes / 4));
        _expectedReplyBytes = Math.Max(_expectedReplyBytes, 1);
        if (!_login.IsUnchecked)
        {
            _login.Meter.Count(reply.Payload.Length, _nowMs);
        }

        Tracking?.Writes.OnReply(reply);
        ulong number = RequestId.Command(reply.Id);
        if (IsOver(number))
        {
            return;
        }

        ref PendingCommand command = ref _pending[number];
        CountRead(command, reply);
        int errors = _errors.Value;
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
            WriteOrHold(ref command, reply, first: number == _pending.First);
        }

        Complete(number, errors, reply.Id);
    }

    /// <summary>A command has all that its reply takes.</summary>
    private void Complete(ulong number, int errors, ulong lastRequest = RequestId.Unheard)
    {
        ref PendingCommand command = ref _pending[number];
        if (command.Gathered is { } gathered)
        {
            if (gathered.Failed)
            {
                _errors.Add();
            }

            if (gathered.Describe(command.Spec!) is { } deed)
            {
                Server.Access.Note(deed, _login, gathered.Failed ? "failed" : AccessEvent.IsDone, (gathered as PartitionSum)?.Sum);
            }
        }

        command.Flags |= PendingFlags.Answered;
        CountFailure(command.Spec!, errors);
        CountTime(command, lastRequest);
        _pendingBytes -= command.RequestBytes;
        if (number == _exclusive)
        {
            _exclusive = null;
            Client.IsBlocked = false;
        }

        SendAnswered();
        _deferred?.Release(_pending.First, _requests);
    }

    /// <summary>Counts a command that was answered with an error, if there is one more than before.</summary>
    private void CountFailure(CommandSpec spec, int errorsBefore)
    {
        if (_errors.Value > errorsBefore)
        {
            Server.Statistics.Fail(spec);
        }
    }

    private void CountTime(in PendingCommand command, ulong lastRequest)
    {
        long elapsedMicros = _nowMicros - command.TakenMicros;
        Server.Statistics.End(command.Spec!, elapsedMicros);
        if (Server.SlowLog.Keeps(elapsedMicros))
        {
            Server.SlowLog.Add(Server.Clock.UnixTimeMicroseconds / 1_000_000, elapsedMicros, command.Spec!, command.Start, Client, _gate.FindSlow(lastRequest));
        }

        if (Server.Latency.Keeps(elapsedMicros))
        {
            Server.Latency.Add(command.Spec!.IsFast ? LatencyEvent.FastCommand : LatencyEvent.Command, Server.Clock.UnixTimeMicroseconds / 1_000_000, elapsedMicros / 1000);
        }
    }

    /// <summary>Counts whether a key was there that a command read.</summary>
    private void CountRead(in PendingCommand command, in Reply reply)
    {
        if (reply.Fault == FaultCode.None && !command.Is(PendingFlags.Write) && (command.Spec!.Traits & CommandTraits.PubSub) == CommandTraits.None && (command.Gathered is null or KeyScatter))
        {
            bool isHit = (reply.Flags & ReplyFlags.Found) != ReplyFlags.None;
            _hits += isHit ? 1 : 0;
            _misses += isHit ? 0 : 1;
        }
    }

    private void WriteOrHold(ref PendingCommand command, in Reply reply, bool first)
    {
        if (first)
        {
            ReplyText.Write(new RespWriter(_output.Writer, command.Is(PendingFlags.Resp3), _errors), command.Shape, command.Is(PendingFlags.Write), reply);
            return;
        }

        _held.Begin(reply.Payload.Length + 64);
        ReplyText.Write(new RespWriter(_held, command.Is(PendingFlags.Resp3), _errors), command.Shape, command.Is(PendingFlags.Write), reply);
        command.Held = _held.End();
    }

    private void SendAnswered()
    {
        while (_pending.Count > 0)
        {
            ref PendingCommand command = ref _pending[_pending.First];
            if (!command.Is(PendingFlags.Answered))
            {
                return;
            }

            if (!command.Is(PendingFlags.Silent) && command.Gathered is { } gathered)
            {
                // That it failed was counted when it was answered: what is written now only says how.
                gathered.Write(new RespWriter(_output.Writer, command.Is(PendingFlags.Resp3), new ErrorCount(Server.Errors)));
            }
            else if (command.Held.Length > 0)
            {
                _output.Writer.Write(command.Held.Bytes);
            }

            command.Gathered?.Release(_held);
            _held.Release(command.Held);
            _pending.RemoveFirst();
            SendInvalidations();
        }

        _held.Trim();
    }
}
