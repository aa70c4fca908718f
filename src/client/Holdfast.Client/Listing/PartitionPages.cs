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
    private readonly PartitionId _partition;
    private readonly ListOptions _options;
    private readonly CancellationToken _cancellationToken;
    private readonly Queue<ListItem> _page = new();
    private ListRange _rest;
    private CollectionsAsked? _collections;
    private Task<(Answer Reply, DateTimeOffset Received)>? _next;

    private readonly TransactionId _moment;

    /// <summary>Asks for the first page.</summary>
    public PartitionPages(Caller caller, PartitionId partition, ListOptions options, TransactionId moment, CancellationToken cancellationToken)
    {
        _moment = moment;
        _caller = caller;
        _partition = partition;
        _options = options;
        _cancellationToken = cancellationToken;
        _rest = ListRange.Of(options);
        _collections = options.AllTypes || options.KeysOnly || options.WithElements
            ? new CollectionsAsked(options.WithElements) { KnowsDocuments = true }
            : null;
        _next = _rest.IsEmpty ? null : AskAsync();
    }

    /// <summary>The next pair; null at the end.</summary>
    /// <exception cref="HoldfastException">A page could not be read.</exception>
    public async ValueTask<ListItem?> NextAsync()
    {
        while (_page.Count == 0 && _next is { } next)
        {
            (Answer reply, DateTimeOffset received) = await next.ConfigureAwait(false);
            Take(reply, received);
        }

        return _page.TryDequeue(out ListItem? item) ? item : null;
    }

    private async Task<(Answer Reply, DateTimeOffset Received)> AskAsync()
    {
        var freshness = Freshness.Of(_options.Stale, _options.MaxStaleness, _options.FromReplica);
        RequestFlags flags = freshness.Flags;
        flags |= _options.KeysOnly ? RequestFlags.KeysOnly : RequestFlags.None;
        flags |= _rest.AfterStart ? RequestFlags.AfterStart : RequestFlags.None;
        var call = new Call
        {
            Operation = Operation.List,
            Flags = flags,
            MaxStalenessMs = freshness.MaxStalenessMs,
            Partition = _partition,
            Key = _rest.Start,
            Value = _rest.End,
            Argument = Math.Min(_options.Limit ?? PageItems, PageItems),
            Timeout = _options.Timeout,
            Cut = _moment,
            Collections = _collections,
        };
        return (await _caller.CallAsync(call, _cancellationToken).ConfigureAwait(false), _caller.Clock.GetUtcNow());
    }

    private void Take(Answer answer, DateTimeOffset received)
    {
        if (!_moment.IsNone && answer.More && answer.Number == 0)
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
                From = last is null ? _collections?.From ?? 0 : 0,
                Next = item.Next,
                Received = received,
            };
            _page.Enqueue(last);
        }

        if (!page.IsEmpty || (answer.More && last is null))
        {
            string detail = $"partition {_partition} returned a malformed page of keys";
            throw new HoldfastException(new Fault(FaultCode.Unsupported, Outcome.NotApplied, detail));
        }

        if (answer.More)
        {
            _rest = _rest with { Start = last!.Key, AfterStart = last.Next == 0 };
            _collections = !_options.WithElements ? _collections
                : new CollectionsAsked(WithElements: true, last.Next, last.Next == 0 ? default : last.Revision) { KnowsDocuments = true };
            _next = AskAsync();
        }
        else
        {
            _next = null;
        }
    }
}
