using System.Text;
using System.Text.RegularExpressions;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Transactions;

/// <summary>Pops and moves whose keys are in several partitions.</summary>
public sealed partial class MoveTests : IDisposable
{
    private const int Partitions = 4;
    private const int Million = 1_000_000;

    // A hash tag in each partition.
    private static readonly string[] Tags = [.. Enumerable.Range(0, Partitions).Select(TagIn)];
    private static readonly string A = Tags[0];
    private static readonly string B = Tags[1];
    private static readonly string C = Tags[2];

    private TestCluster _cluster = null!;
    private CommandClient _client = null!;

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public void A_renamed_key_does_not_expire_in_the_middle_of_a_transaction_if_the_time_of_its_new_partition_is_ahead()
    {
        Form(nodes: 1);
        var client = new BatchClient(_cluster);
        RestartWithClock(600_000);
        client.Add(Operation.Put, $"{B}stamp", expiry: Expiry.After(1)).Send(0, $"{B}stamp");
        RestartWithClock(0);
        _client.Run($"RPush {A} first second");
        client.Add(Operation.Expire, A, expiry: Expiry.After(60_000)).Send(0, A);

        Assert.Equal("first", _client.Run($"Rename {A} {B}", $"LPop {B}")[1]);

        void RestartWithClock(long aheadMs)
        {
            _cluster.Crash(0);
            _cluster.Restart(0).ClockSetByMs = aheadMs;
            _cluster.Until(() => _cluster.HasLeaders(Partitions));
        }
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Pops_and_moves_on_a_list_of_a_million_elements_allocate_what_one_element_needs()
    {
        Form(nodes: 1, static options => options with { Budget = new BufferBudget(184 << 20) });
        Fill($"RPush {A}", Element);
        string last = Element(Million - 1);

        AssertCheap([last], $"LMove {A} {B} RIGHT LEFT");
        AssertCheap([$"{Million - 1}", last, $"{Million}"], $"LLen {A}", $"LMove {B} {A} LEFT LEFT", $"LLen {A}");
        AssertCheap([$"*2 {A} *2 {last} {Element(0)}"], $"LMPop {C} {B} {A} LEFT COUNT 2");
        AssertCheap(
            [$"{Million - 1}", "new", Element(1), "2", "", "*1 new"],
            $"LPush {A} new",
            $"LMove {A} {B} LEFT LEFT",
            $"LMove {A} {B} LEFT LEFT",
            $"LLen {B}",
            $"Rename {B} {C}",
            $"LRange {C} 1 1");

        BatchReply refused = _client.Wait(_client.Begin(0, "", $"Rename {A} {B}")).Reply!;
        Assert.Equal((FaultCode.ValueTooLarge, Outcome.NotApplied), (refused.Fault, refused.Outcome));
        Assert.StartsWith("the size of the command's keys and changes", refused.Payload, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_move_between_sets_of_a_million_members_allocates_what_one_member_needs()
    {
        Form(nodes: 1);
        Fill($"SAdd {A}", Element);

        AssertCheap(["1", "0", $"{Million - 1}"], $"SMove {A} {B} {Element(7)}", $"SMove {A} {B} {Element(7)}", $"SCard {A}");
        AssertCheap(["1", $"{Million}"], $"SMove {B} {A} {Element(7)}", $"SCard {A}");
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_pop_from_a_sorted_set_of_a_million_members_allocates_what_one_member_needs()
    {
        Form(nodes: 1);
        Fill($"ZAdd {A}", i => $"{i} {Element(i)}");

        AssertCheap([$"*2 {A} *1 *2 {Element(0)} 0"], $"ZMPop {B} {C} {A} MIN");
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_read_of_several_long_streams_allocates_what_its_entries_need()
    {
        Form(nodes: 1);
        string value = new('v', 1 << 20);
        _client.Run($"XAdd {A} 1-1 f a", $"XAdd {B} 1-1 f b", $"XGroupCreate {A} g 0", $"XGroupCreate {B} g 0");
        for (int i = 0; i < 30; i++)
        {
            _client.Run($"XAdd {A} * f {value}");
        }

        AssertCheap([$"*2 *2 {A} *1 *2 1-1 *2 f a *2 {B} *1 *2 1-1 *2 f b"], $"XReadGroup {A} {B} g c 1 \0 > >");
    }

    [Theory]
    [Trait("Tier", "Extended")]
    [InlineData(1, 3)]
    [InlineData(2, 5)]
    public void Random_transactions_have_the_same_results_as_in_one_partition(ulong seed, int nodes)
    {
        Form(nodes);
        var random = new SeededRandom(seed);
        for (int i = 0; i < 600; i++)
        {
            string[] commands = [.. Enumerable.Range(0, random.Next(1, 9)).Select(_ => RandomCommand(random, i))];
            string[] spread = CommandClient.Results(_client.Wait(_client.Begin((uint)random.Next(nodes), "", commands)));
            string[] together = _client.Run([.. commands.Select(InOnePartition)]);
            Assert.True(
                together.SequenceEqual(spread.Select(InOnePartition)),
                $"{string.Join("; ", commands)}\n{string.Join("; ", together)}\n{string.Join("; ", spread)}");
        }

        AssertNothingIsLocked();
    }

    [Fact]
    public void A_long_chain_of_dependent_moves_succeeds_on_small_and_on_large_lists()
    {
        Form(nodes: 1);
        string[] chain = [.. Enumerable.Range(0, 100).Select(i => $"LMove {Tags[i % Partitions]} {Tags[(i + 1) % Partitions]} LEFT LEFT")];
        _client.Run($"RPush {A} x");
        Assert.Equal(Enumerable.Repeat("x", 100), _client.Run(chain));

        _client.Run($"RPush {A} {string.Join(' ', Enumerable.Range(0, 100))}");
        GrowBeyondCopyLimit(A);
        Assert.Equal(Enumerable.Repeat("x", 100), _client.Run(chain));
    }

    [Fact]
    public void Competing_consumers_all_succeed_while_producers_push_to_the_end_that_they_take_from()
    {
        Form(nodes: 3);
        _client.Run($"LPush {A} {string.Join(' ', Enumerable.Range(0, 60).Select(i => $"old{i}"))}");

        // They have different homes, so they meet at the locks of the source.
        List<BatchSink> consumers = [.. Enumerable.Range(0, 60).Select(i => (i % 3) switch
        {
            0 => _client.Begin((uint)i % 3, "", $"LMove {A} {B}{i} LEFT LEFT"),
            1 => _client.Begin((uint)i % 3, "", $"LMPop {B}none {A} LEFT"),
            _ => _client.Begin((uint)i % 3, "", $"LLen {C}", $"LMove {A} {C} LEFT LEFT"),
        })];
        List<BatchSink> pushes = [];
        _cluster.Until(() =>
        {
            pushes.Add(_client.Begin((uint)pushes.Count % 3, "", $"LPush {A} new{pushes.Count}"));
            return consumers.TrueForAll(consumer => consumer.Reply is not null);
        });

        pushes.ForEach(push => Assert.Equal(FaultCode.None, _client.Wait(push).Reply!.Fault));
        string[] taken = [.. consumers.Select(consumer => CommandClient.Results(consumer)[^1].Split(' ')[^1])];
        string[] left = _client.Run($"LRange {A} 0 -1")[0].Split(' ')[1..];
        Assert.Equal(pushes.Count, left.Length);
        Assert.Equal(60 + pushes.Count, taken.Concat(left).Distinct().Count());
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void A_move_that_is_retried_after_its_coordinator_crashed_at_any_step_takes_one_element()
    {
        Form(nodes: 3);
        _client.Run($"RPush {A} {string.Join(' ', Enumerable.Range(0, 20))}");
        for (int steps = 0; steps < 14; steps++)
        {
            uint coordinator = _cluster.LeaderOf(0)!.Value;
            string[] move = [$"LMove {A} {B} LEFT RIGHT"];
            _client.Begin(coordinator, $"move {steps}", move);
            _cluster.Steps(steps);
            _cluster.Crash(coordinator);
            _cluster.Restart(coordinator);

            BatchSink retry;
            do
            {
                retry = _client.Wait(_client.Begin((coordinator + 1) % 3, $"move {steps}", move));
            }
            while (retry.Reply!.Fault.Row().IsPassing);

            Assert.Equal([$"{steps}"], CommandClient.Results(retry));
            AssertNothingIsLocked();
            _cluster.Until(() => _cluster.HasLeaders(Partitions));
        }

        Assert.Equal(["6", $"*14 {string.Join(' ', Enumerable.Range(0, 14))}"], _client.Run($"LLen {A}", $"LRange {B} 0 -1"));
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("token", 0)]
    [InlineData("token", 1)]
    public void A_failed_check_in_any_partition_moves_nothing_and_unlocks_the_keys(string token, int partition)
    {
        Form(nodes: 3);
        _client.Run($"RPush {A} a", $"RPush {B} b");

        BatchSink move = _client.Begin(0, token, $"Absent {A}none", $"Absent {Tags[partition]}", $"LMove {A} {B} LEFT LEFT");

        Assert.Equal((FaultCode.ConditionFailed, 1), (_client.Wait(move).Reply!.Fault, move.Reply!.Number));
        Assert.Equal(["*1 a", "*1 b"], _client.Run($"LRange {A} 0 -1", $"LRange {B} 0 -1"));
        AssertNothingIsLocked();
    }

    [Fact]
    public void Watches_see_a_move_as_one_removal_and_one_insertion()
    {
        Form(nodes: 3);
        _client.Run($"RPush {A} a b", $"RPush {B} c");
        _client.Run($"LMove {A} {B} LEFT LEFT");
        AssertNothingIsLocked();

        Assert.Equal(["Remove 0 1 "], EditsAfterFirstChange(partition: 0));
        Assert.Equal(["Insert 0 0 a"], EditsAfterFirstChange(partition: 1));
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Results_that_exceed_one_reply_name_that_limit_and_apply_nothing()
    {
        Form(nodes: 1, static options => options with { MaxReplyBytes = 32 << 20 });
        GrowBeyondCopyLimit(A);

        BatchReply reply = _client.Wait(_client.Begin(0, "", $"LRange {A} 0 -1", $"LRange {A} 0 -1", $"LMove {A} {B} LEFT LEFT")).Reply!;

        Assert.Equal((FaultCode.ValueTooLarge, Outcome.NotApplied), (reply.Fault, reply.Outcome));
        Assert.Equal(LimitErrors.ReplyTooLong, reply.Payload);
        Assert.Equal(["25", "0"], _client.Run($"LLen {A}", $"LLen {B}"));
    }

    private static string RandomCommand(SeededRandom random, int number)
    {
        T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];

        // Mostly the keys of the right type, sometimes any.
        string Key(char type) => Pick(Tags) + (random.Chance(0.93) ? type : Pick('l', 's', 'z', 'x'));
        string End() => random.Chance(0.02) ? "UP" : Pick("LEFT", "right");
        string Member() => $"m{random.Next(3)}";
        return random.Next(20) switch
        {
            0 or 1 => $"RPush {Key('l')} e{number} f{number}",
            2 or 3 or 4 or 5 => $"LMove {Key('l')} {Key('l')} {End()} {End()}",
            6 or 7 => $"LMPop {Key('l')} {Key('l')} {Key('l')} {End()} COUNT {random.Next(4)}",
            8 => $"LRange {Key('l')} 0 -1",
            9 => $"SAdd {Key('s')} {Member()}",
            10 or 11 => $"SMove {Key('s')} {Key('s')} {Member()}",
            12 => $"SMIsMember {Key('s')} m0 m1 m2",
            13 => $"ZAdd {Key('z')} {random.Next(9)} {Member()}",
            14 => $"ZMPop {Key('z')} {Key('z')} {Pick("MIN", "MAX")}",
            15 => $"XAdd {Key('x')} {number + 1}-* f v",
            16 => $"XGroupCreate {Key('x')} g 0",
            17 => $"XReadGroup {Key('x')} {Key('x')} g c 1 \0 > {Pick(">", "0")}",
            18 => random.Chance(0.5) ? $"XRead {Key('x')} {Key('x')} 2 \0 0 {number / 2}" : $"Delete {Key(Pick('l', 's', 'z'))}",
            _ => random.Chance(0.5) ? $"Rename {Key('l')} {Key('l')}" : $"SUnionStore {Key('s')} {Key('s')} {Key('s')}",
        };
    }

    private static string InOnePartition(string text) => Tag().Replace(text, "{one}${tag}");

    [GeneratedRegex(@"\{(?<tag>k\d+)\}", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Tag();

    // Long enough that a million can't be copied across partitions.
    private static string Element(int number) => $"element-of-some-length-{number:D7}";

    private static string TagIn(int partition)
    {
        var ranges = new SlotLayout(Partitions);
        return Enumerable.Range(0, 1000)
            .Select(i => $"{{k{i}}}")
            .First(key => ranges.PartitionOf(SlotHash.Of(Encoding.UTF8.GetBytes(key))).Value == partition);
    }

    private void Form(int nodes, Func<EngineOptions, EngineOptions>? change = null)
    {
        _cluster = TestCluster.Formed(nodes, Partitions, change);
        _client = new CommandClient(_cluster);
    }

    private void Fill(string command, Func<int, string> element)
    {
        foreach (int[] numbers in Enumerable.Range(0, Million).Chunk(40_000))
        {
            _client.Run($"{command} {string.Join(' ', numbers.Select(element))}");
        }
    }

    private void GrowBeyondCopyLimit(string list)
    {
        string large = new('v', 1 << 20);
        for (int i = 0; i < 25; i++)
        {
            _client.Run($"RPush {list} {large}");
        }
    }

    private List<string> EditsAfterFirstChange(uint partition)
    {
        var sink = new BatchSink();
        _cluster[0].Engine.Open(sink).Submit(Fakes.Requests.Encode(new Request
        {
            Id = 1,
            Operation = Operation.Changes,
            Partition = new PartitionId(partition),
            Revision = new Revision(1),
            Value = ChangeItem.AskForEdits,
        }));
        List<string> edits = [];
        for (ReadOnlySpan<byte> page = _client.Wait(sink).Payload; ChangeItem.TryRead(ref page, out ChangeItem change);)
        {
            for (var reader = new EditReader(change.Value); reader.TryRead(out EditItem edit);)
            {
                edits.Add($"{edit.Step} {edit.Index} {edit.Count} {Encoding.UTF8.GetString(edit.Value)}");
            }
        }

        return edits;
    }

    private void AssertCheap(string[] expected, params string[] commands)
    {
        _cluster.Steps(100);
        long before = GC.GetAllocatedBytesForCurrentThread();
        string[] results = _client.Run(commands);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
        Assert.Equal(expected, results);
    }

    private void AssertNothingIsLocked() => _cluster.Until(() => _cluster.Nodes.All(node => node.Engine.OpenTransactions == 0));
}
