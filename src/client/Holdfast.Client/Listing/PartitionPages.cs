using Holdfast.Api;
using Holdfast.Client.Calls;
using Holdfast.Primitives;

namespace Holdfast.Client.Listing;

/// <summary>One partition's pairs, page by page; while a page is being consumed the next one is on its way. Used by one reader.</summary>
internal sealed class PartitionPages
{
    /// <summary>The most pairs of a page, so that a merge over many partitions holds a bounded share of each.</summary>
    private const int PageItems = 1000;

    private readonly Caller _caller;
    private readonly Call _call;
    private readonly ListOptions _options;
    private readonly CancellationToken _cancellationToken;
    private readonly Queue<ListItem> _page = new();
    private ListRange _rest;
    private CollectionsAsked? _collections;
    private Task<(Answer Reply, DateTimeOffset Received)>? _next;

    /// <summary>Requests the first page.</summary>
    /// <param name="caller">The client's caller.</param>
    /// <param name="call">A <see cref="Operation.List"/> with the partition, and its version or a snapshot.</param>
    /// <param name="options">What to list.</param>
    /// <param name="after">The item to continue after, which may be from another partition; null to start.</param>
    /// <param name="cancellationToken">Cancels all requests.</param>
    public PartitionPages(Caller caller, Call call, ListOptions options, ListItem? after, CancellationToken cancellationToken)
    {
        var freshness = Freshness.Of(options.Stale, options.MaxStaleness, options.FromReplica);
        _call = call with
        {
            Flags = freshness.Flags | (options.KeysOnly ? RequestFlags.KeysOnly : RequestFlags.None),
            MaxStalenessMs = freshness.MaxStalenessMs,
            Argument = Math.Min(options.Limit ?? PageItems, PageItems),
            Timeout = options.Timeout,
        };
        _caller = caller;
        _options = options;
        _cancellationToken = cancellationToken;
        _rest = ListRange.Of(options);
        _collections = options.AllTypes || options.KeysOnly || options.WithElements
            ? new CollectionsAsked(options.WithElements) { KnowsDocuments = true }
            : null;
        if (after is not null)
        {
            ContinueAfter(after);
        }

        _next = _rest.IsEmpty ? null : AskAsync();
    }

    /// <summary>Whether the pages have ended early, because the partition's slots are no longer those of the call's version.</summary>
    public bool HasMoved { get; private set; }

    /// <summary>The next pair, without taking it; null at the end, or if the partition <see cref="HasMoved"/>.</summary>
    /// <exception cref="HoldfastException">A page could not be read.</exception>
    public async ValueTask<ListItem?> PeekAsync()
    {
        while (_page.Count == 0 && _next is { } next)
        {
            (Answer reply, DateTimeOffset received) = await next.ConfigureAwait(false);
            (HasMoved, _next) = (reply.HasMoved, null);
            if (!HasMoved)
            {
                Take(reply, received);
            }
        }

        return _page.TryPeek(out ListItem? item) ? item : null;
    }

    /// <summary>Takes the pair that <see cref="PeekAsync"/> has returned.</summary>
    public ListItem Dequeue() => _page.Dequeue();

    private async Task<(Answer Reply, DateTimeOffset Received)> AskAsync()
    {
        Call call = _call with
        {
            Flags = _call.Flags | (_rest.AfterStart ? RequestFlags.AfterStart : RequestFlags.None),
            Key = _rest.Start,
            Value = _rest.End,
            Collections = _collections,
        };
        return (await _caller.CallAsync(call, _cancellationToken).ConfigureAwait(false), _caller.Clock.GetUtcNow());
    }

    private void ContinueAfter(ListItem last)
    {
        _rest = _rest with { Start = last.Key, AfterStart = last.Next == 0 };
        _collections = !_options.WithElements ? _collections
            : new CollectionsAsked(WithElements: true, last.Next, last.Next == 0 ? default : last.Revision) { KnowsDocuments = true };
    }

    private void Take(Answer answer, DateTimeOffset received)
    {
        if (!_call.Cut.IsNone && answer.More && answer.Number == 0)
        {
            // All that was looked at is newer: the page says where to go on.
            _rest = _rest with { Start = answer.Payload, AfterStart = false };
            _next = AskAsync();
            return;
        }

        ReadOnlySpan<byte> page = answer.Payload;
        ListItem? last = null;
        while (PageItem.TryRead(ref page, out PageItem item))
        {
            TimeSpan? timeToLive = TimeLeft.Of(item.TimeToLiveMs);
            last = new ListItem(item.Key.ToArray(), item.Value.ToArray(), item.Revision, timeToLive)
            {
                Type = item.Type,
                Elements = item.Elements,
                From = item.Key.SequenceEqual(_rest.Start.Span) ? _collections?.From ?? 0 : 0,
                Next = item.Next,
                Received = received,
                ReadAt = answer.Revision,
            };
            _page.Enqueue(last);
        }

        if (!page.IsEmpty || (answer.More && last is null))
        {
            string detail = $"partition {_call.Partition} returned a malformed page of keys";
            throw new HoldfastException(new Fault(FaultCode.Unsupported, Outcome.NotApplied, detail));
        }

        if (answer.More)
        {
            ContinueAfter(last!);
            _next = AskAsync();
        }
    }
}
