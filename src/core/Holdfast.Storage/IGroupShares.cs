using Holdfast.Primitives;

namespace Holdfast.Storage;

/// <summary>Says which groups a visitor can recover at once.</summary>
public interface IGroupShares
{
    /// <summary>
    /// The share of a group, a small number from zero on. Calls for the groups of one share come one at a time and in order; those of different shares
    /// may come at once, on different threads.
    /// </summary>
    int ShareOf(GroupId group) => 0;
}
