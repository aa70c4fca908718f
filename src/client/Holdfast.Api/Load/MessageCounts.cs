namespace Holdfast.Api;

/// <summary>What a node or proxy had to do with messages to channels. One thread writes; any may read.</summary>
public sealed class MessageCounts
{
    private long _published;
    private long _delivered;
    private long _dropped;

    /// <summary>The channels that clients of this node listen to.</summary>
    public int Channels { get; set; }

    /// <summary>The patterns that they listen to.</summary>
    public int Patterns { get; set; }

    /// <summary>The channels of shards that they listen to.</summary>
    public int ShardChannels { get; set; }

    /// <summary>Messages that clients of this node published.</summary>
    public long Published => Interlocked.Read(ref _published);

    /// <summary>Messages that clients of this node got, each as often as they did.</summary>
    public long Delivered => Interlocked.Read(ref _delivered);

    /// <summary>Messages that were not sent to another node or proxy, each once for each of them, since it was too slow.</summary>
    public long Dropped => Interlocked.Read(ref _dropped);

    /// <summary>Counts a message that was published, and how many clients here get it.</summary>
    public void Publish(bool isOwn, int receivers)
    {
        _published += isOwn ? 1 : 0;
        _delivered += receivers;
    }

    /// <summary>Counts a message that another node or proxy did not get.</summary>
    public void Drop() => _dropped++;
}
