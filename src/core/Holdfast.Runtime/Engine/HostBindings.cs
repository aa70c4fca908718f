using Holdfast.Api;
using Holdfast.Runtime.Durability.Startup;

namespace Holdfast.Runtime;

/// <summary>What the host provides only after it has created the engine, since it needs the engine or its sockets for that.</summary>
internal sealed class HostBindings
{
    private volatile BackupView? _backup;
    private volatile StandbyView? _standby;

    /// <inheritdoc cref="IEngine.Backup"/>
    public BackupView? Backup
    {
        get => _backup;
        set => _backup = value;
    }

    /// <inheritdoc cref="IEngine.Standby"/>
    public StandbyView? Standby
    {
        get => _standby;
        set => _standby = value;
    }

    /// <inheritdoc cref="IEngine.HostProblems"/>
    public IReadOnlyList<HostProblem> Problems { get; set; } = [];

    /// <inheritdoc cref="IEngine.EventSource"/>
    public IEventSource? EventSource { get; set; }

    /// <inheritdoc cref="Engine.WhenRemoved"/>
    public Action<NodeStoppedException>? WhenRemoved { get; set; }

    /// <inheritdoc cref="Engine.StartLoad"/>
    public Action<StateLoad>? StartLoad { get; set; }

    /// <inheritdoc cref="Engine.RespClusterPort"/>
    public int RespClusterPort { get; set; }

    /// <inheritdoc cref="Engine.ReplicaPort"/>
    public int ReplicaPort { get; set; }
}
