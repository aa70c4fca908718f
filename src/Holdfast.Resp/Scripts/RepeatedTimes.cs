namespace Holdfast.Resp.Scripts;

/// <summary>
/// Gives a script that runs again the same replies to TIME, so that it names the same keys. That holds only while it sees the same data:
/// newer data may hold timestamps, which must not lie in its future.
/// </summary>
internal sealed class RepeatedTimes
{
    private const int MaxReplies = 10_000;

    private readonly List<byte[]> _replies = [];
    private ulong _version;
    private int _next;

    /// <summary>A run begins on data of a version.</summary>
    public void Begin(ulong version)
    {
        if (version != _version)
        {
            _replies.Clear();
        }

        (_version, _next) = (version, 0);
    }

    /// <summary>The reply that the next TIME got in the run before, or else the current one.</summary>
    public ReadOnlySpan<byte> Next(ReadOnlySpan<byte> current)
    {
        if (_next == _replies.Count && _next < MaxReplies)
        {
            _replies.Add(current.ToArray());
        }

        return _next < _replies.Count ? _replies[_next++] : current;
    }
}
