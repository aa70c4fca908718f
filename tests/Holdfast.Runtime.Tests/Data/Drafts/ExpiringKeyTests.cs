using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>One key or field expires every millisecond, so that some expire between any run and its commit.</summary>
public sealed class ExpiringKeyTests : IDisposable
{
    private const int Items = 1_500;
    private const int AtProxy = -1;

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 4);
    private readonly RecordingSink _sink = new();
    private readonly TestProxy _proxy;
    private readonly CommandClient _client;
    private readonly long _firstDeadlineMs;
    private ulong _lastId;

    public ExpiringKeyTests()
    {
        _proxy = _cluster.StartProxy("proxy:1", join: 0);
        _client = new CommandClient(_cluster);
        _cluster.Until(() => _proxy.WaitingFor is null);
        _cluster.Steps(1_100);
        _cluster.Network.DelayMs = static (_, _) => 2;
        foreach (TestNode node in _cluster.Nodes)
        {
            node.TakesOneTurn = true;
        }

        _firstDeadlineMs = NowMs + 100;
    }

    public enum Layout
    {
        SpreadKeys,
        KeysOfOnePartition,
        Hashes,
        Fields,
    }

    private long NowMs => TestNode.WallClockOrigin + _cluster.NowMs;

    public static TheoryData<Layout, int, bool> Scripts()
    {
        TheoryData<Layout, int, bool> scripts = [];
        foreach (Layout layout in Enum.GetValues<Layout>())
        {
            for (int node = AtProxy; node < 3; node++)
            {
                scripts.Add(layout, node, false);
                scripts.Add(layout, node, true);
            }
        }

        return scripts;
    }

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [MemberData(nameof(Scripts))]
    [Trait("Tier", "Extended")]
    public void A_script_commits_what_exists_at_one_moment(Layout layout, int node, bool writes)
    {
        Fill(layout);

        Finish(new Census(layout) { Writes = writes }, node);
    }

    [Theory]
    [InlineData(Layout.SpreadKeys, AtProxy)]
    [InlineData(Layout.SpreadKeys, 0)]
    [InlineData(Layout.Hashes, AtProxy)]
    [InlineData(Layout.Hashes, 0)]
    public void A_script_lists_what_exists_at_one_moment(Layout layout, int node)
    {
        Fill(layout);

        Finish(new Census(layout) { Writes = true, Lists = true }, node);
    }

    [Theory]
    [InlineData(Layout.SpreadKeys, 0)]
    [InlineData(Layout.KeysOfOnePartition, 0)]
    [InlineData(Layout.KeysOfOnePartition, 1)]
    [InlineData(Layout.KeysOfOnePartition, 2)]
    [InlineData(Layout.Fields, 0)]
    [InlineData(Layout.Fields, 1)]
    [InlineData(Layout.Fields, 2)]
    public void A_long_script_commits_without_giving_up_its_pauses(Layout layout, int node)
    {
        Fill(layout);
        var script = new Census(layout) { Writes = true, CostMs = 800, Cluster = _cluster };

        Finish(script, node);

        Assert.True(script.HasPaused);
    }

    [Fact]
    public void Scripts_that_write_the_same_key_from_many_proxies_all_commit_while_keys_still_expire()
    {
        List<TestProxy> proxies = [.. Enumerable.Range(2, 6).Select(port => _cluster.StartProxy($"proxy:{port}", join: 0))];
        _cluster.Until(() => proxies.TrueForAll(static proxy => proxy.WaitingFor is null));
        Fill(Layout.SpreadKeys);

        proxies.ForEach(proxy => Assert.True(
            proxy.Engine.Open(_sink).TryRun(++_lastId, new Census(Layout.SpreadKeys) { Writes = true }, [], timeoutMs: 0)));
        _cluster.Until(() => _sink.Replies.Count > proxies.Count);

        Assert.All(_sink.Replies, static reply => Assert.True(reply.IsDone, reply.Payload));
        Assert.InRange(LeftAt(NowMs), 1, Items);
    }

    [Fact]
    public void The_time_stays_stopped_for_a_commit_in_pieces()
    {
        Fill(Layout.KeysOfOnePartition);

        Finish(new Census(Layout.KeysOfOnePartition) { Writes = true, Padding = new string('x', 6 << 20) }, node: 0);
    }

    [Fact]
    public void A_command_across_partitions_commits()
    {
        Fill(Layout.SpreadKeys);
        string sets = string.Join(' ', Enumerable.Range(0, Items).Select(item => NameOf(Layout.SpreadKeys, item)));
        long mostLeft = LeftAt(NowMs);

        long stored = long.Parse(_client.Run($"SUnionStore {{result}} {sets}")[0], CultureInfo.InvariantCulture);

        Assert.InRange(stored, Math.Max(LeftAt(NowMs), 1), mostLeft);
    }

    [Theory]
    [InlineData("Absent {taken}", FaultCode.ConditionFailed)]
    [InlineData("SAdd {taken} member", FaultCode.WrongType)]
    public void A_failure_of_a_command_across_partitions_stays_a_failure(string failing, FaultCode fault)
    {
        _client.Run("HSet {taken} field value");
        Fill(Layout.SpreadKeys);
        var batch = new BatchBuilder();
        batch.Add(CommandClient.Parse(["SUnionStore", "{result}", .. Enumerable.Range(0, Items).Select(item => $"{{x{item}}}")]));
        batch.Add(CommandClient.Parse(failing.Split(' ')));

        _cluster[0].Engine.Open(_sink).Submit(Fakes.Requests.Encode(batch.ToRequest("{result}"u8) with { Id = ++_lastId }));
        _cluster.Until(() => _sink.Find(_lastId) is not null);

        Assert.Equal(fault, _sink.Find(_lastId)!.Fault);
        Assert.InRange(LeftAt(NowMs), 1, Items);
        Assert.Equal(["0"], _client.Run("SCard {result}"));
    }

    [Fact]
    public void Other_clients_see_no_key_expire_early_or_late()
    {
        Fill(Layout.KeysOfOnePartition);
        ulong id = Begin(new Census(Layout.KeysOfOnePartition) { Writes = true, CostMs = 800 }, node: 0);

        while (_sink.Find(id) is null)
        {
            (long expired, long lasting) = (NowMs - _firstDeadlineMs, NowMs - _firstDeadlineMs + 40);
            string[] results = _client.Run(
                "SAdd {x}other member",
                $"SCard {NameOf(Layout.KeysOfOnePartition, (int)expired)}",
                $"SCard {NameOf(Layout.KeysOfOnePartition, (int)lasting)}");
            Assert.Equal("0", results[1]);
            Assert.True(results[2] == "1" || NowMs >= _firstDeadlineMs + lasting);
        }

        Assert.True(_sink.Find(id)!.IsDone);
    }

    [Fact]
    public void Expired_fields_are_removed_again_after_the_commit()
    {
        Fill(Layout.Fields);
        Finish(new Census(Layout.Fields) { Writes = true, CostMs = 800 }, AtProxy);
        _client.Run("Delete {result}");

        _cluster.Until(() => NowMs > _firstDeadlineMs + Items + 500);

        for (uint partition = 0; partition < 4; partition++)
        {
            _cluster[0].Engine.Open(_sink).Submit(Fakes.Requests.Count(++_lastId, partition));
            _cluster.Until(() => _sink.Find(_lastId) is not null);
            Assert.Equal(0, _sink.Find(_lastId)!.Number);
        }
    }

    [Fact]
    public void A_script_does_not_return_a_future_time_when_its_last_run_uses_no_key()
    {
        Fill(Layout.SpreadKeys);
        var script = new Census(Layout.SpreadKeys) { EndsWhenStopped = true };

        ulong id = Begin(script, node: 0);
        _cluster.Until(() => _sink.Find(id) is not null);

        Assert.True(_sink.Find(id)!.IsDone);
        Assert.InRange((long)script.StoppedMs, 0, NowMs);
    }

    private static string NameOf(Layout layout, int item) => layout switch
    {
        Layout.KeysOfOnePartition => $"{{x}}{item}",
        Layout.Fields => "{x}",
        _ => $"{{x{item}}}",
    };

    private long LeftAt(long timeMs) => Math.Clamp(_firstDeadlineMs + Items - 1 - timeMs, 0, Items);

    private void Fill(Layout layout)
    {
        var batch = new BatchBuilder();
        for (int item = 0; item < Items; item++)
        {
            (string key, long deadlineMs) = (NameOf(layout, item), _firstDeadlineMs + item);
            if (layout is Layout.Hashes or Layout.Fields)
            {
                batch.Add(CommandClient.Parse(["HSetEx", key, "PXAT", $"{deadlineMs}", "FIELDS", "1", $"{item}", "value"]));
                continue;
            }

            batch.Add(CommandClient.Parse(["SAdd", key, $"{item}"]));
            batch.Add(new Request { Operation = Operation.Expire, Key = Encoding.UTF8.GetBytes(key), Expiry = Expiry.At(deadlineMs) });
        }

        Request fill = batch.ToRequest(Encoding.UTF8.GetBytes(NameOf(layout, 0)));
        _cluster[0].Engine.Open(_sink).Submit(Fakes.Requests.Encode(fill with { Id = ++_lastId }));
        _cluster.Until(() => _sink.Find(_lastId) is not null && NowMs > _firstDeadlineMs);
        Assert.True(_sink.Find(_lastId)!.IsDone);
    }

    private ulong Begin(Census script, int node)
    {
        IEngine engine = node == AtProxy ? _proxy.Engine : _cluster[(uint)node].Engine;
        Assert.True(engine.Open(_sink).TryRun(++_lastId, script, [], timeoutMs: 0));
        return _lastId;
    }

    private void Finish(Census script, int node)
    {
        long sentMs = NowMs;
        ulong id = Begin(script, node);
        _cluster.Until(() => _sink.Find(id) is not null);

        Assert.True(_sink.Find(id)!.IsDone, _sink.Find(id)!.Payload);
        Assert.InRange(script.Found, Math.Max(LeftAt(NowMs), 1), LeftAt(sentMs));
        Assert.Equal(script.Found, script.LastTtlMs);
        Assert.True(script.StoppedMs == 0 || LeftAt((long)script.StoppedMs) == script.Found);
        Assert.Equal([script.Writes ? $"{script.Found}" : "Null"], _client.Run("HGet {result} found"));
    }

    /// <summary>Counts the items, and reads the TTL of the last one. The two numbers are equal at every moment.</summary>
    private sealed class Census(Layout layout) : IKeyProgram
    {
        public bool Writes { get; init; }

        public bool Lists { get; init; }

        public bool EndsWhenStopped { get; init; }

        public int CostMs { get; init; }

        public string Padding { get; init; } = "";

        /// <summary>Needed for <see cref="HasPaused"/>.</summary>
        public TestCluster? Cluster { get; init; }

        public bool HasPaused { get; private set; }

        public long Found { get; private set; }

        public long LastTtlMs { get; private set; }

        public ulong StoppedMs { get; private set; }

        public void Run(IKeyCopies copies)
        {
            (StoppedMs, long? startMs) = (copies.StoppedMicros / 1_000, Cluster?.NowMs);
            if (EndsWhenStopped && StoppedMs > 0)
            {
                return;
            }

            Found = Lists ? Send(copies, new Request { Operation = Operation.List, Key = "{x"u8, Value = "{y"u8 }).Number
                : layout == Layout.Fields ? Call(copies, "HLen {x}")
                : Enumerable.Range(0, Items).Count(item => Measure(copies, item).Flags.HasFlag(ReplyFlags.Found));
            LastTtlMs = layout is Layout.Hashes or Layout.Fields
                ? Call(copies, $"HPTtl {NameOf(layout, Items - 1)} FIELDS 1 {Items - 1}")
                : (long)Measure(copies, Items - 1).TimeToLiveMs;
            for (int spentMs = 0; spentMs < CostMs && copies.MayContinue(spentMs * 1_000_000L); spentMs++)
            {
                HasPaused = Cluster?.NowMs != startMs;
            }

            if (Writes)
            {
                _ = Call(copies, $"HSet {{result}} found {Found}");
            }

            if (Padding.Length > 0)
            {
                _ = Call(copies, $"HSet {{x}}padding field {Padding}");
            }
        }

        private static long Call(IKeyCopies copies, string command)
        {
            string result = CommandClient.TextOf(Send(copies, CommandClient.Parse(command.Split(' '))).Payload);
            return long.TryParse(result.Split(' ')[^1], out long number) ? number : 0;
        }

        private static Reply Send(IKeyCopies copies, scoped in Request request)
        {
            var replies = new ArrayBufferWriter<byte>();
            if (!copies.LacksKey)
            {
                copies.CarryOut(Fakes.Requests.Encode(request), replies);
            }

            _ = Reply.TryRead(replies.WrittenSpan, out Reply reply, out _);
            return reply;
        }

        private Reply Measure(IKeyCopies copies, int item) =>
            Send(copies, new Request { Operation = Operation.Measure, Key = Encoding.UTF8.GetBytes(NameOf(layout, item)) });
    }
}
