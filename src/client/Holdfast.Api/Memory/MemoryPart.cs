namespace Holdfast.Api;

/// <summary>A part of the resident memory of a process. The parts don't overlap.</summary>
/// <param name="Name">One lowercase word, for field names and labels.</param>
/// <param name="Bytes">Its size.</param>
public readonly record struct MemoryPart(string Name, long Bytes);
