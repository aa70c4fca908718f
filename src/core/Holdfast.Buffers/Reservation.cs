namespace Holdfast.Buffers;

/// <summary>The memory that one client holds in a <see cref="BudgetShare"/>. Thread-safe.</summary>
/// <param name="share">The share.</param>
/// <param name="client">Is disconnected if it stalls; null if the memory is always freed without the client's help.</param>
public sealed class Reservation(BudgetShare share, IBudgetClient? client = null) : IDisposable
{
    private long _bytes;

    /// <summary>The share.</summary>
    public BudgetShare Share => share;

    /// <summary>The reserved bytes.</summary>
    public long Bytes
    {
        get => Volatile.Read(ref _bytes);
        internal set => Volatile.Write(ref _bytes, value);
    }

    /// <summary>How many times its size a reply takes until it is sent, because the client's front end converts it.</summary>
    public int ReplyCopies { get; init; } = 1;

    /// <summary>The bytes that were reserved for the replies that the client is being given right now. It counts them once more.</summary>
    public long PrepaidBytes { get; set; }

    /// <summary>
    /// Whether the client must be disconnected immediately: replies that could not wait have filled the share to its hard limit, and
    /// this client holds more than the average. Replies that waited for their memory are never the cause.
    /// </summary>
    public bool IsExcessive => PrepaidBytes == 0 && share.UsedBytes > share.HardLimitBytes && Bytes * share.Holders >= share.UsedBytes;

    internal IBudgetClient? Client => client;

    internal LinkedListNode<Reservation>? Node { get; set; }

    internal bool IsDisposed { get; set; }

    /// <summary>The bytes that the client had transferred when it last made progress, and the sweeps since then.</summary>
    internal (long TransferredBytes, int Sweeps) Stall { get; set; }

    /// <summary>The memory for a reply and its copies. If those can never fit, the front end returns an error instead.</summary>
    public long CostOf(int replyBytes) =>
        Math.Max(replyBytes, Math.Min((long)replyBytes * ReplyCopies, (2 * share.LimitBytes) - (Bytes - PrepaidBytes)));

    /// <summary>Counts memory that is in use already, whether or not it fits. A negative number frees memory.</summary>
    public void Add(long bytes)
    {
        if (bytes != 0)
        {
            share.Add(this, bytes);
        }
    }

    /// <summary>Reserves memory if it fits now.</summary>
    public bool TryAdd(long bytes) => share.TryAdd(this, bytes);

    /// <summary>Reserves memory now, or as soon as possible.</summary>
    /// <param name="bytes">How much.</param>
    /// <param name="onGranted">Called on any thread when a claim that had to wait is granted.</param>
    public Claim Claim(long bytes, Action? onGranted)
    {
        var claim = new Claim(this, bytes, onGranted);
        share.Submit(claim);
        return claim;
    }

    /// <summary>Frees all its memory and drops its claims. Later calls reserve nothing.</summary>
    public void Dispose() => share.Close(this);
}
