using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Membership;

/// <summary>A replica moves while clients of all nodes and of a proxy write far more than the log in memory holds.</summary>
public sealed class MovingUnderWritesTests : IDisposable
{
    private const int Nodes = 4;
    private const int Writers = 16;
    private const int KeysOfOne = 40;
    private const int LogBytes = 512 * 1024;
    private const int ValueBytes = 400;
    private const int StepsASecond = 1000;

    // The first of the two partitions has the lower half of the slots.
    private static readonly string Tag = SpreadScene.KeyIn(0);

    private readonly TestCluster _cluster = TestCluster.Formed(Nodes, partitions: 2, options => options with
    {
        MaxLogBytes = LogBytes,
        SnapshotLogBytes = LogBytes,
        MaxHistoryBytes = LogBytes / 8,
        Raft = options.Raft with { MaxLogBytes = LogBytes / 8, SnapshotChunkBytes = 512 },
    });

    private readonly RecordingSink _sink = new();
    private readonly List<IRequestSession> _sessions = [];
    private readonly Queue<ulong> _idle = new();
    private readonly Dictionary<ulong, (ulong Number, int Since)> _open = [];
    private readonly Dictionary<string, string> _acknowledged = [];
    private readonly uint _outside;
    private int _now;
    private int _longestWrite;
    private int _longestRead;

    public MovingUnderWritesTests()
    {
        TestProxy proxy = _cluster.StartProxy("proxy:1", join: 0);
        _cluster.Until(() => proxy.WaitingFor is null);
        for (uint i = 0; i <= Writers; i++)
        {
            uint node = i % (Nodes + 1);
            _sessions.Add(node == Nodes ? proxy.Engine.Open(_sink) : _cluster[node].Engine.Open(_sink));
            _idle.Enqueue(i);
            _open.Add(i, default);
        }

        _outside = Enumerable.Range(0, Nodes).Select(id => (uint)id).First(id => ReplicaOn(id) is null);
        _sink.Then = Answered;
        Until(() => _acknowledged.Count == Writers * KeysOfOne);
    }

    [Fact]
    public void The_move_finishes_and_no_client_waits_for_it()
    {
        (_longestWrite, _longestRead) = (0, 0);
        Move();
        Until(HasMoved);
        Assert.InRange(_longestWrite, 1, 200);
        Assert.InRange(_longestRead, 1, 200);
        Assert.True(_cluster.Nodes.Sum(static node => node.Engine.EntriesReadFromDisk) > 0);
        CheckAll();
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Writers_do_not_wait_for_a_copy_that_stalls_and_it_finishes_later()
    {
        int before = CountWrites(seconds: 1);
        Move();
        Until(() => Leader().Raft.Progress.Any(static follower => follower.SnapshotOffset > 0));
        _cluster[_outside].DiskHangs = true;
        Assert.InRange(CountWrites(seconds: 1), before * 9 / 10, before * 2);
        _cluster[_outside].DiskHangs = false;
        Until(HasMoved);
        CheckAll();
    }

    public void Dispose() => _cluster.Dispose();

    private static string KeyOf(ulong writer, ulong number) => $"{{{Tag}}}{writer}/{number % KeysOfOne}";

    private static string ValueOf(ulong number) => $"{number} {new string('v', ValueBytes)}";

    /// <summary>Partition 0 goes from one of its followers to the node outside.</summary>
    private void Move()
    {
        ReplicaId from = Leader().Raft.Configuration.Voters.First(voter => voter != Leader().Raft.Id);
        using IRequestSession session = _cluster[0].Engine.Open(new RecordingSink());
        session.Submit(Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.Move, Revision = new Revision(from.Node.Value), Argument = _outside }));
        Until(() => ReplicaOn(_outside) is not null);
    }

    private bool HasMoved() => ReplicaOn(_outside) is { } replica && replica.Raft.Configuration is { IsJoint: false } members && members.IsVoter(replica.Raft.Id);

    private int CountWrites(int seconds)
    {
        int before = _sink.Replies.Count;
        int end = _now + (seconds * StepsASecond);
        Until(() => _now == end);
        return _sink.Replies.Count - before;
    }

    private void CheckAll()
    {
        _sink.Then = null;
        _cluster.Steps(5 * StepsASecond);
        var sink = new RecordingSink();
        string[] keys = [.. _acknowledged.Keys];
        using IRequestSession session = _cluster[_outside].Engine.Open(sink);
        for (int i = 0; i < keys.Length; i++)
        {
            session.Submit(Fakes.Requests.Get((ulong)i, keys[i]));
        }

        _cluster.Until(() => sink.Replies.Count == keys.Length);
        foreach (KeptReply reply in sink.Replies)
        {
            // The last write of each key may have been done after its writer was last heard.
            ulong acknowledged = NumberIn(_acknowledged[keys[reply.Id]]);
            Assert.Contains(NumberIn(reply.Payload), new[] { acknowledged, acknowledged + KeysOfOne });
        }
    }

    private static ulong NumberIn(string value) => ulong.Parse(value.Split(' ')[0], System.Globalization.CultureInfo.InvariantCulture);

    private void Until(Func<bool> condition) => _cluster.Until(() =>
    {
        _now++;
        for (int remaining = _idle.Count; remaining > 0; remaining--)
        {
            Ask(_idle.Dequeue());
        }

        return condition();
    });

    /// <summary>Each client writes its keys in turn, one at a time; the last one reads them.</summary>
    private void Ask(ulong client)
    {
        ulong number = _open[client].Number + 1;
        _open[client] = (number, _now);
        _sessions[(int)client].Submit(client == Writers
            ? Fakes.Requests.Get(client, KeyOf(number % Writers, number))
            : Fakes.Requests.Put(client, KeyOf(client, number), ValueOf(number)));
    }

    private void Answered(KeptReply reply)
    {
        (ulong number, int since) = _open[reply.Id];
        Assert.True(reply.IsDone || reply.Id == Writers, $"{reply}");
        if (reply.Id == Writers)
        {
            _longestRead = Math.Max(_longestRead, _now - since);
        }
        else
        {
            _longestWrite = Math.Max(_longestWrite, _now - since);
            _acknowledged[KeyOf(reply.Id, number)] = ValueOf(number);
        }

        _idle.Enqueue(reply.Id);
    }

    private PartitionReplica Leader() => _cluster.Nodes.Select(node => (PartitionReplica?)node.Engine.FindReplica(new PartitionId(0).Group)).First(replica => replica is { IsLeader: true })!;

    private PartitionReplica? ReplicaOn(uint node) => (PartitionReplica?)_cluster[node].Engine.FindReplica(new PartitionId(0).Group);
}
