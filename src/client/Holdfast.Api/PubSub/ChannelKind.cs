namespace Holdfast.Api;

/// <summary>What a name among channels stands for. The numbers are on the wire: never change or reuse one.</summary>
public enum ChannelKind : byte
{
    /// <summary>A channel.</summary>
    Channel = 0,

    /// <summary>All channels whose names match a pattern; those of shards are not among them.</summary>
    Pattern = 1,

    /// <summary>A channel of a shard: another one than the channel of the same name.</summary>
    Shard = 2,
}
