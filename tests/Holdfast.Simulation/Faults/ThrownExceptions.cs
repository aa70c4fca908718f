using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// Throws exceptions at the failure points of a host's engines. An engine may fail one request for such an exception, or end its process.
/// It must not survive any other exception.
/// </summary>
public sealed class ThrownExceptions(World world) : IIncidentLog
{
    private int _pointsLeft;

    /// <summary>Whether this is one of the exceptions that the simulator throws, or was caused by one.</summary>
    public static bool IsInjected(Exception failure) => failure.GetBaseException() is InjectedException;

    /// <summary>Throws when the engines have passed this many points. Zero throws nothing.</summary>
    public void ThrowAfter(int points) => _pointsLeft = points;

    /// <inheritdoc cref="PlantedBugs.FailurePoint"/>
    public void PassPoint()
    {
        if (_pointsLeft > 0 && --_pointsLeft == 0)
        {
            world.Count(FaultKind.ThrownException);
            throw new InjectedException();
        }
    }

    /// <inheritdoc/>
    public void InternalError(string subject, Exception failure)
    {
        if (!IsInjected(failure))
        {
            throw new EngineFailedException(failure);
        }
    }

    /// <inheritdoc/>
    public void Disconnect(DisconnectReason reason, string client, string? detail)
    {
        // Workloads check their own connections.
    }

    private sealed class InjectedException() : Exception("an exception that the simulator threw");
}
