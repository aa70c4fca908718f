using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Scripting;

/// <summary>Scripts at a proxy, which fetches all keys. Its budget of 4 MiB allows 1 MiB of fetched data and commits of 576 KiB.</summary>
public sealed class ScriptMemoryTests : IDisposable
{
    private const int ValueBytes = 200_000;
    private const int KeyCount = 32;

    private readonly TestCluster _cluster = TestCluster.Formed(3, partitions: 8, segmentBytes: 16 << 20);
    private readonly BufferBudget _budget = new(4 << 20);
    private readonly RecordingSink _sink = new();
    private readonly TestProxy _proxy;
    private int _started;

    public ScriptMemoryTests()
    {
        _proxy = _cluster.StartProxy("proxy:1", join: 0, options => options with { Budget = _budget });
        _cluster.Until(() => _proxy.WaitingFor is null);
        var written = new RecordingSink();
        using IRequestSession session = _cluster[0].Engine.Open(written);
        for (int i = 0; i < KeyCount; i++)
        {
            session.Submit(Fakes.Requests.Put((ulong)i, $"key{i}", new string('v', ValueBytes)));
            _cluster.Until(() => written.Replies.Count > i);
        }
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

    private static string[] Keys(int first, int count) => [.. Enumerable.Range(first, count).Select(static i => $"key{i % KeyCount}")];

    private Script Start(string[] reads, string[] writes, int writtenBytes)
    {
        var script = new Script(reads, writes, writtenBytes);
        byte[][] keys = [.. (reads.Length > 0 ? reads : writes).Select(Encoding.UTF8.GetBytes)];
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

        public void Run(IKeyCopies copies)
        {
            ReadBytes = reads.Sum(key => Call(copies, Fakes.Requests.Get(1, key)));
            Array.ForEach(writes, key => Call(copies, Fakes.Requests.Put(1, key, new string('w', writtenBytes))));
        }

        private static int Call(IKeyCopies copies, byte[] request)
        {
            var replies = new ArrayBufferWriter<byte>();
            copies.CarryOut(request, replies);
            Assert.Equal(OperationStatus.Done, Reply.TryRead(replies.WrittenSpan, out Reply reply, out _));
            return reply.Payload.Length;
        }
    }
}
