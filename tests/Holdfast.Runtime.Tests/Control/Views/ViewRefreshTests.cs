using Holdfast.Api;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Control.Views;

public sealed class ViewRefreshTests
{
    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 20)]
    public void Only_readers_of_the_current_view_make_the_node_build_it_more_often(bool readsCurrent, int views)
    {
        using var cluster = TestCluster.Formed(nodes: 1, partitions: 1);
        IClusterViewSource source = cluster[0].Engine.View;
        cluster.Steps(6_000);

        HashSet<ClusterView> seen = new(ReferenceEqualityComparer.Instance);
        for (int i = 0; i < 200; i++)
        {
            seen.Add(readsCurrent ? source.Current : source.Latest);
            cluster.Steps(10);
        }

        Assert.InRange(seen.Count, views - 1, views + 1);
    }
}
