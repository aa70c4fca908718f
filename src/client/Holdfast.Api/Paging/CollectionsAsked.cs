using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// What a listing or scan tells of keys that hold no string, to who asks for it. Who doesn't may know strings alone: a listing with values leaves other keys out, and one of
/// keys shows them like all others.
/// </summary>
/// <param name="WithElements">
/// Whether a listing with whole values has all elements; else only how many there are. In a listing of keys, it gives a one-byte value to
/// each hash that has field deadlines.
/// </param>
/// <param name="From">After a page that ended within a collection, which the request has as its key: the element to go on at. Else zero.</param>
/// <param name="Of">Then also the key's revision, so that all parts are of one state: the request is refused with <see cref="FaultCode.SnapshotGone"/> when it has another.</param>
public readonly record struct CollectionsAsked(bool WithElements, long From = 0, Revision Of = default)
{
    /// <summary>The types and sizes of all keys, without elements.</summary>
    public static CollectionsAsked TypesOnly => new(WithElements: false) { KnowsDocuments = true };

    /// <summary>Whether the client knows the type of JSON documents. Nodes of 0.4.0 hide or disguise them without this.</summary>
    public bool KnowsDocuments { get; init; }

    /// <summary>Whether a listing with elements, or a page of changes, includes spaces. Only backups request them.</summary>
    public bool WithSpaces { get; init; }

    /// <summary>Whether a listing with spaces returns long strings in parts (<see cref="PageItem.IsStringPart"/>).</summary>
    public bool WithStringParts { get; init; }
}
