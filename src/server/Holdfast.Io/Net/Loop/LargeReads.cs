namespace Holdfast.Net.Loop;

/// <summary>
/// Limits how much of its clients' large requests a loop reads in one iteration, and lets those connections take turns. Otherwise hundreds
/// of them would make one iteration last long enough to stall every other client.
/// </summary>
internal sealed class LargeReads(int maxBytes)
{
    /// <summary>Any read may start a large request, so those of other clients are this short while there is no room.</summary>
    public const int ShortReadBytes = 8 << 10;

    private readonly List<LoopConnection> _waiting = [];
    private long _bytes;

    public bool HasWaiting => _waiting.Count > 0;

    /// <summary>Whether a connection may read now, without waiting for its turn.</summary>
    public bool HasRoom => _bytes < maxBytes && !HasWaiting;

    public void Add(LoopConnection connection) => _waiting.Add(connection);

    public void Remove(LoopConnection connection) => _waiting.Remove(connection);

    public void Count(int bytes) => _bytes += bytes;

    /// <summary>Starts an iteration, and gives its room to the connections that have waited longest.</summary>
    public void Run()
    {
        _bytes = 0;
        int served = 0;
        for (int waiting = _waiting.Count; served < waiting && _bytes < maxBytes; served++)
        {
            _waiting[served].ReceiveInTurn();
        }

        _waiting.RemoveRange(0, served);
    }
}
