using System.Buffers;
using Holdfast.Api;
using Holdfast.Runtime.Control.Membership;

namespace Holdfast.Runtime.Data.Requests;

/// <summary>Answers to writes that are done, which are held back so that their clients write more slowly (<see cref="CopyPace"/>).</summary>
internal sealed class SlowedReplies
{
    private readonly PriorityQueue<(EngineSession Session, ReadOnlyMemory<byte> Reply), (long DueMicros, ulong Number)> _replies = new();
    private ulong _lastNumber;
    private bool _isOver;

    /// <summary>How many are held back.</summary>
    public int Count => _replies.Count;

    /// <summary>When the first is due; the largest number when there is none.</summary>
    public long DueMicros => !_replies.TryPeek(out _, out (long DueMicros, ulong) first) ? long.MaxValue : _isOver ? 0 : first.DueMicros;

    /// <summary>Holds one back.</summary>
    public void Add(EngineSession session, in Reply reply, long dueMicros)
    {
        var bytes = new ArrayBufferWriter<byte>(Reply.HeaderBytes + reply.Payload.Length);
        reply.Write(bytes);
        _replies.Enqueue((session, bytes.WrittenMemory), (dueMicros, ++_lastNumber));
    }

    /// <summary>Gives those that are due.</summary>
    public void Release(long nowMicros)
    {
        while (DueMicros <= nowMicros)
        {
            (EngineSession session, ReadOnlyMemory<byte> bytes) = _replies.Dequeue();
            Reply.TryRead(bytes.Span, out Reply reply, out _);
            session.Reply(reply);
        }
    }

    /// <summary>Holds none back any more: the node is about to stop.</summary>
    public void End() => _isOver = true;
}
