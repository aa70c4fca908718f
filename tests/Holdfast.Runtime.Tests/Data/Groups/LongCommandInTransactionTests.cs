using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.Requests;

namespace Holdfast.Runtime.Tests.Data.Groups;

/// <summary>A long command runs in slices in transactions and scripts too. Each step of the cluster is one turn here.</summary>
public sealed class LongCommandInTransactionTests : IDisposable
{
    private const int Elements = 20_000;

    // The tags {a} and {b} are in different partitions.
    private readonly TestCluster _cluster = TestCluster.Formed(
        nodes: 1, partitions: 2, static options => options with { SliceSteps = 1_000, Budget = new BufferBudget(4 << 20) });

    private readonly CommandClient _client;

    public LongCommandInTransactionTests()
    {
        _client = new CommandClient(_cluster);
        _client.Run($"RPush {{a}}list {string.Join(' ', Enumerable.Range(0, Elements))}");
        _cluster[0].TakesOneTurn = true;
    }

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData("{a}absent")]
    [InlineData("{b}absent")]
    public void A_read_only_transaction_sorts_the_key_as_it_was_while_others_change_it(string other)
    {
        BatchSink read = _client.Begin(
            node: 0, token: "", "Sort {a}list DESC LIMIT 0 1", $"LLen {other}", "Sort {a}list ALPHA LIMIT 2 1", "LLen {a}list");
        _cluster.Steps(10);

        Assert.Equal([$"{Elements + 1}"], _client.Run("RPush {a}list 99999"));
        Assert.Null(read.Reply);
        Assert.Equal([$"*1 {Elements - 1}", "0", "*1 10", $"{Elements}"], CommandClient.Results(_client.Wait(read)));
    }

    [Theory]
    [InlineData("LLen {a}absent")]
    [InlineData("LLen {b}absent")]
    [InlineData("LRem {a}absent 0 x")]
    public void Other_keys_are_served_while_a_transaction_combines_a_small_set_with_large_ones(string other)
    {
        string members = string.Join(' ', Enumerable.Range(0, 2_000).Select(static i => $"m{i}"));
        _client.Run("SAdd {a}small m1 extra", $"SAdd {{a}}one {members}", $"SAdd {{a}}two {members} last");
        string[] commands = [.. Enumerable.Repeat("SUnion {a}small {a}one {a}two", 4), other, "SDiff {a}two {a}one", "SCard {a}two"];

        BatchSink transaction = _client.Begin(node: 0, token: "", commands);
        _cluster.Steps(3);

        Assert.Equal(["1"], _client.Run("RPush {a}other 1"));
        Assert.Null(transaction.Reply);
        string[] results = CommandClient.Results(_client.Wait(transaction));
        Assert.Equal(commands.Select(command => _client.Run(command)[0]), results);
        Assert.Equal(["0", "*1 last", "2001"], results[4..]);
    }

    [Fact]
    public void A_read_only_transaction_lists_the_key_as_it_was_while_others_change_it()
    {
        string[] expected = _client.Run("LRange {a}list 0 -1");
        BatchSink read = _client.Begin(node: 0, token: "", "LLen {a}list", "LRange {a}list 0 -1", "LIndex {a}list -1");
        _cluster.Steps(3);

        Assert.Equal([$"{Elements + 1}"], _client.Run("RPush {a}list 99999"));
        Assert.Null(read.Reply);
        Assert.Equal([$"{Elements}", expected[0], $"{Elements - 1}"], CommandClient.Results(_client.Wait(read)));
    }

    [Fact]
    public void Counting_many_long_strings_does_not_count_as_reading_them()
    {
        _client.Run($"Put {{a}}long {new string('x', 100_000)}");

        string exists = $"Exists {string.Join(' ', Enumerable.Repeat("{a}long", 1_000))}";

        Assert.Equal(["1000", $"{Elements}"], _client.Run(exists, "LLen {a}list"));
    }

    [Fact]
    public void A_short_log_of_long_sorts_is_replaced_by_a_snapshot()
    {
        using var cluster = TestCluster.Formed(nodes: 1, partitions: 1, static options => options with { SnapshotLogBytes = 1 << 20 });
        var client = new CommandClient(cluster);
        client.Run($"RPush {{a}}list {string.Join(' ', Enumerable.Range(0, Elements))}");
        cluster.Steps(2_000);
        Assert.Equal(default, cluster[0].Engine.Replicas.Single(static replica => !replica.Group.IsSystem).SnapshotIndex);

        for (int i = 0; i < 10; i++)
        {
            client.Run("SortStore {a}list {a}sorted DESC");
        }

        cluster.Steps(2_000);
        Assert.NotEqual(default, cluster[0].Engine.Replicas.Single(static replica => !replica.Group.IsSystem).SnapshotIndex);
    }

    [Theory]
    [InlineData("RPush {a}list 99999", "{a}list", "99999")]
    [InlineData("Rename {a}list {a}new", "{a}new", "19999")]
    public void A_transaction_sorts_a_key_that_it_has_written_exactly_once(string write, string key, string highest)
    {
        string[] commands = [write, $"Sort {key} DESC LIMIT 0 1"];
        BatchSink transaction = _client.Wait(_client.Begin(node: 0, token: "once", commands));
        Assert.Equal($"*1 {highest}", CommandClient.Results(transaction)[1]);
        string[] length = _client.Run($"RPush {key} 100000");

        Assert.Equal(transaction.Payload, _client.Wait(_client.Begin(node: 0, token: "once", commands)).Payload);
        Assert.Equal(length, _client.Run($"LLen {key}"));
    }

    [Fact]
    public void Heartbeats_are_kept_up_while_a_transaction_runs_long_commands_without_slices()
    {
        int before = _cluster[0].LifeSignRenewals;

        _client.Run(["RPush {a}list 99999", .. Enumerable.Repeat("Sort {a}list LIMIT 0 1", 10)]);

        Assert.InRange(_cluster[0].LifeSignRenewals - before, 1, int.MaxValue);
    }

    [Theory]
    [InlineData("RPush {b}log 1", "SortStore {a}list {a}sorted DESC")]
    [InlineData("SortStore {a}list {a}sorted DESC", "RPush {b}log 1")]
    [InlineData("SortStore {a}list {a}sorted DESC", "LMove {b}absent {a}absent LEFT LEFT")]
    public void Other_keys_are_served_during_each_step_of_a_long_transaction_across_partitions(string first, string second)
    {
        BatchSink transaction = _client.Begin(node: 0, token: "", first, second);

        AssertOtherKeysAreServedUntil(() => transaction.Reply is not null);

        Assert.Contains($"{Elements}", CommandClient.Results(transaction));
        Assert.Equal([$"{Elements}", $"{Elements - 1}"], _client.Run("LLen {a}sorted", "LIndex {a}sorted 0"));
    }

    [Theory]
    [InlineData("RPush {a}list 99999")]
    [InlineData("RPush {a}list 99999", "RPush {b}pushes 1")]
    public void A_write_to_the_input_of_a_long_prepare_waits_for_it_although_the_prepare_is_retried(params string[] write)
    {
        BatchSink transaction = _client.Begin(node: 0, token: "", "RPush {b}log 1", "SortStore {a}list {a}sorted DESC");
        _cluster.Steps(20);
        BatchSink push = _client.Begin(node: 0, token: "", write);

        AssertOtherKeysAreServedUntil(() => push.Reply is not null);

        Assert.Equal(["1", $"{Elements}"], CommandClient.Results(transaction));
        Assert.Equal($"{Elements + 1}", CommandClient.Results(push)[0]);
    }

    [Theory]
    [InlineData("{a}set")]
    [InlineData("{a}set", "{b}set")]
    public void Other_keys_are_served_while_a_script_commits_many_elements(params string[] keys)
    {
        string members = string.Join(' ', Enumerable.Range(0, 5_000));
        var script = new FixedScript([.. keys.Select(key => $"SAdd {key} {members}")]);
        var sink = new RecordingSink();
        Assert.True(_cluster[0].Engine.Open(sink).TryRun(1, script, [.. keys.Select(Encoding.UTF8.GetBytes)], timeoutMs: 60_000));

        AssertOtherKeysAreServedUntil(() => sink.Find(1) is not null);

        Assert.All(keys, key => Assert.Equal(["5000"], _client.Run($"SCard {key}")));
    }

    [Theory]
    [InlineData("RPush {a}log 1", "LLen {a}log")]
    [InlineData("RPush {a}log 1", "RPush {b}log 1")]
    [InlineData("RPush {b}log 1", "LLen {b}log")]
    public void Other_keys_are_served_during_a_long_write_that_depends_on_the_time(string first, string last)
    {
        _client.Run([.. Enumerable.Range(1, 1_000).Select(static id => $"XAdd {{a}}stream {id}-1 f v"), "XGroupCreate {a}stream g 0"]);

        BatchSink write = _client.Begin(node: 0, token: "", first, "XReadGroup {a}stream g c 0 \0 >", last);
        AssertOtherKeysAreServedUntil(() => write.Reply is not null);

        Assert.EndsWith("1000-1 *2 f v", CommandClient.Results(write)[1], StringComparison.Ordinal);
        Assert.Equal(["2"], _client.Run("XAck {a}stream g 1-1 1000-1"));
    }

    [Fact]
    public void Other_keys_are_served_during_a_write_in_pieces_that_depends_on_the_time_and_all_replicas_agree()
    {
        using var cluster = TestCluster.Formed(
            nodes: 3, partitions: 1, static options => options with { SliceSteps = 1_000, MaxEntryBytes = 4_096, PieceBytes = 4_096 });
        var client = new CommandClient(cluster);
        client.Run("Put {a}other 0");
        cluster.Nodes.ToList().ForEach(static node => node.TakesOneTurn = true);
        string pairs = string.Join(' ', Enumerable.Range(0, 3_000).Select(static i => $"f{i} v"));

        BatchSink write = client.Begin(node: 0, token: "", $"HSetEx {{a}}hash EX 1000 FIELDS 3000 {pairs}");
        while (write.Reply is null)
        {
            BatchSink other = client.Begin(node: 0, token: "", "Put {a}other 1");
            cluster.Steps(30);
            Assert.Equal(FaultCode.None, other.Reply?.Fault);
        }

        Assert.Equal(["1"], CommandClient.Results(write));
        PartitionReplica[] replicas = [.. cluster.Nodes.SelectMany(static node => node.Engine.Replicas.OfType<PartitionReplica>())];
        cluster.Until(() => replicas.DistinctBy(static replica => replica.Raft.Applied).Count() == 1);
        Assert.Single(replicas.DistinctBy(static replica => replica.Machine.State.Checksum));
    }

    [Fact]
    public void Other_keys_are_served_during_a_write_with_many_arguments()
    {
        BatchSink write = _client.Begin(node: 0, token: "", $"SAdd {{a}}set {string.Join(' ', Enumerable.Range(0, Elements))}");

        AssertOtherKeysAreServedUntil(() => write.Reply is not null);

        Assert.Equal([$"{Elements}"], CommandClient.Results(write));
    }

    [Fact]
    public void A_read_of_many_stream_entries_runs_in_slices()
    {
        _client.Run([.. Enumerable.Range(1, 1_000).Select(static id => $"XAdd {{a}}stream {id}-1 f v")]);

        BatchSink read = _client.Begin(node: 0, token: "", "XRead {a}stream 0 \0 0-0");
        _cluster.Steps(10);

        Assert.Null(read.Reply);
        Assert.EndsWith("1000-1 *2 f v", CommandClient.Results(_client.Wait(read))[0], StringComparison.Ordinal);
    }

    [Fact]
    public void An_element_that_is_not_a_number_fails_only_the_sort()
    {
        _client.Run("RPush {a}list x");

        Assert.Equal(
            ["InvalidArgument One or more scores can't be converted into double", $"{Elements + 1}"],
            _client.Run("Sort {a}list", "LLen {a}list"));
    }

    [Fact]
    public void Results_that_are_too_long_together_fail_the_transaction()
    {
        BatchSink read = _client.Wait(_client.Begin(node: 0, token: "", [.. Enumerable.Repeat("Sort {a}list BY nosort", 16)]));

        Assert.Equal(FaultCode.ValueTooLarge, read.Reply!.Fault);
        Assert.Contains("--max-buffer-memory", read.Reply.Payload, StringComparison.Ordinal);
    }

    [Fact]
    public void Sorts_that_read_too_much_together_fail_the_transaction()
    {
        _client.Run($"RPush {{a}}wide {string.Join(' ', Enumerable.Range(0, 64).Select(static i => $"{i}".PadRight(4000, 'x')))}");

        BatchSink read = _client.Wait(_client.Begin(node: 0, token: "", [.. Enumerable.Repeat("Sort {a}wide ALPHA LIMIT 99 1", 300)]));

        Assert.Equal(FaultCode.ValueTooLarge, read.Reply!.Fault);
        Assert.Contains("limit for values read and copied", read.Reply.Payload, StringComparison.Ordinal);
    }

    [Fact]
    public void A_script_that_stores_the_result_sorts_only_in_slices()
    {
        var script = new SortingScript();
        var sink = new RecordingSink();
        Assert.True(_cluster[0].Engine.Open(sink).TryRun(1, script, ["{a}list"u8.ToArray()], timeoutMs: 60_000));
        _cluster.Until(() => script.IsSorting || sink.Find(1) is not null);

        Assert.Equal(["0"], _client.Run("LLen {a}other"));
        Assert.True(script.IsSorting);
        _cluster.Until(() => sink.Find(1) is not null);
        Assert.Equal(1, script.Sorts);
        Assert.Equal([$"{Elements - 1}"], _client.Run("LIndex {a}sorted 0"));
    }

    private void AssertOtherKeysAreServedUntil(Func<bool> hasReply)
    {
        for (int round = 0; !hasReply() || _cluster[0].Engine.OpenTransactions > 0; round++)
        {
            Assert.True(round < 2_000, "the long request ends");
            BatchSink[] writes = [_client.Begin(node: 0, token: "", "Put {a}other 1"), _client.Begin(node: 0, token: "", "Put {b}other 1")];
            _cluster.Steps(15);
            Assert.All(writes, static write => Assert.Equal(FaultCode.None, write.Reply?.Fault));
        }
    }

    private sealed class FixedScript(string[] commands) : IKeyProgram
    {
        public void Run(IKeyCopies copies) =>
            Array.ForEach(commands, command => copies.CarryOut(Encode(CommandClient.Parse(command.Split(' '))), new ChunkedBuffer()));
    }

    private sealed class SortingScript : IKeyProgram
    {
        public bool IsSorting { get; private set; }

        public int Sorts { get; private set; }

        public void Run(IKeyCopies copies)
        {
            IsSorting = true;
            copies.CarryOut(Encode(CommandClient.Parse("SortStore {a}list {a}sorted DESC LIMIT 0 1".Split(' '))), new ChunkedBuffer());
            IsSorting = false;
            Sorts += copies.LacksKey ? 0 : 1;
        }
    }
}
