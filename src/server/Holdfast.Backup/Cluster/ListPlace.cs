using Holdfast.Api;

namespace Holdfast.Backup.Cluster;

/// <summary>Where a listing of whole pairs continues: at or after a key, or within its collection or long string.</summary>
/// <param name="Key">The key; empty for the first of all.</param>
/// <param name="IsAfter">Whether the key itself is left out.</param>
/// <param name="Collections">How far its collection was read.</param>
internal readonly record struct ListPlace(byte[] Key, bool IsAfter, CollectionsAsked Collections)
{
    /// <summary>Requests all types with their elements.</summary>
    public static CollectionsAsked Everything => new(WithElements: true) { WithSpaces = true, KnowsDocuments = true };

    /// <summary>Whether a long string is requested in one reply.</summary>
    public bool WithWholeStrings { get; init; }

    /// <summary>Orders the places between keys.</summary>
    public static Comparer<ListPlace> Order { get; } = Comparer<ListPlace>.Create(static (one, other) =>
        one.Key.AsSpan().SequenceCompareTo(other.Key) is not 0 and int order ? order : one.IsAfter.CompareTo(other.IsAfter));

    /// <summary>Whether it is inside a collection or a long string.</summary>
    public bool IsInsideKey => Collections.From != 0;

    /// <summary>Whether a listing from here leaves a key out.</summary>
    public bool HasPassed(ReadOnlySpan<byte> key) => key.SequenceCompareTo(Key) < (IsAfter ? 1 : 0);

    /// <summary>The request for a page of whole pairs from here.</summary>
    public Request ToRequest() => new()
    {
        Operation = Operation.List,
        Flags = IsAfter ? RequestFlags.AfterStart : RequestFlags.None,
        Key = Key,
        Collections = Collections with { WithStringParts = !WithWholeStrings },
    };

    /// <summary>At a key.</summary>
    public static ListPlace At(byte[] key) => new(key, IsAfter: false, Everything);

    /// <summary>After a key.</summary>
    public static ListPlace After(byte[] key) => At(key) with { IsAfter = true };

    /// <summary>After the last item of a page, or what it has of a collection.</summary>
    public static ListPlace After(in PageItem last) => last.Next == 0
        ? After(last.Key.ToArray())
        : new ListPlace(last.Key.ToArray(), IsAfter: false, Everything with { From = last.Next, Of = last.Revision });
}
