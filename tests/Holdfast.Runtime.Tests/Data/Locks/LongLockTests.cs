using System.Text;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Data.Drafts;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Locks;

/// <summary>
/// Key A stays held for seconds, and requests keep arriving that need it. They must not delay the requests on other keys: B and F are in
/// A's partition, and E and H are in another. A request is a script, a pipeline of scripts (;), or a transaction (,).
/// </summary>
[Trait("Tier", "Extended")]
public sealed class LongLockTests : IDisposable
{
    private const int Nodes = 5;
    private const int Partitions = 8;
    private const int IntervalMs = 40;

    private readonly TestCluster _cluster = TestCluster.Formed(Nodes, Partitions);
    private readonly CountingLoader _loader = new();
    private readonly Dictionary<char, string> _keys;
    private readonly uint _coordinator;
    private readonly uint[] _followers;
    private uint[] _live = [.. Enumerable.Range(0, Nodes).Select(static node => (uint)node)];

    public LongLockTests()
    {
        Array.ForEach(_live, node => _cluster[node].Engine.ScriptLoader = _loader);
        _coordinator = _cluster.LeaderOf(0)!.Value;
        _followers = [.. _live.Where(node => node != _coordinator && Holds(node, 0))];
        string[] tags = [.. Enumerable.Range(0, Partitions).Where(partition => !_followers.All(node => Holds(node, partition)))
            .OrderBy(partition => _followers.Contains(_cluster.LeaderOf(partition)!.Value)).Select(TagOf)];
        _keys = "ABFREH".ToDictionary(name => name, name => $"{tags[name is 'E' or 'H' ? 1 : 0]}{name}");
        _keys['X'] = TagOf(0);

        bool Holds(uint node, int partition) => _cluster[node].Engine.FindReplica(new PartitionId((uint)partition).Group) is not null;
    }

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData("!A +A", "!F +F;!F +F")]
    [InlineData("+B +A", "+B")]
    [InlineData("+E +A", "!E +E")]
    [InlineData("!E +E +A", "!E +E")]
    [InlineData("!E ?A", "!E ?E")]
    [InlineData("!B !A +B +A", "!B +B")]
    [InlineData("!A !E +A +E", "!F !E !A +F +E")]
    [InlineData("!R +R", "!R ?R +F")]
    [InlineData("!E +R", "!E +E")]
    [InlineData("+R +E", "?F ?H")]
    [InlineData("Put B 1,Put A 1", "!B +B")]
    [InlineData("Put B 1,Put A 1", "Put B 1")]
    [InlineData("Put E 1,Put A 1", "!E +E +F")]
    [InlineData("Put E 1,Put A 1", "Put E 1,Put F 1")]
    [InlineData("Get B,Get A,Get E", "Put B 1")]
    [InlineData("LMove E A LEFT LEFT", "RPush E 1,RPush F 1")]
    [InlineData("SUnionStore E A", "SAdd E 1,SAdd F 1")]
    public void A_lock_left_by_a_lost_partition_delays_only_the_requests_that_need_its_key(string blocked, string free)
    {
        LeaveLocks();

        List<Call> waiting = Stream(blocked, free, ForMs(1_400), maxDelayMs: 250);

        Assert.All(waiting, static call => Assert.Null(call.Reply()));
    }

    [Fact]
    public void A_client_that_is_blocked_on_the_locked_key_does_not_spread_the_delay()
    {
        LeaveLocks();
        byte[] wait = new byte[ElementWait.Size];
        new ElementWait(KeyType.List, HasWaited: false, Ticket: 1).Write(wait);
        var request = new Request { Id = 1, Operation = Operation.Await, Key = Encoding.UTF8.GetBytes(_keys['A']), Value = wait };
        (request.Argument, request.TimeoutMs, request.Revision) = (20_000, 40_000, new Revision(1));
        _cluster[_coordinator].Engine.Open(new RecordingSink()).Submit(Fakes.Requests.Encode(request));

        Assert.All(Stream("!B !A +B +A", "!B +B", ForMs(600), maxDelayMs: 250), static call => Assert.Null(call.Reply()));
    }

    [Fact]
    public void Blocked_requests_take_effect_once_when_the_lock_ends()
    {
        LeaveLocks();
        List<Call> waiting = Stream("!E +E +R", "+F", ForMs(200), maxDelayMs: 250);
        waiting.AddRange(Stream("Put H 1,Put A 1", "+F", ForMs(200), maxDelayMs: IntervalMs));

        Array.ForEach(_followers, node => _cluster.Restart(node).Engine.ScriptLoader = _loader);
        AwaitSuccess(waiting);

        Call count = Begin(_coordinator, "?R");
        AwaitSuccess([count]);
        Assert.Equal(waiting.Count(static call => call.Script is not null), count.Script!.Result);
    }

    [Fact]
    public void A_blocked_large_transaction_leaves_its_other_keys_free_and_times_out()
    {
        LeaveLocks();

        Call large = Begin(_coordinator, $"Put E 1,Put A {new string('v', 5 << 20)}");
        Stream("!A +A", "!E +E", ForMs(1_000), maxDelayMs: 250);
        _cluster.Steps(Limits.DefaultTimeoutMs + 1_000);

        Assert.Equal(FaultCode.Timeout, large.Reply()?.Fault);
    }

    [Fact]
    public void A_blocked_script_times_out_without_effect_and_names_the_lock()
    {
        LeaveLocks();

        Call call = Begin(_coordinator, "!E +E +A");
        _cluster.Until(() => call.Reply() is not null);

        Assert.Equal((FaultCode.Timeout, Outcome.NotApplied), (call.Reply()!.Fault, call.Reply()!.Outcome));
        Assert.Contains("locked", call.Reply()!.Payload, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("!A +A")]
    [InlineData("Put E 1,Put A 1")]
    public void A_stream_of_long_scripts_does_not_starve_a_request_that_they_block(string blocked)
    {
        Array.ForEach(_live, node => _cluster[node].TakesOneTurn = true);
        Call[] slow = [.. _live.Take(3).Select(node => Begin(node, "+A %"))];
        _cluster.Steps(2_000);
        Call call = Begin(_coordinator, blocked);

        int finished = 0;
        while (call.Reply() is null)
        {
            _cluster.Step();
            if (Array.FindIndex(slow, static script => script.Reply() is not null) is >= 0 and var node)
            {
                slow[node] = Begin((uint)node, "+A %");
                Assert.InRange(++finished, 1, 2 * slow.Length);
            }
        }

        AwaitSuccess([call]);
        Assert.NotEqual(0, finished);
    }

    [Fact]
    public void A_large_commit_keeps_its_locks_while_it_is_transferred()
    {
        _cluster.Network.BytesPerStep = 30_000;
        Call large = Begin(_coordinator, "!A +A =E =H");

        AwaitSuccess([large, .. Stream("Put A 1", "Get F", () => large.Reply() is not null, maxDelayMs: 1_000)]);

        Assert.InRange(_loader.Runs, 2, 4);
    }

    [Fact]
    public void A_large_commit_keeps_its_locks_while_it_is_forwarded_to_its_home()
    {
        _cluster.Network.BytesPerStep = 30_000;
        TestProxy proxy = _cluster.StartProxy("proxy:1", join: 0);
        _cluster.Until(() => proxy.WaitingFor is null);
        var sink = new RecordingSink();
        var script = CountingScript.Parse(_loader, [$"+{_keys['A']} ={_keys['E']} ={_keys['H']}"]);
        Assert.True(proxy.Engine.Open(sink).TryRun(1, script, [], timeoutMs: 0));

        AwaitSuccess(Stream("Put A 1", "Get F", () => sink.Find(1) is not null, maxDelayMs: 1_000));

        Assert.True(sink.Find(1)!.IsDone, sink.Find(1)!.Payload);
        Assert.InRange(_loader.Runs, 2, 3);
    }

    private static string TagOf(int partition) => Enumerable.Range(0, 1_000).Select(static i => $"{{k{i}}}")
        .First(key => new SlotLayout(Partitions).PartitionOf(SlotHash.Of(Encoding.UTF8.GetBytes(key))).Value == partition);

    /// <summary>Partition 0 is lost while it decides a transaction that writes A and reads R.</summary>
    private void LeaveLocks()
    {
        Begin(_coordinator, "Put X 1,Put A 1,Get R");
        _cluster.Until(() => _cluster.Nodes.Any(static node => node.Engine.OpenTransactions > 0));
        foreach (uint node in _followers)
        {
            _cluster.Crash(node);
            _cluster.Network.Break(TestCluster.AddressOf(node));
        }

        _live = [.. _live.Except(_followers)];
        _cluster.Steps(2_500);
    }

    private Func<bool> ForMs(int durationMs)
    {
        long endMs = _cluster.NowMs + durationMs;
        return () => _cluster.NowMs >= endMs;
    }

    /// <summary>Keeps sending both requests to every node, and checks that the free ones succeed in time. Returns the others.</summary>
    private List<Call> Stream(string blocked, string free, Func<bool> isOver, int maxDelayMs)
    {
        List<Call> waiting = [];
        List<Call> open = [];
        long longestMs = 0;
        for (int ms = 0; !isOver() || open.Count > 0; ms++)
        {
            foreach (uint node in ms % IntervalMs == 0 && !isOver() ? _live : [])
            {
                waiting.Add(Begin(node, blocked));
                open.Add(Begin(node, free));
            }

            _cluster.Step();

            // Once the key is free, the backlog goes first.
            longestMs = Math.Max(longestMs, open.Count > 0 && !isOver() ? _cluster.NowMs - open[0].SentMs : 0);
            open.RemoveAll(static call => call.Reply() is { IsDone: true });
            Assert.All(open, static call => Assert.Null(call.Reply()));
        }

        Assert.InRange(longestMs, 1, maxDelayMs);
        return waiting;
    }

    private void AwaitSuccess(List<Call> calls)
    {
        _cluster.Until(() => calls.TrueForAll(static call => call.Reply() is not null));
        Assert.All(calls, static call => Assert.True(call.Reply()!.IsDone, call.Reply()!.Payload));
    }

    private Call Begin(uint node, string shape)
    {
        string[] parts = [.. shape.Split(',', ';').Select(part => string.Join(' ', part.Split(' ').Select(
            word => word.Length <= 2 && _keys.TryGetValue(word[^1], out string? key) ? word[..^1] + key : word)))];
        if (char.IsLetter(shape[0]))
        {
            BatchSink batch = new CommandClient(_cluster).Begin(node, token: "", parts);
            return new Call(_cluster.NowMs, () => batch.Reply is { } reply ? new(reply.Fault, reply.Outcome, reply.Payload) : null, null);
        }

        (CountingScript script, RecordingSink sink) = (CountingScript.Parse(_loader, parts), new RecordingSink());
        Assert.True(_cluster[node].Engine.Open(sink).TryRun(1, script, [.. script.Keys], timeoutMs: 0));
        return new Call(_cluster.NowMs, () => sink.Find(1) is { } reply ? new(reply.Fault, reply.Outcome, reply.Payload) : null, script);
    }

    private sealed record Call(long SentMs, Func<Result?> Reply, CountingScript? Script);

    private sealed record Result(FaultCode Fault, Outcome Outcome, string Payload)
    {
        public bool IsDone => Fault == FaultCode.None;
    }
}
