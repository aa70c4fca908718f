using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;
using Holdfast.Search;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>A script searches an index over <c>a:</c> and <c>d:</c>. With these tiny slices, many writes fit into one query.</summary>
public sealed class SearchingScriptTests : IDisposable
{
    private const int Documents = 200;

    private static readonly IndexCatalog Catalog =
        IndexCatalog.Of([new CatalogEntry([1], Words("PREFIX 2 a: d: SCHEMA text TEXT"), aliases: [])]);

    private readonly RecordingSink _sink = new();
    private TestCluster _cluster = null!;
    private BatchClient _client = null!;

    private bool IsRunning => _sink.Replies.Count == 0;

    private bool HasLocks => _cluster.Nodes.Any(static node => node.Engine.HasDraftLocks);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(1, 1, true)]
    [InlineData(1, 4, true)]
    [InlineData(1, 4, false)]
    public void A_script_whose_index_keeps_changing_finishes_and_delays_no_other_key(int nodes, int partitions, bool writes)
    {
        Counter script = Begin(nodes, partitions, writes);
        (BatchSink write, int added, int addedBeforeCommit, int servedDuringLock) = (Add("d:new0"), 0, 0, 0);

        while (IsRunning)
        {
            (bool wasLocked, bool wasAdded) = (HasLocks, write.Reply is not null);
            _client.Put("b:other", "value");
            bool isCommitted = _client.Get(0, "result") != "";
            servedDuringLock += wasLocked && HasLocks && write.Reply is null ? 1 : 0;
            if (wasAdded)
            {
                write = Add($"d:new{++added}");
                addedBeforeCommit = writes && !isCommitted ? added : addedBeforeCommit;
            }
        }

        AssertDone();
        Assert.False(script.HasStoppedTime);
        Assert.InRange(servedDuringLock, 3, int.MaxValue);
        Assert.InRange(script.Found - Documents, addedBeforeCommit, added + 1);
        Assert.Equal(FaultCode.None, _client.Wait(write).Fault);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Tier", "Extended")]
    public void A_script_delays_no_other_key_at_leaders_on_other_nodes(bool writes) =>
        A_script_whose_index_keeps_changing_finishes_and_delays_no_other_key(nodes: 3, partitions: 2, writes);

    [Fact]
    public void The_locks_last_as_long_as_a_slow_query()
    {
        Counter script = Begin(nodes: 1, partitions: 1, writes: true);
        Assert.Equal(FaultCode.None, _client.Wait(Add("a:1")).Fault);
        _cluster.Until(() => HasLocks);
        _cluster.Steps(5);
        (BatchSink write, long lockedMs, _cluster.StepMicros) = (Add("a:2"), _cluster.NowMs, 10_000);

        _cluster.Until(() => !IsRunning);

        AssertDone();
        Assert.InRange(_cluster.NowMs - lockedMs, 1_000, long.MaxValue);
        Assert.Equal(Documents + 1, script.Found);
        Assert.Equal(FaultCode.None, _client.Wait(write).Fault);
    }

    [Fact]
    public void Writes_to_other_keys_do_not_repeat_a_query_however_large_they_are()
    {
        Begin(nodes: 1, partitions: 1, writes: true);

        while (IsRunning)
        {
            _client.Put($"b:{new string('k', 20_000)}", new string('x', 20_000));
            Assert.False(HasLocks);
        }

        AssertDone();
    }

    [Fact]
    public void A_script_that_only_searches_one_partition_delays_no_writer()
    {
        Counter script = Begin(nodes: 1, partitions: 1, writes: false);

        for (int i = 0; IsRunning; i++)
        {
            Assert.Equal(FaultCode.None, _client.Wait(Add($"d:new{i}")).Fault);
            Assert.False(HasLocks);
        }

        AssertDone();
        Assert.Equal(Documents, script.Found);
    }

    [Fact]
    public void A_script_finishes_while_indexed_keys_keep_expiring()
    {
        Counter script = Begin(nodes: 1, partitions: 2, writes: true, expiresEveryMs: 10);

        _cluster.Until(() => !IsRunning);

        AssertDone();
        Assert.InRange(script.Found, 1, Documents - 1);
    }

    [Fact]
    public void A_script_does_not_commit_what_it_found_before_a_deletion_by_prefix()
    {
        Counter script = Begin(nodes: 1, partitions: 1, writes: true);

        Assert.Equal(FaultCode.None, Exchange(new Request { Operation = Operation.Clear, Key = "d:"u8, Value = "d;"u8 }).Fault);
        _cluster.Until(() => !IsRunning);

        AssertDone();
        Assert.Equal(0, script.Found);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_script_does_not_commit_what_it_found_before_a_flush(int partitions)
    {
        Counter script = Begin(nodes: 1, partitions, writes: true);
        var flush = new BatchBuilder();
        flush.Add(new Request { Operation = Operation.Flush });

        Assert.Equal(FaultCode.None, Exchange(flush.ToRequest("key"u8)).Fault);
        _cluster.Until(() => !IsRunning);

        AssertDone();
        Assert.Equal(0, script.Found);
    }

    private static byte[][] Words(string text) => Array.ConvertAll(text.Split(' '), Encoding.ASCII.GetBytes);

    private void AssertDone() => Assert.True(_sink.Replies[0].IsDone, _sink.Replies[0].Payload);

    private BatchReply Exchange(in Request request) => _client.Exchange(0, Fakes.Requests.Encode(request with { Id = 1 }));

    private BatchSink Add(string key) => _client.Begin(0, Fakes.Requests.Call(1, Function.HSet, [key, "text", "word"]));

    // Returns when the first query has begun.
    private Counter Begin(int nodes, int partitions, bool writes, int expiresEveryMs = 0)
    {
        _cluster = TestCluster.Formed(nodes, partitions, static options => options with { SliceSteps = 40 });
        _client = new BatchClient(_cluster);
        _cluster.Steps(1_100);
        Request create = CatalogRequests.Replace(
            IndexCatalog.Empty, Catalog, new SlotLayout(partitions), static key => SlotHash.Of(key, default));
        Assert.Equal(FaultCode.None, Exchange(create).Fault);
        BatchSink[] adds = [.. Enumerable.Range(0, Documents).Select(i => Add($"d:{i}"))];
        Assert.All(adds, add => Assert.Equal(FaultCode.None, _client.Wait(add).Fault));
        for (int i = 0; i < Documents && expiresEveryMs > 0; i++)
        {
            Expiry expiry = Expiry.After(100 + (i * expiresEveryMs));
            var expire = new Request { Id = 1, Operation = Operation.Expire, Key = Encoding.ASCII.GetBytes($"d:{i}"), Expiry = expiry };
            _client.Begin(0, Fakes.Requests.Encode(expire));
        }

        _cluster.Steps(100);
        _cluster.Until(() => _cluster.Nodes.All(node => Enumerable.Range(0, partitions).All(partition =>
            node.Engine.FindReplica(new PartitionId((uint)partition).Group) is PartitionReplica { Machine.State.Indexes.HasWork: false })));
        _cluster.Nodes.ToList().ForEach(static node => node.TakesOneTurn = true);
        var script = new Counter(writes);
        Assert.True(_cluster[0].Engine.Open(_sink).TryRun(1, script, [], timeoutMs: 0));
        _cluster.Steps(10);
        Assert.True(IsRunning);
        return script;
    }

    /// <summary>Counts the indexed keys, and may then create the key <c>result</c>.</summary>
    private sealed class Counter(bool writes) : IKeyProgram
    {
        public long Found { get; private set; }

        public bool HasStoppedTime { get; private set; }

        public void Run(IKeyCopies copies)
        {
            (Found, HasStoppedTime) = (0, HasStoppedTime || copies.StoppedMicros != 0);
            copies.BeginSearch(Catalog.Entries[0].Definition.Prefixes, "it has written");
            var query = new IndexRequest(IndexResult.BestHits, Catalog.Id, Index: 0) { Arguments = Words("word") };
            foreach (PartitionId partition in copies.Layout!.Owners)
            {
                Reply reply = Send(copies, new Request { Operation = Operation.Search, Partition = partition, Value = query.Encode() });
                Found += reply.Flags.HasFlag(ReplyFlags.Found) ? new HitPage(reply.Payload.ToArray()).Total : 0;
            }

            if (writes)
            {
                _ = Send(copies, new Request { Operation = Operation.Put, Key = "result"u8, Value = "done"u8 });
            }
        }

        private static Reply Send(IKeyCopies copies, scoped in Request request)
        {
            var replies = new ArrayBufferWriter<byte>();
            copies.CarryOut(Fakes.Requests.Encode(request), replies);
            _ = Reply.TryRead(replies.WrittenSpan, out Reply reply, out _);
            return reply;
        }
    }
}
