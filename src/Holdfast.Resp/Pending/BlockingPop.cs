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

/// <summary>The reply to a command that takes elements and waits while there are none. It takes them with a write like any other.</summary>
internal sealed class BlockingPop(AwaitedPop pop, bool isOverPartitions, User user) : WaitingReply([.. pop.Call.Keys.Take(pop.WaitsFor).Distinct(BytesComparer.Instance)], user)
{
    private HeldReply _result;

    /// <summary>Begins to wait, for so many ms; 0 stands for any time.</summary>
    public void Start(RespSession session, long milliseconds)
    {
        Arrive(session, milliseconds);
        Await(session);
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
    protected override void UseTurn(RespSession session, int key)
    {
        Request call = pop.Call.ToRequest();
        if (isOverPartitions)
        {
            BatchBuilder batch = new();
            batch.Add(call);
            call = batch.ToRequest(call.Key, sequential: true);
            call.Flags |= RequestFlags.WithoutRevisions;
        }

        call.Id = IdOf(0);
        session.Send(call);
    }

    /// <inheritdoc/>
    protected override void TakeOwn(RespSession session, int part, in Reply reply)
    {
        if (reply.Fault != FaultCode.None || !isOverPartitions)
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
            Await(session);
        }
        else
        {
            _result = session.Hold(reply.Payload);
            Leave(session);
        }
    }
}
