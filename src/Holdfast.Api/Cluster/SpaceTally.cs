namespace Holdfast.Api;

/// <summary>A space that a partition holds.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Revision">The current revision.</param>
/// <param name="Compacted">The lowest revision that can be read.</param>
/// <param name="Size">Its size.</param>
public readonly record struct SpaceTally(string Name, long Revision, long Compacted, SpaceSize Size);
