using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Blocking;

/// <summary>A pop that waits while there is nothing to take.</summary>
/// <param name="Shape">How its reply is written.</param>
/// <param name="Type">What it takes elements of.</param>
/// <param name="Call">What takes them.</param>
/// <param name="WaitsFor">How many of the keys, from the first, it waits for.</param>
internal sealed record AwaitedPop(ReplyShape Shape, KeyType Type, CallArguments Call, int WaitsFor);

/// <summary>
/// The reply to a command that takes elements and waits while there are none. It takes them with an ordinary write, which is its
/// only request if there are elements that no other client waits for. Otherwise it queues for its turn, which writes no log.
/// </summary>
internal sealed class BlockingPop(AwaitedPop pop, User user)
    : WaitingReply([.. pop.Call.Keys.Take(pop.WaitsFor).Distinct(BytesComparer.Instance)], user)
{
    /// <summary>A pop from a later key than this is not worth its checks.</summary>
    private const int MaxChecks = 100;

    private const int PopPart = 0;
    private const int CheckPart = 1;

    private HeldReply _result;
    private bool _isGuarded;

    // The one key that the request in flight pops from; null if it runs the whole command.
    private int? _key;

    /// <inheritdoc/>
    protected override bool HasLastTurn => true;

    private bool IsBatch => _key != 0;

    /// <summary>Begins to wait, for so many ms; 0 stands for any time.</summary>
    public void Start(RespSession session, long milliseconds)
    {
        Arrive(session, milliseconds);
        if (session.Backlogs.FirstOf(Keys) is { } key)
        {
            // An unguarded check of the earlier keys can be merged with those of other workers (docs/adr/0057).
            Pop(session, key, isGuarded: key == 0);
        }
        else
        {
            TryGuarded(session, key: 0);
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
    protected override void UseTurn(RespSession session, int key)
    {
        if (IsTimedOut)
        {
            CheckAbsence(session);
        }
        else
        {
            Pop(session, key);
        }
    }

    /// <inheritdoc/>
    protected override void OnBacklog(RespSession session, int key) => session.Backlogs.Add(Keys[key]);

    /// <inheritdoc/>
    protected override void TakeOwn(RespSession session, int part, in Reply reply)
    {
        if (part == CheckPart)
        {
            TakeAbsence(session, reply);
        }
        else if (GuardedPop.IsDeclined(reply))
        {
            TryNextKeyOrWait(session);
        }
        else if (reply.Fault == FaultCode.ConditionFailed && reply.Number >= 0 && reply.Number < _key)
        {
            // An earlier key has elements, and they go first. If a guarded pop was declined there, they may be for other clients.
            if (_isGuarded)
            {
                Await(session);
                return;
            }

            OnBacklog(session, (int)reply.Number);
            Pop(session, (int)reply.Number);
        }
        else
        {
            TakeResult(session, reply.Fault == FaultCode.None && IsBatch ? ItemReply.Of(LastItem(reply.Payload), Operation.Call) : reply);
        }
    }

    private static Request IfAbsent(byte[] key) => new() { Operation = Operation.Check, Flags = RequestFlags.IfAbsent, Key = key };

    private static BatchItem LastItem(ReadOnlySpan<byte> items)
    {
        BatchItem item;
        do
        {
            Invariant.Require(BatchItem.TryRead(ref items, out item), "a batch that was done has an item for each operation");
        }
        while (!items.IsEmpty);
        return item;
    }

    // Without a leader, a write would wait beyond the command's own timeout.
    private void TryGuarded(RespSession session, int key)
    {
        if (session.Router.HasLeader(Keys[key]))
        {
            Pop(session, key, isGuarded: true);
        }
        else
        {
            Await(session);
        }
    }

    // A waiting client's connection closes at the end of its input, and the commands behind the pop are dropped. If there are any, the pop
    // must not wait before it has tried all keys. Checking them at the close instead could take an element that was pushed after it.
    private void TryNextKeyOrWait(RespSession session)
    {
        session.Backlogs.Remove(Keys, count: _key + 1 ?? Keys.Count);
        if (!HasWaited && session.Backlogs.FirstOf(Keys) is { } key)
        {
            Pop(session, key);
        }
        else if (!HasWaited && session.Client.InputBytes > 0 && _key + 1 is int next and <= MaxChecks && next < Keys.Count)
        {
            TryGuarded(session, next);
        }
        else
        {
            Await(session);
        }
    }

    // It pops from one key, after checking that the earlier ones are absent. Wherever the keys are, the engine then needs no draft.
    private void Pop(RespSession session, int? key, bool isGuarded = false)
    {
        (_key, _isGuarded) = (pop.Call.Function != Function.LMove && key <= MaxChecks ? key : null, isGuarded);
        Request call = (_key is { } only ? pop.Call with { Keys = [Keys[only]] } : pop.Call).ToRequest();
        if (IsBatch)
        {
            BatchBuilder batch = new();
            for (int i = 0; i < _key; i++)
            {
                batch.Add(IfAbsent(Keys[i]));
            }

            batch.Add(call);
            call = batch.ToRequest(call.Key, sequential: true);

            // With this flag a pop may move to a shared home, but only the leader of its key can check the guard.
            call.Flags |= isGuarded ? RequestFlags.None : RequestFlags.WithoutRevisions;
        }

        (call.Id, call.Argument) = (IdOf(PopPart), isGuarded ? GuardedPop.Mark : 0);
        Send(session, call);
    }

    // A null reply says that all keys were empty at one moment. A wait that times out doesn't show that: the turn at another key may be
    // in flight, or the elements were reserved for a client that then popped elsewhere. A read shows it without a log entry.
    private void CheckAbsence(RespSession session)
    {
        BatchBuilder batch = new();
        foreach (byte[] key in Keys)
        {
            Request check = IfAbsent(key);
            if (batch.WouldExceed(check.EncodedBytes))
            {
                Pop(session, key: null);
                return;
            }

            batch.Add(check);
        }

        Request read = batch.ToRequest(Keys[0]);
        read.Id = IdOf(CheckPart);
        Send(session, read);
    }

    private void TakeAbsence(RespSession session, in Reply reply)
    {
        if (reply.Fault == FaultCode.None)
        {
            Leave(session);
        }
        else if (reply.Fault == FaultCode.ConditionFailed)
        {
            Pop(session, key: null);
        }
        else
        {
            FailBy(session, reply);
        }
    }

    private void TakeResult(RespSession session, in Reply reply)
    {
        if (reply.Fault != FaultCode.None)
        {
            FailBy(session, reply);
        }
        else if (new ResultReader(reply.Payload).TryRead(out ResultNode node) && node.Kind is not (ResultKind.Null or ResultKind.NullArray))
        {
            _result = session.Hold(reply.Payload);
            Leave(session);
        }
        else if (IsTimedOut)
        {
            Leave(session);
        }
        else
        {
            TryNextKeyOrWait(session);
        }
    }
}
