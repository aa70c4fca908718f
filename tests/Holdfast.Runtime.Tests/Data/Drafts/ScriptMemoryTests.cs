using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>Scripts at a proxy, which fetches all keys. Its budget of 4 MiB allows 1 MiB of fetched data and commits of 576 KiB.</summary>
public sealed class ScriptMemoryTests : IDisposable
{
    private const int ValueBytes = 200_000;
    private const int KeyCount = 32;
    private const int PageBytes = 450_000;

    private readonly TestCluster _cluster = TestCluster.Formed(3, partitions: 8, segmentBytes: 16 << 20);
    private readonly BufferBudget _budget = new(4 << 20);
    private readonly RecordingSink _sink = new();
    private readonly TestProxy _proxy;
    private int _started;

    public ScriptMemoryTests()
    {
        _proxy = _cluster.StartProxy("proxy:1", join: 0, options => options with { Budget = _budget });
        _cluster.Until(() => _proxy.WaitingFor is null);
        Store("key", KeyCount, ValueBytes);
    }

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Concurrent_scripts_share_the_memory_for_fetched_data_and_all_succeed()
    {
        Script[] scripts = [.. Enumerable.Range(0, KeyCount).Select(i => Start(Keys(i, i % 2 == 0 ? 1 : 4), [$"out{i}"], 1))];

        long peak = RunAll();

        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone, $"{reply}"));
        Assert.All(scripts, script => Assert.Equal(script.Reads.Length * ValueBytes, script.ReadBytes));
        Assert.InRange(peak, ValueBytes, 2 * _budget.Scripts.LimitBytes);
    }

    [Fact]
    public void A_script_runs_even_if_others_have_filled_the_share()
    {
        using var full = new Reservation(_budget.Scripts);
        full.Add(_budget.Scripts.LimitBytes);
        Script script = Start(reads: Keys(0, 4), writes: [], 0);

        _cluster.Until(() => _budget.Scripts.UsedBytes == 2 * _budget.Scripts.LimitBytes);
        _cluster.Until(() => _sink.Replies.Count == 1);

        Assert.Equal((true, 4 * ValueBytes), (_sink.Replies[0].IsDone, script.ReadBytes));
        Assert.Equal(full.Bytes, _budget.Scripts.UsedBytes);
    }

    [Fact]
    public void Large_commits_wait_for_each_other()
    {
        for (int i = 0; i < KeyCount; i++)
        {
            Start(reads: [], writes: [$"out{i}"], 400_000);
        }

        long peak = RunAll();

        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone, $"{reply}"));
        Assert.InRange(peak, 400_000, _budget.Scripts.LimitBytes + _budget.MaxRequestBytes);
    }

    [Theory]
    [InlineData(6, 1, "the data that the script needs from other nodes exceeds the 1048576 bytes")]
    [InlineData(0, 600_000, "the size of the script's keys and changes exceeds the 589824 bytes")]
    [Trait("Tier", "Extended")]
    public void A_script_that_can_never_fit_fails_without_effect(int keys, int writtenBytes, string error)
    {
        Start(reads: Keys(0, keys), writes: ["out"], writtenBytes);
        RunAll();
        Script check = Start(reads: ["out"], writes: [], 0);
        RunAll();

        Assert.Equal((FaultCode.ValueTooLarge, Outcome.NotApplied), (_sink.Replies[0].Fault, _sink.Replies[0].Outcome));
        Assert.StartsWith(error, _sink.Replies[0].Payload, StringComparison.Ordinal);
        Assert.Equal((true, 0), (_sink.Replies[1].IsDone, check.ReadBytes));
    }

    [Fact]
    public void Scripts_that_can_never_fit_share_what_they_fetch_until_they_fail()
    {
        string[] pages = Store("page", 8, PageBytes);
        for (int i = 0; i < 20; i++)
        {
            Start(pages, [$"{{a}}hits{i}"], 1, declared: [$"{{a}}hits{i}"]);
        }

        Script fitting = Start(pages[..2], ["{a}out"], 1, declared: ["{a}out"]);

        Assert.InRange(CountTransferred(), 2 * PageBytes, 3 * PageBytes);
        Assert.Equal(20, _sink.Replies.Count(static reply => reply.Fault == FaultCode.ValueTooLarge));
        Assert.Equal((true, 2 * PageBytes), (_sink.Replies[^1].IsDone, fitting.ReadBytes));
    }

    [Fact]
    public void A_script_stops_fetching_small_keys_at_the_limit()
    {
        Start(Keys(0, KeyCount), writes: [], 0);

        Assert.InRange(CountTransferred(), 5 * ValueBytes, 14 * ValueBytes);
        Assert.Equal(FaultCode.ValueTooLarge, _sink.Replies[0].Fault);
    }

    [Fact]
    public void A_script_is_not_refused_for_the_keys_of_others_in_its_round()
    {
        string[] pages = Store("page", 8, PageBytes);
        Script[] scripts = [.. pages.Chunk(2).Select(two => Start(two, writes: [], 0, declared: ["{a}"]))];

        RunAll();

        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone, $"{reply}"));
        Assert.All(scripts, script => Assert.Equal(2 * PageBytes, script.ReadBytes));
    }

    [Fact]
    public void After_a_script_has_exceeded_the_limit_equal_calls_fail_without_waiting_for_memory_or_fetching_a_value()
    {
        string[] pages = Store("page", 8, PageBytes);
        Start(pages, ["hits"], 1, declared: ["hits"]).Name = "reads all";
        RunAll();
        using var full = new Reservation(_budget.Scripts);
        full.Claim(2 * _budget.Scripts.LimitBytes, onGranted: null);
        for (int i = 0; i < 20; i++)
        {
            Script script = Start(pages, [$"hits{i}"], 1, declared: [$"hits{i}"]);
            (script.Name, script.StopsAtAbsentKey) = ("reads all", true);
        }

        _cluster.Network.Sent.Clear();
        _cluster.Until(() => _sink.Replies.Count == _started);

        Assert.All(_sink.Replies, reply => Assert.Equal((FaultCode.ValueTooLarge, Outcome.NotApplied), (reply.Fault, reply.Outcome)));
        Assert.All(_cluster.Network.Sent, frame => Assert.InRange(frame.Length, 0, PageBytes / 2));
    }

    [Fact]
    public void A_script_that_would_exceed_the_limit_only_on_guessed_values_succeeds()
    {
        string[] pages = Store("page", 8, PageBytes);
        Start(pages, ["hits"], 1, declared: ["hits"]).Name = "reads all";
        RunAll();

        Script script = Start(pages, ["hits"], 1, declared: ["hits"]);
        (script.Name, script.EnoughBytes) = ("reads enough", 2 * PageBytes);
        RunAll();

        Assert.Equal((true, 2 * PageBytes), (_sink.Replies[1].IsDone, script.ReadBytes));
    }

    [Fact]
    public void Scripts_that_wait_for_all_the_memory_take_turns()
    {
        string[] pages = Store("page", 2, PageBytes);
        using var full = new Reservation(_budget.Scripts);
        full.Claim(2 * _budget.Scripts.LimitBytes, onGranted: null);
        for (int i = 0; i < 12; i++)
        {
            Start(pages, writes: [], 0, declared: ["{a}"]);
            _cluster.Steps(20);
        }

        Start(Keys(0, 1), writes: [], 0, declared: ["{a}"]);
        _cluster.Steps(20);
        full.Dispose();
        RunAll();

        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone, $"{reply}"));
    }

    [Fact]
    public void Only_a_large_run_waits_while_another_engine_overdraws_the_share()
    {
        using var other = new Reservation(_budget.Scripts);
        other.Claim(2 * _budget.Scripts.LimitBytes, onGranted: null);
        Start(reads: [], ["{a}large"], 1).HeldBytes = 1_500_000;
        _cluster.Steps(200);
        Start(reads: [], ["{a}small"], 1).HeldBytes = 100_000;
        _cluster.Steps(200);

        Assert.Equal((ulong)_started, Assert.Single(_sink.Replies).Id);
        other.Dispose();
        RunAll();
        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone, $"{reply}"));
    }

    private static string[] Keys(int first, int count) => [.. Enumerable.Range(first, count).Select(static i => $"key{i % KeyCount}")];

    private string[] Store(string prefix, int count, int bytes)
    {
        var written = new RecordingSink();
        using IRequestSession session = _cluster[0].Engine.Open(written);
        string[] keys = [.. Enumerable.Range(0, count).Select(i => $"{prefix}{i}")];
        for (int i = 0; i < count; i++)
        {
            session.Submit(Fakes.Requests.Put((ulong)i, keys[i], new string('v', bytes)));
            _cluster.Until(() => written.Replies.Count > i);
        }

        return keys;
    }

    private long CountTransferred()
    {
        _cluster.Network.Sent.Clear();
        RunAll();
        return _cluster.Network.Sent.Where(static frame => frame.Lane == TransportLane.Requests).Sum(static frame => (long)frame.Length);
    }

    private Script Start(string[] reads, string[] writes, int writtenBytes, string[]? declared = null)
    {
        var script = new Script(reads, writes, writtenBytes);
        byte[][] keys = [.. (declared ?? (reads.Length > 0 ? reads : writes)).Select(Encoding.UTF8.GetBytes)];
        Assert.True(_proxy.Engine.Open(_sink).TryRun((ulong)++_started, script, keys, 0));
        return script;
    }

    /// <summary>Returns the most memory that the scripts have used.</summary>
    private long RunAll()
    {
        long peak = 0;
        _cluster.Until(() =>
        {
            peak = Math.Max(peak, _budget.Scripts.UsedBytes);
            return _sink.Replies.Count == _started;
        });
        Assert.Equal(0, _budget.Scripts.UsedBytes);
        return peak;
    }

    private sealed class Script(string[] reads, string[] writes, int writtenBytes) : IKeyProgram
    {
        public string[] Reads => reads;

        public int ReadBytes { get; private set; }

        /// <summary>As Lua code does that takes the length of a value.</summary>
        public bool StopsAtAbsentKey { get; set; }

        public int EnoughBytes { get; set; } = int.MaxValue;

        public int HeldBytes { get; set; }

        public string? Name { get; set; }

        public void Run(IKeyCopies copies)
        {
            ReadBytes = 0;
            if (!copies.TryHold(HeldBytes))
            {
                return;
            }

            foreach (string key in reads)
            {
                int? length = Call(copies, Fakes.Requests.Get(1, key));
                ReadBytes += length ?? 0;
                if (ReadBytes >= EnoughBytes || (length is null && StopsAtAbsentKey))
                {
                    break;
                }
            }

            Array.ForEach(writes, key => Call(copies, Fakes.Requests.Put(1, key, new string('w', writtenBytes))));
        }

        private static int? Call(IKeyCopies copies, byte[] request)
        {
            var replies = new ArrayBufferWriter<byte>();
            copies.CarryOut(request, replies);
            Assert.Equal(OperationStatus.Done, Reply.TryRead(replies.WrittenSpan, out Reply reply, out _));
            return reply.Flags.HasFlag(ReplyFlags.Found) ? reply.Payload.Length : null;
        }
    }
}
