using System.Buffers;
using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Replies;

/// <summary>
/// A command that takes several steps, one after another: requests to the engine, and work that is too slow for the event loop. The
/// first step that fails ends it. Later commands of the connection wait for its reply, which is <c>OK</c>.
/// </summary>
internal sealed class SequentialReply : GatheredReply
{
    private readonly Queue<Action<RespSession, ulong>> _steps = new();
    private Deed? _inFlight;

    /// <summary>Runs on the session's thread after the last step has succeeded.</summary>
    public Action? Finish { get; init; }

    /// <summary>Whether success has no reply.</summary>
    public bool IsSilent { get; init; }

    /// <summary>Adds a wait for a task, whose result is an error message, or null if it succeeded.</summary>
    public void AddWait(Task<string?> task) => _steps.Enqueue((session, id) =>
    {
        IRespOutput output = session.Context.Output;
        _ = task.ContinueWith(done => output.Post(() => session.OnReplies(Encode(id, done.Result))), TaskScheduler.Default);
    });

    /// <summary>Adds work for the slow worker. The work returns an error message, or null if it succeeded.</summary>
    public void AddWork(Func<string?> work) => _steps.Enqueue((session, id) =>
    {
        string? error = "an internal error occurred; see the node's log";
        IRespOutput output = session.Context.Output;
        void Report() => output.Post(() => session.OnReplies(Encode(id, error)));
        if (session.Server.Worker?.TryRun(new object(), () => error = work(), Report) != true)
        {
            error = "too many password checks are waiting; try again shortly";
            Report();
        }
    });

    /// <summary>Adds a request that changes the cluster's metadata. It is built when its turn comes.</summary>
    public void AddRequest(Operation operation, Func<(byte[] Key, byte[] Value)> build) => _steps.Enqueue((session, id) =>
    {
        (byte[] key, byte[] value) = build();
        var request = new Request { Operation = operation, Key = key, Value = value, Id = id };
        _inFlight = RequestAudit.Describe(request);
        session.Send(request);
    });

    /// <summary>Runs the steps as the session's current command.</summary>
    public void Start(RespSession session)
    {
        if (_steps.Count == 0)
        {
            Finish?.Invoke();
            session.Writer.Ok();
            return;
        }

        session.Gather(this, exclusive: true);
        Continue(session);
    }

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        if (_inFlight is not { } change)
        {
            return false;
        }

        _inFlight = null;
        session.Server.Access.Note(change, session.Login, AccessEvent.IsDone);
        return true;
    }

    /// <inheritdoc/>
    protected override void Continue(RespSession session)
    {
        if (_steps.TryDequeue(out Action<RespSession, ulong>? step))
        {
            Outstanding++;
            step(session, RequestId.Of(Number, _steps.Count));
        }
        else
        {
            Finish?.Invoke();
        }
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        if (!IsSilent)
        {
            writer.Ok();
        }
    }

    private static byte[] Encode(ulong id, string? error)
    {
        var bytes = new ArrayBufferWriter<byte>();
        new Reply
        {
            Id = id,
            Fault = error is null ? FaultCode.None : FaultCode.InvalidArgument,
            Outcome = error is null ? Outcome.Done : Outcome.NotApplied,
            Payload = Encoding.UTF8.GetBytes(error ?? ""),
        }.Write(bytes);
        return bytes.WrittenSpan.ToArray();
    }
}
