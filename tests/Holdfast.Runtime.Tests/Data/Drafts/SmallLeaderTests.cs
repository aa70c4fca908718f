using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>A large proxy in front of a node that takes requests of 192 KiB, and gives replies of 256 KiB.</summary>
public sealed class SmallLeaderTests : IDisposable
{
    private const int Lists = 12;

    private readonly BufferBudget _budget = new(1 << 20);
    private readonly RecordingSink _sink = new();
    private readonly TestCluster _cluster;
    private readonly TestProxy _proxy;
    private readonly CommandClient _client;
    private ulong _started;

    public SmallLeaderTests()
    {
        _cluster = TestCluster.Formed(nodes: 1, partitions: Lists, options => options with { Budget = _budget, MaxFetchCost = 300 });
        _proxy = _cluster.StartProxy("proxy:1", join: 0, static options => options with { MaxFetchCost = 300 });
        _client = new CommandClient(_cluster);
        _cluster.Until(() => _proxy.WaitingFor is null);
        _cluster.Steps(1_100);
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void The_leader_holds_only_a_few_large_requests_of_scripts_at_a_time()
    {
        string element = new('x', 40_000);
        for (int i = 0; i < Lists; i++)
        {
            _client.Run($"RPush {{{i}}} {element}");
        }

        for (int i = 0; i < Lists; i++)
        {
            Start($"{{{i}}}", [$"LPos {{{i}}} {element}"]);
        }

        RunAll();

        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone, $"{reply}"));
        Assert.True(_budget.Requests.Waits > 0);
        _cluster.Until(() => _budget.Requests.UsedBytes == 0);
    }

    [Fact]
    public void A_script_succeeds_although_its_own_requests_fill_the_leader()
    {
        _client.Run($"RPush {{a}} {new string('x', 1_000)}");
        _client.Run($"RPush {{b}} {new string('x', 1_000)}");

        Start("{c}", [$"RPush {{a}} {new string('x', 100_000)}", $"RPush {{b}} {new string('x', 1_000)}"]);
        RunAll();

        Assert.True(_sink.Replies[0].IsDone, $"{_sink.Replies[0]}");
        Assert.True(_budget.Requests.Waits > 0);
    }

    [Fact]
    public void Long_scripts_with_slow_fetches_do_not_displace_each_other()
    {
        Script[] scripts = [.. Enumerable.Range(0, 4).Select(static i => new Script([$"RPush {{{i}}} y"], cost: 30_000_000))];
        for (int i = 0; i < scripts.Length; i++)
        {
            _client.Run($"RPush {{{i}}} {new string('x', 1_000)}");
        }

        _cluster.Network.DelayMs = static (_, _) => 150;
        for (int i = 0; i < scripts.Length; i++)
        {
            Assert.True(_proxy.Engine.Open(_sink).TryRun(++_started, scripts[i], [Encoding.UTF8.GetBytes($"{{{i}}}")], timeoutMs: 0));
        }

        RunAll();

        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone, $"{reply}"));
    }

    [Fact]
    public void A_script_fails_if_neither_its_replies_nor_its_key_fit_the_leader()
    {
        for (int i = 0; i < 4; i++)
        {
            _client.Run($"RPush {{a}} {new string('x', 100_000)}");
        }

        Start("{a}", [.. Enumerable.Repeat("LIndex {a} 0", 50)]);

        AssertRefusedWithoutLargeFrames();
    }

    [Fact]
    public void A_commit_that_is_too_large_for_the_leader_is_not_sent()
    {
        Start("{a}", [$"Put {{a}} {new string('x', 500_000)}"]);

        AssertRefusedWithoutLargeFrames();
    }

    [Fact]
    public void A_read_fails_if_the_transport_has_cut_its_reply()
    {
        _client.Run($"Put k {new string('x', 100_000)}");
        byte[]? lost = null;
        _cluster.Network.Loses = (_, lane, frame) => lane == TransportLane.Requests && frame.Length > 100_000 && (lost = frame) is not null;
        _proxy.Engine.Open(_sink).Submit(Fakes.Requests.Get(++_started, "k"));
        _cluster.Until(() => lost is not null);

        _proxy.Receive(lost.AsSpan(0, 128), _cluster.NowMs * 1000);

        AssertRefusedWithoutLargeFrames();
    }

    private void AssertRefusedWithoutLargeFrames()
    {
        _cluster.Network.Sent.Clear();
        RunAll();
        Assert.Equal((FaultCode.ValueTooLarge, Outcome.NotApplied), (_sink.Replies[0].Fault, _sink.Replies[0].Outcome));
        Assert.Contains("--max-buffer-memory", _sink.Replies[0].Payload, StringComparison.Ordinal);
        Assert.All(_cluster.Network.Sent, frame => Assert.InRange(frame.Length, 0, _budget.MaxReplyBytes));
    }

    private void Start(string key, string[] commands) => Assert.True(
        _proxy.Engine.Open(_sink).TryRun(++_started, new Script(commands), [Encoding.UTF8.GetBytes(key)], timeoutMs: 0));

    private void RunAll() => _cluster.Until(() => _sink.Replies.Count == (int)_started);

    private sealed class Script(string[] commands, long cost = 0) : IKeyProgram
    {
        public void Run(IKeyCopies copies)
        {
            for (int i = 0; i < commands.Length && copies.MayContinue(cost) && !copies.LacksKey; i++)
            {
                copies.CarryOut(Fakes.Requests.Encode(CommandClient.Parse(commands[i].Split(' '))), new ArrayBufferWriter<byte>());
            }
        }
    }
}
