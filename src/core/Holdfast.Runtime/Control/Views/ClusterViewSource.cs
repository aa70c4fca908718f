using Holdfast.Api;

namespace Holdfast.Runtime;

/// <summary>
/// The node's view of its cluster, made by the engine's thread and read by any: ten times a second while somebody looks, else once a
/// second, since with many partitions it is not cheap.
/// </summary>
public sealed class ClusterViewSource : IClusterViewSource
{
    private readonly Func<ClusterView> _build;
    private ClusterView _current;
    private bool _wasRead;

    internal ClusterViewSource(Func<ClusterView> build)
    {
        _build = build;
        _current = new ClusterView
        {
            Epoch = 0,
            Version = "",
            Replicas = 0,
            PartitionBy = "key",
            WaitingFor = "the node to start",
            System = new SystemView(null, 0, []),
            Problems = [],
            Nodes = [],
            Partitions = [],
        };
    }

    /// <summary>Finds problems that the process sees and its engine can't. The engine's thread calls.</summary>
    public Func<IEnumerable<ProblemView>>? FindOthers { get; set; }

    /// <summary>Finds what the process waits for after its engine is ready; null is nothing. The engine's thread calls.</summary>
    public Func<string?>? FindOtherWait { get; set; }

    /// <inheritdoc/>
    public ClusterView Current
    {
        get
        {
            Volatile.Write(ref _wasRead, true);
            return Volatile.Read(ref _current);
        }
    }

    /// <inheritdoc/>
    public ClusterView Latest => Volatile.Read(ref _current);

    /// <summary>Whether somebody looked since the last call.</summary>
    internal bool TakeWasRead()
    {
        bool wasRead = Volatile.Read(ref _wasRead);
        Volatile.Write(ref _wasRead, false);
        return wasRead;
    }

    internal void Refresh()
    {
        ClusterView view = _build();
        string? otherWait = FindOtherWait?.Invoke();
        Volatile.Write(ref _current, view with
        {
            Problems = [.. view.Problems, .. FindOthers?.Invoke() ?? []],
            WaitingFor = view.WaitingFor ?? otherWait,
            IsPartlyReady = view.IsPartlyReady && otherWait is null,
        });
    }
}
