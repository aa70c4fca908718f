using Holdfast.Consensus;
using Holdfast.Primitives;

namespace Holdfast.Bench.Micro.Fakes;

/// <summary>Nodes whose clock, disks and network are memory, on one thread. A step is one iteration of each node's loop.</summary>
internal sealed class MemoryCluster : IDisposable
{
    private const long StartMicros = 1_000_000;

    private readonly long _stepMicros;
    private readonly int _partitions;
    private readonly MemoryNode[] _nodes;
    private long _nowMicros = StartMicros;

    public MemoryCluster(int nodes, int partitions, long stepMicros, int maxTrailingBytes = 0)
    {
        MaxTrailingBytes = maxTrailingBytes;
        _stepMicros = stepMicros;
        _partitions = partitions;
        _nodes = [.. Enumerable.Range(0, nodes).Select(id => new MemoryNode(this, (uint)id, nodes, partitions, _nowMicros))];
    }

    /// <inheritdoc cref="RaftOptions.MaxTrailingBytes"/>
    public int MaxTrailingBytes { get; }

    public MemoryNode this[int node] => _nodes[node];

    /// <summary>Runs until each partition has a leader, each node leads its share, and all nodes see the newest feature level.</summary>
    public void Form()
    {
        const long formingStepMicros = 1_000;
        for (int step = 0; _nodes.Sum(node => node.Led) < _partitions || _nodes.Any(node => node.Led < _partitions / _nodes.Length); step++)
        {
            Invariant.Require(step < 60_000, "nodes form a cluster within a minute");
            Step(formingStepMicros);
        }

        for (int tick = 0; _nodes.Any(static node => node.Engine.View.Current.FeatureLevel?.Active != FeatureLevels.Newest); tick++)
        {
            Invariant.Require(tick < 10_000, "a new cluster soon reaches the newest feature level");
            StepToNextTick();
        }

        // The partitions log the level after the nodes have seen it. A request that came earlier would wait for a retry.
        for (int step = 0; step < 100; step++)
        {
            Step(formingStepMicros);
        }
    }

    /// <summary>One iteration of each node's loop.</summary>
    public void Step() => Step(_stepMicros);

    /// <summary>One iteration of each node's loop, at the time of the next tick.</summary>
    public void StepToNextTick() => Step(RaftOptions.TickMicros - ((_nowMicros - StartMicros) % RaftOptions.TickMicros));

    public void Dispose()
    {
        foreach (MemoryNode node in _nodes)
        {
            node.Dispose();
        }
    }

    private void Step(long micros)
    {
        _nowMicros += micros;
        foreach (MemoryNode node in _nodes)
        {
            if (!node.IsFrozen)
            {
                node.Step(_nowMicros);
            }
        }
    }
}
