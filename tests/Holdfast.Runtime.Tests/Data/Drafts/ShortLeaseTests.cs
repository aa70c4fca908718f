using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>Scripts on several machines create the same keys, with a TTL that is about as long as a commit takes.</summary>
[Trait("Tier", "Extended")]
public sealed class ShortLeaseTests
{
    [Theory]
    [InlineData(1, 2, false)]
    [InlineData(1, 15, false)]
    [InlineData(1, 15, true)]
    [InlineData(3, 2, true)]
    [InlineData(3, 25, false)]
    [InlineData(1, 2, false, true)]
    [InlineData(1, 15, true, true)]
    public void The_lifetimes_of_a_key_do_not_overlap(int keys, int ttlMs, bool isHash, bool isWrittenBefore = false)
    {
        using var cluster = TestCluster.Formed(nodes: 3, partitions: 4);
        IEngine[] engines = StartEngines(cluster);
        cluster.Network.DelayMs = static (from, _) => from.StartsWith("proxy", StringComparison.Ordinal) ? 7 * (from[^1] - '0') : 3;
        var sink = new RecordingSink();
        List<Lease> leases = [];

        for (int gapMs = 0; gapMs < 12; gapMs++)
        {
            foreach (IEngine engine in engines)
            {
                leases.Add(new Lease(keys, ttlMs, isHash));
                IKeyProgram first = isWrittenBefore ? new CreateAndDelete(leases[^1]) : leases[^1];
                Assert.True(engine.Open(sink).TryRun((ulong)leases.Count, first, [], timeoutMs: 0));
                cluster.Steps(gapMs);
            }

            cluster.Until(() => sink.Replies.Count == leases.Count);
            cluster.Steps(2 * ttlMs);
        }

        Assert.All(sink.Replies, static reply => Assert.True(reply.IsDone, reply.Payload));
        long[] deadlines = [.. leases.Select(static lease => lease.DeadlineMs).OfType<long>().Order()];
        Assert.InRange(deadlines.Length, 12, leases.Count);
        Assert.All(deadlines.Zip(deadlines[1..]), pair => Assert.InRange(pair.Second - pair.First, ttlMs, long.MaxValue));
    }

    [Theory]
    [InlineData(3, 4)]
    [InlineData(1, 15)]
    public void Many_clients_keep_sharing_commits_when_each_commit_is_slow(int keys, int delayMs)
    {
        using var cluster = TestCluster.Formed(nodes: 3, partitions: 4);
        IEngine[] engines = StartEngines(cluster);
        cluster.Network.DelayMs = (_, _) => delayMs;
        var sink = new RecordingSink();
        int sent = 0;

        for (int step = 0; step < 12_000; step++, cluster.Step())
        {
            for (; sent < sink.Replies.Count + 120; sent++)
            {
                var lease = new Lease(keys, ttlMs: 30, isHash: false);
                Assert.True(engines[sent % engines.Length].Open(sink).TryRun((ulong)sent + 1, lease, [], timeoutMs: 0));
            }
        }

        Assert.All(sink.Replies, static reply => Assert.True(reply.IsDone, reply.Payload));
        Assert.InRange(sink.Replies.Count, 800, sent);
    }

    [Fact]
    public void Scripts_that_declare_different_keys_share_commits_when_they_contend()
    {
        using var cluster = TestCluster.Formed(nodes: 3, partitions: 16);
        IEngine[] engines = StartEngines(cluster);
        cluster.Network.DelayMs = static (_, _) => 10;
        var sink = new RecordingSink();
        int sent = 0;

        for (int step = 0; step < 8_000; step++, cluster.Step())
        {
            for (; sent < sink.Replies.Count + 200; sent++)
            {
                byte[] declared = Encoding.UTF8.GetBytes($"job:{sent}");
                var lease = new Lease(keys: 3, ttlMs: 10, isHash: false);
                Assert.True(engines[sent % engines.Length].Open(sink).TryRun((ulong)sent + 1, lease, [declared], timeoutMs: 0));
            }
        }

        Assert.All(sink.Replies, static reply => Assert.True(reply.IsDone, reply.Payload));
        Assert.InRange(sink.Replies.Count, 500, sent);
    }

    private static IEngine[] StartEngines(TestCluster cluster)
    {
        List<TestProxy> proxies = [.. Enumerable.Range(1, 3).Select(port => cluster.StartProxy($"proxy:{port}", join: 0))];
        cluster.Until(() => proxies.TrueForAll(static proxy => proxy.WaitingFor is null));
        cluster.Steps(1_100);
        return [.. proxies.Select(static proxy => proxy.Engine), .. cluster.Nodes.Select(static node => node.Engine)];
    }

    private static Reply Send(IKeyCopies copies, scoped in Request request)
    {
        var replies = new ArrayBufferWriter<byte>();
        copies.CarryOut(Fakes.Requests.Encode(request), replies);
        _ = Reply.TryRead(replies.WrittenSpan, out Reply reply, out _);
        return reply;
    }

    private sealed class CreateAndDelete(IKeyProgram following) : IKeyProgram
    {
        public IKeyProgram Following => following;

        public void Run(IKeyCopies copies)
        {
            if (!Send(copies, new Request { Operation = Operation.Deadline, Key = "{0}"u8 }).Flags.HasFlag(ReplyFlags.Found))
            {
                _ = Send(copies, new Request { Operation = Operation.Put, Key = "{0}"u8 });
                _ = Send(copies, new Request { Operation = Operation.Delete, Key = "{0}"u8 });
            }
        }
    }

    private sealed class Lease(int keys, int ttlMs, bool isHash) : IKeyProgram
    {
        /// <summary>Null if another lease was in the way.</summary>
        public long? DeadlineMs { get; private set; }

        public void Run(IKeyCopies copies)
        {
            DeadlineMs = null;
            var read = new Request { Operation = Operation.Deadline, Key = "{0}"u8 };
            if (Send(copies, read).Flags.HasFlag(ReplyFlags.Found))
            {
                return;
            }

            for (int i = 0; i < keys; i++)
            {
                byte[] key = Encoding.UTF8.GetBytes($"{{{i}}}");
                var put = new Request { Operation = Operation.Put, Key = key };
                _ = Send(copies, isHash ? CommandClient.Parse(["HSet", $"{{{i}}}", "owner", "1"]) : put);
                _ = Send(copies, new Request { Operation = Operation.Expire, Key = key, Expiry = Expiry.After(ttlMs) });
            }

            DeadlineMs = Send(copies, read).Number;
        }
    }
}
