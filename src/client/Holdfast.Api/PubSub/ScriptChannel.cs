namespace Holdfast.Api;

/// <summary>The channel, of <see cref="ChannelKind.Shard"/>, in which nodes tell each other of scripts. No client is shown it.</summary>
public static class ScriptChannel
{
    /// <summary>Its name.</summary>
    public static ReadOnlySpan<byte> Name => "\0scripts"u8;
}
