using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp.Pending;

/// <summary>A pop that waits while there is nothing to take.</summary>
/// <param name="Shape">How its reply is written.</param>
/// <param name="Type">What it takes elements of.</param>
/// <param name="Call">What takes them.</param>
/// <param name="WaitsFor">How many of the keys, from the first, it waits for.</param>
internal sealed record AwaitedPop(ReplyShape Shape, KeyType Type, CallArguments Call, int WaitsFor);

/// <summary>
/// The reply to a command that takes elements and waits while there are none. It takes them with an ordinary write. While a connection
/// drains a backlog, that write is its only request. Otherwise it queues first, which keeps blocked clients in order and writes no log.
/// </summary>
internal sealed class BlockingPop(AwaitedPop pop, bool isOverPartitions, User user) : WaitingReply([.. pop.Call.Keys.Take(pop.WaitsFor).Distinct(BytesComparer.Instance)], user)
{
    /// <summary>Moves across partitions run one at a time, and a single push can wake thousands of them.</summary>
    private const uint MoveTimeoutMs = 60_000;

    private HeldReply _result;
    private long _timeoutMs;
    private bool _isOfFirstKey;

    private bool IsBatch => isOverPartitions && !_isOfFirstKey;

    /// <summary>Begins to wait, for so many ms; 0 stands for any time.</summary>
    public void Start(RespSession session, long milliseconds)
    {
        _timeoutMs = milliseconds;
        Arrive(session, milliseconds);
        if (session.HasBacklog)
        {
            Pop(session, fromAllKeys: false);
        }
        else
        {
            Await(session);
        }
    }

    /// <inheritdoc/>
    public override void Release(HeldReplies held) => held.Release(_result);

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        if (_result.Length == 0)
        {
            writer.NullArray();
        }
        else if (pop.Shape == ReplyShape.Popped)
        {
            ResultText.WriteFlat(writer, _result.Bytes);
        }
        else
        {
            ResultText.Write(writer, _result.Bytes, beginsWithKey: pop.Shape == ReplyShape.Taken);
        }
    }

    /// <inheritdoc/>
    protected override ElementWait WaitAt(int key) => new() { Type = pop.Type };

    /// <inheritdoc/>
    protected override void UseTurn(RespSession session, int key) => Pop(session, fromAllKeys: key > 0);

    // A pop that finds elements in its first key doesn't depend on the others, so it needs no transaction.
    private void Pop(RespSession session, bool fromAllKeys)
    {
        _isOfFirstKey = isOverPartitions && !fromAllKeys && pop.Call.Function != Function.LMove;
        Request call = (_isOfFirstKey ? pop.Call with { Keys = [pop.Call.Keys[0]] } : pop.Call).ToRequest();
        if (IsBatch)
        {
            BatchBuilder batch = new();
            batch.Add(call);
            call = batch.ToRequest(call.Key, sequential: true);
            call.Flags |= RequestFlags.WithoutRevisions;
        }

        call.Id = IdOf(0);
        session.Send(call, waitMs: IsBatch && pop.Call.Function == Function.LMove ? MoveTimeoutMs : 0);
    }

    /// <inheritdoc/>
    protected override void OnBacklog(RespSession session, int key) => session.HasBacklog |= key == 0;

    /// <inheritdoc/>
    protected override void TakeOwn(RespSession session, int part, in Reply reply)
    {
        if (reply.Fault != FaultCode.None || !IsBatch)
        {
            TakeResult(session, reply);
            return;
        }

        ReadOnlySpan<byte> items = reply.Payload;
        Invariant.Require(BatchItem.TryRead(ref items, out BatchItem item), "a batch that was done has an item for each operation");
        TakeResult(session, ItemReply.Of(item, Operation.Call));
    }

    private void TakeResult(RespSession session, in Reply reply)
    {
        if (reply.Fault != FaultCode.None)
        {
            FailBy(session, reply);
        }
        else if (new ResultReader(reply.Payload).TryRead(out ResultNode node) && node.Kind is ResultKind.Null or ResultKind.NullArray)
        {
            Retry(session);
        }
        else
        {
            _result = session.Hold(reply.Payload);
            Leave(session);
        }
    }

    // The pop found nothing. If it tried only the first key, it must not time out before the other keys are checked.
    private void Retry(RespSession session)
    {
        session.HasBacklog = false;
        if (HasWaited && _isOfFirstKey)
        {
            Pop(session, fromAllKeys: true);
            return;
        }

        if (!HasWaited)
        {
            Arrive(session, _timeoutMs);
        }

        Await(session);
    }
}
