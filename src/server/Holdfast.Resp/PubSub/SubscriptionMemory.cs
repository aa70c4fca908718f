namespace Holdfast.Resp.PubSub;

/// <summary>
/// The memory that the subscriptions of a node's clients use. It is counted apart from the keys, so that a node that is full of keys still
/// accepts subscribers. Thread-safe.
/// </summary>
internal sealed class SubscriptionMemory
{
    private const int OverheadBytes = 256;

    private long _bytes;

    /// <summary>The memory for one subscription. Both the client's session and the engine store its name.</summary>
    public static long BytesOf(ReadOnlySpan<byte> name) => (2L * name.Length) + OverheadBytes;

    /// <summary>Whether so many more bytes fit within a limit, where zero means no limit.</summary>
    public bool HasRoom(long bytes, long maxBytes) => maxBytes == 0 || bytes == 0 || Volatile.Read(ref _bytes) + bytes <= maxBytes;

    /// <summary>Counts added subscriptions, or removed ones if <paramref name="bytes"/> is negative.</summary>
    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}
