using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Pending;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp;

// Between MULTI and EXEC the same handlers run, but what they ask for and answer with goes to the transaction.
public sealed partial class RespSession
{
    private User? _queuedAs;

    // A transaction that was done, whose reply waits for its commands on all keys, and the items of its batch.
    private TransactionQueue? _unfinished;
    private byte[] _unfinishedItems = [];

    /// <summary>The connection's transaction, and what it watches.</summary>
    internal Transaction Transaction { get; } = new();

    /// <summary>All keys as they were at the place of the command at hand, where that is one of a transaction that reads them; else null.</summary>
    internal Moment? Moment => _unfinished?.Moment;

    /// <summary>Whether the command at hand is one of a transaction whose reply has begun.</summary>
    internal bool IsAnsweringTransaction => _unfinished is not null;

    /// <summary>The keys that the transaction has added before the command at hand, as far as they match a pattern and the user may see them.</summary>
    internal IReadOnlyList<byte[]> AddedKeys(byte[]? pattern) =>
        Moment is null ? [] :
        [
            .. Moment.Added.Select(key => KeyDatabase.NameOf(key).ToArray()).Where(name => (pattern is null || GlobPattern.Matches(pattern, name)) && MayRead(name)),
        ];

    /// <summary>Answers EXEC: sends what is queued as one change, when there is something to ask the store.</summary>
    internal void Execute()
    {
        TransactionQueue queue = Transaction.Queue ?? throw Invariant.Unreachable("a transaction is executed once it has begun");
        if (Transaction.IsDoomed)
        {
            Writer.Error("EXECABORT Transaction discarded because of previous errors."u8);
        }
        else if (!_login.User.HasRightsOf(_queuedAs!))
        {
            Writer.Error("NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call."u8);
        }
        else if (Transaction.HasFailedWatch)
        {
            Writer.Error("EXECABORT Transaction discarded because a WATCH before it failed."u8);
        }
        else if (!Transaction.HasOperations)
        {
            Transaction.AnswerLate(this);
            queue.Write(Writer, default);
            GoOnWith(queue, default);
            TakeQueuedDatabase();
        }
        else if (Server.IsStopping)
        {
            Writer.Error(FaultText.Stopping);
        }
        else
        {
            Transaction.AnswerLate(this);
            Tracking?.OnExecute();
            SendTransaction(queue);
        }

        Transaction.Forget();
    }

    /// <summary>A transaction was done. Where it has commands on all keys they are carried out now, each when its turn in the reply comes.</summary>
    internal void GoOnWith(TransactionQueue queue, ReadOnlySpan<byte> items)
    {
        if (queue.HasOfAll)
        {
            (_unfinished, _unfinishedItems) = (queue, items.ToArray());
        }
    }

    /// <summary>Answers MULTI. What is queued was allowed to who the user is now.</summary>
    internal void BeginTransaction()
    {
        _queuedAs = _login.User;
        BeginInDatabase();
        Transaction.Open();
        Writer.Ok();
    }

    /// <summary>Refuses the command at hand for what it would be in the store, and the transaction that it is queued in.</summary>
    internal void Refuse(string error)
    {
        if (Transaction.IsTaking)
        {
            Transaction.Refuse(error);
        }
        else
        {
            Writer.Error(error);
        }
    }

    private void SendTransaction(TransactionQueue queue)
    {
        if (queue.Scripts.Count > 0)
        {
            if (Transaction.ReadsAll)
            {
                Writer.Error("ERR a transaction has scripts or commands about all keys, not both"u8);
                return;
            }

            SendWithScripts(queue, Transaction.Operations, Transaction.Key.ToArray(), Transaction.IsWrite);
            return;
        }

        if (!Transaction.TryToRequest(_queuedDatabase, out Request batch))
        {
            Writer.Error(Transaction.TooLarge);
            return;
        }

        TransactionReply reply = new(queue) { Number = NextNumber, IsWrite = Transaction.IsWrite };
        Gather(reply, exclusive: Transaction.IsOverPartitions || _hasQueuedSelect);
        reply.Start(this, batch);
        TakeQueuedDatabase();
    }

    /// <summary>Goes on with the reply of EXEC: the client takes those of the commands that are carried out here for parts of it.</summary>
    private void GoOnWithTransaction()
    {
        while (_unfinished is { } queue && _pending.Count == 0)
        {
            BeginReply();
            queue.Write(Writer, _unfinishedItems);
            if (queue.TakeOfAll() is { } next)
            {
                if (next.Spec.InTransaction == TransactionRule.ChangesAll)
                {
                    EndMoment();
                }

                CarryOut(next.Spec, next.Command, next.Command);
            }
            else
            {
                EndMoment();
                (_unfinished, _unfinishedItems) = (null, []);
            }

            EndCommand();
        }
    }

    /// <summary>Nobody reads the moment of the transaction any more.</summary>
    private void EndMoment()
    {
        if (Moment is not { Id.IsNone: false } moment)
        {
            return;
        }

        _unfinished!.Moment = null;
        for (uint partition = 0; partition < Server.Gate.PartitionCount; partition++)
        {
            new Request { Operation = Operation.EndCut, Partition = new PartitionId(partition), Cut = moment.Id, Id = RequestId.Unheard }.Write(_requests);
        }
    }

    private void CarryOutOrQueue(CommandSpec spec, in RespCommand command)
    {
        if (!Transaction.IsOpen)
        {
            if (CanServe(spec, command))
            {
                if (spec.BeginsWatch)
                {
                    Transaction.Join(PartitionOfKeys(spec, command));
                }

                Tracking?.OnCommand(spec, command, isQueued: false);
                spec.Handler(this, command);
            }
        }
        else if (spec.InTransaction == TransactionRule.AtOnce)
        {
            spec.Handler(this, command);
        }
        else
        {
            Queue(spec, command);
        }
    }

    private void Queue(CommandSpec spec, in RespCommand command)
    {
        if (spec.InTransaction == TransactionRule.Refused)
        {
            Transaction.Doom();
            Writer.Error($"ERR '{spec.FullName}' is not allowed in a transaction");
        }
        else if (spec.Keys.First > 0 && Transaction.Queue!.IsFlushedLast)
        {
            Transaction.Doom();
            Writer.Error($"ERR '{spec.FullName}' can't follow FLUSHALL in a transaction on the cluster port, where it comes last");
        }
        else if (!CanServe(spec, command))
        {
            Transaction.Doom();
        }
        else if (MixesDatabases(spec))
        {
            Transaction.Doom();
            Writer.Error(StaysInDatabase);
        }
        else if (!Transaction.IsDoomed && QueueWhole(spec, command) is { } refusal)
        {
            Transaction.Doom();
            Writer.Error(refusal);
        }
        else
        {
            Writer.Simple("QUEUED"u8);
        }
    }

    private string? QueueWhole(CommandSpec spec, in RespCommand command)
    {
        Transaction.BeginCommand();
        if (spec.InTransaction is TransactionRule.ReadsAll or TransactionRule.Afterwards || (spec.InTransaction == TransactionRule.ChangesAll && IsCluster))
        {
            Transaction.TakeOfAll(new KeptCommand(spec, command));
        }
        else if (spec.InTransaction == TransactionRule.Late)
        {
            Transaction.TakeLate(new KeptCommand(spec, command));
        }
        else
        {
            if (spec.Keys.First > 0)
            {
                Transaction.Join(spec.OverPartitions ? null : PartitionOfKeys(spec, command));
            }

            Tracking?.OnCommand(spec, command, isQueued: true);
            spec.Handler(this, command);
        }

        return Transaction.EndCommand();
    }

    private bool CanServe(CommandSpec spec, in RespCommand command) =>
        !spec.IsData || (CanReachData(spec, command) && ServesKeys(spec, command));

    private bool CanReachData(CommandSpec spec, in RespCommand command)
    {
        if (Server.IsStopping)
        {
            Writer.Error(FaultText.Stopping);
            return false;
        }

        if (Server.Gate.PartitionCount == 0)
        {
            Writer.Error(FaultText.Starting);
            return false;
        }

        KeyArguments keys = spec.Keys.In(command);
        for (int i = 0; i < keys.Count; i++)
        {
            if (command[keys[i]].Length is 0 or > Limits.MaxKeyBytes)
            {
                Writer.Error("ERR invalid-key not-applied: a key has 1 to 4096 bytes"u8);
                return false;
            }
        }

        return true;
    }

    /// <summary>Whether a slot is that of the transaction, or of what is watched; any is while there is neither.</summary>
    private bool IsWithTransaction(int slot, IRouteMap routes) => Transaction.Key.IsEmpty || routes.SlotOf(Transaction.Key) == slot;
}
