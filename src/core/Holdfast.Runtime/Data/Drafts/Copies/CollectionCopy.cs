namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>
/// A large collection that a script has renamed or copied within its partition. The commit has the partition make the same copy, before
/// the script's other changes. Those include the edits of the collection, and the deletion of a renamed source.
/// </summary>
/// <param name="source">The key that had the collection.</param>
/// <param name="destination">The key that got it.</param>
/// <param name="previous">The copy that brought it to the source; null if the source had it when the script started.</param>
internal sealed class CollectionCopy(ScriptKey source, ScriptKey destination, CollectionCopy? previous)
{
    public ScriptKey Source => source;

    public ScriptKey Destination => destination;

    public CollectionCopy? Previous => previous;

    /// <summary>Whether the value of some key at the end of the script comes from this copy.</summary>
    public bool IsNeeded { get; set; }
}
