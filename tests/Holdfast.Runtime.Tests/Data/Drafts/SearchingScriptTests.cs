using System.Buffers;
using System.Globalization;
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

    private readonly RecordingSink _sink = new();
    private readonly List<long> _deadlines = [];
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
        Counter script = Begin(nodes, partitions, new Counter(writes ? Operation.Put : Operation.Get));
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
        Counter script = Begin(nodes: 1, partitions: 1, new Counter(Operation.Put));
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
        Begin(nodes: 1, partitions: 1, new Counter(Operation.Put));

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
        Counter script = Begin(nodes: 1, partitions: 1, new Counter());

        for (int i = 0; IsRunning; i++)
        {
            Assert.Equal(FaultCode.None, _client.Wait(Add($"d:new{i}")).Fault);
            Assert.False(HasLocks);
        }

        AssertDone();
        Assert.Equal(Documents, script.Found);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 2)]
    public void Queries_alone_see_one_instant_and_delay_no_client_while_their_keys_change_and_expire(int nodes, int partitions)
    {
        Counter script = Begin(nodes, partitions, new Counter { Queries = ["word", "(word)"] }, expiresEveryMs: 20);

        for (int i = 0; IsRunning; i++)
        {
            Assert.Equal(FaultCode.None, _client.Wait(Add($"d:new{i % 8}")).Fault);
            Assert.False(HasLocks);
        }

        AssertDone();
        Assert.False(script.HasStoppedTime);
        Assert.InRange(Assert.Single(script.Totals.Distinct()), 1, long.MaxValue);
    }

    [Fact]
    public void A_query_on_a_snapshot_sees_all_partitions_at_the_same_time()
    {
        Counter script = Begin(nodes: 3, partitions: 4, new Counter { Take = Documents }, expiresEveryMs: 1, sliceSteps: 2_000);

        _cluster.Until(() => !IsRunning);

        AssertDone();
        Assert.Equal(Enumerable.Range(Documents - (int)script.Found, (int)script.Found), script.Numbers.Order());
        Assert.InRange(script.Found, 1, Documents - 1);
    }

    [Fact]
    public void Two_queries_see_one_instant_while_their_keys_only_expire()
    {
        Counter script = Begin(nodes: 1, partitions: 1, new Counter { Queries = ["word", "(word)"] }, expiresEveryMs: 20);

        _cluster.Until(() => !IsRunning || HasLocks);

        AssertDone();
        Assert.InRange(Assert.Single(script.Totals.Distinct()), 1, Documents - 1);
    }

    [Fact]
    public void A_script_that_writes_only_after_it_has_moved_to_a_snapshot_commits_nothing_outdated()
    {
        var script = new Counter(Operation.Put) { Queries = ["word", "(word)"], MinFoundForOperation = Documents + 1 };
        Begin(nodes: 1, partitions: 2, script);
        int addedBeforeCommit = 0;

        for (int added = 1; IsRunning; added++)
        {
            _cluster.Steps(100);
            Assert.Equal(FaultCode.None, _client.Wait(Add($"d:new{added}")).Fault);
            addedBeforeCommit = _client.Get(0, "result") == "" ? added : addedBeforeCommit;
        }

        AssertDone();
        Assert.Equal("done", _client.Get(0, "result"));
        Assert.InRange(script.Found - Documents, Math.Max(1, addedBeforeCommit), int.MaxValue);
    }

    [Theory]
    [InlineData(1, 1, true)]
    [InlineData(1, 2, false)]
    [InlineData(3, 2, true)]
    public void A_slow_query_delays_no_other_key_while_its_own_keep_expiring(int nodes, int partitions, bool writes)
    {
        Counter script = Begin(nodes, partitions, new Counter(writes ? Operation.Put : Operation.Get), expiresEveryMs: 20);
        (long beginMs, long worstMs) = (_cluster.NowMs, 0);

        while (IsRunning)
        {
            long sentMs = _cluster.NowMs;
            _client.Put("b:other", "value");
            worstMs = Math.Max(worstMs, _cluster.NowMs - sentMs);
        }

        AssertDone();
        Assert.InRange(worstMs, 0, 60);
        Assert.InRange(_cluster.NowMs - beginMs, 400, long.MaxValue);
        AssertSawItsTime(script);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 2)]
    public void A_slow_query_of_an_index_without_a_prefix_delays_no_key_of_another_type(int nodes, int partitions)
    {
        Counter script = Begin(nodes, partitions, new Counter(Operation.Put) { Catalog = CatalogOf("SCHEMA text TEXT") });

        long worstMs = RunBesideWriter(i => _client.Put($"d:string{i}", "value"));

        Assert.InRange(worstMs, 0, 60);
        Assert.InRange(script.Found, Documents + 1, Documents + 9);
    }

    [Theory]
    [InlineData("SCHEMA text TEXT", 1, 1)]
    [InlineData("SCHEMA text TEXT", 3, 2)]
    [InlineData("PREFIX 1 d: SCHEMA text TEXT", 1, 1)]
    public void A_slow_query_delays_no_script_on_other_keys(string definition, int nodes, int partitions)
    {
        Begin(nodes, partitions, new Counter(Operation.Put) { Catalog = CatalogOf(definition) });

        Assert.InRange(RunBesideWriter(_ => RunOtherScript()), 0, 80);
    }

    [Fact]
    public void A_script_that_began_in_the_round_of_a_slow_query_does_not_wait_for_it()
    {
        Begin(nodes: 1, partitions: 1, new Counter());
        _cluster.Until(() => !IsRunning);
        (RecordingSink slow, RecordingSink quick, long beginMs) = (new(), new(), _cluster.NowMs);

        // A write in flight makes the round lock its keys from the start.
        _client.Begin(0, Fakes.Requests.Put(1, "b:script", "value"));
        var other = new Counter(Operation.Put) { Queries = [], Key = "b:script" };
        Assert.True(_cluster[0].Engine.Open(slow).TryRun(1, new Counter(Operation.Put), ["result"u8.ToArray()], timeoutMs: 0));
        Assert.True(_cluster[0].Engine.Open(quick).TryRun(1, other, ["b:script"u8.ToArray()], timeoutMs: 0));
        _cluster.Until(() => quick.Replies.Count > 0);

        Assert.True(quick.Replies[0].IsDone);
        Assert.InRange(_cluster.NowMs - beginMs, 0, 60);
        Assert.Empty(slow.Replies);
    }

    [Fact]
    public void A_script_does_not_wait_with_a_query_that_is_queued_behind_another()
    {
        Begin(nodes: 1, partitions: 1, new Counter(Operation.Put));
        Assert.Equal(FaultCode.None, _client.Wait(Add("a:1")).Fault);
        _cluster.Until(() => HasLocks);
        (RecordingSink queued, RecordingSink quick, long beginMs) = (new(), new(), _cluster.NowMs);

        var query = new Counter(Operation.Put) { Searches = true };
        var other = new Counter(Operation.Put) { Queries = [], Key = "b:script" };
        Assert.True(_cluster[0].Engine.Open(queued).TryRun(1, query, ["result"u8.ToArray()], timeoutMs: 0));
        Assert.True(_cluster[0].Engine.Open(quick).TryRun(1, other, ["b:script"u8.ToArray()], timeoutMs: 0));
        _cluster.Until(() => quick.Replies.Count > 0);

        Assert.True(quick.Replies[0].IsDone);
        Assert.InRange(_cluster.NowMs - beginMs, 0, 60);
        Assert.True(IsRunning);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 2)]
    public void A_slow_query_in_a_script_that_lists_keys_delays_no_other_key(int nodes, int partitions)
    {
        Counter script = Begin(nodes, partitions, new Counter(Operation.Put) { Lists = true });
        int addedBeforeCommit = 0;

        long worstMs = RunBesideWriter(i =>
        {
            _client.Put($"b:{i}", "value");
            addedBeforeCommit = _client.Get(0, "result") == "" ? i + 1 : addedBeforeCommit;
        });

        Assert.InRange(worstMs, 0, 80);
        Assert.InRange(script.Listed, Math.Max(10, addedBeforeCommit), addedBeforeCommit + 1);
    }

    [Fact]
    public void A_query_that_is_slower_than_planned_runs_again_without_stopping_time()
    {
        Counter script = Begin(nodes: 1, partitions: 1, new Counter(Operation.Put), expiresEveryMs: 40);
        _cluster.Until(() => script.TimeMs != 0);
        (long plannedMs, _cluster.StepMicros) = (script.TimeMs, 3_000);

        while (script.TimeMs == plannedMs && IsRunning)
        {
            long sentMs = _cluster.NowMs;
            _client.Put("b:other", "value");
            Assert.InRange(_cluster.NowMs - sentMs, 0, 60);
        }

        _cluster.Until(() => !IsRunning);

        AssertDone();
        Assert.InRange(script.TimeMs, plannedMs + 1, long.MaxValue);
        AssertSawItsTime(script);
    }

    [Fact]
    public void A_query_that_is_much_faster_than_planned_does_not_wait_for_its_time()
    {
        Counter script = Begin(nodes: 1, partitions: 1, new Counter(Operation.Put), expiresEveryMs: 100);
        _cluster.StepMicros = 20_000;
        _cluster.Until(() => script.TimeMs != 0);
        (long plannedMs, _cluster.StepMicros) = (script.TimeMs, 1_000);

        _cluster.Until(() => !IsRunning);

        AssertDone();
        Assert.InRange(TestNode.WallClockOrigin + _cluster.NowMs, 0, plannedMs - 1_000);
    }

    [Fact]
    public void A_script_does_not_commit_what_it_found_before_a_deletion_by_prefix()
    {
        Counter script = Begin(nodes: 1, partitions: 1, new Counter(Operation.Put));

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
        Counter script = Begin(nodes: 1, partitions, new Counter(Operation.Put));
        var flush = new BatchBuilder();
        flush.Add(new Request { Operation = Operation.Flush });

        Assert.Equal(FaultCode.None, Exchange(flush.ToRequest("key"u8)).Fault);
        _cluster.Until(() => !IsRunning);

        AssertDone();
        Assert.Equal(0, script.Found);
    }

    private static byte[][] Words(string text) => Array.ConvertAll(text.Split(' '), Encoding.ASCII.GetBytes);

    private static IndexCatalog CatalogOf(string definition) => IndexCatalog.Of([new CatalogEntry([1], Words(definition), aliases: [])]);

    private void AssertDone() => Assert.True(_sink.Replies[0].IsDone, _sink.Replies[0].Payload);

    private void AssertSawItsTime(Counter script)
    {
        Assert.InRange(script.TimeMs, 1, TestNode.WallClockOrigin + _cluster.NowMs);
        Assert.InRange(script.Found, 1, Documents - 1);
        Assert.Equal(_deadlines.Count(deadlineMs => deadlineMs > script.TimeMs), script.Found);
    }

    // Keeps one new document in flight, and returns the longest wait of the other work in ms.
    private long RunBesideWriter(Action<int> other)
    {
        (BatchSink write, long beginMs, long worstMs) = (Add("d:new"), _cluster.NowMs, 0);
        for (int i = 0; IsRunning; i++)
        {
            write = write.Reply is null ? write : Add($"d:new{i % 8}");
            long sentMs = _cluster.NowMs;
            other(i);
            worstMs = Math.Max(worstMs, _cluster.NowMs - sentMs);
        }

        AssertDone();
        Assert.InRange(_cluster.NowMs - beginMs, 400, long.MaxValue);
        return worstMs;
    }

    private void RunOtherScript()
    {
        var sink = new RecordingSink();
        var script = new Counter(Operation.Put) { Queries = [], Key = "b:script" };
        Assert.True(_cluster[0].Engine.Open(sink).TryRun(1, script, [], timeoutMs: 0));
        _cluster.Until(() => sink.Replies.Count > 0);
        Assert.True(sink.Replies[0].IsDone);
    }

    private BatchReply Exchange(in Request request) => _client.Exchange(0, Fakes.Requests.Encode(request with { Id = 1 }));

    private BatchSink Add(string key) => _client.Begin(0, Fakes.Requests.Call(1, Function.HSet, [key, "text", "word"]));

    // Returns when the first query has begun.
    private Counter Begin(int nodes, int partitions, Counter script, int expiresEveryMs = 0, int sliceSteps = 40)
    {
        _cluster = TestCluster.Formed(nodes, partitions, options => options with { SliceSteps = sliceSteps });
        _client = new BatchClient(_cluster);
        _cluster.Steps(1_100);
        Request create = CatalogRequests.Replace(
            IndexCatalog.Empty, script.Catalog, new SlotLayout(partitions), static key => SlotHash.Of(key, default));
        Assert.Equal(FaultCode.None, Exchange(create).Fault);
        BatchSink[] adds = [.. Enumerable.Range(0, Documents).Select(i => Add($"d:{i}"))];
        Assert.All(adds, add => Assert.Equal(FaultCode.None, _client.Wait(add).Fault));
        for (int i = 0; i < Documents && expiresEveryMs > 0; i++)
        {
            _deadlines.Add(TestNode.WallClockOrigin + _cluster.NowMs + 100 + (i * expiresEveryMs));
            Expiry expiry = Expiry.At(_deadlines[^1]);
            var expire = new Request { Id = 1, Operation = Operation.Expire, Key = Encoding.ASCII.GetBytes($"d:{i}"), Expiry = expiry };
            _client.Begin(0, Fakes.Requests.Encode(expire));
        }

        _cluster.Steps(100);
        _cluster.Until(() => _cluster.Nodes.All(node => Enumerable.Range(0, partitions).All(partition =>
            node.Engine.FindReplica(new PartitionId((uint)partition).Group) is PartitionReplica { Machine.State.Indexes.HasWork: false })));
        _cluster.Nodes.ToList().ForEach(static node => node.TakesOneTurn = true);
        Assert.True(_cluster[0].Engine.Open(_sink).TryRun(1, script, [], timeoutMs: 0));
        _cluster.Steps(10);
        Assert.True(IsRunning);
        return script;
    }

    /// <summary>Counts the indexed keys with each query, and may then read or create the key <c>result</c>.</summary>
    private sealed class Counter(Operation? operation = null) : IKeyProgram
    {
        public IndexCatalog Catalog { get; init; } = CatalogOf("PREFIX 2 a: d: SCHEMA text TEXT");

        public bool Searches { get; init; }

        public string Key { get; init; } = "result";

        /// <summary>Whether it also counts the keys under <c>b:</c>.</summary>
        public bool Lists { get; init; }

        public long Listed { get; private set; }

        public string[] Queries { get; init; } = ["word"];

        public long MinFoundForOperation { get; init; }

        public List<long> Totals { get; } = [];

        /// <summary>The numbers of the keys that its last query has found, if it returns keys.</summary>
        public List<int> Numbers { get; } = [];

        public int Take { get; init; }

        public long Found => Totals.FirstOrDefault();

        /// <summary>The time of its last run for which time stops; zero if there was none.</summary>
        public long TimeMs { get; private set; }

        public bool HasStoppedTime => TimeMs != 0;

        public void Run(IKeyCopies copies)
        {
            TimeMs = Math.Max(TimeMs, (long)(copies.StoppedMicros / 1_000));
            Totals.Clear();
            copies.BeginSearch(Catalog.Entries[0].Definition.Prefixes, "it has written");
            foreach (string text in Queries)
            {
                // As with Lua, a query is sent only once the one before it has its result.
                if (Count(copies, text) is not { } total)
                {
                    return;
                }

                Totals.Add(total);
            }

            Listed = Lists ? Send(copies, new Request { Operation = Operation.List, Key = "b:"u8, Value = "b;"u8 }).Number : 0;
            if (operation is { } next && Found >= MinFoundForOperation)
            {
                byte[] key = Encoding.ASCII.GetBytes(Key);
                _ = Send(copies, new Request { Operation = next, Key = key, Value = next == Operation.Put ? "done"u8 : default });
            }
        }

        private long? Count(IKeyCopies copies, string text)
        {
            var query = new IndexRequest(IndexResult.BestHits, Catalog.Id, Index: 0) { Arguments = Words(text), Take = Take };
            Numbers.Clear();
            long? total = 0;
            foreach (PartitionId partition in copies.Layout!.Owners)
            {
                Reply reply = Send(copies, new Request { Operation = Operation.Search, Partition = partition, Value = query.Encode() });
                HitPage? page = reply.Flags.HasFlag(ReplyFlags.Found) ? new HitPage(reply.Payload.ToArray()) : null;
                total += page?.Total;
                Numbers.AddRange(page?.ReadHits().Select(static hit => int.Parse(hit.Key[2..], CultureInfo.InvariantCulture)) ?? []);
            }

            return total;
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
