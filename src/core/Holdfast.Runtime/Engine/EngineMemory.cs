namespace Holdfast.Runtime;

/// <summary>The memory of one engine's partitions, in bytes.</summary>
/// <param name="Keys">Keys, values and their indexes.</param>
/// <param name="History">The change histories.</param>
/// <param name="Results">Sessions, and the results that are stored for retries.</param>
/// <param name="Unused">The rest of the arena: free space, and deleted data that isn't freed yet.</param>
/// <param name="Log">Log entries. Unlike the other parts, they are on the managed heap.</param>
public sealed record EngineMemory(long Keys = 0, long History = 0, long Results = 0, long Unused = 0, long Log = 0);
