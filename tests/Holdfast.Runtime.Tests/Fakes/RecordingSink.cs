using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Tests.Fakes;

/// <summary>A reply that was kept.</summary>
internal sealed record KeptReply(ulong Id, FaultCode Fault, Outcome Outcome, long Number, string Payload, ReplyFlags Flags)
{
    public uint ServedBy { get; init; }

    public Revision Revision { get; init; }

    public uint? StalenessMs { get; init; }

    public ulong TimeToLiveMs { get; init; }

    public bool IsDone => Fault == FaultCode.None;
}

/// <summary>Keeps the replies of a session, in their order; may be told to do something with each.</summary>
internal sealed class RecordingSink : IReplySink
{
    public List<KeptReply> Replies { get; } = [];

    /// <summary>The most replies that one turn of the engine delivered.</summary>
    public int MostAtOnce { get; private set; }

    public bool IsPipelined { get; set; }

    public bool IsDirected { get; init; }

    public RequestOrder Order { get; init; } = RequestOrder.SharedKeys;

    public Action<KeptReply>? Then { get; set; }

    public KeptReply? Find(ulong id) => Replies.SingleOrDefault(reply => reply.Id == id);

    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        int before = Replies.Count;
        while (!replies.IsEmpty)
        {
            Assert.Equal(OperationStatus.Done, Reply.TryRead(replies, out Reply reply, out int consumed));
            var kept = new KeptReply(reply.Id, reply.Fault, reply.Outcome, reply.Number, Encoding.UTF8.GetString(reply.Payload), reply.Flags)
            {
                Revision = reply.Revision,
                ServedBy = reply.ServedBy.Value,
                StalenessMs = reply.StalenessMs,
                TimeToLiveMs = reply.TimeToLiveMs,
            };
            replies = replies[consumed..];
            Replies.Add(kept);
            Then?.Invoke(kept);
        }

        MostAtOnce = Math.Max(MostAtOnce, Replies.Count - before);
    }
}
