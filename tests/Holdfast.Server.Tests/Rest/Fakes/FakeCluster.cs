using Holdfast.Api;

namespace Holdfast.Rest.Tests.Fakes;

/// <summary>A cluster of which a test says what is known.</summary>
public sealed class FakeCluster : IClusterViewSource
{
    private int _looks;
    private ClusterView _current = new()
    {
        Id = "a1b2",
        Epoch = 1,
        Version = "0.1.0",
        Self = 0,
        Replicas = 3,
        WantedReplicas = 3,
        PartitionBy = "key",
        System = new SystemView(1, 4, [0, 1, 2]),
        Problems = [],
        Nodes = [],
        Partitions = [],
    };

    public ClusterView Current
    {
        get
        {
            Interlocked.Increment(ref _looks);
            return _current;
        }
        set => _current = value;
    }

    /// <summary>How often somebody looked at it.</summary>
    public int Looks => Volatile.Read(ref _looks);
}
