namespace Holdfast.EtcdWatch;

/// <summary>Counts the memory of all streams' backlogs.</summary>
internal sealed class WatchMemory(long limit)
{
    /// <summary>What each further reference to an event costs.</summary>
    public const int ReferenceBytes = 16;

    public long Bytes { get; private set; }

    /// <summary>The one stream that may exceed the limits to finish a large revision.</summary>
    public WatchStream? Exempt { get; set; }

    public bool IsFull => LimitedBytes >= limit;

    /// <summary>Whether stalled streams should end, so that the memory does not become full.</summary>
    public bool IsShort => LimitedBytes >= limit / 4 * 3;

    private long LimitedBytes => Bytes - (Exempt?.Outbox.Bytes ?? 0);

    public void Add(long bytes) => Bytes += bytes;

    public void Hold(WatchEvent item) => Bytes += ReferenceBytes + (item.References++ == 0 ? item.Bytes : 0);

    public void Release(WatchEvent item) => Bytes -= ReferenceBytes + (--item.References == 0 ? item.Bytes : 0);
}
