using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Backup.Deleting;
using Holdfast.Buffers;
using Holdfast.Net.Loop;

namespace Holdfast.Server.Connections;

/// <summary>A client of the native protocol: hands whole requests on as they are, and replies back as they come.</summary>
internal sealed class NativeConnection(ClientLoop loop, AccessControl access, DeletionGate deletions)
    : IConnectionHandler, IClientSink, IBudgetedSink, IClientConnection
{
    /// <summary>Shorter requests are limited only by their number, at the engine.</summary>
    private const int CountedRequestBytes = 256;

    private const int IdOffset = 8;

    /// <summary>An idle connection keeps room for no more writes than this.</summary>
    private const int KeptWrites = 256;

    /// <summary>A client that was active within this time may have another request on its way.</summary>
    private const long BusyMicros = 1_000_000;

    /// <summary>A client that was refused, and has been quiet for this long, has moved to another node.</summary>
    private const long RefusedQuietMicros = 50_000;

    /// <summary>A client that is refused and still sends requests after this time won't leave.</summary>
    private const long MaxRefusedMicros = 1_500_000;

    private static readonly int PreambleBytes = NativeProtocol.Magic.Length + 1;

    private readonly Dictionary<ulong, int> _writeBytes = [];
    private LoopConnection? _connection;
    private IRequestSession? _session;
    private NativeUser? _user;
    private NativeSamples? _samples;
    private bool _hasPreamble;
    private bool _inputEnded;
    private bool _isClosed;
    private long _unanswered;
    private long _pendingBytes;
    private int _skippedBytes;
    private bool _hasPartialRequest;
    private long _requestMicros;
    private long _replyMicros;

    /// <inheritdoc/>
    public int InputLimit => NativeProtocol.MaxMessageBytes + sizeof(uint) + PreambleBytes;

    /// <inheritdoc/>
    public bool InvariantsAreFatal => false;

    /// <inheritdoc/>
    public bool IsPipelined => true;

    /// <inheritdoc/>
    public bool HasRoom => !Connection.IsOutputHigh;

    /// <inheritdoc/>
    public Reservation? ReplyMemory { get; private set; }

    /// <inheritdoc/>
    public long ActiveMicros => Math.Max(_requestMicros, _replyMicros);

    /// <inheritdoc/>
    public bool IsInPipeline => false;

    /// <inheritdoc/>
    public LoopConnection Connection => _connection ?? throw new InvalidOperationException("the connection is not open yet");

    /// <inheritdoc/>
    public void OnOpen(LoopConnection connection)
    {
        _connection = connection;
        ReplyMemory = connection.UseBudget(loop.Resp.Budget);
        if (connection.Loop == loop.Loop)
        {
            OnArrived(connection);
        }
        else
        {
            connection.MoveTo(loop.Loop);
        }
    }

    /// <inheritdoc/>
    public void OnArrived(LoopConnection connection)
    {
        _session = loop.Gate.Open(this);
        _user = new NativeUser(access, loop.Gate, connection, _session.Submit, SubmitDeletion);
        loop.Clients.Add(this);
    }

    /// <inheritdoc/>
    public int OnData(LoopConnection connection, ReadOnlySpan<byte> data)
    {
        _requestMicros = connection.Loop.NowMicros;
        int start = 0;
        if (!_hasPreamble)
        {
            if (data.Length < PreambleBytes)
            {
                return 0;
            }

            _hasPreamble = true;
            start = PreambleBytes;
        }

        int skipped = Math.Min(_skippedBytes, data.Length - start);
        (_skippedBytes, start) = (_skippedBytes - skipped, start + skipped);
        int end = start;
        int passed = start;
        OperationStatus status;
        while ((status = Request.TryRead(data[end..], out Request request, out int consumed)) == OperationStatus.Done)
        {
            if (loop.Clients.IsStopping)
            {
                Refuse(request.Id, FaultCode.Stopping, "the node is stopping"u8);
                passed = end + consumed;
            }
            else if (request.TimeMs != 0 || request.Writer != 0 || HasRank(request))
            {
                // A past time would shorten the write's TTL. With a rank, a client could hold up all others on a key.
                Submit(data[passed..end]);
                Refuse(request.Id, FaultCode.BadRequest, "only nodes can set the time of a request, its writer, or its rank"u8);
                passed = end + consumed;
            }
            else if (request.Operation == Operation.LogIn && _user!.BeginsPasswordCheck(request))
            {
                connection.Pause();
                break;
            }
            else if (!_user!.Lets(request))
            {
                // What came before was asked for by who the client was then.
                Submit(data[passed..end]);
                if (_user.TrySubmit(request, data.Slice(end, consumed), connection.Output))
                {
                    ExpectReply(request, consumed);
                }

                passed = end + consumed;
            }
            else
            {
                ExpectReply(request, consumed);
            }

            end += consumed;
        }

        Submit(data[passed..end]);

        if (status == OperationStatus.NeedMoreData)
        {
            end += AwaitOrSkip(data[end..]);
        }

        CountRequests();
        _hasPartialRequest = end < data.Length || _skippedBytes > 0;
        if (status == OperationStatus.InvalidData)
        {
            // The stream has lost its frame: nothing after this can be understood.
            loop.Resp.Incidents.Disconnect(DisconnectReason.ProtocolError, connection.RemoteEndPoint?.ToString());
            connection.Close();
            return data.Length;
        }

        return end;
    }

    /// <inheritdoc/>
    public void OnEndOfInput(LoopConnection connection)
    {
        _inputEnded = true;
        CloseWhenAnswered();
    }

    /// <inheritdoc/>
    public void OnClosed(LoopConnection connection, CloseReason reason)
    {
        loop.RecordClose(connection, reason);
        _isClosed = true;

        // Without a session it has not reached its loop, and this is another's thread.
        if (_session is not null)
        {
            loop.Clients.Remove(this);
            _session.Dispose();
            _user?.Leave();
        }
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        _replyMicros = Connection.Loop.NowMicros;
        bool letsAll = _user!.LetsReplies;
        int end = 0;
        int passed = 0;
        while (Reply.TryRead(replies[end..], out Reply reply, out int consumed) == OperationStatus.Done)
        {
            end += consumed;
            _samples?.Complete(reply, _replyMicros);
            _pendingBytes -= _pendingBytes > 0 && _writeBytes.Remove(reply.Id, out int bytes) ? bytes : 0;
            if (_writeBytes is { Count: 0, Capacity: > KeptWrites })
            {
                _writeBytes.TrimExcess();
            }

            if (letsAll)
            {
                _unanswered--;
                continue;
            }

            Connection.Output.Write(replies[passed..(end - consumed)]);
            _unanswered -= _user.TryShow(reply, Connection.Output) ? 1 : 0;
            passed = end;
        }

        Connection.Output.Write(replies[passed..]);
        _samples = _samples is { IsDone: false } ? _samples : null;
        CountRequests();
        CloseWhenAnswered();
    }

    /// <inheritdoc/>
    public void OnFailed(Exception failure) => Connection.Fail(failure);

    /// <inheritdoc/>
    /// <remarks>This protocol's clients resend a refused request to another node, but can't know the outcome of one after a close.</remarks>
    public void Drain(long stoppingSinceMicros, long nowMicros)
    {
        bool wasRefused = _requestMicros > stoppingSinceMicros && !_hasPartialRequest;
        bool isQuiet = nowMicros - ActiveMicros >= (wasRefused ? RefusedQuietMicros : BusyMicros);
        if (_unanswered == 0 && (isQuiet || (wasRefused && nowMicros - stoppingSinceMicros >= MaxRefusedMicros)))
        {
            loop.Resp.Incidents.Disconnect(DisconnectReason.Shutdown, Connection.RemoteEndPoint?.ToString());
            Connection.Close();
        }
    }

    /// <summary>Reserves memory for an incomplete request, or refuses one that can never fit. Returns the bytes that it consumed.</summary>
    private int AwaitOrSkip(ReadOnlySpan<byte> head)
    {
        if (head.Length < IdOffset + sizeof(ulong))
        {
            return 0;
        }

        int length = sizeof(uint) + BinaryPrimitives.ReadInt32LittleEndian(head);
        long maxBytes = loop.Resp.Budget.MaxRequestBytes;
        if (length <= maxBytes)
        {
            Connection.Await(length);
            return 0;
        }

        byte[] detail = Encoding.UTF8.GetBytes(BufferBudget.DescribeTooLarge("the request", maxBytes));
        Refuse(BinaryPrimitives.ReadUInt64LittleEndian(head[IdOffset..]), FaultCode.ValueTooLarge, detail);
        _skippedBytes = length - head.Length;
        return head.Length;
    }

    private void CountRequests() => Connection.CountRequests(new RequestMemory(_pendingBytes, QueuedBytes: 0, _pendingBytes > 0));

    private void ExpectReply(in Request request, int bytes)
    {
        // Other requests may wait on purpose, and must not keep the connection from reading.
        _pendingBytes += bytes > CountedRequestBytes && request.Operation.IsWrite() && _writeBytes.TryAdd(request.Id, bytes) ? bytes : 0;
        _unanswered++;
        if (loop.Resp.Traffic.IsOn)
        {
            (_samples ??= new NativeSamples(loop.Resp.Traffic, Connection.RemoteEndPoint?.ToString() ?? "?")).Begin(request, _requestMicros);
        }
    }

    private static bool HasRank(in Request request) => request.Revision.Value != 0
        && request.Operation is Operation.Await or Operation.AwaitAbsence or Operation.Call or Operation.Query or Operation.Batch;

    private void Submit(ReadOnlySpan<byte> requests)
    {
        if (!requests.IsEmpty)
        {
            _session!.Submit(requests);
        }
    }

    /// <summary>A deletion may wait for the backups. Later requests don't wait for it, because many callers share a connection.</summary>
    private void SubmitDeletion(ReadOnlySpan<byte> encoded)
    {
        _ = Request.TryRead(encoded, out Request request, out _);
        uint timeoutMs = request.TimeoutMs == 0 ? Limits.DefaultTimeoutMs : request.TimeoutMs;
        if (PlannedDeletion.Of(request) is not { } deletion
            || (deletions.WaitAsync(deletion, timeoutMs) is var release && release.IsCompletedSuccessfully && release.Result))
        {
            _session!.Submit(encoded);
            return;
        }

        (byte[] held, ulong id) = (encoded.ToArray(), request.Id);
        _ = release.ContinueWith(
            ended => Connection.Post(new LoopWork(() => EndWait(held, id, ended is { IsCompletedSuccessfully: true, Result: true }))),
            TaskScheduler.Default);
    }

    private void EndWait(byte[] deletion, ulong id, bool isReleased)
    {
        if (_isClosed)
        {
            return;
        }

        if (isReleased)
        {
            _session!.Submit(deletion);
            return;
        }

        var refusal = new ArrayBufferWriter<byte>();
        byte[] detail = Encoding.UTF8.GetBytes(DeletionGate.TimeoutDetail);
        new Reply { Id = id, Fault = FaultCode.Overloaded, Outcome = Outcome.NotApplied, Payload = detail }.Write(refusal);
        OnReplies(refusal.WrittenSpan);
    }

    private void CloseWhenAnswered()
    {
        if (_inputEnded && _unanswered == 0)
        {
            Connection.Close();
        }
    }

    private void Refuse(ulong id, FaultCode fault, ReadOnlySpan<byte> detail) => new Reply
    {
        Id = id,
        Fault = fault,
        Outcome = Outcome.NotApplied,
        Flags = ReplyFlags.AsWhole,
        Payload = detail,
    }.Write(Connection.Output);
}
