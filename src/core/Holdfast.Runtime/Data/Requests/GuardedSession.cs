using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Runtime;

/// <summary>
/// The exception boundary between the engine and a front end, which call each other on one thread (docs/adr/0050). An exception in
/// the engine passes through the front end and stops the node. An exception in the front end fails only its client.
/// </summary>
public class GuardedSession : IRequestSession, IReplySink, IBudgetedSink
{
    private readonly IReplySink _sink;
    private readonly IRequestSession _session;
    private bool _hasFailed;

    private GuardedSession(Func<IReplySink, IRequestSession> open, IReplySink sink)
    {
        _sink = sink;
        _session = open(this);
    }

    /// <inheritdoc/>
    public bool HasRoom => _hasFailed || _sink.HasRoom;

    /// <inheritdoc/>
    public bool IsPipelined => _sink.IsPipelined;

    /// <inheritdoc/>
    public RequestOrder Order => _sink.Order;

    /// <inheritdoc/>
    public bool NeedsRevisions => _sink.NeedsRevisions;

    /// <inheritdoc/>
    public bool IsDirected => _sink.IsDirected;

    /// <inheritdoc/>
    public Reservation? ReplyMemory => _hasFailed ? null : (_sink as IBudgetedSink)?.ReplyMemory;

    /// <summary>Opens a guarded session. A sink that is no <see cref="IClientSink"/> has to handle its own exceptions.</summary>
    /// <param name="open">Opens a session of the engine.</param>
    /// <param name="sink">The front end's sink.</param>
    public static IRequestSession Open(Func<IReplySink, IRequestSession> open, IReplySink sink) =>
        sink is IMessageSink messages ? new Subscriber(open, sink, messages) : new GuardedSession(open, sink);

    /// <inheritdoc/>
    public void Submit(ReadOnlySpan<byte> requests)
    {
        try
        {
            _session.Submit(requests);
        }
        catch (Exception failure) when (failure is not EngineFailedException)
        {
            throw new EngineFailedException(failure);
        }
    }

    /// <inheritdoc/>
    public bool TryRun(ulong id, IKeyProgram program, IReadOnlyList<byte[]> keys, uint timeoutMs)
    {
        try
        {
            return _session.TryRun(id, program, keys, timeoutMs);
        }
        catch (Exception failure) when (failure is not EngineFailedException)
        {
            throw new EngineFailedException(failure);
        }
    }

    /// <inheritdoc/>
    public SlowRequest? FindSlow(ulong id) => _session.FindSlow(id);

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        try
        {
            if (!_hasFailed)
            {
                _sink.OnReplies(replies);
            }
        }
        catch (Exception failure) when (IsContained(failure))
        {
            Fail(failure);
        }
    }

    /// <inheritdoc/>
    void IDisposable.Dispose()
    {
        _session.Dispose();
        GC.SuppressFinalize(this);
    }

    private bool IsContained(Exception failure) => failure is not EngineFailedException && _sink is IClientSink;

    private void Fail(Exception failure)
    {
        if (!_hasFailed)
        {
            _hasFailed = true;
            ((IClientSink)_sink).OnFailed(failure);
        }
    }

    // The engine lets a session subscribe only if its sink takes messages.
    private sealed class Subscriber(Func<IReplySink, IRequestSession> open, IReplySink sink, IMessageSink messages)
        : GuardedSession(open, sink), IMessageSink
    {
        public void OnMessage(in PublishedMessage message)
        {
            try
            {
                if (!_hasFailed)
                {
                    messages.OnMessage(message);
                }
            }
            catch (Exception failure) when (IsContained(failure))
            {
                Fail(failure);
            }
        }

        public void OnMessageLost(bool isChannelKnown) => Notify(subscriber => subscriber.OnMessageLost(isChannelKnown));

        public void OnUsersChanged() => Notify(static subscriber => subscriber.OnUsersChanged());

        private void Notify(Action<IMessageSink> call)
        {
            try
            {
                if (!_hasFailed)
                {
                    call(messages);
                }
            }
            catch (Exception failure) when (IsContained(failure))
            {
                Fail(failure);
            }
        }
    }
}
