using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.Requests;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>A long script runs in slices, and still takes effect atomically.</summary>
[Trait("Tier", "Extended")]
public sealed class LongScriptTests : IDisposable
{
    private const long Millisecond = 1_000_000;

    private readonly TestCluster _cluster = TestCluster.Formed(3, partitions: 1);
    private readonly RecordingSink _sink = new();
    private ulong _lastId;

    public LongScriptTests()
    {
        foreach (TestNode node in _cluster.Nodes)
        {
            node.TakesOneTurn = true;
        }
    }

    private uint Leader => _cluster.LeaderOf(0)!.Value;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void Other_commands_and_short_scripts_are_served_while_long_scripts_run_one_after_another()
    {
        Script[] scripts = [.. Enumerable.Range(0, 3).Select(_ => new Script(script => script.Spend(1_000)))];
        ulong[] ids = [.. scripts.Select(script => Begin(script, "a"))];
        _cluster.Until(() => scripts[0].Spent > 100);

        Assert.True(Await(Begin(new Script(script => script.Increment("a")), "a")).IsDone);
        Assert.Equal(2, Await(Submit(id => Increment(id, "a"))).Number);
        Assert.All(ids, id => Assert.Null(_sink.Find(id)));

        Await(ids[^1]);
        Assert.Equal(ids, _sink.Replies[^3..].Where(reply => reply.IsDone).Select(reply => reply.Id));
        Assert.All(scripts, script => Assert.Equal((2, 1_000), (script.Runs, script.Spent)));
    }

    [Fact]
    public void Long_scripts_do_not_time_out_while_one_of_them_advances()
    {
        Script[] scripts = [.. Enumerable.Range(0, 2).Select(_ => new Script(script => script.Spend(4_000)))];
        long beganMs = _cluster.NowMs;
        KeptReply[] replies = [.. scripts.Select(script => Begin(script, timeoutMs: 300)).ToArray().Select(Await)];
        Assert.All(replies, reply => Assert.True(reply.IsDone, reply.Payload));
        Assert.InRange(_cluster.NowMs - beganMs, 1_000, long.MaxValue);
    }

    [Fact]
    public void Endless_scripts_time_out_in_the_end_whether_they_run_or_wait()
    {
        _cluster.StepMicros = 50_000;
        Script[] scripts = [.. Enumerable.Range(0, 2).Select(_ => new Script(script => script.Spend(int.MaxValue)))];
        KeptReply[] replies = [.. scripts.Select(script => Begin(script, timeoutMs: 300)).ToArray().Select(Await)];
        Assert.All(replies, reply => Assert.Equal((FaultCode.Timeout, Outcome.NotApplied), (reply.Fault, reply.Outcome)));
        Assert.All(scripts, script => Assert.False(script.IsRunning));
        Assert.True(Await(Begin(new Script(script => script.Spend(100)))).IsDone);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_long_script_sees_one_moment_of_a_key_that_is_written_all_the_time(bool writes)
    {
        long first = 0;
        long second = 0;
        var script = new Script(script =>
        {
            first = script.Get("hot");
            script.Spend(1_500);
            second = writes ? script.Increment("hot") - 1 : script.Get("hot");
        });
        Await(Submit(id => Increment(id, "hot")));
        ulong id = Begin(script);
        var plain = new RecordingSink();
        IRequestSession writer = _cluster[Leader].Engine.Open(plain);
        ulong sent = 0;
        _cluster.Until(() =>
        {
            writer.Submit(Increment(++sent, "hot"));
            return _sink.Find(id) is not null;
        });

        _cluster.Until(() => plain.Replies.Count == (int)sent);
        Assert.Equal((true, 3, first), (_sink.Find(id)!.IsDone, script.Runs, second));
        Assert.Equal((long)sent + (writes ? 3 : 2), Await(Submit(id => Increment(id, "hot"))).Number);
    }

    [Fact]
    public void A_long_script_that_meets_another_changed_key_in_each_run_finally_locks_the_partition()
    {
        var script = new Script(script =>
        {
            script.Spend(200);
            script.Get($"k{script.Runs}");
        });
        ulong id = Begin(script);
        _cluster.Until(() =>
        {
            Submit(id => Increment(id, $"k{script.Runs}"));
            return _sink.Find(id) is not null;
        });

        Assert.True(_sink.Find(id)!.IsDone);
        Assert.InRange(script.Runs, 4, 5);
    }

    [Fact]
    public void A_long_script_that_gives_up_does_not_run_again_for_a_changed_key()
    {
        var script = new Script(script =>
        {
            script.Increment("a");
            script.Spend(200);
            script.Copies.GiveUp();
        });
        ulong id = Begin(script);
        _cluster.Until(() => script is { Runs: 2, Spent: > 10 });
        Await(Submit(id => Increment(id, "a")));

        Assert.Equal((true, 2), (Await(id).IsDone, script.Runs));
        Assert.Equal(2, Await(Submit(id => Increment(id, "a"))).Number);
    }

    [Theory]
    [InlineData(Operation.Delete)]
    [InlineData(Operation.Flush)]
    public void A_list_can_be_removed_while_a_paused_script_shares_its_blocks(Operation removal)
    {
        Await(Submit(id => Call(id, Function.RPush, ["list", .. Enumerable.Range(0, 5_000).Select(i => $"{i}")])));
        Script script = Pushing();
        ulong id = Begin(script);
        _cluster.Until(() => script is { Runs: 2, Spent: > 10 });

        Await(Submit(id => Encode(new Request { Id = id, Operation = removal, Key = removal == Operation.Delete ? "list"u8 : default })));

        Assert.Equal((true, 3), (Await(id).IsDone, script.Runs));
        Assert.Equal(2, Await(Submit(id => Call(id, Function.LLen, ["list"]))).Number);
        Await(Submit(id => Call(id, Function.LTrim, ["list", "1", "0"])));
        _cluster.Until(() => _cluster[Leader].Engine.Replicas.OfType<PartitionReplica>().Single().Machine.State.UsedBytes == 0);
    }

    [Theory]
    [InlineData(Operation.Call)]
    [InlineData(Operation.Flush)]
    public void A_script_runs_again_if_its_key_changes_while_its_large_commit_is_built(Operation change)
    {
        Await(Submit(id => Call(id, Function.RPush, ["list", .. Enumerable.Range(0, 5_000).Select(i => $"{i}")])));
        byte[] push = Call(0, Function.RPush, ["list", new string('v', 1 << 20)]);
        var script = new Script(script =>
        {
            script.Spend(30);
            for (int i = 0; i < 20; i++)
            {
                script.Send(push);
            }
        });
        ulong id = Begin(script);
        _cluster.Until(() => script is { Runs: 2, IsRunning: false });

        ulong other = Submit(id => change == Operation.Flush
            ? Encode(new Request { Id = id, Operation = change })
            : Call(id, Function.LTrim, ["list", "1", "0"]));

        Assert.Equal((true, true, 3), (Await(other).IsDone, Await(id).IsDone, script.Runs));
        Assert.Equal(20, Await(Submit(id => Call(id, Function.LLen, ["list"]))).Number);
    }

    [Fact]
    public void Other_commands_are_served_while_the_commit_of_many_short_keys_is_built()
    {
        var script = new Script(script =>
        {
            script.Spend(30);
            for (int i = 0; i < 10_000; i++)
            {
                script.Increment($"k{i}");
            }
        });
        ulong id = Begin(script);
        _cluster.Until(() => script is { Runs: 2, IsRunning: false });

        // The commit is not in the log yet, so this write comes first.
        Assert.Equal(1, Await(Submit(id => Increment(id, "k0"))).Number);
        Assert.Equal((true, 3), (Await(id).IsDone, script.Runs));
        Assert.Equal(3, Await(Submit(id => Increment(id, "k0"))).Number);
    }

    [Fact]
    public void An_engine_that_stops_ends_its_paused_script()
    {
        Await(Submit(id => Call(id, Function.RPush, ["list", .. Enumerable.Range(0, 5_000).Select(i => $"{i}")])));
        Script script = Pushing();
        Begin(script);
        _cluster.Until(() => script is { Runs: 2, Spent: > 10 });
        _cluster.Crash(Leader);
        Assert.False(script.IsRunning);
    }

    private static Script Pushing() => new(script =>
    {
        script.Send(Call(0, Function.RPush, ["list", "first"]));
        script.Spend(400);
        script.Send(Call(0, Function.LPush, ["list", "second"]));
    });

    private static byte[] Increment(ulong id, string key) =>
        Encode(new Request { Id = id, Operation = Operation.Increment, Key = Encoding.UTF8.GetBytes(key), Argument = 1 });

    private ulong Submit(Func<ulong, byte[]> request)
    {
        _cluster[Leader].Engine.Open(_sink).Submit(request(++_lastId));
        return _lastId;
    }

    private ulong Begin(Script script, string? key = null, uint timeoutMs = 0)
    {
        byte[][] keys = key is null ? [] : [Encoding.UTF8.GetBytes(key)];
        Assert.True(_cluster[Leader].Engine.Open(_sink).TryRun(++_lastId, script, keys, timeoutMs));
        return _lastId;
    }

    private KeptReply Await(ulong id)
    {
        _cluster.Until(() => _sink.Find(id) is not null);
        return _sink.Find(id)!;
    }

    private sealed class Script(Action<Script> body) : IKeyProgram
    {
        public IKeyCopies Copies { get; private set; } = null!;

        public int Runs { get; private set; }

        /// <summary>The estimated milliseconds of the current run.</summary>
        public int Spent { get; private set; }

        public bool IsRunning { get; private set; }

        public void Run(IKeyCopies copies)
        {
            (Copies, Runs, Spent, IsRunning) = (copies, Runs + 1, 0, true);
            body(this);
            IsRunning = false;
        }

        public void Spend(int milliseconds)
        {
            while (Spent < milliseconds && Copies.MayContinue(Spent * Millisecond))
            {
                Spent++;
            }
        }

        public long Increment(string key) => Send(LongScriptTests.Increment(0, key)).Number;

        public long Get(string key) => long.TryParse(Send(Fakes.Requests.Get(0, key)).Payload, out long number) ? number : 0;

        public Reply Send(byte[] request)
        {
            var replies = new ArrayBufferWriter<byte>();
            if (!Copies.LacksKey)
            {
                Copies.CarryOut(request, replies);
            }

            return Reply.TryRead(replies.WrittenSpan, out Reply reply, out _) == OperationStatus.Done ? reply : default;
        }
    }
}
