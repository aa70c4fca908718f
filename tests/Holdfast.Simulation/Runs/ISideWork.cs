namespace Holdfast.Simulation;

/// <summary>Further clients that some seeds have, with keys and rules of their own. A rule that is broken ends the world.</summary>
internal interface ISideWork
{
    /// <summary>Begins, with the world.</summary>
    void Start();

    /// <summary>Comes to its end in calm, and lets as much time pass as that takes.</summary>
    void End();

    /// <summary>Judges what its clients saw, once the watch of each partition was told all.</summary>
    void Check(IReadOnlyList<WatchedPartition> watches);

    /// <summary>Adds what its clients did.</summary>
    void Count(WorkCounts work);
}
