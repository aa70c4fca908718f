using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.Requests;

namespace Holdfast.Runtime.Tests.Data.Reads;

public sealed class ExpiryOnAccessTests : IDisposable
{
    private const int TickMs = 10;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 1);
    private readonly RecordingSink _sink = new();
    private readonly List<IRequestSession> _sessions = [];
    private ulong _id;
    private long _submittedMs;

    private uint Leader => _cluster.LeaderOf(0)!.Value;

    private PartitionReplica Replica => _cluster[Leader].Engine.Replicas.OfType<PartitionReplica>().Single();

    public void Dispose()
    {
        _sessions.ForEach(static session => session.Dispose());
        _cluster.Dispose();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_read_does_not_see_a_key_after_its_deadline(uint hops) => AtEachPhaseOfTheTick(() =>
    {
        PutAndOutlive("k");
        Assert.Equal(ReplyFlags.None, Run(Get(++_id, "k"), (Leader + hops) % 3).Flags & ReplyFlags.Found);
    });

    [Theory]
    [InlineData(Operation.List)]
    [InlineData(Operation.Scan)]
    public void A_listing_does_not_show_a_key_that_expired_before_it_began(Operation operation) => AtEachPhaseOfTheTick(() =>
    {
        PutAndOutlive("expired-key");
        KeptReply page = Run(Encode(new Request { Id = ++_id, Operation = operation }));
        Assert.DoesNotContain("expired-key", page.Payload, StringComparison.Ordinal);
    });

    [Fact]
    public void A_write_does_not_see_a_key_after_its_deadline() => AtEachPhaseOfTheTick(() =>
    {
        PutAndOutlive("k");
        Assert.Equal(1, Run(Encode(new Request { Id = ++_id, Operation = Operation.Increment, Key = "k"u8, Argument = 1 })).Number);
    });

    [Fact]
    public void A_read_does_not_see_a_field_after_its_deadline()
    {
        _cluster.Until(() => Replica.Machine.State.FeatureLevel == FeatureLevels.Newest);
        Run(Call(++_id, Function.HSetEx, ["h", "FIELDS", "1", "lasting", "kept"]));
        AtEachPhaseOfTheTick(() =>
        {
            // Both deadlines fall into one sweep, so the first field is still stored when the second one expires.
            Run(Call(++_id, Function.HSetEx, ["h", "PX", "20", "FIELDS", "1", "first", "gone"]));
            Run(Call(++_id, Function.HSetEx, ["h", "PX", "40", "FIELDS", "1", "second", "gone"]));
            StepPast(40);
            string fields = Run(Call(++_id, Function.HGetAll, ["h"])).Payload;
            Assert.Contains("kept", fields, StringComparison.Ordinal);
            Assert.DoesNotContain("gone", fields, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void Only_reads_of_expired_keys_add_an_entry_and_they_share_it()
    {
        Run(Put(++_id, "lasting", "v"));
        ulong added = 0;
        AtEachPhaseOfTheTick(() =>
        {
            PutAndOutlive("k");
            ulong before = Replica.Raft.LastIndex.Value;
            Submit(Get(++_id, "lasting"), Leader);
            Submit(Get(++_id, "absent"), Leader);
            Assert.Equal(before, Replica.Raft.LastIndex.Value);

            for (int i = 0; i < 50; i++)
            {
                Submit(Get(++_id, "k"), Leader);
            }

            Assert.InRange(Replica.Raft.LastIndex.Value, before, before + 1);
            added += Replica.Raft.LastIndex.Value - before;
        });
        Assert.NotEqual(0UL, added);
    }

    [Fact]
    public void A_key_is_not_reported_as_expired_before_a_majority_has_the_time()
    {
        PutAndOutlive("k", beforeDeadline: () => _cluster.Nodes.Where(node => node != _cluster[Leader]).ToList()
            .ForEach(static node => node.DiskHangs = true));
        Submit(Get(++_id, "k"), Leader);
        _cluster.Steps(5 * TickMs);
        Assert.Null(_sink.Find(_id));

        _cluster.Nodes.ToList().ForEach(static node => node.DiskHangs = false);
        _cluster.Until(() => _sink.Find(_id) is not null);
        Assert.Equal((true, ReplyFlags.None), (_sink.Find(_id)!.IsDone, _sink.Find(_id)!.Flags & ReplyFlags.Found));
    }

    [Fact]
    public void Only_entries_that_change_keys_count_as_applied_writes()
    {
        Run(Put(++_id, "k", "v"));
        Run(Encode(new Request { Id = ++_id, Operation = Operation.Delete, Key = "absent"u8 }));
        PutAndOutlive("brief");
        _cluster.Steps(200);
        Assert.All(_cluster.Nodes, static node => Assert.Equal(3, node.Engine.AppliedWrites));
    }

    private void AtEachPhaseOfTheTick(Action check)
    {
        for (int phase = 0; phase < TickMs; phase++)
        {
            _cluster.Steps(2 * TickMs);
            _cluster.Until(() => _cluster.NowMs % TickMs == phase);
            check();
        }
    }

    private void PutAndOutlive(string key, Action? beforeDeadline = null)
    {
        const int LifeMs = 20;
        byte[] name = Encoding.UTF8.GetBytes(key);
        Run(Encode(new Request { Id = ++_id, Operation = Operation.Put, Key = name, Value = "7"u8, Expiry = Expiry.After(LifeMs) }));
        beforeDeadline?.Invoke();
        StepPast(LifeMs);
    }

    /// <summary>Goes to the deadline that the last write has set.</summary>
    private void StepPast(long lifeMs) => _cluster.Until(() => _cluster.NowMs >= _submittedMs + lifeMs);

    private void Submit(byte[] request, uint node)
    {
        _submittedMs = _cluster.NowMs;
        _sessions.Add(_cluster[node].Engine.Open(_sink));
        _sessions[^1].Submit(request);
    }

    private KeptReply Run(byte[] request, uint? node = null)
    {
        Submit(request, node ?? Leader);
        _cluster.Until(() => _sink.Find(_id) is not null);
        Assert.True(_sink.Find(_id)!.IsDone, _sink.Find(_id)!.Payload);
        return _sink.Find(_id)!;
    }
}
