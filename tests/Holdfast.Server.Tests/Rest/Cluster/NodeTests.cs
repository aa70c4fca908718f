using Holdfast.Api;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Cluster;

public sealed class NodeTests : HostedTest
{
    private const string Added = """{"address":"d:8003","id":3,"zone":"b","weight":2}""";

    [Theory]
    [InlineData("POST", "/v1/cluster/nodes", Added)]
    [InlineData("PATCH", "/v1/cluster/nodes/3", """{"zone":"","weight":2}""")]
    [InlineData("DELETE", "/v1/cluster/nodes/3?replicas=1", null)]
    [InlineData("DELETE", "/v1/cluster/nodes/3", null)]
    [InlineData("POST", "/v1/cluster/nodes/3/drain", null)]
    [InlineData("POST", "/v1/cluster/nodes/3/keep", null)]
    [InlineData("POST", "/v1/cluster/nodes/3/replace", null)]
    public async Task A_change_is_accepted_with_the_operation_that_carries_it_out(string method, string target, string? body)
    {
        Answer answer = await Host.SendAsync(method, target, body is null ? null : Bytes(body));

        Assert.Equal((202, "/v1/cluster/operations/17"), (answer.Status, answer.Header("Location")));
        PlacementChange asked = Assert.Single(Gate.Placed);
        Assert.Equal(
            (method, target) switch
            {
                ("POST", "/v1/cluster/nodes") => new() { Kind = PlacementChangeKind.AddNode, Node = 3, Address = "d:8003", Zone = "b", Weight = 2 },
                ("PATCH", _) => new() { Kind = PlacementChangeKind.UpdateNode, Node = 3, Zone = "", Weight = 2 },
                ("DELETE", "/v1/cluster/nodes/3") => new() { Kind = PlacementChangeKind.RemoveNode, Node = 3 },
                ("DELETE", _) => new() { Kind = PlacementChangeKind.RemoveNode, Node = 3, Replicas = 1 },
                (_, "/v1/cluster/nodes/3/drain") => new() { Kind = PlacementChangeKind.DrainNode, Node = 3 },
                (_, "/v1/cluster/nodes/3/keep") => new() { Kind = PlacementChangeKind.KeepNode, Node = 3 },
                _ => new PlacementChange { Kind = PlacementChangeKind.ReplaceNode, Node = 3 },
            },
            asked);
    }

    [Fact]
    public async Task The_operation_has_the_shape_of_the_contract() => Assert.Equal(
        """{"id":"17","kind":"drain-node","node":3,"state":"pending","done":0,"total":1,"bytes":0,"plan":[{"partition":3,"from":3,"to":4,"reason":"drain","state":"waiting for room","stage":"waiting","percent":0,"obstacle":null,"waits_for":null}],"error":null,"started":"2023-11-14T22:13:20Z","finished":null}""",
        (await Host.SendAsync("POST", "/v1/cluster/nodes/3/drain")).Text);

    [Fact]
    public async Task A_dry_run_answers_with_the_plan_alone()
    {
        Answer answer = await Host.SendAsync("DELETE", "/v1/cluster/nodes/3?dry_run=true");

        Assert.Equal((200, null), (answer.Status, answer.Header("Location")));
        Assert.True(Assert.Single(Gate.Placed).IsDryRun);
    }

    [Fact]
    public async Task What_the_cluster_refuses_is_told_in_its_words()
    {
        Gate.Fails = _ => new Fault(FaultCode.NotEnoughNodes, Outcome.NotApplied, "3 replicas need 3 nodes");
        Answer answer = await Host.SendAsync("DELETE", "/v1/cluster/nodes/3");

        Assert.Equal(409, answer.Status);
        Assert.Contains("\"detail\":\"3 replicas need 3 nodes\",\"code\":\"not-enough-nodes\",\"outcome\":\"not-applied\"", answer.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("POST", "/v1/cluster/nodes", null, 400)]
    [InlineData("POST", "/v1/cluster/nodes", """{"id":3}""", 400)]
    [InlineData("POST", "/v1/cluster/nodes", """{"address":"d:8003","weight":"much"}""", 400)]
    [InlineData("POST", "/v1/cluster/nodes?dryrun=true", Added, 400)]
    [InlineData("PATCH", "/v1/cluster/nodes/3", "{}", 400)]
    [InlineData("DELETE", "/v1/cluster/nodes/x", null, 404)]
    [InlineData("DELETE", "/v1/cluster/nodes/3?replicas=few", null, 400)]
    [InlineData("POST", "/v1/cluster/nodes/3/drain?replicas=1", null, 400)]
    [InlineData("POST", "/v1/cluster/nodes/3/drain?dry_run=perhaps", null, 400)]
    public async Task What_can_not_be_meant_is_refused_and_not_asked(string method, string target, string? body, int status)
    {
        Assert.Equal(status, (await Host.SendAsync(method, target, body is null ? null : Bytes(body))).Status);
        Assert.Empty(Gate.Placed);
    }
}
