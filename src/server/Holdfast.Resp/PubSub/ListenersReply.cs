using System.Buffers;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.PubSub;

/// <summary>What PUBSUB shows of who listens to what.</summary>
internal enum ListenersShape
{
    /// <summary>The names.</summary>
    Names,

    /// <summary>How many patterns there are. They are listed only if several nodes have some.</summary>
    NumberOfPatterns,

    /// <summary>The names that were asked for, each with how many listen to it.</summary>
    Counts,
}

/// <summary>The reply of PUBSUB.</summary>
/// <param name="shape">What it shows.</param>
/// <param name="asked">The names that it is about, if it is about some.</param>
internal sealed class ListenersReply(ListenersShape shape, byte[][] asked) : GatheredReply
{
    private readonly Dictionary<byte[], long> _counts = new(BytesComparer.Instance);
    private long? _names;

    /// <summary>Asks all nodes; on the cluster port this one alone, since clients add up what the nodes say.</summary>
    public void Ask(RespSession session, ChannelKind kind, ReadOnlySpan<byte> pattern)
    {
        // A count may need a second request, which must not see the client's later subscriptions.
        bool countsOnly = shape == ListenersShape.NumberOfPatterns
            && session.Server.Cluster.Latest.FeatureLevel?.Active >= FeatureLevels.PatternCounts;
        session.Gather(this, exclusive: countsOnly);
        Send(session, kind, pattern, countsOnly);
    }

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        int listed = 0;
        var names = new ResultReader(reply.Payload);
        while (names.TryRead(out ResultNode name) && names.TryRead(out ResultNode count))
        {
            // The engine has merged the nodes' replies, so each name comes once.
            listed++;
            if (shape != ListenersShape.NumberOfPatterns && KeyNames.MaySeeChannel(session.Login.User, name.Bytes))
            {
                _counts[name.Bytes.ToArray()] = count.Number;
            }
        }

        _names = ListenerQuestion.CountDistinct(reply.Number, listed);
        return false;
    }

    /// <inheritdoc/>
    protected override void Continue(RespSession session)
    {
        if (_names is null)
        {
            Send(session, ChannelKind.Pattern, "*"u8, countsOnly: false);
        }
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        switch (shape)
        {
            case ListenersShape.NumberOfPatterns:
                writer.Integer(_names!.Value);
                break;
            case ListenersShape.Names:
                writer.Array(_counts.Count);
                foreach (byte[] name in _counts.Keys)
                {
                    writer.Bulk(name);
                }

                break;
            default:
                writer.Array(asked.Length * 2);
                foreach (byte[] name in asked)
                {
                    writer.Bulk(name);
                    writer.Integer(_counts.GetValueOrDefault(name));
                }

                break;
        }
    }

    private void Send(RespSession session, ChannelKind kind, ReadOnlySpan<byte> pattern, bool countsOnly)
    {
        bool byName = shape == ListenersShape.Counts;
        var question = new ArrayBufferWriter<byte>();
        new ListenerQuestion(kind, byName, OnlyHere: session.IsCluster) { CountsOnly = countsOnly }.Write(question);
        if (!byName)
        {
            ListenerQuestion.WriteName(question, pattern);
        }

        foreach (byte[] name in asked.Distinct(BytesComparer.Instance))
        {
            ListenerQuestion.WriteName(question, name);
        }

        Outstanding = 1;
        session.Send(new Request
        {
            Operation = Operation.Listeners,
            Value = question.WrittenSpan,
            Argument = INodeService.RequiresAll,
            Id = RequestId.Of(Number, 0),
        });
    }
}
