using Holdfast.Primitives;

namespace Holdfast.Runtime.Control.Time;

/// <summary>What a clock says, as another one of the same process can take it over.</summary>
/// <param name="OffsetMs">Added to the monotonic time in ms, this gives the time of the cluster.</param>
/// <param name="IsSettled">Whether that is known.</param>
internal readonly record struct ClockReading(long OffsetMs, bool IsSettled);

/// <summary>
/// What time it is, as most nodes see it: the median of the nodes' wall clocks, carried forward by this node's monotonic clock. A single
/// clock that is wrong, or jumps, moves nothing. When the median itself moves away from the monotonic time, this clock goes a tenth faster or
/// slower until they meet, so that no deadline passes in a moment because somebody set the clocks.
/// </summary>
internal sealed class ClusterClock
{
    /// <summary>What the clocks of healthy nodes and the delay of a report may make up.</summary>
    public const long ToleranceMs = 1_000;

    private const long MinStepMs = 100;
    private const long SlewDivisor = 10;

    /// <summary>How long a node that starts waits for the last clocks once it has heard most, in case one of those is wrong.</summary>
    private const long GraceMicros = 2_000_000;

    // Read in any order: only their median counts.
    private readonly Dictionary<NodeId, PeerClock> _peers = [];
    private readonly Queue<(NodeId Node, long UnixMs, long ClusterMs)> _reports = new();
    private readonly List<long> _offsets = [];
    private long? _ownOffsetMs;
    private long _offsetMs;
    private long _nowMicros;
    private long _slewRest;
    private long _stampedMs;
    private long? _heardMostMicros;
    private bool _hasNews;
    private ClockReading _lastTaken;

    /// <summary>How many other nodes there are, to a proxy all; null until the cluster is known.</summary>
    public int? Others { get; set; }

    /// <summary>Mistakes for the simulator to find.</summary>
    public PlantedBugs Bugs { get; init; } = PlantedBugs.None;

    /// <summary>
    /// Whether this node knows the time of the cluster. Until then it is anything that this node's own clock says, and nothing is
    /// stamped with it.
    /// </summary>
    public bool IsSettled { get; private set; }

    /// <summary>The time in ms since the Unix epoch; zero until a clock was told.</summary>
    public ulong UnixMs => _ownOffsetMs is null && !IsSettled ? 0 : (ulong)Math.Max(0, At(_offsetMs));

    /// <summary>The cluster's time in ms since the Unix epoch; zero until it is known.</summary>
    public long SettledMs => IsSettled ? (long)UnixMs : 0;

    /// <summary>A node has one time: its first engine finds it, and the others take it over.</summary>
    public ClockReading Reading
    {
        get => new(_offsetMs, IsSettled);
        set => (_offsetMs, IsSettled) = value;
    }

    /// <summary>The latest time that a group was stamped with, in ms since the Unix epoch.</summary>
    public ulong StampedMs => (ulong)_stampedMs;

    /// <summary>What this node's own clock says, in ms since the Unix epoch; zero until it was told.</summary>
    public long OwnMs => _ownOffsetMs is { } offset ? At(offset) : 0;

    /// <summary>By how much this node's own clock differs from the median, in ms: positive when it is ahead.</summary>
    public long SkewMs { get; private set; }

    /// <summary>Whether the time is far from the median, which somebody must have moved.</summary>
    public bool IsSlewing { get; private set; }

    /// <summary>
    /// Whether a group's next write needs a stamp, given its last one. A change has its group's time, by which the history drops it and
    /// backups find their points in time.
    /// </summary>
    public bool IsStampDue(ulong lastStampMs) => IsSettled && UnixMs != lastStampMs;

    /// <summary>Takes a report. It is dated by the next reading of the clock, because the process may have paused since the last.</summary>
    /// <param name="node">The node.</param>
    /// <param name="unixMs">What its wall clock says.</param>
    /// <param name="clusterMs">Its time of the cluster; zero while it does not know.</param>
    public void Heard(NodeId node, long unixMs, long clusterMs) => _reports.Enqueue((node, unixMs, clusterMs));

    /// <summary>A group has been stamped with a time, in ms since the Unix epoch: it was that late already for some leader.</summary>
    public void Stamped(ulong unixMs) => _stampedMs = Math.Max(_stampedMs, (long)Math.Min(unixMs, long.MaxValue));

    /// <summary>Whether the reading has changed by more than a tick since this last said so.</summary>
    public bool TakeHasMoved()
    {
        bool hasMoved = IsSettled != _lastTaken.IsSettled || Math.Abs(_offsetMs - _lastTaken.OffsetMs) > EngineOptions.TickMicros / 1_000;
        _lastTaken = hasMoved ? Reading : _lastTaken;
        return hasMoved;
    }

    /// <summary>Time has passed for a clock that takes its <see cref="Reading"/> from another.</summary>
    public void Advance(long nowMicros) => _nowMicros = nowMicros;

    /// <summary>Time has passed.</summary>
    /// <param name="nowMicros">The monotonic time.</param>
    /// <param name="unixMs">What this node's own wall clock says.</param>
    public void Advance(long nowMicros, long unixMs)
    {
        long elapsedMicros = Math.Max(0, nowMicros - _nowMicros);
        bool isSameMs = nowMicros / 1_000 == _nowMicros / 1_000 && unixMs == OwnMs;
        DateReports(nowMicros);
        _nowMicros = nowMicros;
        if (isSameMs && IsSettled && !IsSlewing && !_hasNews)
        {
            // A busy node gets here many times per ms.
            return;
        }

        if (unixMs <= OwnMs - MinStepMs)
        {
            foreach (PeerClock peer in _peers.Values)
            {
                peer.ExpectStepBack(nowMicros / 1_000);
            }
        }

        _ownOffsetMs = unixMs - (nowMicros / 1_000);
        Gather(static peer => peer.WallOffsetMs, _ownOffsetMs.Value);
        int heard = _offsets.Count;
        long median = Median();
        SkewMs = _ownOffsetMs.Value - median;
        if (Bugs.StampsByOwnClock)
        {
            _offsetMs = _ownOffsetMs.Value;
            IsSettled = true;
            return;
        }

        bool isOfMost = heard * 2 > Others + 1;
        if (!IsSettled)
        {
            _offsetMs = median;
            Settle(isOfMost, isOfAll: heard == Others + 1);
        }
        else if (isOfMost)
        {
            if (_hasNews)
            {
                Agree();
            }

            Follow(median, elapsedMicros);
        }
        else
        {
            // The few that are heard know no better than this node did when it heard the others, too.
            IsSlewing = false;
        }
    }

    /// <summary>
    /// Time has passed at a proxy. Its own clock has no say: it takes the time that most nodes have. What they tell may be late, never early. So the time goes forward at once, and back
    /// no faster than theirs does.
    /// </summary>
    public void FollowNodes(long nowMicros)
    {
        long elapsedMicros = Math.Max(0, nowMicros - _nowMicros);
        DateReports(nowMicros);
        _nowMicros = nowMicros;
        Gather(static peer => peer.ClusterOffsetMs, own: null);
        if (_offsets.Count * 2 > Others)
        {
            long median = Median();
            _offsetMs = IsSettled ? Math.Max(median, _offsetMs - NextStep(elapsedMicros)) : median;
            IsSettled = true;
        }
    }

    private void DateReports(long nowMicros)
    {
        // They arrived between the last two readings, and may seem early by no more than their own resolution.
        long arrivedMs = Math.Max(_nowMicros, nowMicros - 1_000) / 1_000;
        while (_reports.TryDequeue(out (NodeId Node, long UnixMs, long ClusterMs) report))
        {
            PeerClock peer = _peers.GetValueOrDefault(report.Node) ?? (_peers[report.Node] = new PeerClock());
            peer.Add(report.UnixMs, report.ClusterMs, arrivedMs);
            _hasNews = true;
        }
    }

    /// <summary>A node that starts takes over the time of those that run, so that the time of the cluster goes on.</summary>
    private void Settle(bool isOfMost, bool isOfAll)
    {
        if (!isOfMost)
        {
            _heardMostMicros = null;
            return;
        }

        _heardMostMicros ??= _nowMicros;
        Gather(static peer => peer.ClusterOffsetMs, own: null);
        if (_offsets.Count > 0)
        {
            _offsetMs = Median();
            IsSettled = true;
        }

        IsSettled |= isOfAll || _nowMicros - _heardMostMicros >= GraceMicros;
    }

    /// <summary>
    /// Nodes that started while clocks were wrong may have another time of the cluster than the others, far from both of which the clocks are now. Until all had come to
    /// the median, which takes ten times as long as they are apart, they would refuse each other's transactions. So each takes the time that most have.
    /// </summary>
    private void Agree()
    {
        _hasNews = false;
        Gather(static peer => peer.ClusterOffsetMs, _offsetMs);
        long common = Median();
        if (Math.Abs(common - _offsetMs) > ToleranceMs && Prevails(common))
        {
            _offsetMs = common;
        }
    }

    /// <summary>
    /// Whether most of the known times are this one, or it is the earlier half of an even split. A majority of the nodes must be known, but
    /// not all: the split would last as long as one is down. A single node never prevails, because its report may be delayed.
    /// </summary>
    private bool Prevails(long offsetMs)
    {
        int near = CountNear(offsetMs);
        int known = _offsets.Count;
        return near > 1 && known * 2 > Others + 1 && (near * 2 > known || (near * 2 == known && offsetMs < _offsetMs));
    }

    private int CountNear(long offsetMs)
    {
        int near = 0;
        foreach (long other in _offsets)
        {
            near += Math.Abs(other - offsetMs) <= ToleranceMs ? 1 : 0;
        }

        return near;
    }

    private void Follow(long median, long elapsedMicros)
    {
        if (median > _offsetMs && _stampedMs > At(_offsetMs))
        {
            // Most clocks and a leader's stamp agree that it is later: until then no deadline passes, however slowly the time gets there.
            _offsetMs += Math.Min(median - _offsetMs, _stampedMs - At(_offsetMs));
        }

        long apart = median - _offsetMs;
        IsSlewing = Math.Abs(apart) > ToleranceMs;
        if (!IsSlewing)
        {
            _offsetMs = median;
            _slewRest = 0;
            return;
        }

        _offsetMs += Math.Sign(apart) * Math.Min(NextStep(elapsedMicros), Math.Abs(apart));
    }

    /// <summary>By how many ms the time may have been moved while so much passed.</summary>
    private long NextStep(long elapsedMicros)
    {
        _slewRest += elapsedMicros;
        long step = _slewRest / (SlewDivisor * 1_000);
        _slewRest -= step * SlewDivisor * 1_000;
        return step;
    }

    private void Gather(Func<PeerClock, long?> offsetOf, long? own)
    {
        _offsets.Clear();
        if (own is { } offset)
        {
            _offsets.Add(offset);
        }

        foreach (PeerClock peer in _peers.Values)
        {
            if (peer.IsFresh(_nowMicros / 1_000) && offsetOf(peer) is { } other)
            {
                _offsets.Add(other);
            }
        }
    }

    /// <summary>Of an even number the earlier one: a key may live longer than promised, never shorter.</summary>
    private long Median()
    {
        _offsets.Sort();
        return _offsets[(_offsets.Count - 1) / 2];
    }

    private long At(long offsetMs) => (_nowMicros / 1_000) + offsetMs;
}
