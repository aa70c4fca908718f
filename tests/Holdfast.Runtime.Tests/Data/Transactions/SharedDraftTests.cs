using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;
using static Holdfast.Runtime.Tests.Fakes.SpreadScene;

namespace Holdfast.Runtime.Tests.Data.Transactions;

/// <summary>Commands that read one partition to write another are committed together, from one pipeline or many clients.</summary>
public sealed class SharedDraftTests : IDisposable
{
    private static readonly string A = $"{{{KeyIn(3)}}}";
    private static readonly string B = $"{{{KeyIn(7)}}}";

    private readonly SpreadScene _scene = new();
    private readonly CommandClient _client;

    public SharedDraftTests() => _client = new CommandClient(_scene.Cluster);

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
    public void A_chain_of_dependent_commands_commits_as_one_pack()
    {
        _scene.Client.Put($"{A}0", "v");
        string[] chain = [.. Enumerable.Range(0, 10).SelectMany(i => (string[])[$"Rename {A}{i} {B}{i}", $"Rename {B}{i} {A}{i + 1}"])];

        Assert.Equal(FaultCode.None, Run(chain).Reply!.Fault);

        Assert.Equal(("", "v"), (_scene.Client.Get(0, $"{A}0"), _scene.Client.Get(0, $"{A}10")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Contending_moves_share_their_commits_and_each_takes_its_own_element(bool arePacks)
    {
        _client.Run($"RPush {A} {string.Join(' ', Enumerable.Range(0, 200))}");
        List<BatchSink> moves = [];

        double entries = _scene.MeasureEntries(clients: 40, requests: 200, node =>
        {
            string[] commands = [$"LMove {A} {B}{moves.Count % 7} LEFT LEFT", $"RPush {A} later"];
            moves.Add(arePacks ? _client.BeginPack(node, commands) : _client.Begin(node, "", commands));
            return moves[^1];
        });

        Assert.InRange(entries, 0, 1);
        Assert.Equal(Enumerable.Range(0, 200).Select(i => $"{i}").Order(), moves.Select(move => CommandClient.Results(move)[0]).Order());
    }

    [Fact]
    public void Plain_transactions_on_the_same_key_share_the_commits_of_moves()
    {
        int requests = 0;

        double entries = _scene.MeasureEntries(clients: 40, requests: 200, node => _client.BeginPack(
            node, $"RPush {A} v", requests++ % 2 == 0 ? $"LMove {A} {B} LEFT LEFT" : $"RPush {B}other v"));

        Assert.InRange(entries, 0, 1);
        Assert.Equal(["100", "100", "100"], _client.Run($"LLen {A}", $"LLen {B}", $"LLen {B}other"));
    }

    [Fact]
    public void A_member_that_fails_or_is_too_large_for_a_round_does_not_affect_the_others()
    {
        _client.Run($"RPush {A} {string.Join(' ', Enumerable.Range(0, 30))}", $"Put {A}large {new string('v', 2 << 20)}");

        List<BatchSink> sinks = [.. Enumerable.Range(0, 30).Select(i => _client.Begin(0, $"token {i}", i switch
        {
            10 => [$"Absent {A}", $"LMove {A} {B} LEFT RIGHT"],
            20 => [$"LLen {A}", $"Rename {A}large {B}large"],
            _ => [$"LMove {A} {B} LEFT RIGHT"],
        }))];

        Assert.Equal(
            Enumerable.Range(0, 30).Select(static i => i == 10 ? FaultCode.ConditionFailed : FaultCode.None),
            sinks.Select(sink => _client.Wait(sink).Reply!.Fault));
        Assert.Equal(["*2 28 29", "28"], _client.Run($"LRange {A} 0 -1", $"LLen {B}"));
        Assert.Equal(2 << 20, _scene.Client.Get(0, $"{B}large").Length);
        BatchSink retry = _client.Wait(_client.Begin(1, "token 15", $"LMove {A} {B} LEFT RIGHT"));
        Assert.Equal(CommandClient.Results(sinks[15]), CommandClient.Results(retry));
    }

    [Fact]
    public void A_pack_that_would_copy_a_large_key_is_refused()
    {
        _scene.Client.Put($"{A}1", new string('v', 2 << 20));

        BatchReply reply = Run($"Rename {A}1 {B}1", $"Rename {A}2 {B}2").Reply!;

        Assert.Equal((FaultCode.ValueTooLarge, Outcome.NotApplied, ""), (reply.Fault, reply.Outcome, _scene.Client.Get(0, $"{B}1")));
    }

    [Fact]
    public void A_pack_does_not_copy_a_large_key_whether_or_not_the_coordinator_stores_it()
    {
        using var cluster = TestCluster.Formed(nodes: 5, partitions: 8);
        var client = new CommandClient(cluster);
        string members = string.Join(' ', Enumerable.Range(0, 1_100).Select(static i => $"{i:D50}"));
        client.Run($"SAdd {B}few {0:D50} other");

        // One key in each other partition. KeyIn counts in 16 partitions.
        foreach (string key in ((int[])[0, 2, 4, 8, 10, 12, 14]).Select(static partition => $"{{{KeyIn(partition)}}}"))
        {
            string[] pack = [$"SInterStore {B}out {B}few {key}", $"SDiffStore {B}out {B}few {key}", $"SMove {key} {B}to {7:D50}"];
            client.Run($"SAdd {key} {0:D50}");
            Assert.Equal(["1", "1", "0"], CommandClient.Results(client.Wait(client.BeginPack(1, pack))));
            client.Run($"SAdd {key} {members}");
            cluster.Steps(100);
            cluster.Network.Sent.Clear();

            Assert.Equal(["1", "1", "1"], CommandClient.Results(client.Wait(client.BeginPack(1, pack))));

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
