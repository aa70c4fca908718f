using System.Buffers;
using System.Globalization;
using System.Text;
using Holdfast.Api;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Runtime.Tests.Data.Drafts;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Transactions;

/// <summary>Transactions and scripts stay atomic, take effect once and see no error while their slots move (docs/adr/0085).</summary>
public sealed class MovingSlotsTests : IDisposable
{
    private static readonly ListingQuery Count = new(ListingKind.Count, Database: 0);
    private static readonly string[] Keys = [.. Enumerable.Range(0, 24).Select(static i => $"{{{i * 7919}}}k")];

    // Each starts a request, and returns the function that checks its reply once there is one.
    private readonly List<Func<Func<bool>>> _clients = [];
    private readonly CountingLoader _loader = new();
    private readonly SeededRandom _random = new(7);
    private ResizeScene _scene = null!;
    private BatchClient _batches = null!;
    private CommandClient _commands = null!;
    private int _nodes;

    /// <summary>
    /// The nodes, the delay of the last one, and <see cref="TestCluster.IgnoresMoves"/>. Among five nodes, each lacks some replicas. A slow
    /// node has an older layout.
    /// </summary>
    public static TheoryData<int, int, bool> Clusters => new() { { 3, 0, true }, { 5, 8, false } };

    private TestCluster Cluster => _scene.Cluster;

    private uint AnyNode => (uint)_random.Next(_nodes);

    public void Dispose() => _scene.Dispose();

    [Theory]
    [MemberData(nameof(Clusters))]
    public void Transfers_keep_their_sum_and_take_effect_once(int nodes, int delayMs, bool ignoresMoves)
    {
        Start(nodes, delayMs);
        Cluster.IgnoresMoves = ignoresMoves;
        Array.ForEach(Keys, key => _batches.Put(key, "0"));
        long[] balances = new long[Keys.Length];
        for (int i = 0; i < 6; i++)
        {
            RequestFlags flags = i < 4 ? RequestFlags.WithoutRevisions : RequestFlags.None;
            bool hasToken = i % 3 == 0;
            _clients.Add(() =>
            {
                (int from, int to) = (_random.Next(Keys.Length), _random.Next(Keys.Length));
                balances[from]--;
                balances[to]++;
                _batches.Add(Operation.Increment, Keys[from], argument: -1).Add(Operation.Increment, Keys[to]);
                BatchSink sink = _batches.Begin(AnyNode, Keys[from], flags: flags, token: hasToken ? $"{_random.NextUInt64()}" : "");
                return Expect(sink, static items => Assert.Equal(2, items.Count));
            });
        }

        _clients.Add(() => Expect(BeginReadAll(), static items => Assert.Equal(0, items.Sum(NumberOf))));

        SplitAndMerge();

        Assert.Equal(balances, _batches.Wait(BeginReadAll()).Items.Select(NumberOf));
    }

    [Theory]
    [MemberData(nameof(Clusters))]
    public void Renames_and_moves_lose_nothing(int nodes, int delayMs, bool ignoresMoves)
    {
        Start(nodes, delayMs);
        Cluster.IgnoresMoves = ignoresMoves;
        _batches.Put(Keys[0], "1");
        _commands.Run($"RPush {Keys[0]}-list element");
        (int renamed, int moved) = (0, 0);
        _clients.Add(() =>
        {
            (string from, string to) = (Keys[renamed % Keys.Length], Keys[++renamed % Keys.Length]);
            BatchSink sink = _commands.Begin(AnyNode, token: "", $"Rename {from} {to}");
            return Expect(sink, static items => Assert.Equal(FaultCode.None, items[0].Fault));
        });
        _clients.Add(() =>
        {
            (string from, string to) = (Keys[moved % Keys.Length], Keys[++moved % Keys.Length]);
            BatchSink sink = _commands.Begin(AnyNode, token: "", $"LMove {from}-list {to}-list left right");
            return Expect(sink, _ => Assert.Equal(["element"], CommandClient.Results(sink)));
        });
        _clients.Add(() => Expect(BeginReadAll(), static items => Assert.Equal(1, items.Sum(NumberOf))));
        _clients.Add(() => Expect(BeginListing(Count), static items => Assert.Equal(2, items[0].Number)));

        SplitAndMerge();
    }

    [Theory]
    [InlineData(3, 0)]
    [InlineData(5, 8)]
    public void Scripts_see_every_key_and_take_effect_once(int nodes, int delayMs)
    {
        Start(nodes, delayMs);
        Array.ForEach(Keys, key => _batches.Put(key, "0"));
        for (int i = 0; i < Keys.Length; i += 4)
        {
            // Half of the scripts declare a key, and so are forwarded. Some use only one slot.
            (string[] keys, bool isDeclared, long calls) = (i % 12 == 0 ? [Keys[i], Keys[i]] : Keys[i..(i + 4)], i % 8 == 0, 0);
            string text = string.Join(' ', keys.Select(static key => $"+{key}")) + (isDeclared ? $" !{keys[0]}" : "");
            _clients.Add(() => Run(text, result => Assert.Equal((4 * ++calls) - (keys.Length == 2 ? 1 : 0), result)));
        }

        _clients.Add(() => Run(string.Join(' ', Keys.Select(static key => $"?{key}")), static sum => Assert.Equal(0, sum % 2)));
        _clients.Add(() => Run("*{", static count => Assert.Equal(Keys.Length, count)));
        _clients.Add(() => Run("#", static count => Assert.Equal(Keys.Length, count)));

        SplitAndMerge();
    }

    [Theory]
    [InlineData(ListingKind.Keys)]
    [InlineData(ListingKind.Scan)]
    public void A_listing_after_a_script_has_the_keys_that_leave_its_partitions_before_the_commit(ListingKind kind)
    {
        Start(nodes: 3, delayMs: 0);
        string[] keys = [.. Enumerable.Range(0, 200).Select(static i => $"<{i}>")];
        _scene.Write(keys.Select(static key => (key, "0")));
        string deleted = $"{{{KeyIn(0)}}}deleted";
        _batches.Put(deleted, "0");

        // The proxy learns of each move after the coordinator.
        TestProxy proxy = Cluster.StartProxy("proxy:1", join: 0);
        Cluster.Until(() => proxy.WaitingFor is null);
        Cluster.Network.DelayMs = static (_, to) => to == "proxy:1" ? 3 : 0;
        var query = new ListingQuery(kind, Database: 0) { Partitions = [1], MaxKeys = 1_000, MaxBytes = 1 << 20 };
        _clients.Add(() =>
        {
            (SlotLayout layout, var sink) = (proxy.Engine.Layout!, new RecordingSink());
            Assert.True(proxy.Engine.Open(sink).TryRun(1, new ListWithout(deleted, query, layout.Version), [], timeoutMs: 30_000));
            return () =>
            {
                if (sink.Replies is [var reply])
                {
                    Assert.True(reply.IsDone, reply.Payload);
                    Assert.DoesNotContain(deleted, reply.Payload, StringComparison.Ordinal);
                    Assert.All(
                        keys.Where(key => query.Covers(layout.PartitionOf(SlotHash.Of(Encoding.UTF8.GetBytes(key))))),
                        key => Assert.Contains(key, reply.Payload, StringComparison.Ordinal));
                }

                return sink.Replies.Count > 0;
            };
        });

        SplitAndMerge();
    }

    [Fact]
    public void A_random_key_is_found_although_its_partition_was_emptied_after_the_command_was_queued()
    {
        Start(nodes: 3, delayMs: 0);
        string key = KeyIn(12_000);
        _batches.Put(key, "0");
        var query = new ListingQuery(ListingKind.Random, Database: 0) { Partitions = [1] };

        _scene.Resize(1);

        BatchSink sink = _batches.Add(query.ToRequest() with { SlotVersion = 0 }).Begin(node: 1, key, sequential: true);
        Assert.EndsWith(key, _batches.Wait(sink).Items[0].Payload, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Clusters))]
    public void A_flush_removes_exactly_the_keys_that_were_written_before_it(int nodes, int delayMs, bool ignoresMoves)
    {
        Start(nodes, delayMs);
        Cluster.IgnoresMoves = ignoresMoves;
        int round = 0;
        _clients.Add(() =>
        {
            // Each round writes the other half of the keys.
            _batches.Add(Count.ToRequest()).Add(new Request { Operation = Operation.Flush });
            Array.ForEach(round % 2 == 0 ? Keys[..12] : Keys[12..], key => _batches.Add(Operation.Put, key, "1"));
            long before = round++ == 0 ? 0 : 12;
            return Expect(_batches.Begin(AnyNode, Keys[0], sequential: true), items => Assert.Equal(before, items[0].Number));
        });
        _clients.Add(() =>
        {
            long[] expected = round > 1 ? [12] : [0, 12];
            return Expect(BeginReadAll(), items => Assert.Contains(items.Sum(NumberOf), expected));
        });

        SplitAndMerge();
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(3, 1)]
    [InlineData(3, 2)]
    public void A_retry_gets_the_reply_of_its_first_attempt_although_it_is_split_differently(int before, int after)
    {
        Start(nodes: 3, delayMs: 0, before);
        (string home, string failing) = (KeyIn(10_000), KeyIn(9_000));
        _batches.Put(failing, "text");
        (FaultCode, long, string) Send(string token, bool fails)
        {
            for (int i = 0; i < Keys.Length; i++)
            {
                _batches.Add(Operation.Increment, Keys[i], argument: i + 1);
            }

            BatchReply reply = _batches.Add(Operation.Increment, fails ? failing : home).Send(node: 1, home, token: token);
            return (reply.Fault, reply.Number, fails ? "" : string.Join(' ', reply.Items.Select(static item => item.Number)));
        }

        (FaultCode, long, string) applied = Send("applied", fails: false);
        Assert.Equal((FaultCode.None, -1, string.Join(' ', [.. Enumerable.Range(1, Keys.Length), 1])), applied);
        Assert.Equal((FaultCode.NotAnInteger, Keys.Length, ""), Send("failed", fails: true));
        _batches.Put(failing, "0");

        _scene.Resize(after);

        Assert.Equal(applied, Send("applied", fails: false));
        Assert.Equal((FaultCode.NotAnInteger, Keys.Length, ""), Send("failed", fails: true));
        Assert.Equal("1", _batches.Get(node: 0, home));
    }

    [Fact]
    public void The_retry_of_a_call_whose_keys_were_separated_gets_its_result_and_a_new_call_is_refused()
    {
        Start(nodes: 3, delayMs: 0, partitions: 1);
        (string from, string to) = ($"{{{KeyIn(10_000)}}}", $"{{{KeyIn(1_000)}}}");
        _commands.Run($"RPush {from} first second");
        BatchSink Move(string token)
        {
            Request call = CommandClient.Parse(["LMove", from, to, "left", "right"]) with { Id = 1, Token = Encoding.UTF8.GetBytes(token) };
            return _commands.Wait(_batches.Begin(node: 1, Fakes.Requests.Encode(call)));
        }

        Assert.Equal("first", CommandClient.TextOf(Move("once").Payload));

        _scene.Resize(2);

        BatchSink retry = Move("once");
        Assert.Equal((FaultCode.None, "first"), (retry.Reply!.Fault, CommandClient.TextOf(retry.Payload)));
        Assert.Equal(FaultCode.CrossSlot, Move("another").Reply!.Fault);
        Assert.Equal(["1", "1"], _commands.Run($"LLen {from}", $"LLen {to}"));
    }

    [Fact]
    public void A_step_of_a_deletion_does_not_get_the_result_that_a_parcel_brought_from_another_partition()
    {
        Start(nodes: 3, delayMs: 0, partitions: 2);
        FaultCode Step(uint partition)
        {
            var step = new Request { Id = 1, Operation = Operation.Clear, Key = "a"u8, Value = "b"u8, Argument = 10, Token = "once:1"u8 };
            (step.Partition, step.SlotVersion) = (new PartitionId(partition), 0);
            return _commands.Wait(_batches.Begin(node: 1, Fakes.Requests.Encode(step))).Reply!.Fault;
        }

        Assert.Equal(FaultCode.None, Step(partition: 1));

        _scene.Resize(1);

        Assert.Equal(FaultCode.Moved, Step(partition: 0));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(1_000)]
    public void A_scan_returns_each_key_once_from_partitions_with_several_ranges(int pageKeys)
    {
        Start(nodes: 3, delayMs: 0, partitions: 1);
        string heavy = KeyIn(12_000);
        Array.ForEach(Keys, key => _batches.Put(key, "0"));
        _batches.Put(heavy, new string('x', 200_000));
        _scene.Resize(2, maxSlotBytes: 100_000);
        Assert.Equal(4, _scene.Layout.Runs.Count);

        List<string> found = [];
        var scan = new ListingQuery(ListingKind.Scan, Database: 0) { MaxKeys = pageKeys };
        do
        {
            BatchSink sink = BeginListing(scan);
            scan = scan with { Position = _batches.Wait(sink).Items[0].Number };
            for (ReadOnlySpan<byte> names = sink.Payload.AsSpan(BatchItem.HeaderBytes); ListedNames.TryRead(ref names, out var name);)
            {
                found.Add(Encoding.UTF8.GetString(name));
            }
        }
        while (scan.Position != 0);

        Assert.Equal(Keys.Append(heavy).Order(), found.Order());
        Cluster.Until(Run("#", static count => Assert.Equal(Keys.Length + 1, count)));
    }

    [Fact]
    public void A_script_on_other_slots_does_not_wait_for_a_move_that_is_stuck()
    {
        Start(nodes: 3, delayMs: 0, partitions: 1);
        _scene.Begin(2);
        Cluster.Until(() => _scene.ReplicasOf(default).All(static replica => replica.Machine.State.SlotVersion == 1));
        SlotMove move = _scene.Layout.Move!.Value;

        // The move can end only after group 0 has elected another leader.
        TestNode driver = Cluster.Nodes.Single(static node => node.Engine.Replicas.Any(static one => one.Group.IsSystem && one.IsLeader));
        uint node = Cluster.LeaderOf(0)!.Value;
        Assert.NotSame(driver, Cluster[node]);
        Cluster.Network.CutOff(driver.Address);

        Func<bool> isMovingDone = Run($"+{KeyIn(move.Slots.First.Value)}", static result => Assert.Equal(1, result), node);
        Cluster.Until(Run($"+{KeyIn(0)}", static result => Assert.Equal(1, result), node));

        Assert.Equal(move, _scene.Layout.Move);
        Assert.False(isMovingDone());
        Cluster.Until(isMovingDone);
    }

    [Fact]
    public void A_long_script_runs_again_if_its_key_moves_during_a_pause()
    {
        Start(nodes: 3, delayMs: 0, partitions: 1);
        string key = KeyIn(Slot.Count / 2);
        _batches.Put(key, "1");
        uint node = Cluster.LeaderOf(0)!.Value;
        Cluster[node].TakesOneTurn = true;
        _scene.Begin(2);
        Cluster.Until(() => Cluster.HasLeaders(2));

        Func<bool> isDone = Run($"?{key} % ?{key} +{key}", static result => Assert.Equal(1 + 1 + 2, result), node);
        Cluster.Until(() => _scene.Layout.Version > 0);
        Assert.False(isDone());

        Cluster.Until(isDone);
        Assert.Equal("2", _batches.Get(node, key));
    }

    [Fact]
    public void Moves_wait_for_a_script_that_has_lost_an_attempt_to_one()
    {
        _scene = ResizeScene.Formed(nodes: 1, partitions: 1, static options => options with { MaxMoveSlots = 16 });
        string[] keys = [.. Enumerable.Range(0, 500).Select(static i => $"k{i}")];
        _scene.Write(keys.Select(static key => (key, "1")));
        TestProxy proxy = Cluster.StartProxy("proxy:1", join: 0);
        Cluster.Until(() => proxy.WaitingFor is null);
        _scene.Begin(4);
        Cluster.Until(() => _scene.Layout.Version > 0);
        (proxy.TakesOneTurn, Cluster.StepMicros) = (true, 200);

        // It finds its keys one by one, and then computes for longer than the rest between two moves.
        var sink = new RecordingSink();
        var script = CountingScript.Parse(_loader, [string.Join(" . ", keys.Select(static key => $"?{key}")) + $" . % +{keys[0]}"]);
        Assert.True(proxy.Engine.Open(sink).TryRun(1, script, [], timeoutMs: 30_000));
        Cluster.Until(() => sink.Replies.Count > 0);

        Assert.True(sink.Replies[0].IsDone, sink.Replies[0].Payload);
        Assert.Equal(keys.Length + 2, script.Result);
        Assert.NotEqual(0, _scene.View.Resize!.SlotsLeft);
    }

    private static string KeyIn(int slot) => Enumerable.Range(0, int.MaxValue).Select(static i => $"k{i}")
        .First(key => SlotHash.Of(Encoding.UTF8.GetBytes(key)).Value == slot);

    private static long NumberOf(BatchReplyItem item) =>
        item.Payload.Length == 0 ? 0 : long.Parse(item.Payload, CultureInfo.InvariantCulture);

    private static Func<bool> Expect(BatchSink sink, Action<List<BatchReplyItem>> check) => () =>
    {
        if (sink.Reply is { } reply)
        {
            Assert.True(reply.Fault == FaultCode.None, $"{reply.Fault}: {reply.Payload}");
            check(reply.Items);
        }

        return sink.Reply is not null;
    };

    private void Start(int nodes, int delayMs, int partitions = 2)
    {
        (_scene, _nodes) = (ResizeScene.Formed(nodes, partitions), nodes);
        (_batches, _commands) = (new BatchClient(Cluster), new CommandClient(Cluster));
        Cluster.Network.DelayMs = (_, to) => to == TestCluster.AddressOf((uint)nodes - 1) ? delayMs : 0;
        foreach (TestNode node in Cluster.Nodes)
        {
            node.Engine.ScriptLoader = _loader;
        }
    }

    private BatchSink BeginReadAll()
    {
        Array.ForEach(Keys, key => _batches.Add(Operation.Get, key));
        return _batches.Begin(AnyNode, Keys[0]);
    }

    private BatchSink BeginListing(ListingQuery query) => _batches.Add(query.ToRequest()).Begin(AnyNode, Keys[0], sequential: true);

    private Func<bool> Run(string text, Action<long> check, uint? node = null)
    {
        var sink = new RecordingSink();
        var script = CountingScript.Parse(_loader, [text]);
        Assert.True(Cluster[node ?? AnyNode].Engine.Open(sink).TryRun(1, script, [.. script.Keys], timeoutMs: 0));
        return () =>
        {
            if (sink.Replies is [var reply])
            {
                Assert.True(reply.IsDone, $"{text}: {reply.Fault}: {reply.Payload}");
                check(script.Result);
            }

            return sink.Replies.Count > 0;
        };
    }

    /// <summary>Each client sends requests in a loop, while the cluster grows to three partitions and shrinks to one.</summary>
    private void SplitAndMerge()
    {
        int[] replies = new int[_clients.Count];
        var inFlight = new Func<bool>?[_clients.Count];
        bool Poll(bool continues)
        {
            for (int i = 0; i < inFlight.Length; i++)
            {
                if (inFlight[i]?.Invoke() != false)
                {
                    replies[i]++;
                    inFlight[i] = continues ? _clients[i]() : null;
                }
            }

            return Array.TrueForAll(inFlight, static request => request is null);
        }

        foreach (int partitions in (int[])[3, 1])
        {
            var goal = new SlotLayout(partitions);
            _scene.Begin(partitions);
            Array.Clear(replies);
            Cluster.Until(() => Poll(continues: true) || _scene.Layout.Runs.SequenceEqual(goal.Runs));
            Assert.All(replies, static count => Assert.InRange(count, 5, int.MaxValue));
        }

        Cluster.Until(() => Poll(continues: false));
    }

    /// <summary>Deletes a key, runs a listing that was queued with a version of the layout, and writes the key again.</summary>
    private sealed class ListWithout(string key, ListingQuery query, uint version) : IKeyProgram
    {
        public void Run(IKeyCopies copies)
        {
            byte[] name = Encoding.UTF8.GetBytes(key);
            byte[][] requests =
            [
                Fakes.Requests.Encode(new Request { Operation = Operation.Delete, Key = name }),
                Fakes.Requests.Encode(query.ToRequest() with { SlotVersion = version }),
                Fakes.Requests.Encode(new Request { Operation = Operation.Put, Key = name, Value = "0"u8 }),
            ];
            foreach (byte[] request in requests.TakeWhile(_ => !copies.LacksKey))
            {
                copies.CarryOut(request, new ArrayBufferWriter<byte>());
            }
        }
    }
}
