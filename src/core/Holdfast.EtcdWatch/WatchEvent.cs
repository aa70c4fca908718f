using Holdfast.Api;

namespace Holdfast.EtcdWatch;

/// <summary>An event that the responses of many watchers share. It owns its bytes, so it does not keep a whole page alive.</summary>
public sealed class WatchEvent
{
    private const int EventOverhead = 48;
    private const int VersionOverhead = 112;

    internal WatchEvent(SpaceEvent source, bool withPrevious)
    {
        Item = Copy(source.Item);
        Previous = withPrevious && source.Previous is { } previous ? Copy(previous) : null;
        Bytes = EventOverhead + SizeOf(Item) + (Previous is null ? 0 : SizeOf(Previous));
    }

    /// <summary>The new version. For a deletion it has only the key and the revision.</summary>
    public SpaceKeyValue Item { get; }

    /// <summary>The replaced version, if there was one and the watcher requested it.</summary>
    public SpaceKeyValue? Previous { get; }

    /// <summary>Whether the key was deleted.</summary>
    public bool IsDeletion => Item.Version == 0;

    internal int Bytes { get; }

    /// <summary>The number of watchers and responses that refer to it.</summary>
    internal int References { get; set; }

    private static int SizeOf(SpaceKeyValue version) => VersionOverhead + version.Key.Length + version.Value.Length;

    private static SpaceKeyValue Copy(SpaceKeyValue version)
    {
        byte[] bytes = [.. version.Key.Span, .. version.Value.Span];
        return version with { Key = bytes.AsMemory(0, version.Key.Length), Value = bytes.AsMemory(version.Key.Length) };
    }
}
