namespace Holdfast.Net.Listening;

/// <summary>
/// How many clients may be connected at once, to all ports that share it. Other nodes don't count: a cluster must not fall apart because it has
/// many clients. Thread-safe.
/// </summary>
public sealed class ClientLimit(int most)
{
    private int _count;
    private long _refused;

    /// <summary>The most clients.</summary>
    public int Most => most;

    /// <summary>How many there are.</summary>
    public int Count => Math.Min(Volatile.Read(ref _count), most);

    /// <summary>How many were one too many so far.</summary>
    public long Refused => Interlocked.Read(ref _refused);

    /// <summary>Whether there are more, some of which are about to be refused.</summary>
    internal bool IsExceeded => Volatile.Read(ref _count) > most;

    /// <summary>Counts one in; false when it is one too many.</summary>
    internal bool TryAdd()
    {
        bool fits = Interlocked.Increment(ref _count) <= most;
        if (!fits)
        {
            Interlocked.Increment(ref _refused);
        }

        return fits;
    }

    /// <summary>Counts one out, also one that was too many.</summary>
    internal void Remove() => Interlocked.Decrement(ref _count);
}
