namespace Holdfast.Net.Loop;

/// <summary>
/// Limits the share of a loop's time that goes to sending pub/sub messages. Each subscriber costs a system call, so after many were
/// served, the next messages wait briefly and share one. The wait for a few subscribers is negligible.
/// </summary>
internal sealed class MessagePace
{
    // About ten times as long as a send and its receiver's wake-up take.
    private const long MicrosPerSend = 100;
    private const long MaxMicros = 1_000;

    private int _sends;

    /// <summary>When messages may be sent again.</summary>
    public long NextMicros { get; private set; }

    public void CountSend() => _sends++;

    /// <summary>Called after an iteration's output was sent.</summary>
    public void EndIteration(long nowMicros)
    {
        if (_sends > 0)
        {
            NextMicros = nowMicros + Math.Min(_sends * MicrosPerSend, MaxMicros);
            _sends = 0;
        }
    }
}
