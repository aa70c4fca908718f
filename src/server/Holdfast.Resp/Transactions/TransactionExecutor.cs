using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Databases;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Scripts;
using Holdfast.Resp.Tracking;

namespace Holdfast.Resp.Transactions;

/// <summary>
/// Runs one connection's transactions: queues the commands after MULTI, sends them as one batch at EXEC, and finishes EXEC's reply.
/// A queued command's usual handler runs immediately, but its requests and replies go to the <see cref="Transaction"/>.
/// </summary>
internal sealed class TransactionExecutor(
    SessionContext context, SessionAccess access, KeyRouter router, ReplyQueue replies, RequestSender requests, ICommandHost host)
{
    private User? _userAtMulti;
    private bool _hasSelect;

    // A committed transaction whose reply still waits for commands that run after the batch, and the batch's results.
    private TransactionQueue? _incomplete;
    private byte[] _incompleteResults = [];

    /// <summary>The watched keys and queued commands.</summary>
    public Transaction Current { get; } = new(context.Server.Budget);

    /// <summary>The database of the next queued command. A queued SELECT changes the connection's own only at EXEC.</summary>
    public int QueuedDatabase { get; private set; }

    /// <summary>Whether the running command is one that its transaction runs after the commit.</summary>
    public bool IsAfterCommit => _incomplete is not null;

    // Without a queued SELECT, later commands run before EXEC's reply arrives, and one of them may select another database.
    private int? DatabaseToRestore => _hasSelect ? context.Client.Database : null;

    // Streams share the reply only after their complete entries have been refused.
    private bool TriesWholeStreams =>
        Current.HasDeliveries && context.Server.Cluster.Latest.FeatureLevel?.Active >= FeatureLevels.WholeStreamReads;

    private int ReplyBytesLimit => StreamCommands.ReplyBytesLimit(context.Server.Cluster.Latest);

    /// <summary>Starts queuing commands (MULTI).</summary>
    public void Begin()
    {
        _userAtMulti = access.Login.User;
        QueuedDatabase = context.Client.Database;
        _hasSelect = false;
        Current.Open();
    }

    /// <summary>
    /// Whether a command of the open transaction needn't wait for its neighbors in the pipeline: it is only queued, or it is an EXEC
    /// that sends a batch and does nothing else.
    /// </summary>
    public bool IsPlain(CommandSpec spec) => spec.InTransaction != TransactionRule.AtOnce
        || (spec.Handler == TransactionCommands.Exec && !_hasSelect && Current.Queue!.IsOnlyBatch);

    /// <summary>Queues a command and replies QUEUED, or replies with an error and makes EXEC fail.</summary>
    public void Queue(CommandSpec spec, in RespCommand command)
    {
        if ((spec.Traits & CommandTraits.NoMulti) != CommandTraits.None)
        {
            Reject("ERR Command not allowed inside a transaction");
        }
        else if (spec.Keys.First > 0 && Current.Queue!.IsFlushedLast)
        {
            Reject($"ERR '{spec.FullName}' can't follow FLUSHALL: on the cluster port, FLUSHALL must be the last command of a transaction");
        }
        else if (!router.CanServe(spec, command, Current))
        {
            Current.Doom();
        }
        else if (!Current.IsDoomed && Add(spec, command) is { } error)
        {
            Reject(error);
        }
        else
        {
            replies.Writer.Simple("QUEUED"u8);
        }
    }

    /// <summary>Makes the following queued commands use another database (SELECT).</summary>
    public void Select(int database)
    {
        _hasSelect |= database != QueuedDatabase;
        QueuedDatabase = database;
    }

    /// <summary>Executes the open transaction and ends it (EXEC).</summary>
    public void Execute()
    {
        TransactionQueue queue = Current.Queue ?? throw Invariant.Unreachable("EXEC follows MULTI");
        if (Current.IsDoomed)
        {
            replies.Writer.Error("EXECABORT Transaction discarded because of previous errors."u8);
        }
        else if (!access.Login.User.HasRightsOf(_userAtMulti!))
        {
            replies.Writer.Error("NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC call."u8);
        }
        else if (Current.HasFailedWatch)
        {
            replies.Writer.Error("EXECABORT Transaction discarded because a WATCH before it failed."u8);
        }
        else if (!Current.HasOperations)
        {
            Current.AnswerLate(host);
            queue.Write(replies.Writer, default);
            OnCommitted(queue, default);
            ApplyQueuedDatabase();
        }
        else
        {
            Current.AnswerLate(host);
            Current.ShareReply();
            host.Tracking?.OnExecute();
            if (queue.Scripts.Count > 0 || queue.Swaps is not null)
            {
                RunOnDraft(queue);
            }
            else
            {
                SendBatch(queue);
            }
        }

        Current.Forget();
    }

    /// <summary>Schedules the commands of a committed transaction that run after the batch.</summary>
    public void OnCommitted(TransactionQueue queue, ReadOnlySpan<byte> results)
    {
        queue.OnCommitted();
        if (queue.HasOfAll)
        {
            SetIncomplete(queue, results.ToArray());
        }
    }

    /// <summary>A transaction that ran on a draft has committed. Its EXEC has this number.</summary>
    public void OnRunCommitted(RespSession session, TransactionQueue queue, ulong number)
    {
        if (queue.Swaps is not null)
        {
            OnUnknownWrites(number);
        }

        foreach (QueuedScript script in queue.Scripts)
        {
            script.Run.OnCommitted(session, requests, number);

            // The reply may be turned off. If commands run after the commit, they come first, and the reply is always written.
            if (!queue.HasOfAll)
            {
                script.AddToCache();
            }
        }
    }

    /// <inheritdoc cref="OwnWrites.OnUnknownKeys"/>
    public void OnUnknownWrites(ulong number) => host.Tracking?.Writes.OnUnknownKeys(number);

    /// <summary>Undoes the SELECT of a transaction that was not applied.</summary>
    public void OnAborted(int? databaseBefore) => context.Client.Database = databaseBefore ?? context.Client.Database;

    /// <summary>
    /// Continues an incomplete reply of EXEC until a command is pending. The commands that run after the batch write ordinary replies,
    /// which the client reads as elements of EXEC's array.
    /// </summary>
    public void ResumeReply()
    {
        while (_incomplete is { } queue && replies.Count == 0)
        {
            replies.BeginReplyPart();
            queue.Write(replies.Writer, _incompleteResults);
            if (queue.TakeOfAll() is { } next)
            {
                host.Execute(next.Spec, next.Command);
            }
            else
            {
                SetIncomplete(null, []);
                if (queue.UntrackedReads is { } keys)
                {
                    host.Tracking?.AfterStartInTransaction(keys);
                }
            }

            replies.EndCommand();
        }
    }

    /// <summary>Writes the rest of an incomplete reply of EXEC, with an error for each command that has yet to run.</summary>
    public void FinishReply(ReadOnlySpan<byte> error)
    {
        if (_incomplete is not { } queue)
        {
            return;
        }

        replies.BeginReplyPart();
        queue.Write(replies.Writer, _incompleteResults);
        while (queue.TakeOfAll() is not null)
        {
            replies.Writer.Error(error);
            queue.Write(replies.Writer, _incompleteResults);
        }

        replies.EndCommand();
    }

    private void Reject(string error)
    {
        Current.Doom();
        replies.Writer.Error(error);
    }

    /// <summary>Adds a command to the transaction. Returns the error if it is rejected, and otherwise null.</summary>
    private string? Add(CommandSpec spec, in RespCommand command)
    {
        Current.BeginCommand();
        TransactionQueue queue = Current.Queue!;
        if (spec.InTransaction == TransactionRule.ChangesAll)
        {
            queue.FlushedDatabases |= FlushWait.DatabasesOf(spec, QueuedDatabase);
        }

        if (spec.InTransaction == TransactionRule.Afterwards
            || (spec.Handler == TrackingCommands.Caching && queue.UntrackedReads is not null)
            || (spec.InTransaction == TransactionRule.ReadsAll && queue.IsFlushedLast)
            || (spec.InTransaction == TransactionRule.ChangesAll && router.IsCluster))
        {
            host.OnQueued(spec, command);
            if (Current.HasReply)
            {
                return Current.EndCommand();
            }

            Current.TakeOfAll(new KeptCommand(spec, command));
        }
        else if (spec.InTransaction == TransactionRule.Late && !(queue.FollowsScript && spec.Handler == ConnectionCommands.Time))
        {
            Current.TakeLate(new KeptCommand(spec, command));
        }
        else
        {
            if (spec.Keys.First > 0)
            {
                Current.Join(spec.OverPartitions ? null : router.PartitionOf(spec, command));
            }

            if (context.ReportsMisses)
            {
                Current.TakeLookups(KeyMisses.KeysReadBy(spec, command), context.Server);
            }

            if (queue.UntrackedReads is { } untracked && TrackingClient.IsRead(spec))
            {
                KeyArguments keys = spec.Keys.In(command);
                for (int i = 0; i < keys.Count; i++)
                {
                    untracked.Add(KeyDatabase.NameOf(command[keys[i]]).ToArray());
                }
            }

            host.Tracking?.OnCommand(spec, command, isQueued: true);
            host.InvokeHandler(spec, command);
        }

        return Current.EndCommand();
    }

    private void SendBatch(TransactionQueue queue)
    {
        Request batch = Current.ToRequest();
        batch.Messages = !context.Options.Bugs.PublishesAfterReply && queue.Messages is { } messages ? messages.Encode() : default;
        if (batch.Value.Length + batch.Messages.Length > Limits.MaxBatchBytes)
        {
            replies.Writer.Error(Transaction.TooLarge);
            return;
        }

        TransactionReply reply = new(this, queue, DatabaseToRestore)
        {
            Number = replies.Next,
            IsWrite = Current.IsWrite || !batch.Messages.IsEmpty,
            HasMessages = !batch.Messages.IsEmpty,
            Outstanding = 1,
        };
        batch.Id = RequestId.Of(reply.Number, 0);
        bool mayResend = TriesWholeStreams;
        if (mayResend)
        {
            // The new limits change the batch in place.
            reply.SetFallback(batch);
            Current.LimitEachStream(ReplyBytesLimit);
        }

        // In a pipeline, the engine's session keeps the place of the retry.
        replies.Add(reply, exclusive: _hasSelect || (mayResend && !host.IsPipelined));
        host.SendBatch(batch, Current.IsOverPartitions);
        ApplyQueuedDatabase();
    }

    private void RunOnDraft(TransactionQueue queue)
    {
        replies.CountRequest((int)Current.Bytes);
        byte[] firstKey = Current.Key.ToArray();
        var run = new TransactionRun(Current.Operations, firstKey, queue.Scripts, queue.Messages)
        {
            Swaps = queue.Swaps?.ConvertAll(swap => new SwapProgram(context.Server, swap.One, swap.Other, context.Options.MaxSwappedKeys))
                ?? [],
        };
        if (TriesWholeStreams)
        {
            Current.LimitEachStream(ReplyBytesLimit);
            run.TryFirst(Current.Operations, ReplyBytesLimit);
        }

        List<byte[]> keys = firstKey.Length > 0 ? [firstKey] : [];
        keys.AddRange(queue.Scripts.SelectMany(script => script.Run.KeyNames));
        TransactionReply reply = new(this, queue, DatabaseToRestore)
        {
            Number = replies.Next,
            IsWrite = Current.IsWrite || queue.Messages is { All.Count: > 0 },
            Run = run,

            // Declared keys are fetched ahead of the run, and that would count as a use.
            RunKeys = queue.MeasuresUses ? [] : keys,
            Outstanding = 1,
        };
        if (queue.Scripts.Any(static script => script.Run.TracksReads))
        {
            host.Tracking?.BeforeScripts();
        }

        replies.Add(reply, exclusive: true);
        host.StartTransaction(reply);
        ApplyQueuedDatabase();
    }

    private void ApplyQueuedDatabase() => context.Client.Database = QueuedDatabase;

    private void SetIncomplete(TransactionQueue? queue, byte[] results)
    {
        (_incomplete, _incompleteResults) = (queue, results);
        replies.IsReplyIncomplete = queue is not null;
    }
}
