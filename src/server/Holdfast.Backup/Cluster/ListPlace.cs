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

    /// <summary>At a key.</summary>
    public static ListPlace At(byte[] key) => new(key, IsAfter: false, Everything);

    /// <summary>After a key.</summary>
    public static ListPlace After(byte[] key) => At(key) with { IsAfter = true };

    /// <summary>After the last item of a page, or what it has of a collection.</summary>
    public static ListPlace After(in PageItem last) => last.Next == 0
        ? After(last.Key.ToArray())
        : new ListPlace(last.Key.ToArray(), IsAfter: false, Everything with { From = last.Next, Of = last.Revision });
}
