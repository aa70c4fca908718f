namespace Holdfast.Buffers;

/// <summary>
/// One part of a <see cref="BufferBudget"/>. Claims are granted in order, when they fit. Clients can hold memory while they wait for more,
/// so one of them at a time may overdraw the share. That client can always finish and free its memory, which rules out a deadlock.
/// Thread-safe.
/// </summary>
/// <param name="name">Its label in the metrics.</param>
/// <param name="limitBytes">Its size.</param>
public sealed class BudgetShare(string name, long limitBytes)
{
    /// <summary>How often the host calls <see cref="BufferBudget.Sweep"/>.</summary>
    public const long SweepMicros = 500_000;

    /// <summary>A client has stalled if it transfers less than <see cref="MinProgressBytes"/> during this many sweeps.</summary>
    internal const int StallSweeps = 4;

    private const long MinProgressBytes = 64 << 10;

    /// <summary>An overdraft is repaid once its client holds no more than the first read of its next request.</summary>
    private const long RepaidBytes = 96 << 10;

    private readonly Lock _lock = new();
    private readonly LinkedList<Claim> _waiting = [];
    private readonly LinkedList<Reservation> _holders = [];
    private Reservation? _overdrawn;
    private long _used;
    private long _waits;
    private volatile bool _isTight;

    /// <summary>Its label in the metrics.</summary>
    public string Name => name;

    /// <summary>Its size.</summary>
    public long LimitBytes => limitBytes;

    /// <summary>The bytes that a client may use without a reservation. Small requests therefore never wait.</summary>
    public int UncountedBytes { get; init; }

    /// <summary>The most that one client can hold, with an overdraft.</summary>
    public long MaxClientBytes => (2 * limitBytes) + (1 << 20);

    /// <summary>The most that all clients can hold, including memory that could not wait.</summary>
    public long HardLimitBytes => limitBytes + MaxClientBytes;

    /// <summary>The reserved bytes.</summary>
    public long UsedBytes => Volatile.Read(ref _used);

    /// <summary>How many claims have had to wait.</summary>
    public long Waits => Volatile.Read(ref _waits);

    /// <summary>Whether it is full, or claims wait.</summary>
    public bool IsContended => UsedBytes >= GrantedBytes || _waiting.Count > 0;

    /// <summary>Called on any thread after claims were granted, for those who poll their claims.</summary>
    public Action? OnGranted { get; set; }

    internal int Holders => _holders.Count;

    /// <summary>How much is granted without the overdraft.</summary>
    private long GrantedBytes => _isTight ? limitBytes / 4 : limitBytes;

    /// <summary>Whether this much more would fit now. Anything up to <see cref="MaxClientBytes"/> fits into an empty share.</summary>
    public bool HasRoom(long bytes) => UsedBytes is var used && (used + bytes <= GrantedBytes || (used == 0 && bytes <= MaxClientBytes));

    /// <summary>Counts a wait that needed no claim.</summary>
    public void CountWait() => Interlocked.Increment(ref _waits);

    /// <inheritdoc cref="BufferBudget.SetTight"/>
    internal void SetTight(bool isTight)
    {
        if (isTight == _isTight)
        {
            return;
        }

        List<Claim>? granted;
        lock (_lock)
        {
            _isTight = isTight;
            _overdrawn = _used <= GrantedBytes ? null : _overdrawn;
            granted = GrantWaiting();
        }

        Notify(granted);
    }

    internal void Add(Reservation reservation, long bytes)
    {
        List<Claim>? granted;
        lock (_lock)
        {
            Resize(reservation, bytes);
            granted = bytes < 0 ? GrantWaiting() : null;
        }

        Notify(granted);
    }

    internal bool TryAdd(Reservation reservation, long bytes)
    {
        lock (_lock)
        {
            bool fits = _used + bytes <= GrantedBytes;
            if (fits)
            {
                Resize(reservation, bytes);
            }

            return fits;
        }
    }

    internal void Submit(Claim claim)
    {
        lock (_lock)
        {
            if (claim.Reservation.IsDisposed)
            {
                return;
            }

            if ((_waiting.Count > 0 && claim.Reservation != _overdrawn) || !TryGrant(claim))
            {
                _waiting.AddLast(claim.Node);
                CountWait();
            }
        }
    }

    internal void Cancel(Claim claim)
    {
        List<Claim>? granted;
        lock (_lock)
        {
            if (claim.IsGranted)
            {
                Resize(claim.Reservation, -claim.Bytes);
            }
            else if (claim.Node.List is not null)
            {
                _waiting.Remove(claim.Node);
            }

            granted = GrantWaiting();
        }

        Notify(granted);
    }

    internal void Close(Reservation reservation)
    {
        List<Claim>? granted;
        lock (_lock)
        {
            Resize(reservation, -reservation.Bytes);
            reservation.IsDisposed = true;
            ClaimsOf(reservation)?.ForEach(claim => _waiting.Remove(claim.Node));
            granted = GrantWaiting();
        }

        Notify(granted);
    }

    /// <summary>A stall is measured at all times, but is punished only while other clients need the memory.</summary>
    internal void Sweep()
    {
        Reservation[] holders;
        lock (_lock)
        {
            holders = [.. _holders];
        }

        foreach (Reservation holder in holders)
        {
            if (holder.Client is { } client && HasStalled(holder, client) && IsNeededByOthers(holder))
            {
                client.Evict(this);
            }
        }
    }

    private static bool HasStalled(Reservation holder, IBudgetClient client)
    {
        long transferred = client.TransferredBytes;
        bool hasMoved = !client.HoldsUpMemory || transferred - holder.Stall.TransferredBytes >= MinProgressBytes;
        holder.Stall = hasMoved ? (transferred, 0) : holder.Stall with { Sweeps = holder.Stall.Sweeps + 1 };
        return holder.Stall.Sweeps >= StallSweeps;
    }

    private bool IsNeededByOthers(Reservation holder)
    {
        lock (_lock)
        {
            return _waiting.Any(claim => claim.Reservation != holder);
        }
    }

    private void Resize(Reservation reservation, long bytes)
    {
        if (reservation.IsDisposed)
        {
            return;
        }

        reservation.Bytes += bytes;
        Volatile.Write(ref _used, _used + bytes);
        LinkedListNode<Reservation> node = reservation.Node ??= new LinkedListNode<Reservation>(reservation);
        if (reservation.Bytes > 0 && node.List is null)
        {
            _holders.AddLast(node);
            reservation.Stall = reservation.Stall with { Sweeps = 0 };
        }
        else if (reservation.Bytes == 0 && node.List is not null)
        {
            _holders.Remove(node);
        }

        if (bytes < 0 && (_used <= GrantedBytes || (reservation == _overdrawn && reservation.Bytes <= Math.Min(RepaidBytes, limitBytes))))
        {
            _overdrawn = null;
        }
    }

    private bool TryGrant(Claim claim)
    {
        if (_used + claim.Bytes > GrantedBytes && (_overdrawn ??= claim.Reservation) != claim.Reservation)
        {
            return false;
        }

        Resize(claim.Reservation, claim.Bytes);
        claim.IsGranted = true;
        return true;
    }

    private List<Claim>? GrantWaiting()
    {
        List<Claim>? granted = null;
        Reservation? overdrawn = _overdrawn;
        while (_waiting.First?.Value is { } first && TryGrant(first))
        {
            _waiting.RemoveFirst();
            (granted ??= []).Add(first);
        }

        // The client that may overdraw now may be unable to finish without its other claims.
        if (_overdrawn != overdrawn && ClaimsOf(_overdrawn!) is { } others)
        {
            foreach (Claim claim in others.Where(TryGrant))
            {
                _waiting.Remove(claim.Node);
                granted!.Add(claim);
            }
        }

        return granted;
    }

    private List<Claim>? ClaimsOf(Reservation reservation) =>
        _waiting.Count == 0 ? null : [.. _waiting.Where(claim => claim.Reservation == reservation)];

    private void Notify(List<Claim>? granted)
    {
        if (granted is not null)
        {
            granted.ForEach(static claim => claim.Notify());
            OnGranted?.Invoke();
        }
    }
}
