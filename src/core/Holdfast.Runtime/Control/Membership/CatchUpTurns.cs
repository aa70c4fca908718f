using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>
/// Lets an engine's partitions serve their outrun voters one partition at a time (docs/adr/0031). A node that returns is behind in all of
/// them, and the log for all copies together would exceed the budget.
/// </summary>
internal sealed class CatchUpTurns(GroupSet groups, RaftClock clock)
{
    private const long MinTimeoutMicros = 5_000_000;
    private const long MaxTimeoutMicros = 640_000_000;

    private PartitionReplica? _current;
    private GroupId _last;
    private long _advancedMicros;
    private long _timeoutMicros = MinTimeoutMicros;

    /// <summary>Passes the turn on when the voter has caught up, or its copy has stalled.</summary>
    public void Update()
    {
        if (_current is null)
        {
            _current = FindNext();
            _advancedMicros = clock.Micros;
        }
        else if (_current is not { IsGone: false, Raft.HasOutrunVoter: true })
        {
            EndTurn(MinTimeoutMicros);
        }
        else if (_current.Pace.HasAdvancingVoter)
        {
            _advancedMicros = clock.Micros;
        }
        else if (clock.Micros - _advancedMicros >= _timeoutMicros)
        {
            // The copy may only be waiting behind other snapshots, so some turn must be long enough for that.
            EndTurn(Math.Min(2 * _timeoutMicros, MaxTimeoutMicros));
        }

        foreach (PartitionReplica replica in groups.Partitions)
        {
            replica.Raft.ServesOutrunVoters = replica == _current;
        }
    }

    /// <summary>No partition has the turn until the next update, so the failures of this copy are forgotten.</summary>
    private void EndTurn(long nextTimeoutMicros)
    {
        _last = _current!.Group;
        _current = null;
        _timeoutMicros = nextTimeoutMicros;
    }

    private PartitionReplica? FindNext() =>
        groups.Partitions.Where(static replica => replica.Raft.HasOutrunVoter).MinBy(replica => (replica.Group <= _last, replica.Group));
}
