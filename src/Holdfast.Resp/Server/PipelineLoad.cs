using Holdfast.Buffers;

namespace Holdfast.Resp.Server;

/// <summary>
/// Counts the pipelined commands of an engine's connections. Their pipelines get shorter as the count rises, so that clients wait long
/// before an engine has to refuse requests (docs/adr/0016). Only the engine's thread uses it.
/// </summary>
/// <param name="budget">The node's budget.</param>
/// <param name="engines">The node's number of engines.</param>
internal sealed class PipelineLoad(BufferBudget budget, int engines)
{
    // An engine also gets requests from other engines and nodes, and a command can need several.
    private readonly int _maxCommands = budget.MaxPendingRequests / Math.Max(8, 2 * engines);
    private int _commands;

    /// <summary>
    /// Whether a connection with this many pending commands may start another. It gets only an eighth of the free room, so that busy
    /// connections end up with equal shares. It can always start one, whose reply makes it check again.
    /// </summary>
    public bool Accepts(int pending) => pending <= Math.Max(0, _maxCommands - _commands) / 8;

    /// <summary>Records a change of a connection's pending commands. Its first isn't counted, because that may block forever.</summary>
    public void Update(int before, int after) => _commands += Math.Max(0, after - 1) - Math.Max(0, before - 1);
}
