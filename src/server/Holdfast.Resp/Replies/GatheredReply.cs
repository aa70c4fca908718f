using System.Buffers;
using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Replies;

/// <summary>
/// The reply to a command that became several requests: it takes their replies as they come, and may ask for more. The
/// command is answered when no request is outstanding.
/// </summary>
internal abstract class GatheredReply
{
    /// <summary>How long to wait after <see cref="FaultCode.Moved"/> for this node to learn of the move.</summary>
    protected const int MovedRetryMs = 20;

    private byte[]? _error;
    private Outcome _errorOutcome;
    private bool _applied;
    private bool _exceedsLimit;

    /// <summary>The command's number, which its requests carry.</summary>
    public ulong Number { get; init; }

    /// <summary>How many requests have no reply yet.</summary>
    public int Outstanding { get; set; }

    /// <summary>Whether the command changes state.</summary>
    public bool IsWrite { get; init; }

    /// <summary>Whether the replies before it are of no use without it, like the QUEUED before the reply of EXEC.</summary>
    public virtual bool CompletesEarlierReplies => false;

    /// <summary>Whether the command failed, so that no more requests need to be sent.</summary>
    public bool Failed => _error is not null;

    /// <summary>The error of a command that failed.</summary>
    public ReadOnlySpan<byte> Error => _error;

    /// <summary>Takes the reply to one request; the requests that follow from it go to the session.</summary>
    public virtual void OnReply(RespSession session, int part, in Reply reply)
    {
        Outstanding--;
        if (reply.Fault == FaultCode.None || IsResult(reply.Fault))
        {
            _applied |= Take(session, part, reply);
        }
        else if (TryResend(session, reply))
        {
            return;
        }
        else if (!Failed || (reply.Outcome == Outcome.Unknown && _errorOutcome != Outcome.Unknown))
        {
            _errorOutcome = reply.Outcome;
            _error = OnFault(reply);
        }

        session.Context.HasExceededLimit |= _exceedsLimit;

        if (!Failed)
        {
            Continue(session);
        }
    }

    /// <summary>Writes the command's reply.</summary>
    public void Write(RespWriter writer)
    {
        if (!Failed)
        {
            WriteResult(writer);
        }
        else if (IsWrite && _applied && _errorOutcome != Outcome.Unknown)
        {
            // A part was done, so the command as a whole must not be taken for one that a client can repeat.
            writer.Error([.. "UNKNOWN outcome unknown: the command was partly applied, then failed: "u8, .. _error!]);
        }
        else
        {
            writer.Error(_error);
        }
    }

    /// <summary>What operators may have to account for, now that the command is over; null when it is nothing.</summary>
    public virtual Deed? Describe(CommandSpec spec) => spec.NeedsOfAll == KeyAccess.Write ? RequestAudit.DescribeFlush(spec.FullName) : null;

    /// <summary>Gives back what it holds.</summary>
    public virtual void Release(HeldReplies held)
    {
    }

    /// <summary>Whether a fault is a result like others.</summary>
    protected virtual bool IsResult(FaultCode fault) => false;

    /// <summary>Takes a reply without a fault; true when its request changed something.</summary>
    protected abstract bool Take(RespSession session, int part, in Reply reply);

    /// <summary>Sends another request in place of one that failed; false if the fault stands.</summary>
    protected virtual bool TryResend(RespSession session, in Reply reply) => false;

    /// <summary>Takes a fault that fails the command, and returns the error for the client.</summary>
    protected virtual byte[] OnFault(in Reply reply) => FaultText.Of(reply.Fault, reply.Outcome, reply.Payload, IsWrite);

    /// <summary>Sends the next requests, if any.</summary>
    protected virtual void Continue(RespSession session)
    {
    }

    /// <summary>Writes the reply of a command that did not fail.</summary>
    protected abstract void WriteResult(RespWriter writer);

    /// <summary>Sends the command an empty reply after a delay. Only connections have timers.</summary>
    protected void ReplyLater(RespSession session, int part, int delayMs)
    {
        var timer = new ArrayBufferWriter<byte>();
        new Reply { Id = RequestId.Of(Number, part), Outcome = Outcome.Done }.Write(timer);
        session.Context.Output.PostAfter(delayMs, () => session.OnReplies(timer.WrittenSpan));
    }

    /// <summary>Makes the command fail for a reason of its own; <paramref name="error"/> begins with its code.</summary>
    protected void Fail(ReadOnlySpan<byte> error) => _error ??= error.ToArray();

    /// <inheritdoc cref="Fail(ReadOnlySpan{byte})"/>
    protected void Fail(string error) => Fail(Encoding.UTF8.GetBytes(error));

    /// <summary>Makes the command fail because it exceeds a limit. That also fails a script that has called it.</summary>
    protected void FailOverLimit(string error)
    {
        _exceedsLimit = true;
        Fail(error);
    }
}
