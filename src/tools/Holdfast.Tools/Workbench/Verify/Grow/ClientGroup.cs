namespace Holdfast.Workbench.Verify.Grow;

/// <summary>Clients that reach the cluster in the same way, and what they have seen. Thread-safe.</summary>
internal sealed class ClientGroup(string name)
{
    private readonly Lock _lock = new();
    private TimeSpan _recentStall;

    /// <summary>How its clients reach the cluster.</summary>
    public string Name => name;

    /// <summary>Acknowledged writes.</summary>
    public long Writes { get; private set; }

    /// <summary>Answered reads.</summary>
    public long Reads { get; private set; }

    /// <summary>The longest time that a request took, retries included.</summary>
    public TimeSpan LongestStall { get; private set; }

    /// <summary>A request was answered.</summary>
    public void Note(bool isWrite, TimeSpan took)
    {
        lock (_lock)
        {
            (Writes, Reads) = isWrite ? (Writes + 1, Reads) : (Writes, Reads + 1);
            _recentStall = took > _recentStall ? took : _recentStall;
            LongestStall = took > LongestStall ? took : LongestStall;
        }
    }

    /// <summary>The longest time that a request took since the last call.</summary>
    public TimeSpan TakeRecentStall()
    {
        lock (_lock)
        {
            TimeSpan recent = _recentStall;
            _recentStall = TimeSpan.Zero;
            return recent;
        }
    }
}
