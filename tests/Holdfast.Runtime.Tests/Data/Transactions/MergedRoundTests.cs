using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;
using Xunit.Abstractions;
using static Holdfast.Runtime.Tests.Fakes.SpreadScene;

namespace Holdfast.Runtime.Tests.Data.Transactions;

/// <summary>Transactions that wait at one coordinator are committed in one round.</summary>
public sealed class MergedRoundTests(ITestOutputHelper output) : IDisposable
{
    private const RequestFlags AsRedis = RequestFlags.WithoutRevisions;

    private static readonly string A = KeyIn(0);
    private static readonly string B = KeyIn(7);
    private static readonly string C = KeyIn(11);

    private readonly SpreadScene _scene = new();

    private BatchClient Client => _scene.Client;

    public void Dispose() => _scene.Dispose();

    [Theory]
    [InlineData(2)]
    [InlineData(10)]
    public void An_MSET_takes_at_most_three_entries_under_64_clients(int keys)
    {
        var random = new SeededRandom(1);
        double entries = _scene.MeasureEntries(clients: 64, requests: 1_000, node =>
        {
            string[] names = [.. Enumerable.Range(0, keys).Select(_ => $"key:{random.Next(100_000)}")];
            Array.ForEach(names, name => Client.Add(Operation.Put, name, "value"));
            return Client.Begin(node, names[0], flags: AsRedis);
        });

        output.WriteLine($"{entries:F2} entries");
        Assert.InRange(entries, 0, 3);
    }

    [Fact]
    public void Transactions_on_the_same_keys_each_get_their_own_result()
    {
        using var scene = new SpreadScene();
        List<BatchSink> all = [];
        double entries = scene.MeasureEntries(clients: 25, requests: 500, node =>
        {
            all.Add(scene.Client.Add(Operation.Increment, C).Add(Operation.Increment, B, argument: 10).Begin(node, C, true, AsRedis));
            return all[^1];
        });

        output.WriteLine($"{entries:F2} entries");
        Assert.InRange(entries, 0, 0.35);
        Assert.Equal(Enumerable.Range(1, 500), all.Select(sink => (int)sink.Reply!.Items[0].Number).Order());
        Assert.All(all, sink => Assert.Equal(10 * sink.Reply!.Items[0].Number, sink.Reply.Items[1].Number));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(11)]
    public void A_member_that_fails_changes_nothing_and_its_neighbors_succeed(int failingPartition)
    {
        string text = KeyIn(failingPartition, "text");
        Client.Put(text, "no number");

        BatchSink[] all = [.. Enumerable.Range(0, 20).Select(i => Client.Add(Operation.Increment, A).Add(Operation.Increment, B)
            .Add(i % 5 == 3 ? Operation.Increment : Operation.Put, i % 5 == 3 ? text : C, "x").Begin((uint)i % 3, A))];

        BatchReply[] replies = [.. all.Select(Client.Wait)];
        Assert.All(replies.Where((_, i) => i % 5 == 3), reply =>
            Assert.Equal((FaultCode.NotAnInteger, Outcome.NotApplied, 2L), (reply.Fault, reply.Outcome, reply.Number)));
        Assert.Equal(Enumerable.Range(1, 16), replies.Where((_, i) => i % 5 != 3).Select(reply => (int)reply.Items[1].Number).Order());
        Assert.Equal(("16", "16"), (Client.Get(0, A), Client.Get(0, B)));
    }

    [Fact]
    public void Members_with_the_same_failed_check_are_refused_and_the_others_succeed()
    {
        Client.Put(C, "there");

        BatchSink[] all = [.. Enumerable.Range(0, 20).Select(i => Client.Add(Operation.Check, KeyIn(3), flags: RequestFlags.IfAbsent)
            .Add(Operation.Check, i % 2 == 0 ? C : KeyIn(11, "absent"), flags: RequestFlags.IfAbsent)
            .Add(Operation.Increment, B).Begin((uint)i % 3, B, true, AsRedis))];

        Assert.All(all.Select(Client.Wait), (reply, i) =>
            Assert.Equal(i % 2 == 0 ? (FaultCode.ConditionFailed, 1L) : (FaultCode.None, -1L), (reply.Fault, reply.Number)));
        Assert.Equal("10", Client.Get(0, B));
    }

    [Fact]
    public void Of_members_that_check_the_revision_of_a_key_and_write_it_exactly_one_succeeds()
    {
        ulong revision = Client.Add(Operation.Put, B, "0").Send(0, B).Items[0].Revision;
        Client.Add(Operation.Put, A, "").Add(Operation.Get, B).Begin(0, A);

        BatchSink[] all = [.. Enumerable.Range(0, 12).Select(i => Client
            .Add(Operation.Check, B, flags: RequestFlags.IfRevision, revision: revision)
            .Add(Operation.Increment, B).Add(Operation.Put, A, "").Begin((uint)i % 3, A, true, AsRedis))];

        Assert.Single(all.Select(Client.Wait), reply => reply.Fault == FaultCode.None);
        Assert.Equal("1", Client.Get(0, B));
    }

    [Fact]
    public void A_member_that_is_sent_again_under_its_token_is_applied_once_and_answered_alike()
    {
        BatchSink Begin(int i, uint node) => Client.Add(Operation.Increment, A).Add(Operation.Increment, B).Begin(node, A, token: $"t{i}");
        static string Numbers(BatchReply reply) => $"{reply.Fault} {string.Join(' ', reply.Items.Select(item => item.Number))}";

        long before = _scene.Entries;
        string[] first = [.. Enumerable.Range(0, 30).Select(i => Begin(i, 0)).ToArray().Select(Client.Wait).Select(Numbers)];
        Assert.InRange(_scene.Entries - before, 1, 15);

        // Retries wait together with new requests, and those with copies of themselves.
        BatchSink[] again = [.. Enumerable.Range(0, 80).Select(i => Begin(i % 40, 1))];
        string[] second = [.. again.Select(Client.Wait).Select(Numbers)];

        Assert.Equal(first, second[..30]);
        Assert.Equal(second[..40], second[40..]);
        Assert.Equal(("40", "40"), (Client.Get(0, A), Client.Get(0, B)));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Forwarded_members_are_applied_once_whenever_their_coordinator_dies()
    {
        for (int steps = 0; steps < 14; steps++)
        {
            uint home = (uint)_scene.Cluster.LeaderOf(0)!;
            uint other = (home + 1) % 3;
            BatchSink[] all = [.. Enumerable.Range(0, 10)
                .Select(_ => Client.Add(Operation.Increment, A).Add(Operation.Increment, B).Begin(other, A, true, AsRedis))];
            _scene.Cluster.Steps(steps);
            _scene.Cluster.Crash(home);

            Assert.Equal(Enumerable.Range((10 * steps) + 1, 10), all.Select(sink => (int)Client.Wait(sink).Items[1].Number).Order());
            _scene.Cluster.Restart(home);
            _scene.Cluster.Until(() => _scene.Cluster.HasLeaders(Partitions));
            _scene.Settle();
        }

        Assert.Equal(("140", "140"), (Client.Get(0, A), Client.Get(0, B)));
    }

    [Fact]
    public void The_changes_of_each_member_name_their_own_transaction_and_have_their_final_revisions()
    {
        BatchSink[] all = [.. Enumerable.Range(0, 10).Select(_ => Client.Add(Operation.Put, A, "").Add(Operation.Put, B, "").Begin(0, A))];
        ulong[] revisions = [.. all.Select(sink => Client.Wait(sink).Items[1].Revision)];

        string[] atHome = [.. Client.Changes(0, 0, after: 3).Select(change => change.Split(' ')[1])];
        Assert.Equal(10, atHome.Distinct().Count());
        Assert.Equal(atHome, Client.Changes(0, 7, after: 3).Select(change => change.Split(' ')[1]));
        Assert.Equal(Enumerable.Range(4, 10), revisions.Select(revision => (int)revision));
    }

    [Fact]
    public void Members_that_together_show_more_than_a_reply_holds_all_succeed()
    {
        Client.Put(B, new string('v', 3 << 20));

        BatchSink[] all = [.. Enumerable.Range(0, 14).Select(_ => Client.Add(Operation.Increment, A).Add(Operation.Get, B)
            .Begin((uint)_scene.Cluster.LeaderOf(0)!, A, true, AsRedis))];

        Assert.All(all, sink => Assert.Equal(3 << 20, Client.Wait(sink).Items[1].Length));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Retryable_members_whose_results_together_exceed_a_request_all_succeed_and_release_their_keys()
    {
        // Each partition shows less than a round may, but all of them show more than a decision can keep.
        string[] large = [.. Enumerable.Range(1, 6).Select(partition => KeyIn(partition, "large"))];
        Array.ForEach(large, key => Client.Put(key, new string('v', 1 << 20)));
        uint home = (uint)_scene.Cluster.LeaderOf(0)!;

        BatchSink[] all = [.. Enumerable.Range(0, 8).Select(i =>
        {
            Array.ForEach(large, key => Client.Add(Operation.Get, key));
            return Client.Add(Operation.Increment, A).Begin(home, A, token: $"t{i}");
        })];

        Assert.Equal(Enumerable.Range(1, 8), all.Select(sink => (int)Client.Wait(sink).Items[^1].Number).Order());
        Array.ForEach(large, key => Client.Put(key, "free"));
    }

    [Fact]
    public void A_shared_home_is_on_the_same_nodes_as_the_partition_of_the_first_key()
    {
        using var scene = new SpreadScene(nodes: 5);
        int shared = 0;
        for (int first = 1; first < Partitions; first++)
        {
            int second = (first % (Partitions - 1)) + 1;
            long[] before = [.. Enumerable.Range(0, Partitions).Select(scene.EntriesOf)];

            scene.Client.Add(Operation.Put, KeyIn(first), "").Add(Operation.Put, KeyIn(second), "").Send(0, KeyIn(first), flags: AsRedis);

            scene.Settle();
            int[] homes = [.. Enumerable.Range(0, Partitions).Where(p => scene.EntriesOf(p) > before[p]).Except([first, second])];
            Assert.All(homes, home => Assert.Equal(scene.NodesOf(first), scene.NodesOf(home)));
            shared += homes.Length;
        }

        Assert.InRange(shared, 1, Partitions - 2);
    }

    [Fact]
    public void Transactions_with_many_keys_share_commits_on_five_nodes_whichever_key_comes_first()
    {
        using var scene = new SpreadScene(nodes: 5);
        long before = scene.EntriesOf(Partitions - 1);

        BatchSink[] all = [.. Enumerable.Range(0, 64).Select(i =>
        {
            Array.ForEach(
                [.. Enumerable.Range(i, Partitions)], p => scene.Client.Add(Operation.Put, $"{{{KeyIn(p % Partitions)}}}{i}", ""));
            return scene.Client.Begin(0, KeyIn(i % Partitions), flags: AsRedis);
        })];

        Assert.All(all, sink => Assert.Equal(FaultCode.None, scene.Client.Wait(sink).Fault));
        scene.Settle();
        Assert.InRange(scene.EntriesOf(Partitions - 1) - before, 2, 16);
    }

    [Fact]
    public void Merged_and_read_only_transactions_each_count_as_spanning_traffic()
    {
        long Spanning() => _scene.Cluster.Nodes.Sum(node => node.Engine.Requests.Spanning);
        long before = Spanning();
        int sent = 0;

        _scene.MeasureEntries(clients: 20, requests: 200, node => ++sent % 2 == 0
            ? Client.Add(Operation.Increment, B).Add(Operation.Increment, C).Begin(node, B, true, AsRedis)
            : Client.Add(Operation.Get, A).Add(Operation.Get, KeyIn(3)).Begin(node, A));

        Assert.Equal(200, Spanning() - before);
    }

    [Fact]
    public void A_pack_is_one_round_whose_requests_are_separate_changes()
    {
        long before = _scene.Entries;

        BatchReply reply = Client.Exchange(1, Pack(Put(A), Both(), Put(B), Both(), [new Item(Operation.Get, B)]));

        _scene.Settle();
        Assert.Equal((FaultCode.None, 7, 4L), (reply.Fault, reply.Items.Count, _scene.Entries - before));
        string[] home = [.. Client.Changes(0, 0, after: 3).Select(change => change.Split(' ')[1])];
        Assert.Equal(("alone", 3), (home[0], home.Distinct().Count()));
        Assert.Equal([home[1], "alone", home[2]], Client.Changes(0, 7, after: 3).Select(change => change.Split(' ')[1]));
    }

    [Fact]
    public void The_ids_in_a_pack_from_a_native_client_cannot_name_the_changes_of_its_neighbors()
    {
        // The first transaction holds the keys, so the others are merged. The pack's own numbers end at 2.
        var operations = new BatchBuilder();
        operations.Add(new Item(Operation.Put, A).ToRequest() with { Id = 3 });
        operations.Add(new Item(Operation.Put, B).ToRequest() with { Id = 4 });
        _ = Request.TryRead(Pack(Both()), out Request pack, out _);
        pack.Value = operations.ToRequest("k"u8).Value;
        uint home = (uint)_scene.Cluster.LeaderOf(0)!;
        BatchSink Neighbor() => Client.Add(Operation.Put, A, "").Add(Operation.Put, B, "").Begin(home, A);

        BatchSink[] all = [Neighbor(), Client.Begin(home, Fakes.Requests.Encode(pack)), Neighbor(), Neighbor()];

        Assert.All(all, sink => Assert.Equal(FaultCode.None, Client.Wait(sink).Fault));
        string[] atHome = [.. Client.Changes(0, 0, after: 3).Select(change => change.Split(' ')[1])];
        Assert.Equal(4, atHome.Distinct().Count());
        Assert.Equal(atHome, Client.Changes(0, 7, after: 3).Select(change => change.Split(' ')[1]));
    }

    [Fact]
    public void A_pack_is_answered_only_after_all_partitions_have_applied_it()
    {
        Client.Exchange(1, Pack(Put(C), Both(), Put(B)));

        Assert.All([7, 11], partition => Assert.Empty(_scene.LeaderOf(partition).Machine.State.OpenTransactions));
    }

    [Fact]
    public void A_leader_runs_the_reads_of_a_pack_once()
    {
        using var scene = new SpreadScene();
        Item[][] reads = [.. Enumerable.Repeat<Item[]>([new Item(Operation.Get, B)], 100)];
        long StepsOf(byte[] pack, int partition)
        {
            long before = scene.LeaderOf(partition).Machine.State.Steps;
            BatchReply reply = scene.Client.Exchange(1, pack);
            Assert.Equal((FaultCode.None, 102), (reply.Fault, reply.Items.Count));
            return scene.LeaderOf(partition).Machine.State.Steps - before;
        }

        // The home partition runs its operations only in the decision.
        long once = StepsOf(Pack([Both(), .. reads.Select(_ => (Item[])[new Item(Operation.Get, A)])]), partition: 0);

        Assert.Equal(1, Math.Round(StepsOf(Pack([Both(), .. reads]), partition: 7) / (double)once));
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(0, 1)]
    [InlineData(7, 0)]
    [InlineData(7, 1)]
    public void A_pack_that_reads_too_much_is_not_applied(int partition, uint node)
    {
        string large = KeyIn(partition, "large");
        Client.Put(large, new string('v', 3 << 20));
        Item[] get = [new Item(Operation.Get, large)];

        BatchReply reply = Client.Exchange(node, Pack(Both(), get, get, get));

        Assert.Equal((FaultCode.ValueTooLarge, Outcome.NotApplied), (reply.Fault, reply.Outcome));
        Assert.Equal(("", ""), (Client.Get(0, A), Client.Get(0, B)));
    }

    private static Item[] Put(string key) => [new Item(Operation.Put, key)];

    private static Item[] Both() => [.. Put(A), .. Put(B)];

    private static byte[] Pack(params Item[][] requests)
    {
        var pack = new PipelinePack();
        foreach (Item[] request in requests)
        {
            var batch = new BatchBuilder();
            Array.ForEach(request, item => batch.Add(item.ToRequest()));
            pack.Add(request.Length == 1 ? request[0].ToRequest() : batch.ToRequest("k"u8));
        }

        return Fakes.Requests.Encode(pack.ToRequest(Encoding.UTF8.GetBytes(A)));
    }

    private sealed record Item(Operation Operation, string Key)
    {
        public Request ToRequest() =>
            new() { Operation = Operation, Key = Encoding.UTF8.GetBytes(Key), Value = Operation == Operation.Put ? "v"u8 : default };
    }
}
