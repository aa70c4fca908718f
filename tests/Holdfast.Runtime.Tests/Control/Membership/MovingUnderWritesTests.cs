using System.Text;
using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Data.Scripting;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Membership;

/// <summary>A replica moves while clients of all nodes and of a proxy write much faster than it is copied, and the log that is kept for it holds a fraction of that.</summary>
public sealed class MovingUnderWritesTests : IDisposable
{
    private const int Nodes = 4;
    private const int Writers = 16;
    private const int KeysOfOne = 40;
    private const int LogBytes = 512 * 1024;
    private const int LargeBytes = 4096;
    private const int StepsASecond = 1000;

    // The first of the two partitions has the lower half of the slots.
    private static readonly string Tag = SpreadScene.KeyIn(0);
    private static readonly string OtherKey = SpreadScene.KeyIn(SpreadScene.Partitions - 1);

    private readonly TestCluster _cluster = TestCluster.Formed(Nodes, partitions: 2, options => options with
    {
        MaxLogBytes = LogBytes,
        MaxEntryBytes = 4 * LargeBytes,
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
    private int _valueBytes = 400;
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
    public void A_move_ends_though_clients_write_faster_than_it_copies()
    {
        (_longestWrite, _longestRead) = (0, 0);
        bool isTold = false;
        Move();
        Until(() =>
        {
            isTold |= _now % 100 == 0 && IsTold();
            return HasMoved();
        });
        Assert.True(isTold, "people are told why writes are slow");
        Assert.InRange(_longestWrite, 20, 3 * StepsASecond);
        Assert.InRange(_longestRead, 1, 200);
        CheckAll();
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Writers_do_not_wait_for_a_copy_that_stands_still_which_begins_again_later()
    {
        int before = CountWrites(seconds: 1);
        Move();
        Until(() => Leader().Pace.SlowsWriters);
        _cluster[_outside].DiskHangs = true;
        Until(() => !Leader().Pace.SlowsWriters);
        Assert.InRange(CountWrites(seconds: 1), before / 2, before * 2);
        Assert.InRange(_longestWrite, 1, 4 * StepsASecond);
        _cluster[_outside].DiskHangs = false;
        Until(HasMoved);
        CheckAll();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_throttled_transaction_or_script_delays_only_its_own_reply(bool isScript)
    {
        var loader = new CountingLoader();
        foreach (TestNode node in _cluster.Nodes)
        {
            node.Engine.ScriptLoader = loader;
        }

        Move();
        Until(() => Leader().Pace.SlowsWriters);
        _valueBytes *= 5;
        Until(() => _longestWrite > 100);

        for (uint node = 0; node < Nodes; node++)
        {
            RecordingSink throttled = Begin(node, Tag, OtherKey);
            int start = _now;
            Until(() => _now == start + 20);
            RecordingSink other = Begin(node, OtherKey, SpreadScene.KeyIn(SpreadScene.Partitions - 2));
            Until(() => other.Replies.Count > 0);

            Assert.Empty(throttled.Replies);
            Until(() => throttled.Replies.Count > 0);
            Assert.True(other.Replies[0].IsDone && throttled.Replies[0].IsDone);
        }

        RecordingSink Begin(uint node, params string[] keys)
        {
            var sink = new RecordingSink();
            IRequestSession session = _cluster[node].Engine.Open(sink);
            if (isScript)
            {
                var script = CountingScript.Parse(loader, [string.Join(' ', keys.Select(key => $"+{key}"))]);
                Assert.True(session.TryRun(1, script, [.. script.Keys], timeoutMs: 0));
                return sink;
            }

            var batch = new BatchBuilder();
            Array.ForEach(keys, key => batch.Add(new Request { Operation = Operation.Put, Key = Encoding.UTF8.GetBytes(key) }));
            session.Submit(Fakes.Requests.Encode(batch.ToRequest(Encoding.UTF8.GetBytes(keys[0]))));
            return sink;
        }
    }

    [Fact]
    public void Small_writes_do_not_wait_for_throttled_large_ones()
    {
        Move();
        Until(() => Leader().Pace.SlowsWriters);
        _valueBytes = 2 * LargeBytes;
        Until(() => _longestWrite > StepsASecond / 2);

        for (uint node = 0; node < Nodes; node++)
        {
            var sink = new RecordingSink();
            int start = _now;
            _cluster[node].Engine.Open(sink).Submit(Fakes.Requests.Put(1, $"{{{Tag}}}small", "value"));
            Until(() => sink.Replies.Count > 0);

            Assert.True(sink.Replies[0].IsDone && Leader().Pace.SlowsWriters);
            Assert.InRange(_now - start, 0, 100);
        }
    }

    [Fact]
    public void Busy_small_writers_leave_part_of_the_rate_to_large_ones()
    {
        _cluster[_outside].StepsPerDiskWork = 20;
        Move();
        Until(() => Leader().Pace.SlowsWriters);
        int steady = _now + StepsASecond;
        Until(() => _now == steady);

        int burstSteps = WriteLarge(count: 2);
        int repaid = _now + (3 * burstSteps);
        Until(() => _now == repaid);

        // The lower bound shows that the throttle still applies.
        Assert.InRange(WriteLarge(count: 1), burstSteps / 4, burstSteps);

        int WriteLarge(ulong count)
        {
            var sink = new RecordingSink();
            using IRequestSession session = _cluster[Leader().Raft.Id.Node.Value].Engine.Open(sink);
            int start = _now;
            for (ulong id = 1; id <= count; id++)
            {
                session.Submit(Fakes.Requests.Put(id, $"{{{Tag}}}large", new string('v', 3 * LargeBytes)));
            }

            Until(() => sink.Replies.Count == (int)count);
            Assert.All(sink.Replies, static reply => Assert.True(reply.IsDone, $"{reply}"));
            return _now - start;
        }
    }

    public void Dispose() => _cluster.Dispose();

    private static string KeyOf(ulong writer, ulong number) => $"{{{Tag}}}{writer}/{number % KeysOfOne}";

    private string ValueOf(ulong number) => $"{number} {new string('v', _valueBytes)}";

    /// <summary>Partition 0 goes from one of its followers to the node outside.</summary>
    private void Move()
    {
        ReplicaId from = Leader().Raft.Configuration.Voters.First(voter => voter != Leader().Raft.Id);
        using IRequestSession session = _cluster[0].Engine.Open(new RecordingSink());
        session.Submit(Fakes.Requests.Encode(new Request { Id = 1, Operation = Operation.Move, Revision = new Revision(from.Node.Value), Argument = _outside }));
        Until(() => ReplicaOn(_outside) is not null);
    }

    private bool HasMoved() => ReplicaOn(_outside) is { } replica && replica.Raft.Configuration is { IsJoint: false } members && members.IsVoter(replica.Raft.Id);

    private bool IsTold()
    {
        ClusterView view = _cluster[0].Engine.BuildView();
        return view.Problems.Any(problem => problem.Code == "writes-slowed")
            && view.Placement!.Moves.Any(move => move.State.Contains("writes are throttled", StringComparison.Ordinal));
    }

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
