using System.Text;
using Holdfast.Api;

namespace Holdfast.Runtime.Tests.Fakes;

/// <summary>A client that listens, and keeps what it hears.</summary>
internal sealed class ListeningSink : IReplySink, IMessageSink
{
    private readonly IRequestSession _session;

    public ListeningSink(IEngine engine, params string[] channels)
    {
        _session = engine.Open(this);
        foreach (string channel in channels)
        {
            Ask(Operation.Subscribe, channel);
        }
    }

    public List<string> Heard { get; } = [];

    /// <summary>How often a client would have been disconnected.</summary>
    public int Losses { get; private set; }

    /// <summary>What a client would have got before it was disconnected; null if it would still be connected.</summary>
    public string[]? HeardBeforeLoss { get; private set; }

    public int ToldOfUsers { get; private set; }

    /// <summary>Listens to a channel, or no more; with a star the name is a pattern.</summary>
    public void Ask(Operation operation, string name)
    {
        ChannelKind kind = name.Contains('*', StringComparison.Ordinal) ? ChannelKind.Pattern : ChannelKind.Channel;
        _session.Submit(Requests.Encode(new Request { Operation = operation, Key = Encoding.UTF8.GetBytes(name), Argument = (long)kind }));
    }

    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        // That it listens is all that they say.
    }

    public void OnMessage(in PublishedMessage message) =>
        Heard.Add((message.Kind == ChannelKind.Pattern ? Encoding.UTF8.GetString(message.Pattern) + ": " : "") + Encoding.UTF8.GetString(message.Text));

    public void OnMessageLost(bool isChannelKnown) => (Losses, HeardBeforeLoss) = (Losses + 1, HeardBeforeLoss ?? [.. Heard]);

    public void OnUsersChanged() => ToldOfUsers++;
}
