using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.Tests.Fakes;

/// <summary>Who listens to what, in the plainest way: a list that every message goes through. Text stands for bytes, a character each.</summary>
internal sealed class FakeChannels
{
    private readonly List<(IMessageSink Sink, ChannelKind Kind, string Name)> _listeners = [];
    private readonly Queue<(IMessageSink Sink, ChannelKind Kind, string Name, string Channel, string Text)> _waiting = new();

    public int Listeners => _listeners.Count;

    /// <summary>How many names the replies to queries have listed.</summary>
    public int ListedNames { get; private set; }

    /// <summary>Whether each connection counts as a node of its own.</summary>
    public bool IsSpread { get; set; }

    /// <summary>Carries out a request about channels; its reply.</summary>
    public byte[] Carry(IReplySink sink, in Request request)
    {
        var kind = (ChannelKind)request.Argument;
        string name = Encoding.Latin1.GetString(request.Key);
        var output = new ArrayBufferWriter<byte>();
        var reply = new Reply { Id = request.Id, Outcome = Outcome.Done };
        switch (request.Operation)
        {
            case Operation.Subscribe:
                _listeners.Add(((IMessageSink)sink, kind, name));
                break;
            case Operation.Unsubscribe:
                Assert.True(_listeners.Remove(((IMessageSink)sink, kind, name)));
                break;
            case Operation.Publish:
                reply.Number = Publish(kind, name, Encoding.Latin1.GetString(request.Value));
                break;
            case Operation.Listeners when ListenerQuestion.TryRead(request.Value, out ListenerQuestion query, out _) && query.CountsOnly:
                reply.Number = _listeners.Where(listener => listener.Kind == query.Kind)
                    .GroupBy(listener => IsSpread ? listener.Sink : null)
                    .Sum(static node => ListenerQuestion.NumberFor(node.DistinctBy(static listener => listener.Name).Count()));
                break;
            default:
                reply.Payload = Answer(request.Value);
                break;
        }

        reply.Write(output);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>Publishes the messages of a commit, and returns the items with their receivers.</summary>
    public byte[] PublishAll(ReadOnlySpan<byte> messages)
    {
        var items = new ArrayBufferWriter<byte>();
        for (; Request.TryRead(messages, out Request message, out int used) == OperationStatus.Done; messages = messages[used..])
        {
            (string channel, string text) = (Encoding.Latin1.GetString(message.Key), Encoding.Latin1.GetString(message.Value));
            new BatchItem { Number = Publish((ChannelKind)message.Argument, channel, text) }.Write(items);
        }

        return items.WrittenSpan.ToArray();
    }

    public void Deliver()
    {
        while (_waiting.TryDequeue(out (IMessageSink Sink, ChannelKind Kind, string Name, string Channel, string Text) next))
        {
            next.Sink.OnMessage(new PublishedMessage
            {
                Kind = next.Kind,
                Pattern = next.Kind == ChannelKind.Pattern ? Encoding.Latin1.GetBytes(next.Name) : null,
                Channel = Encoding.Latin1.GetBytes(next.Channel),
                Text = Encoding.Latin1.GetBytes(next.Text),
            });
        }
    }

    public void LoseMessage(bool isChannelKnown) =>
        _listeners.Select(listener => listener.Sink).Distinct().ToList().ForEach(sink => sink.OnMessageLost(isChannelKnown));

    public void TellOfUsers() => _listeners.Select(listener => listener.Sink).Distinct().ToList().ForEach(sink => sink.OnUsersChanged());

    private int Publish(ChannelKind kind, string channel, string text)
    {
        int before = _waiting.Count;
        foreach ((IMessageSink sink, ChannelKind asked, string name) in _listeners.OrderBy(listener => listener.Kind))
        {
            if (asked == ChannelKind.Pattern
                ? kind == ChannelKind.Channel && GlobPattern.Matches(Encoding.Latin1.GetBytes(name), Encoding.Latin1.GetBytes(channel))
                : asked == kind && name == channel)
            {
                _waiting.Enqueue((sink, asked, name, channel, text));
            }
        }

        return _waiting.Count - before;
    }

    private byte[] Answer(ReadOnlySpan<byte> value)
    {
        Assert.True(ListenerQuestion.TryRead(value, out ListenerQuestion question, out ReadOnlySpan<byte> names));
        var output = new ArrayBufferWriter<byte>();
        var writer = new ResultWriter(output);
        while (ListenerQuestion.TryReadName(ref names, out ReadOnlySpan<byte> name))
        {
            byte[] asked = name.ToArray();
            foreach (IGrouping<string, string> listened in _listeners.Where(listener => listener.Kind == question.Kind).Select(listener => listener.Name).GroupBy(known => known))
            {
                byte[] known = Encoding.Latin1.GetBytes(listened.Key);
                if (question.ByName ? known.SequenceEqual(asked) : GlobPattern.Matches(asked, known))
                {
                    ListedNames++;
                    writer.Bytes(known);
                    writer.Integer(listened.Count());
                }
            }
        }

        return output.WrittenSpan.ToArray();
    }
}
