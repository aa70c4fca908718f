namespace Holdfast.Simulation;

/// <summary>A rule about all nodes together that must hold at every moment. One object watches one world from its beginning.</summary>
public interface IWorldInvariant
{
    /// <summary>
    /// Called after each step of a node that is up, with the facts of those of its replicas that the step changed: what is broken, in a
    /// sentence, or null.
    /// </summary>
    string? Check(World world, SimHost stepped, ReadOnlySpan<GroupFacts> groups);
}
