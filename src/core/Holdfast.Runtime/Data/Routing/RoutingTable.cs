using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Bootstrap;
using Holdfast.Runtime.Control.Views;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>Which partition a key is in, which replicas are here, and who leads the others, as far as is known.</summary>
internal sealed class RoutingTable(GroupSet groups)
{
    /// <summary>While leadership changes hands, two nodes may name each other: then requests wait for a moment.</summary>
    private const int MaxRedirects = 2;

    private readonly HashSet<PartitionId> _redirected = [];
    private readonly Dictionary<PartitionId, byte[]> _someKeys = [];
    private Direction[] _directions = [];
    private Func<int> _maxValueBytes = static () => 0;
    private int _knownMaxValueBytes;

    /// <summary>This node; null on a proxy.</summary>
    public LocalNode? Node { get; init; }

    /// <summary>The slots of each partition; null until the map is known. It is a new object only if it has changed. Thread-safe.</summary>
    public SlotLayout? Layout { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Called with the next layout, while <see cref="Layout"/> is still the old one.</summary>
    public Action<SlotLayout>? BeforeLayoutChange { get; set; }

    /// <summary>The slots that each partition had when the cluster was formed.</summary>
    public SlotLayout? FirstLayout { get; private set; }

    /// <summary>The newest move for which this engine's clients have finished the requests that they sent before it was announced.</summary>
    public uint DrainedMove { get; set; }

    /// <summary>What decides a key's slot.</summary>
    public PartitionBy PartitionBy { get; private set; }

    /// <summary>The longest value of the cluster, in bytes.</summary>
    public int MaxValueBytes => _maxValueBytes();

    /// <summary>The replicas of partitions on this node.</summary>
    public IReadOnlyList<PartitionReplica> LocalReplicas => groups.Partitions;

    /// <summary>Decides when requests time out.</summary>
    public Deadlines Deadlines => field ??= new Deadlines(this, Scheduler.Progress);

    public LongWorkScheduler Scheduler => groups.LongWork;

    /// <summary>How many requests wait in the replicas here.</summary>
    public int PendingCount { get; private set; }

    /// <summary>The limit to check a request with. It only rises, so it is looked up only if the request may exceed the last one.</summary>
    public int MaxValueBytesFor(in Request request) =>
        request.Value.Length <= _knownMaxValueBytes ? _knownMaxValueBytes : _knownMaxValueBytes = MaxValueBytes;

    /// <summary>Takes over the settings of the cluster. Only its limit for values can change later.</summary>
    public void Begin(int partitions, PartitionBy partitionBy, Func<int> maxValueBytes)
    {
        (_maxValueBytes, _knownMaxValueBytes) = (maxValueBytes, 0);
        PartitionBy = partitionBy;
        _someKeys.Clear();
        _directions = [.. Enumerable.Range(0, partitions).Select(_ => new Direction())];
        Layout = FirstLayout = new SlotLayout(partitions);
    }

    /// <summary>The partition that a request names or is bound to, or else that of its key. It may not exist.</summary>
    public PartitionId PartitionOf(in Request request) => request.Operation.HasKey() && request.Binding == Binding.None
        ? Layout!.PartitionOf(SlotHash.Of(request.Key, PartitionBy))
        : request.Partition;

    /// <summary>Some key of a partition, for a batch that has none of its own there. For an idle partition, it is any key.</summary>
    public byte[] KeyIn(PartitionId partition)
    {
        if (Layout!.SlotsOf(partition).Count == 0)
        {
            return "0"u8.ToArray();
        }

        for (int i = 0; !_someKeys.ContainsKey(partition); i++)
        {
            byte[] key = Encoding.ASCII.GetBytes(i.ToString(CultureInfo.InvariantCulture));
            _someKeys.TryAdd(Layout!.PartitionOf(SlotHash.Of(key, PartitionBy)), key);
        }

        return _someKeys[partition];
    }

    /// <summary>A map says which nodes hold a partition. Who is said to lead it is remembered while that node does.</summary>
    public void Place(PartitionId partition, NodeId[] replicas) => _directions[partition.Value].Place(replicas);

    /// <summary>Takes a map over.</summary>
    public void Place(ClusterMap map)
    {
        Grow(map.Partitions.Count);
        if (!map.Layout.IsEmpty && !map.Layout.Span.SequenceEqual(Layout!.ToBytes()))
        {
            _someKeys.Clear();
            SlotLayout next = ClusterMaps.LayoutOf(map);
            BeforeLayoutChange?.Invoke(next);
            Layout = next;
            groups.HasLayoutChanged = Layout.HasChanged;
        }

        for (int i = 0; i < map.Partitions.Count; i++)
        {
            Place(new PartitionId((uint)i), [.. map.Partitions[i].Replicas.Select(replica => new ReplicaId(replica).Node)]);
        }
    }

    /// <summary>This node gave its replica of a partition up: clients that scan one node after the other may still look for its keys here.</summary>
    public void Left(PartitionId partition, long nowMicros) => _directions[partition.Value].HeldUntilMicros = nowMicros;

    /// <summary>Until when this node had a replica of a partition; null when it never had one.</summary>
    public long? HeldUntil(PartitionId partition) => _directions[partition.Value].HeldUntilMicros;

    /// <summary>This engine's replica of a partition, or null.</summary>
    public PartitionReplica? LocalReplica(PartitionId partition) => groups.Find(partition);

    /// <summary>Whether any engine of this node has a replica of a partition.</summary>
    public bool HasReplica(PartitionId partition) => LocalReplica(partition) is not null || _directions[partition.Value].AtSibling is not null;

    /// <summary>How that replica is, or was a moment ago; null when there is none.</summary>
    public ReplicaFacts? FactsOf(PartitionId partition) => LocalReplica(partition) is { } own ? new ReplicaFacts(own) : _directions[partition.Value].AtSibling;

    /// <summary>What that replica says of its group; null unless it leads.</summary>
    public GroupReport? ReportOfLed(PartitionId partition) =>
        LocalReplica(partition) is { IsLeader: true } own ? GroupReports.Of(own) : _directions[partition.Value].LedBySibling;

    /// <summary>Another engine of this node tells of its replicas, in the place of what it told before.</summary>
    public void HearSibling(ReplicaFacts[] before, ReplicaFacts[] replicas, GroupReport[] led, long nowMicros)
    {
        foreach (ReplicaFacts replica in before)
        {
            Direction direction = _directions[replica.Partition.Value];
            (direction.AtSibling, direction.LedBySibling, direction.HeldUntilMicros) = (null, null, nowMicros);
        }

        foreach (ReplicaFacts replica in replicas)
        {
            // The other engine may have a newer map.
            Grow((int)replica.Partition.Value + 1);
            _directions[replica.Partition.Value].AtSibling = replica;
        }

        foreach (GroupReport report in led)
        {
            _directions[new GroupId(report.Group).Partition.Value].LedBySibling = report;
        }
    }

    /// <summary>The node that leads a partition, by its replica here, else as last heard.</summary>
    public NodeId? LeaderOf(PartitionId partition) => LocalReplica(partition) switch
    {
        { Raft.Leader: { } leader } => leader.Node,
        null => _directions[partition.Value].LeaderOfOthers,
        { IsLeftOut: true } => _directions[partition.Value].Leader,
        _ => null,
    };

    /// <summary>Whether the node that was last heard to lead a partition without a replica here has since reported otherwise.</summary>
    public bool HasLeaderResigned(PartitionId partition) => _directions[partition.Value].HasResigned && !HasReplica(partition);

    /// <summary>The node to ask for a partition: its leader, else, where only others have replicas, each of them in turn.</summary>
    public NodeId? NodeToAsk(PartitionId partition) =>
        LocalReplica(partition) is null ? _directions[partition.Value].NodeToAsk : LeaderOf(partition);

    /// <summary>The witness for a read sent to a node; null unless the local replica would reply to its heartbeats.</summary>
    public ReadWitness? WitnessFor(PartitionId partition, NodeId leader) =>
        Node is { Participates: true } && LocalReplica(partition)?.Raft is { Role: RoleKind.Follower } raft && raft.Leader?.Node == leader
            ? new ReadWitness(raft.Id, raft.Term)
            : null;

    /// <summary>The nodes that hold a partition, in the order of the map.</summary>
    public IReadOnlyList<NodeId> ReplicasOf(PartitionId partition) => _directions[partition.Value].Replicas;

    /// <summary>Whether two partitions have the same nodes, so that each has a quorum whenever the other has one.</summary>
    public bool AreOnSameNodes(PartitionId one, PartitionId other)
    {
        (NodeId[] ones, NodeId[] others) = (_directions[one.Value].Replicas, _directions[other.Value].Replicas);
        return ones.Length == others.Length && !ones.AsSpan().ContainsAnyExcept(others);
    }

    /// <summary>Remembers who is said to lead a partition.</summary>
    public void Hint(PartitionId partition, NodeId leader)
    {
        if (partition.Value < (uint)_directions.Length)
        {
            _directions[partition.Value].Leader = leader;
        }
    }

    /// <summary>A node says what it leads.</summary>
    public void Hint(IEnumerable<GroupReport> led, NodeId leader)
    {
        // The hint itself stays, because the report may be older than the redirect that gave it.
        foreach (Direction direction in _directions)
        {
            direction.HasResigned |= direction.Leader == leader;
        }

        foreach (GroupReport report in led)
        {
            if (report.Group > 0)
            {
                Hint(new GroupId(report.Group).Partition, leader);
            }
        }
    }

    /// <summary>A node refused a request since it does not lead the partition, or could not be reached. True when another one is to be asked at once.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="from">Who refused.</param>
    /// <param name="named">Whom it takes for the leader, or expects to be.</param>
    public bool Refused(PartitionId partition, NodeId from, NodeId? named)
    {
        Direction direction = _directions[partition.Value];
        if (named is { } leader && leader != from)
        {
            direction.Redirects += direction.Leader == leader ? 0 : 1;
            direction.Leader = leader;
            _redirected.Add(partition);
            return direction.Redirects <= MaxRedirects && NodeToAsk(partition) is { } next && next != from;
        }

        direction.PassOver(from);
        return false;
    }

    /// <summary>A while has passed: what kept sending requests to and fro may have settled.</summary>
    public void AllowRedirects()
    {
        foreach (PartitionId partition in _redirected)
        {
            _directions[partition.Value].Redirects = 0;
        }

        _redirected.Clear();
    }

    /// <summary>A replica has something to do.</summary>
    public void MarkDirty(Replica replica) => groups.MarkDirty(replica);

    /// <summary>Counts what waits, once a tick: the bound on it need not be exact.</summary>
    public void CountPending() => PendingCount = groups.Partitions.Sum(replica =>
        replica.Writes.Count + replica.Reads.Count + replica.ReplicaReads.Count + replica.Locks.Waiting + replica.LongWork.ReadCount
        + replica.SpaceReads.Count + replica.Retries.Count);

    private void Grow(int partitions)
    {
        if (partitions > _directions.Length)
        {
            _directions = [.. _directions, .. Enumerable.Range(0, partitions - _directions.Length).Select(_ => new Direction())];
        }
    }

    /// <summary>Where requests for a partition go.</summary>
    private sealed class Direction
    {
        private int _turn;

        /// <summary>The nodes that hold the partition.</summary>
        public NodeId[] Replicas { get; private set; } = [];

        /// <summary>Who is said to lead.</summary>
        public NodeId? Leader { get; set => (field, HasResigned) = (value, false); }

        /// <summary>Whether that node's last report did not list the partition.</summary>
        public bool HasResigned { get; set; }

        /// <summary>The replica that another engine of this node has.</summary>
        public ReplicaFacts? AtSibling { get; set; }

        /// <summary>What that says of its group while it leads.</summary>
        public GroupReport? LedBySibling { get; set; }

        /// <summary>Who leads by that replica, else as last heard.</summary>
        public NodeId? LeaderOfOthers => AtSibling is { } replica && (replica.Leader is not null || !replica.IsLeftOut) ? replica.Leader : Leader;

        /// <summary>Until when there was a replica here.</summary>
        public long? HeldUntilMicros { get; set; }

        /// <summary>How often others have named a leader lately.</summary>
        public int Redirects { get; set; }

        /// <summary>Who is said to lead, else a replica.</summary>
        public NodeId? NodeToAsk => Leader ?? Replicas[_turn];

        /// <summary>A map names the nodes that hold the partition.</summary>
        public void Place(NodeId[] replicas)
        {
            Replicas = replicas;
            _turn = 0;
            if (Leader is { } leader && !replicas.Contains(leader))
            {
                Leader = null;
            }
        }

        /// <summary>That node does not lead, and does not know who does.</summary>
        public void PassOver(NodeId node)
        {
            if (NodeToAsk == node)
            {
                Leader = null;
                _turn = (Array.IndexOf(Replicas, node) + 1) % Replicas.Length;
            }
        }
    }
}
