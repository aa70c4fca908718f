using System.Buffers;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Pending;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Server;

namespace Holdfast.Resp;

/// <summary>
/// One connection that speaks the Redis protocol, without I/O: bytes in, bytes out. Commands become requests to the gate;
/// their replies come in any order and go out in the order of the commands. Used by one thread at a time, which is also the
/// one that calls <see cref="OnReplies"/>.
/// </summary>
public sealed partial class RespSession : IClientSink, IDisposable
{
    // Requests beyond this are handed over before the input is used up, so that a long pipeline does not make one large buffer.
    private const int HandOverBytes = 256 * 1024;

    // How much a connection's pending replies may take, going by the length of its recent ones.
    private const int ReplyBudgetBytes = 16 * 1024 * 1024;

    // So many commands may be pending before the first reply, which may be long.
    private const int UnknownReplyBytes = ReplyBudgetBytes / 64;

    private readonly IRespOutput _output;
    private readonly RespParser _parser;
    private readonly PendingQueue _pending = new();
    private readonly HeldReplies _held = new();
    private readonly PooledBuffer _requests = new(leastBytes: 4096, keptBytes: 0);
    private readonly ErrorCount _errors;
    private readonly UnreadReplies _unread;
    private IRequestSession _gate;
    private CommandSpec? _spec;
    private long _nowMicros;
    private long _nowMs;
    private int _hits;
    private int _misses;
    private long _pendingBytes;
    private int _expectedReplyBytes = UnknownReplyBytes;
    private ulong? _exclusive;
    private bool _waitsForPending;
    private bool _isOverPartitions;
    private bool _closing;
    private bool _disposed;

    /// <summary>Opens a session on the server's gate and makes it known to CLIENT LIST. One with a <paramref name="login"/> is for a call that another protocol let in.</summary>
    public RespSession(RespOptions options, RespServer server, IRespOutput output, Caller caller, string localAddress, Login? login = null)
    {
        Options = options;
        _servedBy = Server = server;
        _output = output;
        _parser = new RespParser { MaxBulkBytes = RespParser.MaxLineBytes, MaxCommandBytes = options.MaxCommandBytes };
        _errors = new ErrorCount(server.Errors);
        _gate = server.Gate.Open(this);
        _isCall = login is not null;
        _unread = new UnreadReplies(options, server.Clients, output);
        Client = server.Clients.Add(caller.Address, localAddress, output, _unread, _isCall, server.Clock.MonotonicMs);
        Client.Session = this;
        _caller = caller;
        _connectedAs = UserMeter.Unlimited;
        _login = login ?? server.Access.Begin(_caller);
        TryBecome(_login);
    }

    /// <summary>
    /// Whether <see cref="Consume"/> can make progress now. The host stops reading from the connection while it is false,
    /// keeps what was not consumed, and offers that again when it turns true.
    /// </summary>
    public bool WantsInput => TakesCommands && !(_waitsForPending && _pending.Count > 0);

    /// <summary>Whether the connection ends once the output is sent (QUIT, protocol error). Nothing more is consumed or written then.</summary>
    public bool CloseAfterFlush => _closing && _pending.Count == 0;

    /// <summary>Whether the client can be let go: all commands that were consumed have been answered, or the last one only waits.</summary>
    public bool IsIdle => _pending.Count == 0 || IsBlocked;

    /// <summary>
    /// The least length of input, with what was not consumed, at which the next <see cref="Consume"/> can make progress; at
    /// least 1. The host sizes its buffer by it, and need not call earlier.
    /// </summary>
    public int NeededBytes => _parser.NeededBytes;

    /// <summary>
    /// The most bytes of further commands that the host is to take in now, though none is carried out: a client that sends all before it reads any reply would else
    /// never get to read.
    /// </summary>
    public int ReadAheadBytes => _output.UnsentBytes >= MostUnsentBytes ? (int)Math.Min(Options.MaxReadAheadBytes, 2 * MostUnsentBytes) : 0;

    /// <inheritdoc/>
    public bool HasRoom => _output.UnsentBytes < MostUnsentBytes;

    /// <summary>The bounds of this session.</summary>
    internal RespOptions Options { get; }

    /// <summary>What the sessions share.</summary>
    internal RespServer Server { get; private set; }

    /// <summary>This connection as CLIENT sees it.</summary>
    internal RespClient Client { get; }

    private bool TakesCommands =>
        !_closing && !_disposed && _exclusive is null && _unfinished is null && NextEngine is null && _pending.Count < PendingLimit &&
        _pendingBytes < Options.MaxPendingBytes && _held.RentedBytes < MostUnsentBytes && _output.UnsentBytes < MostUnsentBytes;

    // The replies of a call are all kept until the last one is there.
    private long MostUnsentBytes => _isCall ? Options.MaxUnsentBytes : _unread.Allowance;

    /// <summary>Fewer commands may be pending where replies are long: nobody can tell how long the next ones will be.</summary>
    private int PendingLimit => Math.Clamp(
        (int)(MostUnsentBytes < Options.MaxUnsentBytes ? Math.Min(ReplyBudgetBytes, MostUnsentBytes) : ReplyBudgetBytes) / _expectedReplyBytes, 1, Options.MaxPendingCommands);

    /// <summary>
    /// Carries out as many commands as are whole and as back-pressure allows, and returns the number of bytes used up. The
    /// rest must be given again, unchanged, with more bytes behind it: parsing goes on where it stopped.
    /// </summary>
    public int Consume(ReadOnlySpan<byte> input)
    {
        _parser.MaxBulkBytes = Math.Max(Server.Gate.MaxValueBytes, RespParser.MaxLineBytes);
        _parser.MaxCommandBytes = Math.Max(Options.MaxCommandBytes, _parser.MaxBulkBytes + (long)RespParser.MaxLineBytes);
        ReadClock();
        Client.ActiveMs = _nowMs;
        _waitsForPending = false;
        long written = _output.WrittenBytes;
        int consumed = 0;
        while (consumed < input.Length && TakesCommands)
        {
            ReadOnlySpan<byte> rest = input[consumed..];
            ParseStatus status = _parser.Read(rest, out int used);
            if (status == ParseStatus.NeedMoreData)
            {
                consumed += used;
                break;
            }

            if (!CarryOut(status, rest))
            {
                break;
            }

            consumed += used;
            _parser.Next();
        }

        SettleTracking();
        CountUnread();
        Client.InputBytes = input.Length - consumed;
        Server.Statistics.Take(consumed, _nowMs);
        Server.Statistics.Give(_output.WrittenBytes - written);
        TellLater();
        HandOver();
        _output.Changed();
        return consumed;
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        if (_disposed)
        {
            return;
        }

        ReadClock();
        long written = _output.WrittenBytes;
        while (!replies.IsEmpty)
        {
            OperationStatus status = Reply.TryRead(replies, out Reply reply, out int used);
            Invariant.Require(status == OperationStatus.Done, "a gate gives whole replies");
            replies = replies[used..];
            Answer(reply);
        }

        GoOnWithTransaction();
        SettleTracking();
        CountUnread();
        Server.Statistics.Give(_output.WrittenBytes - written);
        if (_hits + _misses > 0)
        {
            Server.Statistics.Read(_hits, _misses);
            _hits = _misses = 0;
        }

        TellLater();
        HandOver();
        _output.Changed();
    }

    /// <summary>Closes the session: outstanding replies are dropped, requests already sent may still take effect.</summary>
    public void Dispose()
    {
        if (_disposed)
        {
            return;
        }

        _disposed = true;
        _unread.Clear();
        _requests.Clear();
        Server.Clients.Remove(Client);
        _connectedAs.Disconnect();
        using (_gate)
        {
            EndMoment();
            Blocked?.Leave(this);
            StopTracking();
            StopListening();

            // The writes before these messages still take effect, so subscribers must not miss them.
            _deferred?.Release(ulong.MaxValue, _requests);
            HandOver();
        }

        while (_pending.Count > 0)
        {
            ref PendingCommand command = ref _pending[_pending.First];
            _held.Release(command.Held);
            command.Gathered?.Release(_held);
            _pending.RemoveFirst();
        }

        _held.Trim();
        _requests.Clear();
    }

    /// <summary>Carries out what the parser found; false when that must wait for earlier commands.</summary>
    private bool CarryOut(ParseStatus status, ReadOnlySpan<byte> input)
    {
        switch (status)
        {
            case ParseStatus.Command:
                RespCommand command = _parser.Command(input);
                Client.InputBytes = input.Length;
                return CarryOut(command);
            case ParseStatus.Refused:
                BeginCommand();
                Transaction.Doom();
                Writer.Error("ERR " + _parser.Error);
                EndCommand();
                return true;
            case ParseStatus.ProtocolError:
                BeginCommand();
                Writer.Error("ERR " + _parser.Error);
                EndCommand();
                Disconnect(DisconnectReason.ProtocolError);
                return true;
            default:
                return true;
        }
    }

    private bool CarryOut(in RespCommand given)
    {
        CommandSpec? spec = CommandTable.Find(given);
        RespCommand command = Name(spec, given);
        if (spec is { RunsAt: not RunsAt.AnyEngine } && MovesFirst(spec, command))
        {
            return false;
        }

        _isOverPartitions = spec is not null && IsOverPartitions(spec, command);
        if (_pending.Count > 0 && spec is not null && (_isOverPartitions || StartsAfterReplies(spec)))
        {
            _waitsForPending = true;
            return false;
        }

        BeginCommand();
        if (spec is { BeginsWatch: true } && !Transaction.IsOpen)
        {
            Transaction.BeginWatch();
        }

        if (spec is null || !spec.TakesCount(command.Count))
        {
            Server.Statistics.Reject(spec);
            CommandErrors.Write(this, given, spec, _parser.IsInline);
        }
        else if (!IsAllowed(spec, given) || !FitsListening(spec))
        {
            Server.Statistics.Reject(spec);
        }
        else
        {
            Client.LastCommand = spec.FullName;
            Server.Statistics.Begin(spec);
            CarryOut(spec, command, given);
        }

        if (Tracking is not null && !Transaction.IsOpen)
        {
            Tracking.AfterCommand(spec);
        }

        _names.Trim();
        Client.QueuedCommands = Transaction.QueuedCommands;

        EndCommand();
        GoOnWithTransaction();
        return true;
    }

    private void CarryOut(CommandSpec spec, in RespCommand command, in RespCommand given)
    {
        _spec = spec;
        int errors = _errors.Value;
        ulong next = _pending.Next;
        CarryOutOrQueue(spec, command);
        if (_pending.Next > next)
        {
            _pending[next].Start.Note(given, spec.FirstArgument);
        }

        CountFailure(spec, errors);
    }

    /// <summary>
    /// Whether a command concerns several partitions at once. It begins once all earlier ones are answered, and holds the later ones back: order
    /// is kept within a partition alone.
    /// </summary>
    private bool IsOverPartitions(CommandSpec spec, in RespCommand command)
    {
        if (Transaction.IsOpen)
        {
            return Transaction.IsOverPartitions && spec.Handler == TransactionCommands.Exec;
        }

        return spec.OverPartitions
            || (!spec.AsksKeyByKey && spec.TakesCount(command.Count) && spec.Keys.In(command).Count > 1 && PartitionOfKeys(spec, command) is null);
    }

    // Scripts run outside the session, and may use any partition.
    private bool StartsAfterReplies(CommandSpec spec) => Transaction.IsOpen
        ? spec.Handler == TransactionCommands.Exec && Transaction.Queue!.Scripts.Count > 0
        : spec.MayBlock || spec.ComesAfterReplies || (spec.RunsScript && !Options.Bugs.StartsScriptsEarly);

    /// <summary>The partition of a command's keys; null when they are in several, or may be.</summary>
    private PartitionId? PartitionOfKeys(CommandSpec spec, in RespCommand command)
    {
        if (Server.Gate.PartitionCount <= 1)
        {
            return default(PartitionId);
        }

        if (Server.Routes is not { } routes)
        {
            return null;
        }

        KeyArguments keys = spec.Keys.In(command);
        PartitionId partition = keys.Count == 0 ? default : routes.PartitionOf(routes.SlotOf(command[keys.First]));
        for (int i = 1; i < keys.Count; i++)
        {
            if (routes.PartitionOf(routes.SlotOf(command[keys[i]])) != partition)
            {
                return null;
            }
        }

        return partition;
    }

    private void ReadClock()
    {
        _nowMicros = Server.Clock.MonotonicMicros;
        _nowMs = _nowMicros / 1000;
    }

    private void HandOver()
    {
        if (!_requests.Written.IsEmpty)
        {
            _gate.Submit(_requests.Written);
            _requests.Clear();
        }
    }
}
