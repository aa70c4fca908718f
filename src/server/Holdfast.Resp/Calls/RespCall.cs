using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;

namespace Holdfast.Resp;

/// <summary>The host of a session whose commands are all there, and that ends with them. Used on the sessions' thread, unless a member says otherwise.</summary>
internal sealed class RespCall(
    ReadOnlyMemory<byte> commands,
    int database,
    bool isTransaction,
    PipeWriter replies,
    Reservation memory,
    Action<Action> post,
    Incidents incidents)
    : IRespOutput
{
    private const string Subject = "a Redis command over HTTP";

    private static readonly byte[] Multi = "*1\r\n$5\r\nMULTI\r\n"u8.ToArray();
    private static readonly byte[] Exec = "*1\r\n$4\r\nEXEC\r\n"u8.ToArray();

    private RespSession? _session;
    private ReadOnlyMemory<byte> _rest = commands;
    private long _countedBytes;
    private bool _hasToExecute;
    private bool _isConsuming;
    private bool _hasEnded;
    private bool _hasFailed;

    /// <inheritdoc/>
    public IBufferWriter<byte> Writer => replies;

    /// <inheritdoc/>
    public long UnsentBytes => replies.UnflushedBytes;

    /// <inheritdoc/>
    public Reservation ReplyMemory => memory;

    private RespSession Session => _session ?? throw Invariant.Unreachable("a call begins with its session");

    /// <summary>Carries the commands out in a session of their own.</summary>
    public void Begin(Func<RespSession> open)
    {
        try
        {
            Start(open());
        }
        catch (Exception failure) when (failure is not EngineFailedException)
        {
            Fail(failure);
        }
    }

    /// <inheritdoc/>
    public void Fail(Exception failure)
    {
        incidents.InternalError(Subject, failure);
        _hasFailed = true;
        RequestClose();
    }

    private void Start(RespSession session)
    {
        _session = session;
        if (database != 0)
        {
            // An inline command. It goes through the session, so the user's rules apply as to any SELECT.
            ConsumeFraming(Encoding.ASCII.GetBytes(FormattableString.Invariant($"SELECT {database}\r\n")));
        }

        if (session.Database != database)
        {
            _rest = default;
        }
        else if (isTransaction)
        {
            ConsumeFraming(Multi);

            // Without a transaction the commands would be carried out one by one.
            _hasToExecute = session.InTransaction;
            _rest = _hasToExecute ? _rest : default;
        }

        GoOn();
    }

    private void ConsumeFraming(ReadOnlySpan<byte> command)
    {
        _isConsuming = true;
        Session.Access.IsFraming = true;
        Session.Consume(command);
        Session.Access.IsFraming = false;
        _isConsuming = false;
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

    /// <inheritdoc/>
    public void Changed()
    {
        if (!_hasEnded && UnsentBytes > memory.Share.UncountedBytes)
        {
            memory.Add(UnsentBytes - _countedBytes);
            _countedBytes = UnsentBytes;
        }

        if (!_isConsuming && !_hasEnded)
        {
            GoOn();
        }
    }

    /// <inheritdoc/>
    public void RequestClose() => post(() => End(new OperationCanceledException("The request was aborted.")));

    private void GoOn()
    {
        _isConsuming = true;
        while (TryConsume())
        {
        }

        _isConsuming = false;

        // What the session does not take while it is idle it never will: it closes, or its replies are too long.
        if (Session.IsIdle && !_hasFailed)
        {
            End(null);
        }
    }

    private bool TryConsume()
    {
        if (_rest.IsEmpty && _hasToExecute)
        {
            _hasToExecute = false;
            _rest = Exec;
            Session.Access.IsFraming = true;
        }

        if (_rest.IsEmpty || !Session.WantsInput)
        {
            return false;
        }

        int consumed = Session.Consume(_rest.Span);
        _rest = _rest[consumed..];
        return consumed > 0;
    }

    private void End(Exception? failure)
    {
        if (!_hasEnded)
        {
            _hasEnded = true;
            try
            {
                _session?.Dispose();
            }
            catch (Exception another) when (another is not EngineFailedException)
            {
                incidents.InternalError(Subject, another);
            }

            replies.Complete(failure);
        }
    }
}
