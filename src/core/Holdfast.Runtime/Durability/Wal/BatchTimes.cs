namespace Holdfast.Runtime.Durability.Wal;

/// <summary>When the last batches of the log went to the disk, and came back. What was proposed is in the first batch that left afterwards.</summary>
internal sealed class BatchTimes
{
    private const int Kept = 64;

    private readonly (long Left, long Back)[] _ring = new (long, long)[Kept];
    private long _count;

    /// <summary>A batch goes to the disk.</summary>
    public void Left(long nowMicros) => _ring[_count++ % Kept] = (nowMicros, 0);

    /// <summary>The last batch that left is durable.</summary>
    public void Back(long nowMicros)
    {
        if (_count > 0)
        {
            _ring[(_count - 1) % Kept].Back = nowMicros;
        }
    }

    /// <summary>The batch with what was proposed at a time. Zero is not yet; false when that is too long ago.</summary>
    public bool TryFind(long proposedMicros, out long leftMicros, out long backMicros)
    {
        (leftMicros, backMicros) = (0, 0);
        long oldest = Math.Max(0, _count - Kept);
        for (long i = _count - 1; i >= oldest && _ring[i % Kept].Left >= proposedMicros; i--)
        {
            (leftMicros, backMicros) = _ring[i % Kept];
        }

        return oldest == 0 || _ring[oldest % Kept].Left < proposedMicros;
    }
}
