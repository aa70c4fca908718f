using Holdfast.Api;

namespace Holdfast.Runtime.Peers;

/// <summary>Takes the place of messages that can't be delivered. Its receiver disconnects their subscribers (docs/adr/0036).</summary>
internal static class LossNotice
{
    /// <summary>The operation of a notice. Its timeout is the age of the loss.</summary>
    public const Operation Operation = Api.Operation.Unsubscribe;

    /// <summary>The kind of a notice for all channels. No message has it.</summary>
    public const ChannelKind AllChannels = ChannelKind.Pattern;

    /// <summary>The kind of a notice for broadcasts, which has their key as its channel. No pattern matches this kind.</summary>
    public const ChannelKind Broadcasts = ChannelKind.Shard;

    /// <summary>Marks a publish request of the engine's own session as a notice.</summary>
    public const RequestFlags Flag = RequestFlags.IfAbsent;

    /// <summary>Covers the time by which an engine's clock lags within a turn.</summary>
    private const long SlackMicros = 100_000;

    /// <summary>Whether the loss of a request is reported: that of a message, or of a broadcast with a key.</summary>
    public static bool Covers(in Request request) =>
        request.Operation is Api.Operation.Publish or Operation || request is { Operation: Api.Operation.Broadcast, Key.IsEmpty: false };

    public static Request For(ChannelKind kind, ReadOnlySpan<byte> channel, uint ageMs = 0) =>
        new() { Operation = Operation, Argument = (long)kind, Key = channel, TimeoutMs = ageMs };

    public static uint AgeMs(long micros, long nowMicros) => (uint)Math.Clamp((nowMicros - micros) / 1_000, 0, uint.MaxValue);

    /// <summary>The latest time at which a loss of this age can have happened. Later subscribers have missed nothing.</summary>
    public static long LatestMicros(uint ageMs, long nowMicros) => nowMicros - (ageMs * 1_000L) + SlackMicros;
}
