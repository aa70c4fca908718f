using System.Runtime.CompilerServices;
using Holdfast.Api;
using Holdfast.Resp.Clients;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Scripts;
using Holdfast.Resp.Tracking;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp;

// Wires up transactions, scripts, pub/sub and tracking. Each object is created on first use, so checks must go through the fields.
public sealed partial class RespSession : IMessageSink, ICommandHost, IPushHost
{
    private TransactionExecutor? _transactions;
    private ScriptLauncher? _scripts;
    private Subscriptions? _subscriptions;
    private PushWriter? _pushes;

    /// <summary>Whether the client can get messages or invalidations without sending a command.</summary>
    public bool GetsPushes => IsSubscribed || Tracking is not null || Client.Monitor != MonitorScope.None;

    /// <summary>Runs the connection's transactions.</summary>
    internal TransactionExecutor Transactions => _transactions ??= new(Context, Access, Router, Replies, _requests, this);

    /// <summary>The watched keys and queued commands; null if the connection has never used WATCH or MULTI.</summary>
    internal Transaction? Transaction => _transactions?.Current;

    /// <summary>Whether the connection is between MULTI and EXEC.</summary>
    internal bool InTransaction
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => Transaction is { IsOpen: true };
    }

    /// <summary>The transaction that captures the current command's requests and reply; null if the command runs directly.</summary>
    internal Transaction? QueuingInto => Transaction is { IsTaking: true } transaction ? transaction : null;

    /// <summary>The scripts and functions that the current command sees, if it is being queued; otherwise null.</summary>
    internal QueuedCode? QueuedCode => QueuingInto is { Queue: { } queue } ? queue.Code ??= new(Server.Scripts, Server.Functions) : null;

    /// <inheritdoc cref="TransactionExecutor.IsAfterCommit"/>
    internal bool IsAfterCommit => _transactions is { IsAfterCommit: true };

    /// <summary>Starts the connection's scripts.</summary>
    internal ScriptLauncher Scripts => _scripts ??= new(Context, Replies, _requests, Router, this);

    /// <summary>The connection's pub/sub subscriptions.</summary>
    internal Subscriptions Subscriptions => _subscriptions ??= new(Context, Access, _requests, Pushes, this);

    /// <summary>Whether the client has a subscription.</summary>
    internal bool IsSubscribed => _subscriptions is { Channels.Count: > 0 };

    /// <summary>Whether the client is subscribed in RESP2, where messages look like replies and so few commands are allowed.</summary>
    internal bool IsInSubscriberMode => IsSubscribed && !Client.Resp3;

    /// <summary>Writes messages and invalidations.</summary>
    internal PushWriter Pushes => _pushes ??= new(Context, Replies, this);

    /// <summary>The client's tracking state; null while tracking is off.</summary>
    internal TrackingClient? Tracking { get; private set; }

    /// <inheritdoc/>
    TrackingClient? ICommandHost.Tracking => Tracking;

    /// <summary>Refuses the current command because it exceeds a limit. That also fails its transaction or script.</summary>
    internal void RefuseOverLimit(string error)
    {
        Context.HasExceededLimit = true;
        if (QueuingInto is { } transaction)
        {
            transaction.Refuse(error);
        }
        else
        {
            Writer.Error(error);
        }
    }

    /// <summary>Turns tracking on, unless it already is.</summary>
    internal TrackingClient StartTracking() =>
        Tracking ??= new TrackingClient(Context, Access, Replies, new InvalidationSender(Context, Access, Pushes, this), this);

    /// <summary>Turns tracking off.</summary>
    internal void StopTracking()
    {
        Tracking?.End();
        Tracking = null;
    }

    /// <summary>Ends all subscriptions without confirming that to the client.</summary>
    internal void UnsubscribeAll()
    {
        _pushes?.ClearBacklog();
        _subscriptions?.Clear();
    }

    /// <summary>Writes lines to a monitor, or disconnects it if it has lost the permission.</summary>
    internal void WriteMonitorLines(ReadOnlySpan<byte> lines)
    {
        if (!Access.MayMonitor())
        {
            Abort(DisconnectReason.AccessRevoked);
        }
        else if (Context.IsOpen)
        {
            Pushes.WriteMonitorLines(lines);
        }
    }

    /// <inheritdoc/>
    void IMessageSink.OnMessage(in PublishedMessage message) => _subscriptions?.OnMessage(message);

    /// <inheritdoc/>
    void IMessageSink.OnMessageLost(bool isChannelKnown) => _subscriptions?.OnMessageLost(isChannelKnown);

    /// <inheritdoc/>
    void IMessageSink.OnUsersChanged() => _subscriptions?.CheckAccess();

    /// <inheritdoc/>
    void ICommandHost.InvokeHandler(CommandSpec spec, in RespCommand command) => spec.Handler(this, command);

    /// <inheritdoc/>
    void ICommandHost.OnQueued(CommandSpec spec, in RespCommand command) => spec.OnQueued?.Invoke(this, command);

    /// <inheritdoc/>
    void ICommandHost.StartTransaction(TransactionReply reply) => reply.Start(this);

    /// <inheritdoc/>
    void ICommandHost.Execute(CommandSpec spec, in RespCommand command) => Execute(spec, command, command);

    /// <inheritdoc/>
    void ICommandHost.SendBatch(Request batch, bool isOverPartitions) => SendOrdered(ref batch, isOverPartitions);

    /// <inheritdoc/>
    void IPushHost.Abort(DisconnectReason reason) => Abort(reason);

    /// <inheritdoc/>
    void IPushHost.Complete(ulong number)
    {
        Complete(number, Replies.Errors);

        // The command may be part of a transaction, whose reply continues now.
        _transactions?.ResumeReply();
        _requests.Flush();
    }

    private bool WaitsForReplies(CommandSpec? spec, in RespCommand command) => _scripts is { IsCollecting: true }
        ? !_scripts.CanAppend(spec, command)
        : spec is not null && WaitsForEarlier(spec, command);

    // Scripts run outside the session, and may use any partition. SWAPDB must list the keys of the earlier commands.
    private bool StartsAfterReplies(CommandSpec spec) => Transaction is { Queue: { } queue }
        ? spec.Handler == TransactionCommands.Exec && (queue.Scripts.Count > 0 || queue.Swaps is not null)
        : spec.MayBlock || spec.ComesAfterReplies || (spec.RunsScript && !Options.Bugs.StartsScriptsEarly);

    // One reply of the engine may complete several scripts.
    private void Distribute(in Reply reply)
    {
        if (_scripts?.TryRepeat(reply) == true)
        {
            return;
        }

        int scripts = _scripts?.CountAnswered(reply) ?? 0;
        if (scripts == 0)
        {
            OnReply(reply);
        }

        for (; scripts > 0; scripts--)
        {
            OnReply(reply with { Id = _scripts!.TakeAnswered() });
        }
    }
}
