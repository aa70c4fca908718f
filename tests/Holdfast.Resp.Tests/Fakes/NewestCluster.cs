using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Resp.Tests.Fakes;

/// <summary>A cluster at the newest feature level.</summary>
internal sealed class NewestCluster : IClusterViewSource
{
    public ClusterView Current { get; } =
        new FakeCluster().Current with { FeatureLevel = new FeatureLevelView(FeatureLevels.Newest, FeatureLevels.Newest, []) };
}
