namespace Holdfast.Runtime.Data.Transactions;

/// <summary>
/// Starts the snapshots of KEYS and DBSIZE in groups, with pauses between them. Taking a snapshot blocks all writers, and clients may
/// send these commands in a loop (docs/adr/0057).
/// </summary>
internal sealed class SnapshotPacer
{
    /// <summary>A snapshot that takes longer fails, so that a stuck partition doesn't block the writers of the others.</summary>
    private const long MaxSnapshotMicros = 1_000_000;

    private const int PauseFactor = 10;

    /// <summary>Half of a request's default timeout.</summary>
    private const long MaxPauseMicros = 2_500_000;

    private readonly List<Transaction> _waiting = [];
    private readonly List<Transaction> _running = [];
    private long _startedMicros;
    private long _notBeforeMicros;

    /// <summary>Adds a snapshot that has not started.</summary>
    public void Add(Transaction snapshot) => _waiting.Add(snapshot);

    /// <summary>Queues the waiting snapshots if their pause is over. Must be called soon after a snapshot has ended.</summary>
    public void Advance(TransactionQueue queue, long nowMicros)
    {
        if (_running.RemoveAll(IsOver) > 0 && _running.Count == 0)
        {
            _notBeforeMicros = nowMicros + Math.Min(PauseFactor * (nowMicros - _startedMicros), MaxPauseMicros);
        }

        _waiting.RemoveAll(IsOver);
        if (_waiting.Count == 0 || _running.Count > 0 || nowMicros < _notBeforeMicros)
        {
            return;
        }

        foreach (Transaction snapshot in _waiting)
        {
            snapshot.LatestMicros = nowMicros + MaxSnapshotMicros;
            queue.Add(snapshot);
        }

        _running.AddRange(_waiting);
        _waiting.Clear();
        _startedMicros = nowMicros;
    }

    private static bool IsOver(Transaction snapshot) => snapshot.Phase == TransactionPhase.Ended;
}
