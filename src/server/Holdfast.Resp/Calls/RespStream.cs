using System.Buffers;
using System.Threading.Channels;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.Clients;

namespace Holdfast.Resp;

/// <summary>
/// Hosts a session that subscribes or monitors for a caller on another protocol. Its output waits here in chunks of whole replies, and
/// counts as unsent until the caller has delivered it, so the limits for slow subscribers apply. Used on the sessions' thread, unless a
/// member says otherwise.
/// </summary>
internal sealed class RespStream(Action<Action> post, Incidents incidents, BudgetShare budget) : IRespOutput, IBudgetClient
{
    private const string Subject = "a stream of Redis messages over HTTP";
    private const int KeptBytes = 16 * 1024;

    private readonly Channel<byte[]> _chunks = Channel.CreateUnbounded<byte[]>();
    private readonly TaskCompletionSource<DisconnectReason> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ArrayBufferWriter<byte> _written = new();
    private RespSession? _session;
    private long _queuedBytes;
    private long _totalBytes;

    /// <summary>The output. An empty chunk is a heartbeat. Thread-safe.</summary>
    public ChannelReader<byte[]> Chunks => _chunks.Reader;

    /// <summary>Completes when the session has ended. Thread-safe.</summary>
    public Task<DisconnectReason> Ended => _ended.Task;

    /// <inheritdoc/>
    public IBufferWriter<byte> Writer => _written;

    /// <inheritdoc/>
    public long UnsentBytes => Interlocked.Read(ref _queuedBytes) + _written.WrittenCount;

    /// <inheritdoc/>
    public long WrittenBytes => _totalBytes + _written.WrittenCount;

    /// <inheritdoc/>
    public long TransferredBytes => Volatile.Read(ref _totalBytes) - Interlocked.Read(ref _queuedBytes);

    /// <inheritdoc/>
    public bool HoldsUpMemory => true;

    /// <summary>Counts the queued chunks. The sessions' thread creates it, before the first chunk.</summary>
    private Reservation Memory => field ??= new Reservation(budget, this);

    /// <summary>Runs the commands that start the stream.</summary>
    public void Begin(RespSession session, ReadOnlySpan<byte> commands)
    {
        _session = session;
        session.Client.LibraryName = "http-stream";
        session.Access.IsFraming = true;
        session.Consume(commands);
    }

    /// <summary>Records that a chunk was delivered. Thread-safe.</summary>
    public void Release(byte[] chunk)
    {
        if (chunk.Length > 0)
        {
            Interlocked.Add(ref _queuedBytes, -chunk.Length);
            Memory.Add(-chunk.Length);
        }
    }

    /// <inheritdoc/>
    public void Evict(BudgetShare share) => Close(DisconnectReason.SlowSubscriber);

    /// <summary>Ends the stream if its login has ended, which a quiet session would not notice. Otherwise sends a heartbeat.</summary>
    public void Tick()
    {
        if (_session is not { Context.IsOpen: true } session)
        {
            return;
        }

        if (session.Client.Monitor == MonitorScope.None ? !session.Subscriptions.CheckAccess() : !session.Access.MayMonitor())
        {
            Close(DisconnectReason.AccessRevoked);
        }
        else if (UnsentBytes == 0)
        {
            session.OnDrained();
            _chunks.Writer.TryWrite([]);
        }
    }

    /// <inheritdoc/>
    public void Changed()
    {
        if (_written.WrittenCount > 0)
        {
            _totalBytes += _written.WrittenCount;
            Interlocked.Add(ref _queuedBytes, _written.WrittenCount);
            Memory.Add(_written.WrittenCount);
            _chunks.Writer.TryWrite(_written.WrittenSpan.ToArray());
            _written = _written.Capacity > KeptBytes ? new() : _written;
            _written.ResetWrittenCount();
            if (Memory.IsExcessive)
            {
                Evict(budget);
            }
        }
    }

    /// <inheritdoc/>
    public void CutOff() => Close(_session?.Context.DisconnectReason ?? DisconnectReason.InternalError);

    /// <inheritdoc/>
    public void RequestClose() => Close(DisconnectReason.Killed);

    /// <inheritdoc/>
    public void Fail(Exception failure)
    {
        incidents.InternalError(Subject, failure);
        Close(DisconnectReason.InternalError);
    }

    /// <inheritdoc/>
    public void Post(Action work) => post(() =>
    {
        try
        {
            work();
        }
        catch (Exception failure) when (failure is not EngineFailedException)
        {
            Fail(failure);
        }
    });

    /// <summary>Ends the session and drops its undelivered output. Only the first call counts. Thread-safe.</summary>
    public void Close(DisconnectReason reason)
    {
        if (!_ended.TrySetResult(reason))
        {
            return;
        }

        _chunks.Writer.TryComplete();
        while (_chunks.Reader.TryRead(out byte[]? dropped))
        {
            Release(dropped);
        }

        // CLIENT KILL reports its victims itself.
        if (reason is DisconnectReason.SlowSubscriber or DisconnectReason.AccessRevoked or DisconnectReason.MessagesLost)
        {
            incidents.Disconnect(reason, _session?.Client.RemoteAddress);
        }

        Post(() =>
        {
            Memory.Dispose();
            _session?.Dispose();
        });
    }
}
