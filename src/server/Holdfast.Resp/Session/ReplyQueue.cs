using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.Clients;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp;

/// <summary>
/// Writes a connection's replies in the order of its commands. A command is pending from its start until its reply is written; a reply
/// that is ready early is held until then. Pending commands are numbered consecutively.
/// </summary>
internal sealed class ReplyQueue(SessionContext context)
{
    // The memory that pending replies may need, estimated from the length of recent ones.
    private const int BudgetBytes = 16 * 1024 * 1024;

    // The estimate before the first reply, which may be long: it allows 64 pending commands.
    private const int UnknownReplyBytes = BudgetBytes / 64;
    private const int LongReplyBytes = 1024 * 1024;

    private readonly RespClient _client = context.Client;
    private readonly IRespOutput _output = context.Output;
    private readonly PendingQueue _pending = new();
    private readonly HeldReplies _held = new();
    private readonly ErrorCount _errors = new(context.Server.Errors);
    private int _estimatedReplyBytes = UnknownReplyBytes;
    private long _pendingRequestBytes;
    private ulong? _exclusive;

    // The last pending command whose reply was written.
    private long _lastTakenMicros;
    private bool _wasWrite;

    // CLIENT REPLY.
    private bool _repliesOff;
    private bool _skipNext;

    // The current command.
    private bool _isSilent;
    private bool _hasReply;
    private bool _isReplyHeld;
    private int _requestBytes;

    /// <summary>How many commands are pending.</summary>
    public int Count => _pending.Count;

    /// <summary>The number of the oldest pending command, or <see cref="Next"/> if there is none.</summary>
    public ulong First => _pending.First;

    /// <summary>The number that the current command gets if it becomes pending.</summary>
    public ulong Next => _pending.Next;

    /// <summary>How many error replies the connection has had.</summary>
    public int Errors => _errors.Value;

    /// <summary>The size of the requests that have no reply yet.</summary>
    public long PendingRequestBytes => _pendingRequestBytes;

    /// <summary>The memory of the replies that wait for earlier ones.</summary>
    public long HeldBytes => _held.RentedBytes;

    /// <summary>The definition of the current command.</summary>
    public CommandSpec? Spec { get; set; }

    /// <summary>Whether only a part of EXEC's reply is written. No other command starts and no push is written until the rest is.</summary>
    public bool IsReplyIncomplete { get; set; }

    /// <summary>The blocking command that the client waits in, if any.</summary>
    public WaitingReply? Blocked =>
        _pending.Count == 1 && _pending[_pending.First].Gathered is WaitingReply { IsWaiting: true } waiting ? waiting : null;

    /// <summary>
    /// Whether the next reply should follow the last one soon: their commands arrived together, and it has one request that doesn't block.
    /// A write after a read doesn't count, because it takes much longer. EXEC always does.
    /// </summary>
    public bool ExpectsNextSoon
    {
        get
        {
            if (_pending.Count == 0)
            {
                return false;
            }

            ref PendingCommand next = ref _pending[_pending.First];
            return next.Gathered is { } gathered
                ? gathered.CompletesEarlierReplies
                : next.TakenMicros == _lastTakenMicros && (_wasWrite || !next.Is(PendingFlags.Write));
        }
    }

    /// <summary>The memory to reserve for pending replies. A blocked client may wait forever, so it reserves none.</summary>
    public long ExpectedBytes =>
        Blocked is not null ? 0 : (long)Count * (_estimatedReplyBytes == UnknownReplyBytes ? LongReplyBytes : _estimatedReplyBytes);

    /// <summary>Writes the current command's reply: to the output if no command is pending, and otherwise to be held.</summary>
    public RespWriter Writer
    {
        get
        {
            if (!_hasReply)
            {
                _hasReply = true;
                _isReplyHeld = _isSilent || (_pending.Count > 0 && !IsOfScript);
                if (_isReplyHeld)
                {
                    _held.Begin();
                }
            }

            return new RespWriter(_isReplyHeld ? _held : _output.Writer, _client.Resp3, _errors);
        }
    }

    // A script has one command at a time, and only lookups without a reply can be ahead of it. So no reply has to be held.
    private bool IsOfScript => _output.Writer is ValueOutput;

    /// <summary>A pending command. The reference is valid until the next command is added.</summary>
    public ref PendingCommand this[ulong number] => ref _pending[number];

    /// <summary>Whether another command may start, given how many reply bytes the connection may buffer.</summary>
    public bool AcceptsCommand(long maxUnsentBytes)
    {
        RespOptions options = context.Options;
        int budget = maxUnsentBytes < options.MaxUnsentBytes ? (int)Math.Min(BudgetBytes, maxUnsentBytes) : BudgetBytes;
        return _exclusive is null
            && !IsReplyIncomplete
            && _pending.Count < Math.Clamp(budget / _estimatedReplyBytes, 1, options.MaxPendingCommands)
            && _pendingRequestBytes < options.MaxPendingBytes
            && _held.RentedBytes < maxUnsentBytes;
    }

    /// <summary>Turns replies on or off, starting with the current command (CLIENT REPLY).</summary>
    public void EnableReplies(bool on)
    {
        _repliesOff = !on;
        _isSilent = !on;
        _skipNext = false;
    }

    /// <summary>Drops the next command's reply (CLIENT REPLY SKIP).</summary>
    public void SkipNextReply() => _skipNext = !_repliesOff;

    /// <summary>Writes the current command's reply even if replies are off.</summary>
    public void ForceReply() => _isSilent = false;

    /// <summary>Starts a command.</summary>
    public void BeginCommand()
    {
        _isSilent = _repliesOff || _skipNext;
        _skipNext = false;
        BeginReplyPart();
    }

    /// <summary>Starts the next part of an incomplete reply. <see cref="EndCommand"/> ends it.</summary>
    public void BeginReplyPart()
    {
        _hasReply = false;
        _requestBytes = 0;
    }

    /// <summary>Counts the size of a request of the current command.</summary>
    public void CountRequest(int bytes) => _requestBytes += bytes;

    /// <summary>Ends a command. If its reply had to be held, it becomes pending.</summary>
    public void EndCommand()
    {
        if (_requestBytes > 0)
        {
            _pending[_pending.Next - 1].RequestBytes = _requestBytes;
            _pendingRequestBytes += _requestBytes;
        }

        if (!_hasReply || !_isReplyHeld)
        {
            return;
        }

        HeldReply reply = _held.End();
        if (_isSilent)
        {
            _held.Release(reply);
            _held.Trim();
            return;
        }

        ref PendingCommand command = ref Add(isWrite: false);
        command.Held = reply;
        command.Flags |= PendingFlags.Answered;
    }

    /// <summary>Makes the current command pending.</summary>
    public ref PendingCommand Add(bool isWrite)
    {
        ref PendingCommand command = ref _pending.Add();
        command.Spec = Spec;
        command.TakenMicros = context.NowMicros;
        command.Flags = (_client.Resp3 ? PendingFlags.Resp3 : PendingFlags.None)
            | (_isSilent ? PendingFlags.Silent : PendingFlags.None)
            | (isWrite ? PendingFlags.Write : PendingFlags.None);
        return ref command;
    }

    /// <summary>Makes the current command pending on a reply that is built from several requests.</summary>
    /// <param name="gathered">The reply, whose number is <see cref="Next"/>.</param>
    /// <param name="exclusive">Whether later commands wait until it is complete.</param>
    public void Add(GatheredReply gathered, bool exclusive)
    {
        Invariant.Require(gathered.Number == _pending.Next, "a gathered reply has its command's number");
        Add(gathered.IsWrite).Gathered = gathered;
        if (exclusive)
        {
            _exclusive = gathered.Number;
        }
    }

    /// <summary>Makes later commands wait until the command with this number is complete.</summary>
    public void HoldBackUntil(ulong number) => _exclusive = number;

    /// <summary>Keeps bytes for a gathered reply.</summary>
    public HeldReply Hold(ReadOnlySpan<byte> bytes)
    {
        if (SharedArrays.TryFind(bytes, out ArraySegment<byte> shared))
        {
            return _held.Keep(shared);
        }

        _held.Begin(bytes.Length);
        _held.Write(bytes);
        return _held.End();
    }

    /// <summary>As <see cref="Hold"/>, without a copy. The array must never change.</summary>
    public HeldReply HoldInPlace(ArraySegment<byte> bytes) => _held.Keep(bytes);

    /// <summary>Releases the bytes that a command holds, because it starts again.</summary>
    public void ReleaseHeldBy(GatheredReply reply) => reply.Release(_held);

    /// <summary>Updates the estimate of the next replies' length. It rises immediately and falls slowly.</summary>
    public void ObserveReply(int bytes) =>
        _estimatedReplyBytes = Math.Max(Math.Max(bytes, _estimatedReplyBytes - (_estimatedReplyBytes / 4)), 1);

    /// <summary>Whether a command is complete. One that blocked on several keys can still get replies afterwards.</summary>
    public bool IsComplete(ulong number) => number < _pending.First || _pending[number].Is(PendingFlags.Answered);

    /// <summary>Writes the reply of a command that has one request, or holds it if earlier commands are pending.</summary>
    public void WriteOrHold(ref PendingCommand command, ulong number, in Reply reply)
    {
        bool resp3 = command.Is(PendingFlags.Resp3);

        // Like a write, a message can have an unknown outcome.
        bool isWrite = command.Is(PendingFlags.Write) || (reply.Fault != FaultCode.None && command.Spec is { Channels.IsFirstAlone: true });
        if (number == _pending.First || IsOfScript)
        {
            ReplyText.Write(new RespWriter(_output.Writer, resp3, _errors), command.Shape, isWrite, reply);
            return;
        }

        _held.Begin(reply.Payload.Length + 64);
        ReplyText.Write(new RespWriter(_held, resp3, _errors), command.Shape, isWrite, reply);
        command.Held = _held.End();
    }

    /// <summary>Marks a command as complete, so that <see cref="TryWriteNext"/> can write its reply.</summary>
    public void MarkComplete(ref PendingCommand command, ulong number)
    {
        if (command.Gathered is { Failed: true })
        {
            _errors.Add();
        }

        command.Flags |= PendingFlags.Answered;
        _pendingRequestBytes -= command.RequestBytes;
        if (number == _exclusive)
        {
            _exclusive = null;
            _client.BlockedCommand = null;
        }
    }

    /// <summary>Writes the oldest pending command's reply and removes the command; false if there is none or it isn't complete.</summary>
    public bool TryWriteNext()
    {
        if (_pending.Count == 0)
        {
            _held.Trim();
            _pending.Trim();
            return false;
        }

        ref PendingCommand command = ref _pending[_pending.First];
        if (!command.Is(PendingFlags.Answered))
        {
            return false;
        }

        if (!command.Is(PendingFlags.Silent) && command.Gathered is { } gathered)
        {
            // MarkComplete has already added a failure to the connection's count, so only the error's code is counted here.
            gathered.Write(new RespWriter(_output.Writer, command.Is(PendingFlags.Resp3), new ErrorCount(context.Server.Errors)));
        }
        else if (command.Held.Length > 0)
        {
            _output.Writer.Write(command.Held.Bytes);
        }

        (_lastTakenMicros, _wasWrite) = (command.TakenMicros, command.Is(PendingFlags.Write));
        RemoveFirst(command);
        return true;
    }

    /// <summary>Writes the reply of each pending command. One that isn't complete gets an error, and may still take effect.</summary>
    public void FailPending(ReadOnlySpan<byte> detail)
    {
        while (_pending.Count > 0)
        {
            if (TryWriteNext())
            {
                continue;
            }

            ref PendingCommand command = ref _pending[_pending.First];
            if (!command.Is(PendingFlags.Silent))
            {
                byte[] error = FaultText.Of(FaultCode.Timeout, Outcome.Unknown, detail, command.Is(PendingFlags.Write));
                new RespWriter(_output.Writer, command.Is(PendingFlags.Resp3), _errors).Error(error);
            }

            RemoveFirst(command);
        }
    }

    /// <summary>Drops all pending commands and frees their replies.</summary>
    public void Clear()
    {
        while (_pending.Count > 0)
        {
            RemoveFirst(_pending[_pending.First]);
        }

        _held.Trim();
    }

    private void RemoveFirst(in PendingCommand command)
    {
        command.Gathered?.Release(_held);
        _held.Release(command.Held);
        _pending.RemoveFirst();
    }
}
