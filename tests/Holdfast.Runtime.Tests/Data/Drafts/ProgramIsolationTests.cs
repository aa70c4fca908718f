using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>Whatever a program does, it is answered by its deadline, and neither the engine nor other programs suffer.</summary>
public sealed class ProgramIsolationTests : IDisposable
{
    private readonly TestCluster _cluster = TestCluster.Formed(3, partitions: 1);
    private readonly RecordingSink _sink = new();
    private ulong _lastId;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Programs_that_wait_for_their_turn_past_their_deadline_are_each_answered_once()
    {
        for (int i = 0; i < 400; i++)
        {
            Run(new Program(copies => Increment(copies, "stock")) { Cost = 10_000_000 }, [$"order:{i}", "stock"], 100 + (uint)(i / 100));
        }

        AllAnswered();
        _cluster.Steps(100);
        Assert.Equal(400, _sink.Replies.DistinctBy(reply => reply.Id).Count());
        Assert.Equal(400, _sink.Replies.Count);
        Assert.Contains(_sink.Replies, reply => reply.IsDone);
        Assert.Contains(_sink.Replies, reply => reply is { Fault: FaultCode.Timeout, Outcome: Outcome.NotApplied });
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void At_a_proxy_a_program_that_names_a_new_key_in_each_run_ends_at_its_deadline_and_does_not_hold_up_the_next()
    {
        TestProxy proxy = _cluster.StartProxy("proxy:1", join: 0);
        _cluster.Until(() => proxy.WaitingFor is null);
        int runs = 0;
        ulong searching = Run(new Program(copies => Increment(copies, $"new:{runs++}")), ["first"], timeoutMs: 600, proxy.Engine);
        ulong next = Run(new Program(copies => Increment(copies, "first")), ["first"], timeoutMs: 600, proxy.Engine);

        AllAnswered();
        Assert.Equal([(next, FaultCode.None), (searching, FaultCode.Timeout)], _sink.Replies.Select(reply => (reply.Id, reply.Fault)));
        Assert.Contains("keys that it did not declare", _sink.Replies[^1].Payload, StringComparison.Ordinal);
        int before = runs;
        _cluster.Steps(100);
        Assert.Equal(before, runs);
    }

    [Fact]
    public void A_program_that_waits_behind_one_with_a_later_deadline_is_refused_at_its_own()
    {
        _cluster.Crash(1);
        _cluster.Crash(2);
        Run(new Program(copies => Increment(copies, "a")), ["a"], timeoutMs: 60_000);
        ulong hurried = Run(new Program(copies => Increment(copies, "a")), ["a"], timeoutMs: 100);
        _cluster.Steps(110);
        Assert.Equal((hurried, Outcome.NotApplied), (Assert.Single(_sink.Replies).Id, _sink.Replies[0].Outcome));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Expensive_programs_run_in_separate_turns(bool shareKey)
    {
        _cluster[0].TakesOneTurn = true;
        int step = 0;
        List<int> runs = [];
        for (int i = 0; i < 8; i++)
        {
            Run(new Program(_ => runs.Add(step)) { Cost = 1_000_000_000 }, [shareKey ? "a" : $"a{i}"]);
        }

        _cluster.Until(() => ++step > 0 && _sink.Replies.Count == 8);
        Assert.All(_sink.Replies, reply => Assert.True(reply.IsDone));
        Assert.Equal(8, runs.Distinct().Count());
    }

    [Fact]
    public void A_program_that_throws_fails_without_effect_and_is_logged()
    {
        var log = new RecordingIncidentLog();
        _cluster[0].Engine.Requests.Incidents.Log = log;
        long counted = 0;
        Run(new Program(copies => Invariant.Require(Increment(copies, "a") < 0, "as asked")), ["a"]);
        Run(new Program(copies => counted = Increment(copies, "a")), ["a"]);
        AllAnswered();

        Assert.Equal([Outcome.NotApplied, Outcome.Done], _sink.Replies.Select(reply => reply.Outcome));
        Assert.Equal(1, counted);
        Assert.IsType<InvariantViolationException>(Assert.Single(log.Errors));
    }

    private static long Increment(IKeyCopies copies, string key)
    {
        var replies = new ArrayBufferWriter<byte>();
        copies.CarryOut(
            Fakes.Requests.Encode(new Request { Operation = Operation.Increment, Key = Encoding.UTF8.GetBytes(key), Argument = 1 }), replies);
        Assert.Equal(OperationStatus.Done, Reply.TryRead(replies.WrittenSpan, out Reply reply, out _));
        return reply.Number;
    }

    private ulong Run(IKeyProgram program, string[] keys, uint timeoutMs = 0, IEngine? engine = null)
    {
        engine ??= _cluster[0].Engine;
        Assert.True(engine.Open(_sink).TryRun(++_lastId, program, [.. keys.Select(Encoding.UTF8.GetBytes)], timeoutMs));
        return _lastId;
    }

    private void AllAnswered() => _cluster.Until(() => _sink.Replies.Count >= (int)_lastId);

    private sealed class Program(Action<IKeyCopies> run) : IKeyProgram
    {
        public long Cost { get; init; }

        public void Run(IKeyCopies copies) => run(copies);
    }
}
