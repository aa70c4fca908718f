using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.PubSub;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>A read that runs in slices, with the rest of its reply as it was when the read began.</summary>
internal sealed class LongRead
{
    // A query that is given up has taken a whole turn's time.
    private const long WorkOfAttempt = 8L << 20;

    private readonly EngineSession _session;
    private readonly LongCall? _query;
    private readonly LongSorts? _sorts;
    private readonly byte[] _reply;

    public LongRead(EngineSession session, LongCall query, in Reply reply)
        : this(session, reply) => _query = query;

    public LongRead(EngineSession session, LongSorts sorts, in Reply reply)
        : this(session, reply) => _sorts = sorts;

    private LongRead(EngineSession session, in Reply reply)
    {
        _session = session;
        var encoded = new ArrayBufferWriter<byte>();
        reply.Write(encoded);
        _reply = encoded.WrittenSpan.ToArray();
        session.LongReads++;
        session.CountWork(WorkOfAttempt);
    }

    /// <summary>Runs a slice; true once the read has ended. It ends early if its client has left.</summary>
    /// <param name="messages">The partition's barrier, if it has one.</param>
    public bool Step(MessageBarrier? messages)
    {
        _ = Reply.TryRead(_reply, out Reply reply, out _);
        Incidents incidents = _session.Incidents;
        if (!_session.IsClosed
            && !(_sorts is null ? GuardedRead.Step(_query!, incidents, ref reply) : GuardedRead.Step(_sorts, incidents, ref reply)))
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
    public void Refuse()
    {
        _ = Reply.TryRead(_reply, out Reply reply, out _);
        const string Why = "this node's replica of the partition was replaced during the read; retry";
        _session.Refuse(reply.ServedBy, reply.Id, FaultCode.Overloaded, Outcome.NotApplied, Why, 100);
        End();
    }

    private void End()
    {
        _session.LongReads--;
        _query?.Dispose();
        _sorts?.Dispose();
    }
}
