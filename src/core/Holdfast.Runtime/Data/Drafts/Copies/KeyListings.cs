using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Writes;
using Holdfast.Search;

namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>A range of one partition that a run has listed. The commit checks it as a <see cref="ScriptListing"/>.</summary>
internal sealed class ListedRange(PartitionId partition, PartitionReplica? replica)
{
    public PartitionId Partition => partition;

    /// <summary>The replica that it was read from, or that can check a search; null if there is none on this engine.</summary>
    public PartitionReplica? Replica => replica;

    public byte[] Start { get; init; } = [];

    public byte[] End { get; init; } = [];

    public ScanCursor From { get; init; }

    /// <summary>Zero unless it is a scan.</summary>
    public ScanCursor To { get; set; }

    public ulong Digest { get; set; }

    /// <inheritdoc cref="ScriptListing.DeadlineMs"/>
    public ulong DeadlineMs { get; init; }

    /// <inheritdoc cref="ScriptListing.IsSearch"/>
    public bool IsSearch => ToListing().IsSearch;

    /// <summary>Whether it is a search of a snapshot, or its keys are known to have changed since. No commit can pass then.</summary>
    public bool IsOutdated { get; set; }

    public ScriptListing ToListing() => new() { Digest = Digest, From = From, To = To, Start = Start, End = End, DeadlineMs = DeadlineMs };
}

/// <summary>KEYS and SCAN in a run: the names in the partitions, corrected by what the run has changed.</summary>
internal sealed class KeyListings(KeySources sources, Workspace workspace)
{
    private const int MaxNames = 1_000_000;

    // Each page from another node takes a run, so it is larger than SCAN's default, and each is twice as large as the last.
    private const int FirstRemotePageKeys = 1_000;
    private const int MaxPageKeys = 10_000;

    // Every replica goes through the names again when it applies the commit.
    private const int NameCost = 300;

    // TTLs that count from a fixed time give exact deadlines, and all runs send the same request.
    private const ulong TtlOriginMs = 1;

    private ArrayBufferWriter<byte>? _page;
    private List<ScriptKey>? _writtenRemotely;
    private int _maxNames;
    private int _remotePageKeys = FirstRemotePageKeys;
    private int _names;
    private int _shown;
    private int _searches;

    public List<ListedRange> Ranges { get; } = [];

    /// <summary>How many searches had no result yet.</summary>
    public int MissedSearches { get; private set; }

    /// <summary>The prefixes of the index that the next searches read.</summary>
    public byte[][] IndexPrefixes { get; set; } = [];

    /// <summary>Whether there are ranges, and all are searches that have seen the same state. Those need no check.</summary>
    public bool AreOfOneInstant => Ranges is [var first, ..] && AreSearchesFrom(0)
        && Ranges.DistinctBy(static range => (range.Partition, range.Digest)).CountBy(static range => range.Partition)
            .All(static versions => versions.Value == 1)
        && (sources.Snapshot is not null || _searches == 1 || Ranges.TrueForAll(range =>
            (range.Partition, range.From) == (first.Partition, first.From) && !workspace.IsPast(range.DeadlineMs)));

    /// <summary>Whether no commit can pass.</summary>
    public bool IsOutdated => Ranges.Exists(static range => range.IsOutdated);

    /// <summary>The bytes that <see cref="Ranges"/> add to a commit.</summary>
    public long Bytes { get; private set; }

    /// <summary>See <see cref="IKeyCopies.Cost"/>.</summary>
    public long Cost { get; private set; }

    /// <summary>Whether there are ranges from this position on, and all are searches.</summary>
    public bool AreSearchesFrom(int first) => Ranges.Count > first && Ranges.FindIndex(first, static range => !range.IsSearch) < 0;

    /// <summary>
    /// Replies to a listing with all names in its range, or to a scan with its next page. A listing's revision, if any, limits the stored
    /// names that it goes through.
    /// </summary>
    public Reply Execute(scoped in Request request)
    {
        (_page, _writtenRemotely, _names, _shown) = (_page ?? new(), null, 0, 0);
        _page.ResetWrittenCount();
        long? number = request.Operation == Operation.Scan ? Scan(request) : List(request);
        Cost += (long)_names * NameCost;
        if (_names > MaxNames)
        {
            // The digest covers only a part of the range, so the run could never commit.
            workspace.Problem ??= "the script's KEYS call would scan more than a million keys; "
                + "start the pattern with a longer literal prefix";
            return Refuse("too many keys"u8);
        }

        return number is null
            ? Refuse("too many keys"u8) with { Fault = FaultCode.ValueTooLarge }
            : new Reply { Number = number.Value, Payload = _page.WrittenSpan };
    }

    /// <summary>Replies to a search with the result of the partition's leader. The commit checks that its keys are unchanged.</summary>
    public Reply Search(scoped in Request request)
    {
        if (!workspace.TryQuery(request, out Reply reply))
        {
            MissedSearches++;
            return Refuse("the result is being fetched"u8);
        }

        if (reply.Fault != FaultCode.None)
        {
            return reply;
        }

        ulong deadlineMs = reply.TimeToLiveMs == 0 ? ulong.MaxValue : reply.TimeToLiveMs;
        workspace.NoteDeadline(deadlineMs);
        _searches++;

        // Without a result from an index, the reply depends only on the catalog.
        bool hasReadIndex = !request.Value.IsEmpty && reply.Flags.HasFlag(ReplyFlags.Found);
        Invariant.Require(!hasReadIndex || IndexPrefixes.Length > 0, "a program names the prefixes that it searches");
        foreach (byte[] prefix in hasReadIndex ? IndexPrefixes : [CatalogRequests.KeyPrefix.ToArray()])
        {
            var range = new ListedRange(request.Partition, sources.ReplicaOf(request.Partition))
            {
                Start = prefix,
                End = KeyRange.EndOfPrefix(prefix),
                From = new ScanCursor(reply.Revision.Value + 1),
                Digest = (ulong)reply.Number,
                DeadlineMs = deadlineMs,
            };
            range.IsOutdated = sources.Snapshot is not null || workspace.IsPast(range.DeadlineMs);
            if (range.Replica is { Serves: true, Machine.State: var state })
            {
                range.IsOutdated |= SearchedRanges.IsOutdated(state, range.ToListing());
                workspace.NeedsCommit |=
                    state.Locks.OldestInTheWay(CatalogRequests.KeyPrefix, CatalogRequests.EndOfKeys, writes: false) is not null;
            }

            workspace.NeedsCommit |= range.IsOutdated;
            Add(range);
        }

        return reply;
    }

    private static Reply Refuse(ReadOnlySpan<byte> why) =>
        new() { Fault = FaultCode.InvalidArgument, Outcome = Outcome.NotApplied, Payload = why };

    // Null if the range holds too many names.
    private int? List(in Request request)
    {
        var query = new ListQuery { Start = request.Key, End = request.Value, KeysOnly = true };
        (byte[] start, byte[] end) = (request.Key.ToArray(), request.Value.ToArray());
        _maxNames = request.Revision == Revision.None ? MaxNames : (int)Math.Min(request.Revision.Value, MaxNames);
        int earlierRanges = Ranges.Count;

        // A listing is for the database in which it starts. After a flush, the stored names of that database don't matter.
        foreach (PartitionId partition in workspace.IsFlushed(start) ? [] : sources.Layout.Owners)
        {
            var range = new ListedRange(partition, sources.ReplicaOf(partition)) { Start = start, End = end };
            if (range.Replica is { } replica)
            {
                var names = new StoredNameVisitor(this, range);
                replica.Machine.State.List(query with { Limit = _maxNames + 1 - _names }, ref names);
            }
            else
            {
                FetchList(range);
            }

            if (_names > _maxNames)
            {
                // The listing fails, so the commit has nothing to check.
                Ranges.RemoveRange(earlierRanges, Ranges.Count - earlierRanges);
                return null;
            }

            Add(range);
        }

        ShowWrittenRemotely();
        var changed = new ChangedNameVisitor(this, workspace);
        workspace.State?.List(query, ref changed);
        return _shown;
    }

    private void FetchList(ListedRange range)
    {
        var request = new Request
        {
            Operation = Operation.List,
            Flags = RequestFlags.KeysOnly,
            Partition = range.Partition,
            SlotVersion = sources.Layout.VersionOf(range.Partition),
            Key = range.Start,
            Value = range.End,
            TimeMs = TtlOriginMs,
        };
        while (_names <= _maxNames && workspace.TryQuery(request, out Reply page) && page.Number > 0)
        {
            request.Key = TakePage(range, page.Payload);
            request.Flags |= RequestFlags.AfterStart;
            if ((page.Flags & ReplyFlags.More) == ReplyFlags.None)
            {
                return;
            }
        }
    }

    private long Scan(in Request request)
    {
        var from = new ScanCursor((ulong)request.Argument);
        PartitionId partition = sources.Layout.PartitionOf(from.Slot);
        ScanCursor end = ScanCursor.AfterSlot(sources.Layout.RunOf(from.Slot).Last);
        var range = new ListedRange(partition, sources.ReplicaOf(partition)) { From = from };
        ScanCursor next;
        if (range.Replica is { } replica)
        {
            var names = new StoredNameVisitor(this, range);
            next = replica.Machine.State.Scan(from, end, (int)Math.Clamp((uint)request.Revision.Value, 1, MaxPageKeys), ref names);
        }
        else
        {
            next = FetchScan(range);
        }

        range.To = next == ScanCursor.Zero || next.Value > end.Value ? end : next;
        Add(range);
        ShowWrittenRemotely();
        var changed = new ChangedNameVisitor(this, workspace);
        workspace.State?.Scan(from, range.To, int.MaxValue, ref changed);
        return range.To == ScanCursor.End ? 0 : (long)range.To.Value;
    }

    private ScanCursor FetchScan(ListedRange range)
    {
        _remotePageKeys = Continued(range) is null ? FirstRemotePageKeys : Math.Min(2 * _remotePageKeys, MaxPageKeys);
        var request = new Request
        {
            Operation = Operation.Scan,
            Partition = range.Partition,
            SlotVersion = sources.Layout.VersionOf(range.Partition),
            Argument = (long)range.From.Value,
            Revision = new Revision((ulong)_remotePageKeys),
            Collections = default(CollectionsAsked),
            TimeMs = TtlOriginMs,
        };
        if (!workspace.TryQuery(request, out Reply page))
        {
            return ScanCursor.Zero;
        }

        TakePage(range, page.Payload);
        return new ScanCursor((ulong)page.Number);
    }

    // Returns the last name.
    private ReadOnlySpan<byte> TakePage(ListedRange range, ReadOnlySpan<byte> page)
    {
        ReadOnlySpan<byte> last = default;
        while (PageItem.TryRead(ref page, out PageItem item))
        {
            last = item.Key;
            Take(range, item.Key, item.Type, deadlineMs: item.TimeToLiveMs == 0 ? 0 : TtlOriginMs + item.TimeToLiveMs);
        }

        return last;
    }

    private void Take(ListedRange range, ReadOnlySpan<byte> name, KeyType type, ulong deadlineMs)
    {
        _names++;
        workspace.NoteDeadline(deadlineMs == 0 ? ulong.MaxValue : deadlineMs);
        if (workspace.IsPast(deadlineMs))
        {
            workspace.NeedsCommit = true;
            return;
        }

        range.Digest += (range.Replica?.Machine.State ?? workspace.CreateState()).Effects.HashOf(name);
        if (workspace.Find(name) is { Remote.HasWritten: true } key)
        {
            (_writtenRemotely ??= []).Add(key);
        }
        else if (!workspace.HasChanged(name) && !workspace.IsFlushed(name))
        {
            Show(name, type);
        }
    }

    // A request to a leader may pause the run, so it can't be sent while a replica is being listed.
    private void ShowWrittenRemotely()
    {
        foreach (ScriptKey key in _writtenRemotely ?? [])
        {
            if (workspace.TypeOfChanged(key) is { } type)
            {
                Show(key.Name, type);
            }
        }
    }

    private void Show(ReadOnlySpan<byte> name, KeyType type)
    {
        _shown++;
        new PageItem { Key = name, Type = type }.Write(_page!);
    }

    // The scan whose next page this is, if any.
    private ListedRange? Continued(ListedRange page) =>
        Ranges is [.., var last] && last.Partition == page.Partition && last.To == page.From && last.To != ScanCursor.Zero ? last : null;

    private void Add(ListedRange range)
    {
        // A transaction that has locked a name in the range may be committed already.
        workspace.NeedsCommit |= range.Replica?.Machine.State.Locks.OldestInTheWay(range.Start, range.End, writes: false) is not null;
        Cost += NameCost;
        if (range.To != ScanCursor.Zero && Continued(range) is { } last)
        {
            (last.To, last.Digest) = (range.To, last.Digest + range.Digest);
            return;
        }

        Ranges.Add(range);
        Bytes += range.ToListing().EncodedBytes;
    }

    private readonly struct StoredNameVisitor(KeyListings listings, ListedRange range) : IPairVisitor
    {
        public void Visit(PairView pair) => listings.Take(range, pair.Key, pair.Entry.Type, pair.Entry.EndMs);
    }

    private readonly struct ChangedNameVisitor(KeyListings listings, Workspace workspace) : IPairVisitor
    {
        public void Visit(PairView pair)
        {
            listings._names++;
            if (workspace.HasChanged(pair.Key))
            {
                listings.Show(pair.Key, pair.Entry.Type);
            }
        }
    }
}
