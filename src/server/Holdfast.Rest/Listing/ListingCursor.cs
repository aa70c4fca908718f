using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Json;

namespace Holdfast.Rest.Listing;

/// <summary>
/// A place in one partition's part of a listing: it holds one page, and asks for the next when that is used up. Pages are read
/// in the gate call's own buffer, so a listing holds a page a partition and no more.
/// </summary>
internal sealed class ListingCursor(PartitionId partition, uint slotVersion, in ListingQuery query, int pageItems, GateCall gateCall)
    : IDisposable
{
    private readonly ListingQuery _query = query;
    private ReadOnlyMemory<byte> _rest;
    private ReadOnlyMemory<byte> _following;
    private int _keyLength;

    // Where to go on after a page that had only keys to pass over; else null.
    private byte[]? _goOnAt;

    /// <summary>The key that the cursor stands at.</summary>
    public ReadOnlySpan<byte> Key => _rest.Span.Slice(PageItem.HeaderBytes, _keyLength);

    /// <summary>Whether a page follows the one that it holds.</summary>
    public bool HasNextPage { get; private set; }

    /// <summary>Whether anything follows the pair that it stands at.</summary>
    public bool HasNext => HasNextPage || !_following.IsEmpty;

    /// <summary>How stale the page that came may be, in ms; null when that isn't known.</summary>
    public uint? StalenessMs => gateCall.Reply.StalenessMs;

    /// <summary>Asks for the first page.</summary>
    public ValueTask AskFirstPageAsync(CancellationToken cancellation) =>
        AskAsync(_query.Range.Start, _query.Range.AfterStart, cancellation);

    /// <summary>Asks for the page after the pair that it stands at.</summary>
    public ValueTask AskNextPageAsync(CancellationToken cancellation) =>
        _goOnAt is { } key ? AskPageFromAsync(key, cancellation) : AskAsync(Key, afterStart: true, cancellation);

    /// <summary>Asks for a page from a later key on.</summary>
    public ValueTask AskPageFromAsync(byte[] key, CancellationToken cancellation) => AskAsync(key, afterStart: false, cancellation);

    /// <summary>Takes the page that came, to move into it next; or says why it did not.</summary>
    public Fault? TakePage()
    {
        Reply reply = gateCall.Reply;
        if (reply.Fault != FaultCode.None)
        {
            return reply.ToFault();
        }

        _following = gateCall.Payload;
        _goOnAt = null;
        HasNextPage = reply.Flags.HasFlag(ReplyFlags.More);
        if (!_query.Moment.IsNone && HasNextPage && reply.Number == 0)
        {
            _goOnAt = gateCall.Payload.ToArray();
            _following = default;
            return null;
        }

        Invariant.Require(!HasNextPage || !_following.IsEmpty, "a page that another follows has an item to go on from");
        return null;
    }

    /// <summary>Writes the pair that it stands at.</summary>
    public void WriteTo(ListingOutput output)
    {
        ReadOnlySpan<byte> page = _rest.Span;
        Invariant.Require(PageItem.TryRead(ref page, out PageItem item), "a cursor stands at an item");

        // A node of an older version shows values whole.
        output.Write(_query.Shown == ShownValue.Beginning ? item.Preview(_query.PreviewBytes) : item);
    }

    /// <summary>Moves to the next pair of the page that may be read; false at its end.</summary>
    public bool TryMove()
    {
        while (!_following.IsEmpty)
        {
            _rest = _following;
            ReadOnlySpan<byte> page = _rest.Span;
            Invariant.Require(PageItem.TryRead(ref page, out PageItem item), "a page holds whole items");
            _keyLength = item.Key.Length;
            _following = _rest[^page.Length..];
            if (gateCall.MayList(_query.Needs, item.Key) && (_query.Type is null || item.Type == _query.Type))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Moves to the next pair of the page that doesn't begin with a prefix and may be read; false at its end.</summary>
    public bool TryLeave(ReadOnlySpan<byte> prefix)
    {
        while (TryMove())
        {
            if (!Key.StartsWith(prefix))
            {
                return true;
            }
        }

        return false;
    }

    /// <inheritdoc/>
    public void Dispose() => gateCall.Dispose();

    private ValueTask AskAsync(ReadOnlySpan<byte> start, bool afterStart, CancellationToken cancellation)
    {
        var request = new Request
        {
            Operation = Operation.List,
            Partition = partition,
            SlotVersion = slotVersion,
            Flags = _query.Flags | (afterStart ? RequestFlags.AfterStart : RequestFlags.None),
            Argument = pageItems,
            Revision = new Revision((ulong)_query.PreviewBytes),
            Key = start,
            Value = _query.Range.End,
            Cut = _query.Moment,
            Collections = CollectionsAsked.TypesOnly,
        };
        _query.Options.Mark(ref request);
        return gateCall.SendAsync(request, cancellation);
    }
}
