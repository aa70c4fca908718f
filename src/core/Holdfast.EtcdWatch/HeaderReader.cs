using Holdfast.Api;

namespace Holdfast.EtcdWatch;

/// <summary>Knows the newest header of the space, and confirms it with linearizable reads. All waiting requests share one read.</summary>
internal sealed class HeaderReader(SpaceName space)
{
    private long _startedRound;
    private long _revisionAtStart;
    private bool _isWanted;

    /// <summary>The highest revisions that any reply has shown since the space was last replaced.</summary>
    public SpaceHeader Known { get; private set; }

    public long FinishedRound { get; private set; }

    public WatchCall? Call { get; private set; }

    public Backoff Backoff { get; } = new();

    public long NextDeadlineMs => _isWanted && Call is null ? Backoff.RetryAtMs : long.MaxValue;

    /// <summary>Requests a read, and returns its round. A read that is already in flight may be too old.</summary>
    public long Request()
    {
        _isWanted = true;
        return _startedRound + 1;
    }

    public void Advance(long nowMs, Queue<WatchCall> calls)
    {
        if (nowMs >= NextDeadlineMs)
        {
            (_isWanted, _revisionAtStart, Call) = (false, Known.Revision, new WatchCall(space, nowMs));
            _startedRound++;
            calls.Enqueue(Call);
        }
    }

    /// <summary>Takes the reply. Returns false if the space was restored or removed, so that its history does not continue.</summary>
    public bool Complete(SpaceHeader header)
    {
        (Call, FinishedRound) = (null, _startedRound);
        Backoff.Reset();
        if (header.Restores != Known.Restores || header.Revision < _revisionAtStart)
        {
            Known = header;
            return false;
        }

        Observe(header);
        return true;
    }

    /// <summary>Takes a fault, and returns for how long reads have failed.</summary>
    public long Fail(long nowMs, uint pauseMs, bool isStillNeeded)
    {
        long failingMs = Backoff.Fail(Call!, nowMs, pauseMs);
        (Call, _isWanted) = (null, isStillNeeded);
        if (!isStillNeeded)
        {
            Backoff.Reset();
        }

        return failingMs;
    }

    /// <summary>
    /// Checks the header of a page from any replica. A replica that lags looks like a space that was replaced, so a linearizable read
    /// decides. Returns false if the page must be ignored.
    /// </summary>
    public bool Accept(SpaceHeader header, SpacePosition from)
    {
        if (header.Restores != Known.Restores || header.Revision < from.Revision - (from.Index == 0 ? 1 : 0))
        {
            Request();
            return false;
        }

        Observe(header);
        return true;
    }

    private void Observe(SpaceHeader header) =>
        Known = new SpaceHeader(Math.Max(Known.Revision, header.Revision), Math.Max(Known.Compacted, header.Compacted), header.Restores);
}
