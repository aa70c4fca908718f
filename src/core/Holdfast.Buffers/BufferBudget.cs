using System.Globalization;

namespace Holdfast.Buffers;

/// <summary>
/// The memory that a node may use for data in flight (docs/adr/0072). Requests, replies, replication and scripts have fixed shares, so
/// that none of them can starve another: slow readers don't stop writers, and no client stops replication. Thread-safe.
/// </summary>
/// <param name="bytes">The whole budget.</param>
public sealed class BufferBudget(long bytes)
{
    /// <summary>The budget of a machine with plenty of memory. The fixed limits are reached before it.</summary>
    public const long AmpleBytes = 4L << 30;

    /// <summary>The most requests that may wait for their replies in one engine, however large the budget is.</summary>
    public const int AmplePendingRequests = 200_000;

    /// <summary>Room for a key and headers, so that a value with a round size fits.</summary>
    private const int RequestSlackBytes = 64 << 10;

    /// <summary>About what an engine keeps for a small request until its reply.</summary>
    private const int PendingRequestBytes = 512;

    /// <summary>The whole budget.</summary>
    public long Bytes => bytes;

    /// <summary>Requests, from their first byte until their reply.</summary>
    public BudgetShare Requests { get; } = new("requests", bytes / 8) { UncountedBytes = (int)Math.Min(4 << 10, bytes >> 13) };

    /// <summary>Replies and messages, until the client has read them.</summary>
    public BudgetShare Replies { get; } = new("replies", bytes / 4) { UncountedBytes = (int)Math.Min(16 << 10, bytes >> 11) };

    /// <summary>Log entries in memory. The queues to other nodes and the snapshots being received are sized by it too.</summary>
    public BudgetShare Replication { get; } = new("replication", bytes / 8 * 3);

    /// <summary>The memory of running scripts.</summary>
    public BudgetShare Scripts { get; init; } = new("scripts", bytes / 4);

    /// <summary>
    /// The copies of search commands that go to each partition. It is sized like <see cref="Requests"/>, in which a command can't wait:
    /// its own connection may hold the overdraft.
    /// </summary>
    public BudgetShare QueryCopies { get; } = new("query copies", bytes / 8) { UncountedBytes = (int)Math.Min(256 << 10, bytes >> 9) };

    /// <summary>The four shares of the budget.</summary>
    public IEnumerable<BudgetShare> Shares => [Requests, Replies, Replication, Scripts];

    /// <summary>The largest request. It is copied several times on its way to the log and to the other nodes.</summary>
    public long MaxRequestBytes => (bytes / 8) + RequestSlackBytes;

    /// <summary>The most requests that may wait for their replies in one engine.</summary>
    public int MaxPendingRequests => (int)Math.Min(AmplePendingRequests, bytes / PendingRequestBytes);

    /// <summary>The largest reply that is put together from several values.</summary>
    public long MaxReplyBytes => Math.Max(bytes / 4, RequestSlackBytes);

    /// <summary>
    /// What long calls, or requests across partitions, may hold of replies that are not complete. Beyond it, they finish one at a time.
    /// It is small, because <see cref="Replies"/> doesn't count this memory.
    /// </summary>
    public long UnfinishedReplyBytes => bytes / 16;

    /// <summary>The largest frame that is put together from pieces. It holds the longest string that a reply may have.</summary>
    public long MaxAssembledBytes => Replies.MaxClientBytes + RequestSlackBytes;

    /// <summary>The most bytes of slots in one hand-over. Only one runs at a time, and the heap has room for its few copies.</summary>
    public long MaxParcelBytes => bytes / 8 * 3;

    /// <summary>The largest body of an HTTP request. In text, values are a third larger.</summary>
    public long MaxBodyBytes(bool isText) => isText ? MaxRequestBytes / 2 * 3 : MaxRequestBytes;

    /// <summary>The error text for something that can never fit.</summary>
    /// <param name="subject">What is too large, such as "the request".</param>
    /// <param name="maxBytes">Its limit.</param>
    public static string DescribeTooLarge(string subject, long maxBytes) => string.Create(
        CultureInfo.InvariantCulture,
        $"{subject} exceeds the {maxBytes} bytes that this node can buffer; give the node more memory, or raise --max-buffer-memory");

    /// <summary>
    /// While the heap is nearly full, the shares grant only a quarter of their size, so large requests, replies and scripts go one at a
    /// time. Their copies are not counted, and only a measurement of the heap shows when there are too many.
    /// </summary>
    public void SetTight(bool isTight)
    {
        Requests.SetTight(isTight);
        Replies.SetTight(isTight);
        Scripts.SetTight(isTight);
        QueryCopies.SetTight(isTight);
    }

    /// <summary>Disconnects the clients that have stalled while others wait. Call it every <see cref="BudgetShare.SweepMicros"/>.</summary>
    public void Sweep()
    {
        Requests.Sweep();
        Replies.Sweep();
    }
}
