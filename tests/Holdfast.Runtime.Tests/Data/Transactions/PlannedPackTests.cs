using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.SpreadScene;

namespace Holdfast.Runtime.Tests.Data.Transactions;

/// <summary>Pipelined commands that read one partition to write another are committed together.</summary>
public sealed class PlannedPackTests : IDisposable
{
    private static readonly string A = $"{{{KeyIn(3)}}}";
    private static readonly string B = $"{{{KeyIn(7)}}}";

    private readonly SpreadScene _scene = new();
    private readonly CommandClient _client;

    public PlannedPackTests() => _client = new CommandClient(_scene.Cluster);

    public void Dispose() => _scene.Dispose();

    [Theory]
    [InlineData("Put A# v#|Rename A# B#")]
    [InlineData("RPush A v#|LMove A B LEFT RIGHT")]
    [InlineData("SAdd A v#|SMove A B v#")]
    [InlineData("MSetNx A# B# v# v#")]
    [InlineData("SAdd A# v#|SUnionStore B# A#")]
    public void A_hundred_commands_log_as_few_entries_as_two_and_remain_separate_changes(string form)
    {
        long two = EntriesOf(form, first: 0, count: 2);

        long hundred = EntriesOf(form, first: 2, count: 100);

        Assert.Equal(two, hundred);
        Assert.Equal(102, _scene.Client.Changes(0, 7, after: 3).Select(change => change.Split(' ')[1]).Distinct().Count());
    }

    [Fact]
    public void Each_command_sees_the_earlier_ones_and_fails_alone()
    {
        string[] results = CommandClient.Results(Run(
            $"MSetNx {A}1 {B}1 {A}1 first b last",
            $"MSetNx {A}2 {B}1 a b",
            $"LMove {A}1 {B}list LEFT LEFT",
            $"Rename {A}1 {B}2",
            $"MSetNx {A}1 {B}3 again b"));

        Assert.Equal(["1", "0", "WrongType", "", "1"], results);
        Assert.Equal(["again", "", "b", "last"], ((string[])[$"{A}1", $"{A}2", $"{B}1", $"{B}2"]).Select(key => _scene.Client.Get(0, key)));
    }

    [Fact]
    public void The_reply_comes_after_all_partitions_have_applied_the_pack()
    {
        Run($"Put {A} v", $"Rename {A} {B}", $"Copy {B} {A}");

        Assert.All([3, 7], partition => Assert.Empty(_scene.LeaderOf(partition).Machine.State.OpenTransactions));
    }

    [Fact]
    public void A_chain_that_needs_too_many_rounds_is_refused_and_changes_nothing()
    {
        _scene.Client.Put($"{A}0", "v");
        string[] chain = [.. Enumerable.Range(0, 10).SelectMany(i => (string[])[$"Rename {A}{i} {B}{i}", $"Rename {B}{i} {A}{i + 1}"])];

        BatchReply reply = Run(chain).Reply!;

        _scene.Settle();
        Assert.Equal((FaultCode.ValueTooLarge, Outcome.NotApplied), (reply.Fault, reply.Outcome));
        Assert.Equal(("v", ""), (_scene.Client.Get(0, $"{A}0"), _scene.Client.Get(0, $"{B}0")));
    }

    [Fact]
    public void A_pack_that_would_copy_a_large_key_is_refused()
    {
        _scene.Client.Put($"{A}1", new string('v', 2 << 20));

        BatchReply reply = Run($"Rename {A}1 {B}1", $"Rename {A}2 {B}2").Reply!;

        Assert.Equal((FaultCode.ValueTooLarge, Outcome.NotApplied, ""), (reply.Fault, reply.Outcome, _scene.Client.Get(0, $"{B}1")));
    }

    [Fact]
    public void An_intersection_is_planned_only_with_small_keys_whether_or_not_the_coordinator_stores_them()
    {
        using var cluster = TestCluster.Formed(nodes: 5, partitions: 8);
        var client = new CommandClient(cluster);
        string members = string.Join(' ', Enumerable.Range(0, 1_100).Select(static i => $"{i:D50}"));
        client.Run($"SAdd {B}few {0:D50} other");

        // One key in each other partition. KeyIn counts in 16 partitions.
        foreach (string key in ((int[])[0, 2, 4, 8, 10, 12, 14]).Select(static partition => $"{{{KeyIn(partition)}}}"))
        {
            string[] pack = [$"SInterStore {B}out {B}few {key}", $"SDiffStore {B}out {B}few {key}"];
            client.Run($"SAdd {key} {0:D50}");
            Assert.Equal(["1", "1"], CommandClient.Results(client.Wait(client.BeginPack(1, pack))));
            client.Run($"SAdd {key} {members}");
            cluster.Steps(100);
            cluster.Network.Sent.Clear();

            BatchReply reply = client.Wait(client.BeginPack(1, pack)).Reply!;

            Assert.Equal((FaultCode.ValueTooLarge, Outcome.NotApplied), (reply.Fault, reply.Outcome));
            Assert.Equal(["Null", "1"], client.Run($"LPop {B}none", pack[0]));
            Assert.InRange(cluster.Network.Sent.Sum(frame => frame.Length), 1, members.Length);
        }
    }

    [Fact]
    public void A_pack_whose_coordinator_crashes_after_the_commit_moves_each_element_once()
    {
        _client.Run($"RPush {A} a b c d");
        uint home = (uint)_scene.Cluster.LeaderOf(0)!;
        uint other = (home + 1) % 3;
        BatchSink sink = _client.BeginPack(other, $"LMove {A} {B} LEFT RIGHT", $"LMove {A} {B} LEFT RIGHT");
        _scene.Cluster.Until(() => _scene.LeaderOf(0).Machine.State is var state
            && state.OpenTransactions.Any(id => state.TryFind(id, out Keyspace.TransactionNote note)
                && note.Kind == Keyspace.TransactionNoteKind.Committed));

        _scene.Cluster.Crash(home);

        Assert.Equal(["a", "b"], CommandClient.Results(_client.Wait(sink)));
        Assert.Equal(["2", "*2 a b"], CommandClient.Results(_client.Wait(_client.Begin(other, "", $"LLen {A}", $"LRange {B} 0 -1"))));
    }

    private BatchSink Run(params string[] commands) => _client.Wait(_client.BeginPack(1, commands));

    private long EntriesOf(string form, int first, int count)
    {
        string[] commands = [.. Enumerable.Range(first, count).SelectMany(n => form
            .Replace(" A", $" {A}", StringComparison.Ordinal)
            .Replace(" B", $" {B}", StringComparison.Ordinal)
            .Replace("#", $"{n}", StringComparison.Ordinal)
            .Split('|'))];
        long before = _scene.EntriesOf(7);
        Assert.Equal(commands.Length, CommandClient.Results(Run(commands)).Length);
        _scene.Settle();
        return _scene.EntriesOf(7) - before;
    }
}
