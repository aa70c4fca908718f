using Holdfast.Api;
using Holdfast.Redis;

namespace Holdfast.Keyspace;

/// <summary>One range that covers all listings of a batch. Checking a range takes time for each lock, so a batch has only one.</summary>
public struct ListedPrefix
{
    private byte[]? _prefix;

    /// <summary>Widens the range for an encoded <see cref="ListingQuery"/>.</summary>
    public void Add(ReadOnlySpan<byte> query)
    {
        byte[] prefix = ListingQuery.Read(query).Prefix;
        _prefix = _prefix is null ? prefix : prefix[..prefix.AsSpan().CommonPrefixLength(_prefix)];
    }

    /// <summary>Visits the range, if there was a listing.</summary>
    public readonly void Visit<TVisitor>(ref TVisitor visitor)
        where TVisitor : INameVisitor
    {
        if (_prefix is not null)
        {
            visitor.VisitRange(_prefix, KeyRange.EndOfPrefix(_prefix), isWritten: false);
        }
    }
}
