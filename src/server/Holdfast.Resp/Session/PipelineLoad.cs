using Holdfast.Buffers;

namespace Holdfast.Resp;

/// <summary>
/// Divides a number of pending commands equally among the connections of an engine that pipeline. Clients thus wait long before the engine
/// has to refuse requests (docs/adr/0072), and commands that are stuck take no room from other connections. Not thread-safe.
/// </summary>
/// <param name="budget">The node's budget.</param>
/// <param name="engines">The node's number of engines.</param>
internal sealed class PipelineLoad(BufferBudget budget, int engines)
{
    // Shares are exceeded while more connections begin, and an engine also gets requests from other engines and nodes.
    private readonly int _maxCommands = budget.MaxPendingRequests / Math.Max(16, 4 * engines);
    private int _pipelines;

    /// <summary>Whether a connection with this many pending commands may start another. It can always start its first.</summary>
    public bool Accepts(int pending) => (long)pending * _pipelines <= _maxCommands;

    /// <summary>Records that a connection has begun or ceased to have several pending commands.</summary>
    public void Update(bool isPipelining) => _pipelines += isPipelining ? 1 : -1;
}
