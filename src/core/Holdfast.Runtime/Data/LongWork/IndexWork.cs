using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Reads;
using Holdfast.Runtime.Peers;

namespace Holdfast.Runtime.Data.LongWork;

/// <summary>
/// A replica's searches that need further slices, and the builds and updates of its indexes. A search can wait long for a build, so it
/// takes no place among the other long reads.
/// </summary>
internal sealed class IndexWork(PartitionReplica replica)
{
    private const int MaxRunningSearches = 4;

    // A build keeps one of so many turns, so that a small index doesn't wait for a large one in other partitions.
    private const int TurnsPerOwnSlice = 16;

    // The node that forwarded a search may fail before it can stop that search.
    private const long MaxSearchMicros = 60_000_000;

    // Nodes report their builds once a second.
    private const long ReportDelayMicros = 1_500_000;

    private readonly List<(LongRead Read, SearchRead Search, long DeadlineMicros)> _searches = [];
    private (LogIndex Members, long SinceMicros)? _readyToSwap;
    private bool _isUpdating;
    private int _turn;
    private int _buildTurn;

    public int SearchCount => _searches.Count;

    public bool NeedsSlices => _searches.Count > 0 || (_isUpdating && replica.IsSound);

    /// <summary>Whether an index or a graph is being built, and no search can run meanwhile.</summary>
    public bool OnlyBuilds => _isUpdating && replica.IsSound
        && replica.Machine.State.Indexes is { IsBuilding: true } or { HasGraphWork: true }
        && _searches.TrueForAll(static waiting => waiting.Search.WaitsForBuild);

    /// <summary>The order of builds. Queries wait only for leaders, and never for graphs.</summary>
    public (bool IsGraph, bool IsFollower, uint Partition) BuildOrder =>
        (!replica.Machine.State.Indexes.IsBuilding, !replica.IsLeader, replica.Group.Partition.Value);

    /// <summary>Counts a turn of the build; true if the first build in <see cref="BuildOrder"/> gets it.</summary>
    public bool YieldsTurn() => _buildTurn++ % TurnsPerOwnSlice != 0;

    /// <summary>Schedules the builds and updates, if there are any.</summary>
    public void ScheduleUpdates()
    {
        _isUpdating = replica.IsSound && replica.Machine.State.Indexes.HasWork;
        if (_isUpdating)
        {
            replica.LongWork.Scheduler.Add(replica.LongWork);
        }
    }

    /// <summary>
    /// Whether a move must wait until the other replicas have built their indexes, because any of them may lead afterwards. The
    /// replacement of a failed replica doesn't wait.
    /// </summary>
    public bool Delays(ConfigurationChange change, PeerTable peers, long nowMicros)
    {
        RaftNode raft = replica.Raft;
        if (replica.Machine.State.Indexes.Catalog.Entries.Count == 0
            || !change.Remove.Intersect(raft.Configuration.Voters).Any(old => old == raft.Id || peers.CanServe(replica.Group, old)))
        {
            return false;
        }

        _readyToSwap = _readyToSwap?.Members == raft.ConfigurationIndex ? _readyToSwap : (raft.ConfigurationIndex, nowMicros);
        return nowMicros - _readyToSwap!.Value.SinceMicros < ReportDelayMicros
            || raft.Configuration.Members.Except(change.Remove).Any(staying => peers.IsIndexing(replica.Group, staying));
    }

    public void Add(LongRead read, SearchRead search) =>
        _searches.Add((read, search, replica.LongWork.Scheduler.NowMicros + MaxSearchMicros));

    public void RunSlice(long nowMicros)
    {
        int[] running = [.. Enumerable.Range(0, _searches.Count).Where(at => _searches[at].Search.CanRun).Take(MaxRunningSearches)];
        _turn = (_turn + 1) % (running.Length + (_isUpdating || running is [] ? 1 : 0));
        if (_searches.Count > 0 && _searches[0].DeadlineMicros <= nowMicros)
        {
            _searches[0].Read.Refuse(FaultCode.Timeout, "the query, or the build of its index, took more than 60 seconds");
            _searches.RemoveAt(0);
        }
        else if (_turn == running.Length)
        {
            replica.Machine.State.Indexes.RunSlice();
            _isUpdating = replica.Machine.State.Indexes.HasWork;
        }
        else if (_searches[running[_turn]].Read.Step(replica.Messages))
        {
            _searches.RemoveAt(running[_turn]);
        }
    }

    /// <summary>Fails the searches with a <see cref="SearchRead.Tag"/>.</summary>
    public void Stop(long tag)
    {
        for (int at = _searches.Count - 1; at >= 0 && tag != 0; at--)
        {
            if (_searches[at].Search.Tag == tag)
            {
                _searches[at].Read.Refuse(FaultCode.InvalidArgument, "the query was stopped, because its client has left");
                _searches.RemoveAt(at);
            }
        }
    }

    /// <summary>Fails the searches, and drops the indexes of a state that is replaced or can't be trusted.</summary>
    public void Abort()
    {
        _searches.ForEach(static waiting => waiting.Read.Refuse());
        _searches.Clear();
        _isUpdating = false;
        replica.Machine.State.Indexes.Discard();
    }
}
