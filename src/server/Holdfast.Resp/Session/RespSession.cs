using System.Buffers;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.Clients;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Scripts;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp;

/// <summary>
/// One Redis protocol connection, without I/O: bytes in, bytes out. It parses commands and dispatches them to their handlers, which send
/// requests to the engine. The engine replies in any order, and <see cref="ReplyQueue"/> restores the order of the commands. One thread
/// at a time uses a session, and that thread also calls <see cref="OnReplies"/>.
/// </summary>
public sealed partial class RespSession : IClientSink, IBudgetedSink, IDisposable
{
    /// <summary>A client that blocks in a longer command counts as stalled, so it is disconnected if others need its memory.</summary>
    private const int MaxUncountedBlockingBytes = 16 << 10;

    private readonly IRespOutput _output;
    private readonly RespParser _parser;
    private readonly RequestSender _requests;
    private readonly CommandMetrics _metrics;
    private readonly UnreadReplies _unread;
    private NamedKeys? _qualifiedKeys;
    private FlushWait? _flushWait;
    private DumpEncoder? _dumps;
    private bool _waitsForPending;
    private bool _isPipelining;

    /// <summary>Opens a session and adds it to CLIENT LIST. A <paramref name="login"/> makes it a call from HTTP or a script.</summary>
    public RespSession(RespOptions options, RespServer server, IRespOutput output, Caller caller, string localAddress, Login? login = null)
    {
        bool isCall = login is not null;
        _output = output;
        IsDirected = options.Cluster || options.Replica;
        _parser = new RespParser { MaxBulkBytes = RespParser.MaxLineBytes, MaxCommandBytes = options.MaxCommandBytes };
        _parser.MaxBufferedBytes = server.Budget.MaxRequestBytes;
        IsPipelined = server is { Gate: not CopiesGate, Routes: not null } && !options.Cluster;
        _requests = new RequestSender(server.Gate.Open(this));
        _unread = new UnreadReplies(options, server, output);
        Client = server.Clients.Add(caller.Address, localAddress, output, _unread, isCall, server.Clock.MonotonicMs);
        Context = new SessionContext(options, server, Client, output, isCall);
        Replies = new ReplyQueue(Context);
        Router = new KeyRouter(Context, Replies);
        Access = new SessionAccess(Context, Replies, caller, login);
        _metrics = new CommandMetrics(Context, _requests);
        Client.Session = this;
    }

    /// <summary>
    /// Whether <see cref="Consume"/> can make progress now. The host stops reading from the connection while it is false,
    /// keeps what was not consumed, and offers that again when it turns true.
    /// </summary>
    public bool WantsInput => AcceptsCommand && !WaitsToDispatch && !(_waitsForPending && Replies.Count > 0);

    /// <inheritdoc/>
    public bool IsDirected { get; }

    /// <summary>Whether the connection closes once the output is sent (QUIT, protocol error). Nothing more is read or written.</summary>
    public bool CloseAfterFlush => Context.IsClosing && Replies.Count == 0;

    /// <summary>Whether every consumed command has its reply, except for one that is blocked.</summary>
    public bool IsIdle => (Replies.Count == 0 && !WaitsToDispatch) || IsBlocked;

    /// <summary>Whether the current command must not continue once the client is gone: it is blocked, or sends a snapshot.</summary>
    public bool NeedsReader => IsBlocked || (Client.Transfer is not null && Replies.Count > 0);

    /// <summary>
    /// The least length of input, with what was not consumed, at which the next <see cref="Consume"/> can make progress; at
    /// least 1. The host sizes its buffer by it, and need not call earlier.
    /// </summary>
    public int NeededBytes => _parser.NeededBytes;

    /// <summary>
    /// How many bytes the host should buffer although no command can start. Otherwise a client that sends its whole pipeline before it
    /// reads any reply would deadlock.
    /// </summary>
    public int ReadAheadBytes => HasRoom ? 0 : (int)Math.Min(Options.MaxReadAheadBytes, 2 * MaxUnsentBytes);

    /// <inheritdoc/>
    /// <remarks>A call reads nothing before it has all its replies, so its reads must not wait for that.</remarks>
    public bool HasRoom => Context.IsCall || _output.UnsentBytes + (_dumps?.PendingBytes ?? 0) < MaxUnsentBytes;

    /// <inheritdoc/>
    public Reservation? ReplyMemory => _output.ReplyMemory;

    /// <summary>The size of the requests that wait for their replies.</summary>
    public long PendingRequestBytes => Replies.PendingRequestBytes;

    /// <summary>The size of the watched keys and the commands of an open transaction.</summary>
    public long QueuedRequestBytes => Transaction?.Bytes ?? 0;

    /// <summary>Whether a command waits for the node, so that the session continues without further input.</summary>
    public bool AwaitsServer => (Replies.Count > 0 && !(PendingRequestBytes > 3 * MaxUncountedBlockingBytes && IsBlocked))
        || Client.IsPaused || WaitsToDispatch || LargeRestore is not null;

    /// <summary>The state that all parts of the session share.</summary>
    internal SessionContext Context { get; }

    /// <summary>The pending commands and their replies.</summary>
    internal ReplyQueue Replies { get; }

    /// <summary>The login and its permissions.</summary>
    internal SessionAccess Access { get; }

    /// <summary>Decides where keys are served.</summary>
    internal KeyRouter Router { get; }

    /// <inheritdoc cref="SessionContext.Client"/>
    internal RespClient Client { get; }

    /// <inheritdoc cref="SessionContext.Options"/>
    internal RespOptions Options => Context.Options;

    /// <inheritdoc cref="SessionContext.Server"/>
    internal RespServer Server => Context.Server;

    /// <summary>The current owners of the slots. Only commands on data may use it: they are refused until it is known.</summary>
    internal SlotLayout Layout => Server.Gate.Layout ?? throw Invariant.Unreachable("commands on data run once the partitions are known");

    /// <inheritdoc cref="SessionAccess.Login"/>
    internal Login Login => Access.Login;

    /// <inheritdoc cref="KeyRouter.IsCluster"/>
    internal bool IsCluster => Router.IsCluster;

    /// <summary>Whether the current command's keys are in several partitions.</summary>
    internal bool HasKeysOverPartitions { get; private set; }

    /// <summary>The decoder of the current command, if that is a large RESTORE.</summary>
    internal RestoreDecoder? LargeRestore { get; private set; }

    /// <summary>Encodes large values for DUMP and the RDB transfer.</summary>
    internal DumpEncoder Dumps => _dumps ??= new(Context, OnDumpEncoded);

    /// <summary>The current command's database.</summary>
    internal int Database => InTransaction ? Transactions.QueuedDatabase : Client.Database;

    /// <summary>The database as a request on all keys encodes it, where 0 stands for all databases.</summary>
    internal int DatabaseArgument => Database + 1;

    private bool AcceptsCommand
    {
        get
        {
            long maxUnsentBytes = MaxUnsentBytes;
            return Context.IsOpen && NextEngine is null && !Client.IsPaused
                && (Context.IsCall || Server.PipelineLoad.Accepts(Replies.Count))
                && Replies.AcceptsCommand(maxUnsentBytes) && _output.UnsentBytes < maxUnsentBytes;
        }
    }

    // The next command is dispatched again when its wait has ended.
    private bool WaitsToDispatch => Access.IsLoginWaiting || _flushWait is { IsWaiting: true } || LargeRestore is { IsWaiting: true };

    // A call buffers all its replies until the last one is ready.
    private long MaxUnsentBytes => Context.IsCall ? Options.MaxUnsentBytes : _unread.Allowance;

    /// <summary>
    /// Executes as many complete commands as back-pressure allows, and returns the number of bytes consumed. The rest must be passed
    /// again, unchanged, with more bytes behind it: parsing resumes where it stopped.
    /// </summary>
    public int Consume(ReadOnlySpan<byte> input)
    {
        _parser.MaxBulkBytes = Math.Max(Server.Gate.MaxValueBytes, RespParser.MaxLineBytes);
        _parser.MaxCommandBytes = Math.Max(Options.MaxCommandBytes, _parser.MaxBulkBytes + (long)RespParser.MaxLineBytes);
        BeginInput();
        long written = _output.WrittenBytes;
        int consumed = 0;
        while (consumed < input.Length && AcceptsCommand)
        {
            ReadOnlySpan<byte> rest = input[consumed..];
            ParseStatus status = _parser.Read(rest, out int used);
            if (status == ParseStatus.NeedMoreData)
            {
                consumed += used;
                break;
            }

            _hasMoreInput = used < rest.Length;
            if (!(used < RestoreDecoder.MinBytes ? TryDispatch(status, rest) : TryDispatchLarge(status, rest)))
            {
                break;
            }

            consumed += used;
            _parser.Next();
        }

        Client.InputBytes = input.Length - consumed;
        Server.Statistics.Take(consumed, Context.NowMs);
        Flush(written);
        return consumed;
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        if (Context.IsDisposed)
        {
            return;
        }

        Context.ReadClock();
        Client.ActiveMs = Context.NowMs;
        long written = _output.WrittenBytes;
        while (!replies.IsEmpty)
        {
            OperationStatus status = Reply.TryRead(replies, out Reply reply, out int used);
            Invariant.Require(status == OperationStatus.Done, "a gate gives whole replies");
            replies = replies[used..];
            Distribute(reply);
        }

        _transactions?.ResumeReply();
        _metrics.FlushReads();
        Flush(written);
    }

    /// <summary>Records that the client has read all of its output.</summary>
    public void OnDrained()
    {
        _unread.Clear();
        _pushes?.OnDrained();
        Client.Transfer?.Resume(this, _requests);
        ResumeHeldRequests();
    }

    /// <summary>Starts a script's command. Its earlier commands have their replies, so it never has to wait.</summary>
    internal void Dispatch(in RespCommand command)
    {
        BeginInput();
        bool isStarted = AcceptsCommand && TryDispatch(command);
        Invariant.Require(isStarted, "a script's command starts at once");
        Flush(_output.WrittenBytes);
    }

    /// <summary>Starts to write a plain RDB file to the output. It works even if SYNC is renamed or disabled.</summary>
    internal void StartSave()
    {
        ReadOnlySpan<byte> input = "BGSAVE\r\n"u8;
        Client.Sync.IsForSave = true;
        BeginInput();
        _parser.Read(input, out _);
        RespCommand command = _parser.Command(input);
        Replies.BeginCommand();
        Execute(SyncCommands.Rows.First(static row => row.Name == "sync"), command, command);
        Replies.EndCommand();
        Flush(_output.WrittenBytes);
    }

    /// <inheritdoc cref="SessionAccess.MayRead"/>
    internal bool MayRead(ReadOnlySpan<byte> key) => Access.MayRead(key);

    private void BeginInput()
    {
        Context.ReadClock();
        Client.ActiveMs = Context.NowMs;
        Context.ReportsMisses = KeyMisses.AreOn(Server);
        if (IsPipelined)
        {
            Context.ReadClusterSettings();
        }

        _waitsForPending = false;
    }

    /// <summary>Ends a call into the session: writes due pushes, submits requests, and notifies the output.</summary>
    private void Flush(long writtenBefore)
    {
        if (Tracking is not null)
        {
            Tracking.SendDue();
            Server.Tracker.Trim();
        }

        if (!Context.IsCall)
        {
            _unread.Count(Replies.ExpectedBytes);
        }

        UpdatePipelineLoad();
        if (!_unread.TryHold(Replies.HeldBytes + (_dumps?.PendingBytes ?? 0)) && Context.IsOpen)
        {
            Abort(DisconnectReason.UnreadReplies);
        }

        Server.Statistics.Give(_output.WrittenBytes - writtenBefore);
        Server.MonitorFeed.Flush();
        _pushes?.WriteDelayed();
        _scripts?.Submit();
        _requests.Flush();
        _output.Changed();
    }

    // A session moves to another engine only without pending commands, so it never leaves a count behind.
    private void UpdatePipelineLoad()
    {
        bool isPipelining = Replies.Count > 1 && !Context.IsCall;
        if (isPipelining != _isPipelining)
        {
            _isPipelining = isPipelining;
            Server.PipelineLoad.Update(isPipelining);
        }
    }

    /// <summary>Handles what the parser found; false if it must wait for earlier commands or for a move to another engine.</summary>
    private bool TryDispatch(ParseStatus status, ReadOnlySpan<byte> input)
    {
        switch (status)
        {
            case ParseStatus.Command:
                RespCommand command = _parser.Command(input);
                Client.InputBytes = input.Length;
                return TryDispatch(command);
            case ParseStatus.Refused:
                Context.HasExceededLimit = true;
                Transaction?.Doom();
                WriteParseError();
                return true;
            case ParseStatus.ProtocolError:
                WriteParseError();
                Context.Disconnect(DisconnectReason.ProtocolError);
                return true;
            default:
                return true;
        }
    }

    private bool TryDispatchLarge(ParseStatus status, ReadOnlySpan<byte> input)
    {
        bool isDispatched = (status != ParseStatus.Command || TryDecodeRestore(_parser.Command(input))) && TryDispatch(status, input);
        LargeRestore = isDispatched ? null : LargeRestore;
        return isDispatched;
    }

    // False while the command is a RESTORE whose payload is not decoded yet.
    private bool TryDecodeRestore(in RespCommand command)
    {
        if (LargeRestore is null)
        {
            if (Server.ComputeWorker is not { } worker || Server.Commands.Find(command) is not { } spec
                || spec.Handler != ValueCommands.Restore || !spec.TakesCount(command.Count) || Server.Pause.IsOn || !Access.MayRun(spec))
            {
                return true;
            }

            // The budget doesn't count the decoded value, so it must not be held while earlier commands wait.
            _waitsForPending = Replies.Count > 0;
            LargeRestore = _waitsForPending ? null : new RestoreDecoder(Context, worker, ValueCommands.MaxContentBytes(Server, command));
        }

        return LargeRestore?.TryDecode(ValueCommands.PayloadOf(command)) == true;
    }

    private void WriteParseError()
    {
        Replies.BeginCommand();
        Writer.Error("ERR " + _parser.Error);
        Replies.EndCommand();
    }

    private bool TryDispatch(in RespCommand given)
    {
        CommandSpec? spec = Server.Commands.Find(given);
        RespCommand command = (_qualifiedKeys ??= new(Context)).Qualify(spec, given, Database);
        if ((spec is { RunsAt: not RunsAt.AnyEngine } && MovesFirst(spec, command))
            || (Server.Pause.IsOn && Server.Pause.Holds(this, spec, command)))
        {
            return false;
        }

        HasKeysOverPartitions = spec is not null && SpansPartitions(spec, command);
        if (((HasKeysOverPartitions || InTransaction) && WaitsForBackup(spec))
            || WaitsForReplies(spec, command) || Access.DelaysLogin(spec, command))
        {
            _waitsForPending = true;
            return false;
        }

        Replies.BeginCommand();
        if (spec is { BeginsWatch: true } && !InTransaction)
        {
            Transactions.Current.BeginWatch();
        }

        if (spec is null || !spec.TakesCount(command.Count))
        {
            Server.Statistics.Reject(spec);
            CommandErrors.Write(this, given, spec, _parser.IsInline);
        }
        else if (!IsAllowed(spec, given))
        {
            Server.Statistics.Reject(spec);
        }
        else
        {
            Client.LastCommand = spec.FullName;
            RecordEffect(spec);
            Server.Statistics.Begin(spec);
            Server.MonitorFeed.Record(this, spec, given);
            Execute(spec, command, given);
        }

        if (Tracking is not null && !InTransaction)
        {
            Tracking.AfterCommand(spec);
        }

        _qualifiedKeys?.Trim();
        Client.QueuedCommands = Transaction?.QueuedCommands ?? -1;
        Replies.EndCommand();
        _transactions?.ResumeReply();
        return true;
    }

    /// <summary>The restore point of a flush includes the connection's earlier commands, so those complete first.</summary>
    private bool WaitsForBackup(CommandSpec? spec)
    {
        if (Server.FlushGate is not { } gate || spec is null)
        {
            return false;
        }

        int databases = !InTransaction ? FlushWait.DatabasesOf(spec, Database)
            : spec.Handler == TransactionCommands.Exec && !Transaction!.IsDoomed ? Transaction.Queue!.FlushedDatabases
            : 0;
        return databases != 0 && (InTransaction || Access.MayRun(spec))
            && (Replies.Count > 0 || (_flushWait ??= new(this)).Begins(gate, databases));
    }

    /// <summary>Checks that the client may run a command now, or writes the error reply and returns false.</summary>
    private bool IsAllowed(CommandSpec spec, in RespCommand command)
    {
        if (!Access.Authorize(spec, command, InTransaction))
        {
            Transaction?.Doom();
            return false;
        }

        if (IsInSubscriberMode && !spec.IsForListeners)
        {
            const string Allowed = "(P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET";
            Writer.Error($"ERR Can't execute '{spec.FullName}': only {Allowed} are allowed in this context");
            return false;
        }

        if ((spec.IsWrite || spec.Channels is { IsFirstAlone: true }) && Server.IsStandby)
        {
            Writer.Error(FaultCode.ReadOnly.Row().RedisText!);
            Transaction?.Doom();
            return false;
        }

        return true;
    }

    /// <summary>Runs or queues a command. The slow log shows it as <paramref name="given"/>, without database prefixes.</summary>
    private void Execute(CommandSpec spec, in RespCommand command, in RespCommand given)
    {
        Replies.Spec = spec;
        int errors = Replies.Errors;
        ulong next = Replies.Next;
        _metrics.Begin(spec, command);
        if (!InTransaction)
        {
            ExecuteDirectly(spec, command, ref next);
        }
        else if (spec.InTransaction == TransactionRule.AtOnce)
        {
            spec.Handler(this, command);
        }
        else
        {
            Transactions.Queue(spec, command);
        }

        if (Replies.Next > next)
        {
            Replies[next].Start.Note(given, spec.FirstArgument);
            if (given.Bytes > MaxUncountedBlockingBytes && Replies[next].Gathered is WaitingReply)
            {
                // The session and the engine keep copies of each key while the client is blocked.
                Replies.CountRequest((int)Math.Min(int.MaxValue / 2, (3L * given.Bytes) + (256L * given.Count)));
            }
        }

        if (_metrics.Samples is { } samples && !InTransaction)
        {
            samples.End(Replies.Next > next && !Replies.IsComplete(next) ? next : null);
        }

        CountFailure(spec, errors);
    }

    private void ExecuteDirectly(CommandSpec spec, in RespCommand command, ref ulong number)
    {
        if (!Router.CanServe(spec, command, Transaction))
        {
            return;
        }

        if (spec.BeginsWatch)
        {
            Transactions.Current.Join(Router.PartitionOf(spec, command));
        }

        if (Context.ReportsMisses)
        {
            KeyMissLookup.Start(this, spec, command);
            number = Replies.Next;
        }

        Tracking?.OnCommand(spec, command, isQueued: false);
        spec.Handler(this, command);
    }

    private bool SpansPartitions(CommandSpec spec, in RespCommand command)
    {
        if (Transaction is { IsOpen: true } transaction)
        {
            return transaction.IsOverPartitions && spec.Handler == TransactionCommands.Exec;
        }

        return spec.OverPartitions
            || (!spec.AsksKeyByKey && !(spec.MaySplitKeys && SplitsKeys(spec.IsWrite)) && spec.TakesCount(command.Count)
                && spec.Keys.In(command).Count > 1 && Router.PartitionOf(spec, command) is null);
    }
}
