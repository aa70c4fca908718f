using Holdfast.Api;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Cluster;

public sealed class LoadTests : HostedTest
{
    private static readonly LoadPoint Point = new()
    {
        Reads = 120.04,
        Writes = 3,
        P50Us = 90,
        P99Us = 4_000,
        MemoryBytes = 4096,
        MaxMemoryBytes = 8192,
        Evictions = 1 / 180d,
        DiskUsedBytes = 70,
        DiskTotalBytes = 100,
        Nodes = [new NodeRate(0, 100), new NodeRate(2, 23.04f)],
    };

    [Fact]
    public async Task A_span_has_the_shape_of_the_contract_and_nulls_where_nothing_is_known()
    {
        var until = new DateTimeOffset(2026, 3, 4, 5, 6, 7, 500, TimeSpan.Zero);
        LoadPoint idle = Point with { Reads = 0, Writes = 0, Evictions = 0, P50Us = null, P99Us = null, Nodes = [new NodeRate(2, 0)] };
        Host.Cluster.Current = Host.Cluster.Current with { Load = [new LoadSpan("15m", 7_500, until, [null, Point, idle]), new LoadSpan("6h", 180_000, until, [null])] };
        Answer answer = await Host.SendAsync("GET", "/v1/cluster/load?span=15m");

        Assert.Equal((200, "application/json"), (answer.Status, answer.ContentType));
        Assert.Equal(
            """{"step_ms":7500,"until":"2026-03-04T05:06:07.5Z","reads":[null,120,0],"writes":[null,3,0],"p50_us":[null,90,null],"p99_us":[null,4000,null],"memory_bytes":[null,4096,4096],"max_memory_bytes":8192,"evictions":[null,0.0056,0],"disk_used_bytes":[null,70,70],"disk_total_bytes":100,"nodes":[{"id":0,"operations":[null,100,null]},{"id":2,"operations":[null,23,0]}]}""",
            answer.Text);
        Assert.Equal(answer.Text, (await Host.SendAsync("GET", "/v1/cluster/load")).Text);
        Assert.Equal(
            """{"step_ms":180000,"until":"2026-03-04T05:06:07.5Z","reads":[null],"writes":[null],"p50_us":[null],"p99_us":[null],"memory_bytes":[null],"max_memory_bytes":0,"evictions":[null],"disk_used_bytes":[null],"disk_total_bytes":0,"nodes":[]}""",
            (await Host.SendAsync("GET", "/v1/cluster/load?span=6h")).Text);
    }

    [Fact]
    public async Task A_disk_does_not_seem_to_get_room_while_a_node_is_down()
    {
        LoadPoint without = Point with { DiskUsedBytes = 35, DiskTotalBytes = 50, MemoryBytes = 2048, MaxMemoryBytes = 4096 };
        Host.Cluster.Current = Host.Cluster.Current with { Load = [new LoadSpan("15m", 7_500, default, [Point, without])] };
        Answer answer = await Host.SendAsync("GET", "/v1/cluster/load");

        Assert.Contains("""memory_bytes":[4096,4096],"max_memory_bytes":8192,"evictions":[0.0056,0.0056],"disk_used_bytes":[70,70],"disk_total_bytes":100""", answer.Text);
    }

    [Theory]
    [InlineData("span=1h", "'span' must be one of 15m, 6h.")]
    [InlineData("spam=6h", "Unknown parameter 'spam'. The valid parameters are span.")]
    public async Task Another_span_is_400_and_says_which_there_are(string query, string detail)
    {
        Host.Cluster.Current = Host.Cluster.Current with { Load = [new LoadSpan("15m", 7_500, default, []), new LoadSpan("6h", 180_000, default, [])] };
        Answer answer = await Host.SendAsync("GET", "/v1/cluster/load?" + query);

        Assert.Equal(400, answer.Status);
        Assert.Contains($"\"detail\":\"{detail}\"", answer.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_has_heard_of_nobody_is_starting() =>
        Assert.Equal(503, (await Host.SendAsync("GET", "/v1/cluster/load")).Status);
}
