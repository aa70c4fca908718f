using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Tests.Fakes;
using Holdfast.Rest.Tests.Hosting;

namespace Holdfast.Rest.Tests.Cluster;

public sealed class PlacementTests : HostedTest
{
    [Theory]
    [InlineData("/v1/cluster/partitions/1/move?from=0&to=4", 0, 4)]
    [InlineData("/v1/cluster/partitions/1/leader?to=7", 7, 7)]
    public async Task A_move_is_asked_of_the_partition_which_knows_its_nodes(string path, uint from, long to)
    {
        Answer answer = await Host.SendAsync("POST", path);
        Assert.Equal(400, answer.Status);
        Assert.Contains($"there is no node {to}", answer.Text, StringComparison.Ordinal);
        SeenRequest asked = Host.Gate.Seen.Last();
        Assert.Equal((Operation.Move, 1, new Revision(from), to), (asked.Operation, asked.Partition, asked.Revision, asked.Argument));
    }

    [Fact]
    public async Task What_is_so_already_is_accepted()
    {
        Answer answer = await Host.SendAsync("POST", "/v1/cluster/partitions/0/leader?to=2");
        Assert.Equal((202, "/v1/cluster/partitions"), (answer.Status, answer.Header("Location")));
    }

    [Theory]
    [InlineData("/v1/cluster/partitions/0/move?from=0", 400)]
    [InlineData("/v1/cluster/partitions/0/move?from=x&to=1", 400)]
    [InlineData("/v1/cluster/partitions/0/move?from=1&to=1", 400)]
    [InlineData("/v1/cluster/partitions/0/leader?node=1", 400)]
    [InlineData("/v1/cluster/partitions/900/leader?to=0", 404)]
    [InlineData("/v1/cluster/partitions/x/leader?to=0", 404)]
    public async Task What_can_not_be_meant_is_refused(string path, int status) => Assert.Equal(status, (await Host.SendAsync("POST", path)).Status);
}
