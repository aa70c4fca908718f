using System.Text.Json;
using Holdfast.Api;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;

namespace Holdfast.Cli.Tests.Commands;

public sealed class ClusterCommandTests
{
    private readonly CliRun _cli = new();

    public ClusterCommandTests() => _cli.Client.Happened.AddRange(
    [
        new EventInfo("2", new DateTimeOffset(2026, 3, 4, 5, 6, 7, TimeSpan.Zero), "access", "warn", "User 'shop' was refused 214 times", "shop", "10.0.4.7"),
        new EventInfo("1", new DateTimeOffset(2026, 3, 4, 4, 0, 0, TimeSpan.Zero), "cluster", "bad", "Node 3 became unreachable", null, null),
    ]);

    [Fact]
    public async Task Events_are_a_line_each()
    {
        Assert.Equal(0, await _cli.RunAsync("events"));
        Assert.Matches(@"2026-03-04 05:06:07 +User 'shop' was refused 214 times +shop +10\.0\.4\.7 *\n2026-03-04 04:00:00 +Node 3 became unreachable +- +- *\n", _cli.Output);
    }

    [Fact]
    public async Task Events_are_chosen_by_kind_and_number_and_given_in_json()
    {
        Assert.Equal(0, await _cli.RunAsync("events", "--kind", "cluster", "--limit", "1", "--json"));
        using var page = JsonDocument.Parse(_cli.Output);
        Assert.Equal("Node 3 became unreachable", Assert.Single(page.RootElement.GetProperty("events").EnumerateArray()).GetProperty("what").GetString());
        Assert.Equal(2, await _cli.RunAsync("events", "--kind", "keys"));
    }

    [Fact]
    public async Task Slow_requests_say_where_their_time_went_the_most_first()
    {
        Assert.Equal(0, await _cli.RunAsync("slow"));
        Assert.Matches(@"1970-01-01 00:00:00 +14\.5 ms +put +5 +1 +client +disk 14\.0 ms, queued 0\.5 ms", _cli.Output);
    }

    [Fact]
    public async Task The_cluster_gets_a_name_and_a_label()
    {
        Assert.Equal(0, await _cli.RunAsync("cluster", "update", "--name", "shop", "--label", "production"));
        Assert.Equal(new PlacementChange { Kind = PlacementChangeKind.NameCluster, Name = "shop", Label = "production" }, Assert.Single(_cli.Client.Changes));
        Assert.Equal(2, await _cli.RunAsync("cluster", "update"));
    }

    [Fact]
    public async Task A_change_of_the_replicas_promises_only_what_the_nodes_allow()
    {
        _cli.Client.Operations.Enqueue(
            new OperationInfo { Id = "7", Kind = "change-replicas", State = "running", Total = 32, Replicas = 3 });

        Assert.Equal(0, await _cli.RunAsync("cluster", "update", "--replicas", "5"));

        Assert.Equal(new PlacementChange { Kind = PlacementChangeKind.ChangeReplicas, Replicas = 5 }, Assert.Single(_cli.Client.Changes));
        Assert.Matches("will have 3 replicas: one of them .* rises to 5 as nodes are added\nreplicas to add or drop: 32", _cli.Output);
    }

    [Fact]
    public async Task A_resize_shows_its_plan_before_it_starts_and_the_heavy_slots_after_its_end()
    {
        var plan = new ResizeView { From = 16, To = 1, SlotsLeft = 15360, BytesLeft = 3 << 20, MaxSlotBytes = 64 << 20 };
        var operation = new OperationInfo { Id = "7", Kind = "resize", State = "pending", Resize = plan };
        _cli.Client.Operations.Enqueue(operation);
        _cli.Client.Operations.Enqueue(
            operation with { State = "done", Resize = plan with { SlotsLeft = 0, HeavySlots = [new HeavySlotView(9000, 8, 70 << 20)] } });

        Assert.Equal(0, await _cli.RunAsync("cluster", "update", "--partitions", "1", "--max-slot-bytes", "64MiB", "--yes"));

        var change = new PlacementChange { Kind = PlacementChangeKind.Resize, Partitions = 1, MaxSlotBytes = 64 << 20 };
        Assert.Equal([change with { IsDryRun = true }, change], _cli.Client.Changes);
        Assert.Matches(
            "(?s)^resize from 16 to 1 partition: 15360 slots with about 3.* will move.*client of 0.4.0.*"
            + "these slots stay where they are.*slot 9000 in partition 8: 70",
            _cli.Output);
    }

    [Theory]
    [InlineData(4, "with --max-slot-bytes 5MiB\nupdate")]
    [InlineData(7, "with --max-slot-bytes 8MiB\nupdate")]
    [InlineData(20, "MiB\nno slot above 8.* can move, .* give the nodes more memory")]
    public async Task A_plan_names_each_heavy_slot_and_suggests_only_a_limit_that_works(int slotMiB, string remedy)
    {
        var plan = new ResizeView
        {
            From = 1,
            To = 2,
            SlotsLeft = 8191,
            MaxSlotBytes = 3 << 20,
            MaxMovableBytes = 8 << 20,
            AcceptedSlots = [new HeavySlotView(8500, 0, 2 << 20)],
            HeavySlots = [new HeavySlotView(9000, 0, slotMiB << 20)],
        };
        _cli.Client.Operations.Enqueue(new OperationInfo { Id = "0", Kind = "resize", State = "pending", Resize = plan });

        Assert.Equal(0, await _cli.RunAsync("cluster", "update", "--partitions", "2", "--dry-run"));

        Assert.Matches($"will move, .*:\n  slot 8500 in partition 0: 2.*\n.*stay.*:\n  slot 9000 in partition 0: {slotMiB}", _cli.Output);
        Assert.Matches(remedy, _cli.Output);
    }

    [Fact]
    public async Task Waiting_without_a_terminal_prints_a_line_every_ten_seconds()
    {
        var cli = new CliRun { Clock = new SkippingClock(TimeSpan.FromSeconds(5)) };
        var plan = new ResizeView { From = 1, To = 2, SlotsLeft = 8192 };
        var operation = new OperationInfo { Id = "7", Kind = "resize", State = "running", Resize = plan };
        cli.Client.Operations.Enqueue(operation);
        for (int moved = 0; moved <= 5; moved++)
        {
            cli.Client.Operations.Enqueue(operation with { Resize = plan with { SlotsMoved = moved, SlotsLeft = 8192 - moved } });
        }

        cli.Client.Operations.Enqueue(operation with { State = "done", Resize = plan with { SlotsLeft = 0 } });

        Assert.Equal(0, await cli.RunAsync("cluster", "update", "--partitions", "2", "--wait"));

        Assert.Matches(@"^resize from 1 to 2 partitions: 2 of 8192 slots have moved, .* to go\n.*: 4 of 8192 .* to go\n\z", cli.Error);
    }

    [Fact]
    public async Task A_resize_that_would_not_fit_is_not_started()
    {
        var plan = new ResizeView { From = 16, To = 1, SlotsLeft = 15360, Refusal = "node 2 would need more memory" };
        _cli.Client.Operations.Enqueue(new OperationInfo { Id = "0", Kind = "resize", State = "pending", Resize = plan });

        Assert.Equal(3, await _cli.RunAsync("cluster", "update", "--partitions", "auto"));

        Assert.Equal([new PlacementChange { Kind = PlacementChangeKind.Resize, IsAuto = true, IsDryRun = true }], _cli.Client.Changes);
    }

    [Theory]
    [InlineData(3, "nodes that may fail without an outage: 1\n")]
    [InlineData(5, "nodes that may fail without an outage: 1; the number of replicas rises to 5 as nodes are added\n")]
    public async Task The_status_shows_how_many_nodes_may_fail(int wanted, string line)
    {
        _cli.Client.Redundancy = (wanted, 1);

        Assert.Equal(0, await _cli.RunAsync("status"));

        Assert.Contains(line, _cli.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--replicas", "2")]
    [InlineData("--partitions", "0")]
    [InlineData("--partitions", "1025")]
    [InlineData("--partitions", "4", "--replicas", "3")]
    [InlineData("--replicas", "3", "--max-slot-bytes", "64MiB")]
    [InlineData("--name", "shop", "--dry-run")]
    [InlineData("--name", "shop", "--replicas", "3", "--dry-run")]
    public async Task An_invalid_update_changes_nothing(params string[] flags)
    {
        Assert.Equal(2, await _cli.RunAsync(["cluster", "update", .. flags]));
        Assert.Empty(_cli.Client.Changes);
    }

    [Fact]
    public async Task The_pipeline_order_is_set_for_the_whole_cluster()
    {
        Assert.Equal(0, await _cli.RunAsync("cluster", "update", "--pipeline-order", "strict"));
        Assert.Equal(2, await _cli.RunAsync("cluster", "update", "--pipeline-order", "any"));
        Assert.Equal([("pipeline-order", "strict")], _cli.Client.Settings);
        Assert.Empty(_cli.Client.Changes);
    }

    [Fact]
    public async Task The_leader_mode_is_set_without_changing_the_name()
    {
        Assert.Equal(0, await _cli.RunAsync("cluster", "update", "--leaders", "spread"));
        Assert.Equal(2, await _cli.RunAsync("cluster", "update", "--leaders", "apart"));
        var expected = new PlacementChange { Kind = PlacementChangeKind.PlaceLeaders, Leaders = LeaderMode.Spread };
        Assert.Equal(expected, Assert.Single(_cli.Client.Changes));
    }

    /// <summary>Each pause ends at once, and advances the time by a fixed step.</summary>
    private sealed class SkippingClock(TimeSpan step) : TimeProvider
    {
        private long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _ticks += step.Ticks;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
