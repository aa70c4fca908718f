using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// Watches one partition from its first change on, as a client does: asks a node, which lets it wait while there is nothing, goes on
/// from where it stands, and asks another when it gets no answer. Every so often it forgets what it was told last and goes on from before,
/// at another node.
/// </summary>
internal sealed class PartitionWatch(World world, PartitionId partition, SeededRandom random)
{
    private const uint TimeoutMs = 1000;
    private const long PatienceMicros = 1500 * VirtualTime.Millisecond;
    private const double CutOff = 0.02;

    private readonly List<WatchedChange> _changes = [];
    private readonly HashSet<ulong> _eventRevisions = [];
    private readonly HashSet<ulong> _markerRevisions = [];
    private SimHost? _host;
    private ulong _asked;
    private bool _isOver;

    /// <summary>All that it was told. Changes of an etcd keyspace use up revisions, but are hidden from ordinary watches.</summary>
    public WatchedPartition Told => new(partition, _changes, Gaps)
    {
        EventRevisions = _eventRevisions,
        MarkerRevisions = world.Options.HasResizes ? _markerRevisions : null,
        HasAllKeys = !HasSpace,
    };

    /// <summary>The partition.</summary>
    public PartitionId Partition => partition;

    private bool HasSpace => world.Options.HasEtcd
        && (world.Options.HasResizes
            || Array.Exists([SpaceName.Default, SpaceLocks.Space], space => world.PartitionOf(SpaceHistory.Text(space.Key)) == partition));

    private uint? SlotVersion => world.Options.HasResizes ? world.Layout.VersionOf(partition) : null;

    /// <summary>Up to where everything was told.</summary>
    public ulong Position { get; private set; }

    /// <summary>Where the last answer to <see cref="AskForEnd"/> says that the partition ends; null while there is none.</summary>
    public ulong? End { get; private set; }

    /// <summary>How often it went on from an earlier place, on purpose.</summary>
    public int CutOffs { get; private set; }

    /// <summary>How many gaps it was told of.</summary>
    public int Gaps { get; private set; }

    /// <summary>Asks for what comes next, for as long as the world runs.</summary>
    public void Start() => world.After(random.Next(20_000), Ask);

    /// <summary>Asks no more: what it was told is all.</summary>
    public void Stop() => _isOver = true;

    /// <summary>Asks the leader where the partition ends now, until there is an answer.</summary>
    public void AskForEnd()
    {
        End = null;
        AskEnd();
    }

    private void Ask()
    {
        if (_isOver)
        {
            return;
        }

        ulong number = ++_asked;
        var request = new Request
        {
            Operation = Operation.Changes,
            Flags = RequestFlags.Stale,
            Id = number,
            TimeoutMs = TimeoutMs,
            Partition = partition,
            SlotVersion = SlotVersion,
            Revision = new Revision(Position),
            Argument = random.Next(3) * 200,
            Value = ChangeItem.AndCauses(world.Options.Bug == PlantedBug.TellsEvictionsAsDeletes
                ? ChangeItem.AskForEdits
                : ChangeItem.AndEvictions(ChangeItem.AskForEdits)),
        };
        Send(request, (in Reply reply) =>
        {
            if (number == _asked && !_isOver)
            {
                Take(reply);
            }
        });
        world.After(PatienceMicros, () =>
        {
            if (number == _asked)
            {
                _host = null;
                Ask();
            }
        });
    }

    private void AskEnd()
    {
        var request = new Request
        {
            Operation = Operation.Changes,
            Flags = RequestFlags.FromNow,
            Id = 1,
            TimeoutMs = TimeoutMs,
            Partition = partition,
            SlotVersion = SlotVersion,
        };
        Send(request, (in Reply reply) => End = reply.Fault == FaultCode.None ? (ulong)reply.Number : End);
        world.After(PatienceMicros, () =>
        {
            if (End is null)
            {
                AskEnd();
            }
        });
    }

    private void Take(in Reply reply)
    {
        if (reply.Fault == FaultCode.None)
        {
            if ((reply.Flags & ReplyFlags.Gap) != ReplyFlags.None)
            {
                Gaps++;
            }

            Add(reply.Payload);
            Position = (ulong)reply.Number;
            CutOffPerhaps();
        }

        // At once while there is more, and after a while when a node could not tell.
        _asked++;
        world.After(reply.Fault == FaultCode.None ? random.Next(2_000) : 50_000, Ask);
    }

    private void Add(ReadOnlySpan<byte> page)
    {
        while (ChangeItem.TryRead(ref page, out ChangeItem item))
        {
            if (item.Kind is ChangeKind.Events or ChangeKind.Slots)
            {
                (item.Kind == ChangeKind.Events ? _eventRevisions : _markerRevisions).Add(item.Revision.Value);
                continue;
            }

            _changes.Add(new WatchedChange(
                item.Revision.Value, item.Kind, Encoding.Latin1.GetString(item.Key), Encoding.Latin1.GetString(item.Value), item.DeadlineMs != 0,
                item.Transaction, item.IsEvicted));
        }

        if (!page.IsEmpty)
        {
            world.Fail("a page of changes can be read", $"partition {partition}");
        }
    }

    private void CutOffPerhaps()
    {
        if (_changes.Count > 1 && random.Chance(CutOff))
        {
            CutOffs++;
            _host = null;
            int keep = 1 + random.Next(_changes.Count - 1);
            _changes.RemoveRange(keep, _changes.Count - keep);
            Position = _changes[^1].Revision;
        }
    }

    private void Send(in Request request, ReplyAction then)
    {
        SimHost[] up = world.Hosts.Where(h => h is { Node: not null, IsKnown: true, HasLeft: false }).ToArray();
        if (up.Length > 0)
        {
            // A node that is behind is not left for that: it goes on where the watch stands once it has caught up.
            _host = _host is not null && up.Contains(_host) ? _host : random.Pick(up);
            SingleRequest.Send(world, _host, 20 + random.LongTailed(100), request, then);
        }
    }
}
