using Holdfast.Api;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Cluster;

public sealed class OperationTests : HostedTest
{
    [Fact]
    public async Task Operations_are_listed_as_the_cluster_tells_them()
    {
        Assert.Equal("""{"operations":[]}""", (await Host.SendAsync("GET", "/v1/cluster/operations")).Text);

        Show(Operation("remove-node", OperationState.Running));
        Answer one = await Host.SendAsync("GET", "/v1/cluster/operations/17");
        Assert.Equal(200, one.Status);
        Assert.StartsWith("""{"id":"17","kind":"remove-node","node":3,"state":"running",""", one.Text, StringComparison.Ordinal);
        Assert.Equal($$"""{"operations":[{{one.Text}}]}""", (await Host.SendAsync("GET", "/v1/cluster/operations")).Text);
    }

    [Fact]
    public async Task An_operation_that_is_on_record_and_not_in_the_view_yet_is_waited_for()
    {
        int before = Host.Cluster.Looks;
        Task<Answer> early = Host.SendAsync("GET", "/v1/cluster/operations/17");
        await Eventually.HoldsAsync(() => Host.Cluster.Looks > before);
        Show(Operation("add-node", OperationState.Done));

        Assert.Equal(200, (await early).Status);
        Assert.Equal(404, (await Host.SendAsync("GET", "/v1/cluster/operations/18")).Status);
    }

    [Theory]
    [InlineData("remove-node")]
    [InlineData("drain-node")]
    public async Task To_call_off_a_departure_is_to_keep_the_node(string kind)
    {
        Show(Operation(kind, OperationState.Running));

        Assert.Equal(202, (await Host.SendAsync("DELETE", "/v1/cluster/operations/17")).Status);
        Assert.Equal(new PlacementChange { Kind = PlacementChangeKind.KeepNode, Node = 3 }, Assert.Single(Gate.Placed));
    }

    [Theory]
    [InlineData("remove-node", OperationState.Done)]
    [InlineData("drain-node", OperationState.Cancelled)]
    [InlineData("replace-node", OperationState.Running)]
    public async Task What_is_over_or_can_not_be_undone_stays(string kind, OperationState state)
    {
        Show(Operation(kind, state));
        Answer answer = await Host.SendAsync("DELETE", "/v1/cluster/operations/17");

        Assert.Equal(409, answer.Status);
        Assert.Contains("\"code\":\"not-cancellable\",\"outcome\":\"not-applied\"", answer.Text, StringComparison.Ordinal);
        Assert.Empty(Gate.Placed);
    }

    [Fact]
    public async Task The_moves_say_whether_they_go_on()
    {
        Assert.Equal("""{"paused":false,"stopped":null,"moves":[]}""", (await Host.SendAsync("GET", "/v1/cluster/moves")).Text);

        Host.Cluster.Current = Host.Cluster.Current with
        {
            Placement = new PlacementView(true, "half of the nodes are down", [new MoveView(5, 1, 4, "repair", "running 43 %", "running", 43)], []),
        };
        Assert.Equal(
            """{"paused":true,"stopped":"half of the nodes are down","moves":[{"partition":5,"from":1,"to":4,"reason":"repair","state":"running 43 %","stage":"running","percent":43,"obstacle":null,"waits_for":null}]}""",
            (await Host.SendAsync("GET", "/v1/cluster/moves")).Text);
    }

    [Theory]
    [InlineData("pause", PlacementChangeKind.Pause)]
    [InlineData("resume", PlacementChangeKind.Resume)]
    public async Task Moves_are_paused_and_resumed(string what, PlacementChangeKind kind)
    {
        Assert.Equal(202, (await Host.SendAsync("POST", $"/v1/cluster/moves/{what}")).Status);
        Assert.Equal(new PlacementChange { Kind = kind }, Assert.Single(Gate.Placed));
    }

    private void Show(OperationView operation) =>
        Host.Cluster.Current = Host.Cluster.Current with { Placement = new PlacementView(false, null, [], [operation]) };

    private static OperationView Operation(string kind, OperationState state) =>
        new() { Id = "17", Kind = kind, Node = 3, State = state, Started = DateTimeOffset.UnixEpoch };
}
