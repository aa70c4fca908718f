using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Data.PubSub;
using Holdfast.Runtime.Data.Reads;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.LongWork;

/// <summary>A read that runs in slices, with the rest of its reply as it was when the read began.</summary>
internal sealed class LongRead
{
    // A query that is given up has taken a whole turn's time.
    private const long WorkOfAttempt = 8L << 20;

    private readonly EngineSession _session;
    private readonly ISlicedRead _rest;
    private readonly byte[] _reply;
    private readonly ArraySegment<byte> _payload;

    public LongRead(EngineSession session, ISlicedRead rest, in Reply reply)
    {
        (_session, _rest) = (session, rest);
        var encoded = new ArrayBufferWriter<byte>();
        (reply with { Payload = default }).Write(encoded);
        _reply = encoded.WrittenSpan.ToArray();
        _payload = SharedArrays.TryFind(reply.Payload, out ArraySegment<byte> shared) ? shared : reply.Payload.ToArray();
        session.LongReads += Search is null ? 1 : 0;
        session.CountWork(WorkOfAttempt);
    }

    /// <summary>A search isn't counted for its session, where it would hold up all other reads that a node forwards.</summary>
    public SearchRead? Search => _rest as SearchRead;

    /// <inheritdoc cref="ISlicedRead.WorkingBytes"/>
    public long WorkingBytes => _rest.WorkingBytes;

    /// <summary>Runs a slice; true once the read has ended. It ends early if its client has left.</summary>
    /// <param name="messages">The partition's barrier, if it has one.</param>
    public bool Step(MessageBarrier? messages)
    {
        _ = Reply.TryRead(_reply, out Reply reply, out _);
        reply.Payload = _payload;
        if (!_session.IsClosed && !GuardedRead.Step(_rest, _session.Incidents, ref reply))
        {
            return false;
        }

        if (messages?.TryDelay(_session, reply) != true)
        {
            _session.Reply(reply);
        }

        End();
        return true;
    }

    /// <summary>Ends the read with an error that lets its client retry.</summary>
    public void Refuse() => Refuse(FaultCode.Overloaded, "this node's replica of the partition was replaced during the read; retry");

    public void Refuse(FaultCode fault, string reason)
    {
        _ = Reply.TryRead(_reply, out Reply reply, out _);
        _session.Refuse(reply.ServedBy, reply.Id, fault, Outcome.NotApplied, reason, 100);
        End();
    }

    private void End()
    {
        _session.LongReads -= Search is null ? 1 : 0;
        _rest.Dispose();
    }
}
