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

    /// <summary>
    /// Whether the client must be disconnected immediately: replies that could not wait have filled the share to its hard limit, and
    /// this client holds more than the average.
    /// </summary>
    public bool IsExcessive => share.UsedBytes > share.HardLimitBytes && Bytes * share.Holders >= share.UsedBytes;

    internal IBudgetClient? Client => client;

    internal LinkedListNode<Reservation>? Node { get; set; }

    internal bool IsDisposed { get; set; }

    /// <summary>The bytes that the client had transferred when it last made progress, and the sweeps since then.</summary>
    internal (long TransferredBytes, int Sweeps) Stall { get; set; }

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
