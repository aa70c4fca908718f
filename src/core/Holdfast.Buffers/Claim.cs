namespace Holdfast.Buffers;

/// <summary>A request for memory that may have to wait for its turn. Once it is granted, its bytes are part of the reservation.</summary>
public sealed class Claim
{
    private readonly Action? _onGranted;
    private volatile bool _isGranted;

    internal Claim(Reservation reservation, long bytes, Action? onGranted)
    {
        (Reservation, Bytes, _onGranted) = (reservation, bytes, onGranted);
        Node = new LinkedListNode<Claim>(this);
    }

    /// <summary>How much it is for.</summary>
    public long Bytes { get; }

    /// <summary>Whether the memory is reserved.</summary>
    public bool IsGranted
    {
        get => _isGranted;
        internal set => _isGranted = value;
    }

    internal Reservation Reservation { get; }

    internal LinkedListNode<Claim> Node { get; }

    /// <summary>Stops waiting, or returns the memory if it was granted meanwhile. Call it at most once.</summary>
    public void Cancel() => Reservation.Share.Cancel(this);

    internal void Notify() => _onGranted?.Invoke();
}
