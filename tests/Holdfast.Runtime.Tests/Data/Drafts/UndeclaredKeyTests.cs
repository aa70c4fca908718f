using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Drafts;

/// <summary>Scripts that stop at the first absent key, so that guesses reveal no further ones. They run at a proxy.</summary>
public sealed class UndeclaredKeyTests : IDisposable
{
    private const int Jobs = 400;
    private const string ProxyAddress = "proxy:1";

    private readonly TestCluster _cluster = TestCluster.Formed(nodes: 3, partitions: 4, WithSmallFetches);
    private readonly RecordingSink _sink = new();
    private readonly TestProxy _proxy;
    private readonly CommandClient _client;
    private ulong _lastId;

    public UndeclaredKeyTests()
    {
        _proxy = _cluster.StartProxy(ProxyAddress, join: 0, WithSmallFetches);
        _client = new CommandClient(_cluster);
        _cluster.Until(() => _proxy.WaitingFor is null);
        _cluster.Steps(1_100);
        _client.Run([.. Enumerable.Range(0, Jobs).Select(job => $"HSet {{job{job}}} next {job + 1}")]);
    }

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void All_runs_together_read_each_key_only_a_few_times(bool checksExistence)
    {
        var script = new Chain { ChecksExistence = checksExistence };

        Assert.True(Await(Begin(script)).IsDone);

        Assert.InRange(script.Reads, Jobs, 6 * Jobs);
        Assert.Equal([$"{Jobs}"], _client.Run("HGet {result} last"));
    }

    [Fact]
    public void The_script_waits_for_its_keys_although_it_guesses_the_replies_of_a_large_one()
    {
        _client.Run($"SAdd {{seen}} {string.Join(' ', Enumerable.Range(Jobs, 2_000))}");
        var script = new Chain { AlsoSends = "SAdd {seen}" };

        Assert.True(Await(Begin(script)).IsDone);

        Assert.InRange(script.Reads, Jobs, 6 * Jobs);
        Assert.Equal([$"{Jobs}", $"{Jobs + 2_000}"], _client.Run("HGet {result} last", "SCard {seen}"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Extended")]
    public void Jobs_in_one_large_hash_are_read_only_a_few_times_each_and_without_a_copy(bool deletesThem)
    {
        const int Others = 60_000;
        string[] others = [.. Enumerable.Range(0, Others).Select(field => $"other{field} {new string('x', 100)}")];
        _client.Run($"HSet {{jobs}} {string.Join(' ', others.Concat(Enumerable.Range(0, Jobs).Select(job => $"{job} {job + 1}")))}");
        _cluster.Steps(1_000);
        _cluster.Network.Sent.Clear();
        var script = new Chain { Hash = "{jobs}", AlsoSends = deletesThem ? "HDel {jobs}" : null };

        Assert.True(Await(Begin(script)).IsDone);

        Assert.InRange(script.Reads, Jobs, 6 * Jobs);
        Assert.InRange(_cluster.Network.Sent.Sum(frame => frame.Length), 1, 50 * Others);
        Assert.Equal([$"{Jobs}", $"{Others + (deletesThem ? 0 : Jobs)}"], _client.Run("HGet {result} last", "HLen {jobs}"));
    }

    [Fact]
    public void A_fetched_guess_that_the_script_has_overwritten_is_corrected()
    {
        _client.Run($"HSet {{jobs}} {string.Join(' ', Enumerable.Range(0, 60_000).Select(job => $"{job} {(job + 1) % Jobs}"))}");

        // The jobs form a circle, which ends only because the script has deleted the first one.
        Assert.True(Await(Begin(new Chain { Hash = "{jobs}", AlsoSends = "HDel {jobs}" })).IsDone);

        Assert.Equal(["0", $"{60_000 - Jobs}"], _client.Run("HGet {result} last", "HLen {jobs}"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("{jobs}")]
    public void Each_run_gets_further_although_the_replies_are_too_slow_to_wait_for(string? hash)
    {
        const int SlowJobs = 4;
        _client.Run($"HSet {{jobs}} {string.Join(' ', Enumerable.Range(-60_000, 60_000 + Jobs).Select(job => $"{job} {job + 1}"))}");
        var script = new Chain { Hash = hash };
        ulong id = Begin(script);
        _cluster.Until(() => script.Job >= Jobs - SlowJobs);

        _cluster.Network.DelayMs = static (_, to) => to == ProxyAddress ? 300 : 0;

        Assert.True(Await(id).IsDone);
        Assert.InRange(script.Reads, Jobs, (6 + SlowJobs) * Jobs);
        Assert.Equal([$"{Jobs}"], _client.Run("HGet {result} last"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Reads_of_a_large_key_after_many_waits_do_not_make_the_script_copy_it(bool trimsIt)
    {
        const int Elements = 2_000;
        _client.Run($"RPush {{list}} {string.Join(' ', Enumerable.Repeat(new string('x', 3_000), Elements))}");
        _cluster.Steps(1_000);
        _cluster.Network.Sent.Clear();
        string[] reads = trimsIt ? ["LTrim {list} 0 9", "LRange {list} 0 -1", "LRange {list} 0 -2"]
            : [.. Enumerable.Range(0, 100).Select(index => $"LIndex {{list}} {index}")];

        Assert.True(Await(Begin(new Chain { EndsWith = reads })).IsDone);

        // The leader sends the untrimmed list once, as a guess that is dropped.
        Assert.InRange(_cluster.Network.Sent.Sum(frame => frame.Length), 1, (trimsIt ? 4_000 : 1_000) * Elements);
    }

    [Fact]
    public void Scripts_that_share_a_round_find_their_keys_together()
    {
        const int Depth = 40;
        Chain[] scripts = [.. Enumerable.Range(0, 10).Select(_ => new Chain { First = Jobs - Depth })];

        ulong[] ids = [.. scripts.Select(script => Begin(script))];

        Assert.All(ids, id => Assert.True(Await(id).IsDone));
        Assert.All(scripts, script => Assert.InRange(script.Reads, Depth, Depth * Depth));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("{jobs}")]
    public void Scripts_that_wait_for_the_same_slow_partition_stay_in_one_round(string? hash)
    {
        _client.Run($"HSet {{jobs}} {string.Join(' ', Enumerable.Range(-2_000, 2_000 + Jobs).Select(job => $"{job} {job + 1}"))}");
        _cluster.Network.DelayMs = static (_, to) => to == ProxyAddress ? 300 : 0;

        ulong[] ids = [.. Enumerable.Range(0, 15).Select(_ => Begin(new Chain { First = Jobs - 1, Hash = hash }))];

        Assert.True(Await(ids[0]).IsDone);
        Assert.All(ids, id => Assert.True(_sink.Find(id)?.IsDone));
    }

    [Fact]
    public void The_script_does_not_time_out_while_it_finds_keys_and_does_not_hold_up_the_next()
    {
        _cluster.StepMicros = 10_000;
        long beganMs = _cluster.NowMs;
        ulong searching = Begin(new Chain(), timeoutMs: 2_000);
        ulong next = Begin(new Chain { First = Jobs - 1 });

        Assert.True(Await(searching).IsDone);

        Assert.Equal([next, searching], _sink.Replies.Select(reply => reply.Id));
        Assert.InRange(_cluster.NowMs - beganMs, 2_001, long.MaxValue);
    }

    [Fact]
    public void A_write_to_a_key_that_the_script_has_waited_for_is_not_missed()
    {
        var script = new Chain();
        ulong id = Begin(script);
        _cluster.Until(() => script.Job > Jobs / 2);

        _client.Run("HSet {job50} next 9999");

        Assert.True(Await(id).IsDone);
        Assert.Equal(["9999"], _client.Run("HGet {result} last"));
    }

    [Fact]
    public void The_script_takes_effect_once_if_a_leader_crashes_while_it_waits()
    {
        var script = new Chain { AlsoSends = "RPush {log}" };
        ulong id = Begin(script);
        _cluster.Until(() => script.Job > Jobs / 2);

        _cluster.Crash(2);

        Assert.True(Await(id).IsDone);
        Assert.Equal([$"{Jobs}", $"{Jobs}"], _client.Run("HGet {result} last", "LLen {log}"));
    }

    private static EngineOptions WithSmallFetches(EngineOptions options) => options with { MaxFetchCost = 4_096 };

    private ulong Begin(Chain script, uint timeoutMs = 0)
    {
        Assert.True(_proxy.Engine.Open(_sink).TryRun(++_lastId, script, [], timeoutMs));
        return _lastId;
    }

    private KeptReply Await(ulong id)
    {
        _cluster.Until(() => _sink.Find(id) is not null);
        return _sink.Find(id)!;
    }

    /// <summary>Follows the jobs, each of which names the next, and stores the first number without a job.</summary>
    private sealed class Chain : IKeyProgram
    {
        public int First { get; init; }

        public bool ChecksExistence { get; init; }

        /// <summary>The hash that has a field for each job; null if each has its own key.</summary>
        public string? Hash { get; init; }

        /// <summary>A command that gets the number of each job as its last argument.</summary>
        public string? AlsoSends { get; init; }

        /// <summary>Commands that follow the last job.</summary>
        public string[] EndsWith { get; init; } = [];

        public int Job { get; private set; }

        /// <summary>The jobs that were read, in all runs.</summary>
        public int Reads { get; private set; }

        public void Run(IKeyCopies copies)
        {
            for (Job = First; TryRead(copies, out int next); Job = next)
            {
                if (AlsoSends is not null)
                {
                    Send(copies, CommandClient.Parse($"{AlsoSends} {Job}".Split(' ')));
                }
            }

            foreach (string command in Job == Jobs ? EndsWith : [])
            {
                Send(copies, CommandClient.Parse(command.Split(' ')));
            }

            Send(copies, CommandClient.Parse(["HSet", "{result}", "last", $"{Job}"]));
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

        private bool TryRead(IKeyCopies copies, out int next)
        {
            (next, Reads) = (0, Reads + 1);
            var measure = new Request { Operation = Operation.Measure, Key = Encoding.UTF8.GetBytes($"{{job{Job}}}") };
            if (ChecksExistence && !Send(copies, measure).Flags.HasFlag(ReplyFlags.Found))
            {
                return false;
            }

            Reply reply = Send(copies, CommandClient.Parse(Hash is null ? ["HGet", $"{{job{Job}}}", "next"] : ["HGet", Hash, $"{Job}"]));
            return !copies.LacksKey && int.TryParse(CommandClient.TextOf(reply.Payload), out next);
        }
    }
}
