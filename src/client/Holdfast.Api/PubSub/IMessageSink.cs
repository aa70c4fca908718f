namespace Holdfast.Api;

/// <summary>A message that was published, as somebody gets it who listens.</summary>
public readonly ref struct PublishedMessage
{
    /// <summary>What the listener asked for that this is for.</summary>
    public required ChannelKind Kind { get; init; }

    /// <summary>The pattern that the listener asked for; empty where that was the channel itself.</summary>
    public ReadOnlySpan<byte> Pattern { get; init; }

    /// <summary>The channel.</summary>
    public required ReadOnlySpan<byte> Channel { get; init; }

    /// <summary>What was said.</summary>
    public required ReadOnlySpan<byte> Text { get; init; }

    /// <summary>The name that the listener asked for.</summary>
    public ReadOnlySpan<byte> Name => Kind == ChannelKind.Pattern ? Pattern : Channel;
}

/// <summary>
/// What a session's <see cref="IReplySink"/> is, too, if the session is to listen to channels. Called on the engine's thread, never from within
/// <see cref="IRequestSession.Submit"/>, and with the messages that came before a reply first: it must be quick and must not block.
/// </summary>
public interface IMessageSink
{
    /// <summary>Somebody published a message. Its bytes are gone after the return.</summary>
    void OnMessage(in PublishedMessage message);

    /// <summary>This subscriber may have missed a message. A client must be disconnected, so that it sees no gap.</summary>
    /// <param name="isChannelKnown">Whether the message was for one of its subscriptions, and not just possibly.</param>
    void OnMessageLost(bool isChannelKnown)
    {
        // The node's own subscribers tolerate gaps.
    }

    /// <summary>The users have changed: this listener may have lost the right to what it listens to.</summary>
    void OnUsersChanged();
}
