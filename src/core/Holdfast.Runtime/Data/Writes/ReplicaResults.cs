using Holdfast.Api;
using Holdfast.Runtime.Data.Forwarding;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Writes;

/// <summary>
/// The replies to forwarded reads that this node's replica has executed. A follower doesn't know whether the messages of the commits
/// that it has applied are still in flight (docs/adr/0075). The leader's reply to the client's next write shows that they have arrived,
/// so the replies wait for it.
/// </summary>
internal sealed class ReplicaResults
{
    private readonly Dictionary<Forwarded, Result> _byWrite = [];

    /// <summary>Keeps the reply to a read until <see cref="Release"/> is called for a later write.</summary>
    public void Add(Forwarded write, Forwarded read, ReadOnlyMemory<byte> encodedReply)
    {
        if (!_byWrite.TryGetValue(write, out Result? result))
        {
            _byWrite.Add(write, result = new Result(read.Request.Session));
        }

        result.DeadlineMicros = Math.Min(result.DeadlineMicros, read.Request.DeadlineMicros);
        result.Encoded.Add((read.Request.Operation, read.SentMicros, encodedReply));
    }

    /// <summary>Sends the replies that wait for a write, if any.</summary>
    public void Release(Forwarded write)
    {
        if (_byWrite.Count == 0 || !_byWrite.Remove(write, out Result? result))
        {
            return;
        }

        foreach ((Operation operation, long sentMicros, ReadOnlyMemory<byte> encoded) in result.Encoded)
        {
            _ = Reply.TryRead(encoded.Span, out Reply reply, out _);
            result.Session.Handover = new Handover(sentMicros, operation);
            result.Session.Reply(reply);
        }
    }

    /// <summary>Sends the replies whose reads have reached their deadline before the write.</summary>
    public void ReleaseLate(long nowMicros)
    {
        foreach ((Forwarded write, Result result) in _byWrite)
        {
            if (result.DeadlineMicros <= nowMicros)
            {
                Release(write);
            }
        }
    }

    private sealed record Result(EngineSession Session)
    {
        public List<(Operation Operation, long SentMicros, ReadOnlyMemory<byte> Reply)> Encoded { get; } = [];

        public long DeadlineMicros { get; set; } = long.MaxValue;
    }
}
