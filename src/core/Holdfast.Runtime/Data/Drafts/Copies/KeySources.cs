using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts.Remote;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>How much of a key is requested from its leader.</summary>
internal enum FetchDetail : byte
{
    /// <summary>Its type and length.</summary>
    Measure,

    /// <summary>Its content, unless it is large enough to become a <see cref="RemoteKey"/>.</summary>
    Content,

    /// <summary>Its content in any case.</summary>
    Whole,
}

/// <summary>A key as its leader showed it.</summary>
internal sealed class FetchedKey(byte[] name, PartitionId partition, FetchDetail detail)
{
    public byte[] Name => name;

    public PartitionId Partition => partition;

    public FetchDetail Detail => detail;

    /// <summary>Whether its content, if it exists, is in <see cref="KeySources.Contents"/>.</summary>
    public bool HasContent => detail != FetchDetail.Measure && Problem is null && Remote is null;

    /// <summary>Set if its content is needed, but stays at the leader.</summary>
    public RemoteKey? Remote { get; set; }

    /// <summary>The requests for <see cref="Remote"/> that are in flight.</summary>
    public ArrayBufferWriter<byte>? SentDraft { get; set; }

    /// <summary>Whether the last run's requests wait for a slow guess, because only one draft can be in flight.</summary>
    public bool DefersReplies { get; set; }

    /// <inheritdoc cref="ScriptKey.Elements"/>
    public long Elements { get; set; }

    /// <summary>The size of its content, once that has arrived or is about to be requested.</summary>
    public long Bytes { get; set; }

    /// <summary>The length of a string whose content was not fetched; otherwise zero.</summary>
    public long StringLength { get; set; }

    /// <summary>None if it is absent, and null before the first reply.</summary>
    public Revision? Revision { get; set; }

    /// <summary>When it expires, in ms since the Unix epoch; zero for never.</summary>
    public ulong DeadlineMs { get; set; }

    /// <inheritdoc cref="ValueView.FirstFieldDeadlineMs"/>
    public ulong FirstFieldDeadlineMs { get; set; }

    /// <summary>See <see cref="ValueView.EndMs"/>. Zero unless it is a hash with field deadlines.</summary>
    public ulong EndMs { get; set; }

    /// <summary>Its partition's time.</summary>
    public ulong PartitionMs { get; set; }

    /// <summary>Its <see cref="AbsenceMark"/>; none if it has none.</summary>
    public Revision Mark { get; set; }

    /// <summary>The encoded reply to <see cref="Operation.Measure"/>, if the content was not fetched.</summary>
    public byte[]? Measure { get; set; }

    /// <summary>Why its content could not be fetched; null if it could.</summary>
    public string? Problem { get; set; }
}

/// <summary>
/// Where one attempt of a round gets its data: from this engine's replicas as they are, and otherwise from what it has fetched.
/// </summary>
/// <param name="services">The runner's services.</param>
/// <param name="memory">Counts what is fetched.</param>
/// <param name="deadlineMicros">The deadline of its requests.</param>
/// <param name="prefersLeaders">Whether followers only lend large collections, because they have proved to be behind.</param>
internal sealed class KeySources(ScriptServices services, RoundMemory memory, long deadlineMicros, bool prefersLeaders) : IDisposable
{
    private const int MaxInFlight = 2_048;
    private const int MaxResendJitterMicros = 20_000;
    private const int ResentBytesPerMicrosecond = 50;

    /// <summary>At least what the description of a string adds to its length.</summary>
    private const int DescriptionBytes = 64;

    private readonly Dictionary<byte[], FetchedKey> _keys = new(BytesComparer.Instance);
    private readonly Dictionary<byte[], ReadOnlyMemory<byte>> _queries = new(BytesComparer.Instance);
    private readonly FetchAllowance _allowance = new(services.Limits.FetchedBytes, services.Options.MaxFetchCost);
    private readonly Queue<(FetchedKey Key, ArrayBufferWriter<byte>? Draft)> _unsent = new();
    private readonly List<PartitionId> _inFlight = [];
    private Queue<FetchedCollection>? _unstored;
    private List<PartitionId>? _listing;
    private HashSet<byte[]>? _lent;
    private ScratchSpace? _contents;
    private int _openQueries;
    private int _openDrafts;
    private int _openSearches;
    private long _resendMicros;
    private bool _hasSentDraft;
    private bool _isDisposed;

    /// <summary>The layout of the attempt. A replica is used only for what it owns, and the commit is bound to these partitions.</summary>
    public SlotLayout Layout { get; } = services.Table.Layout!;

    /// <summary>Whether replies are outstanding, or not yet stored.</summary>
    public bool IsFetching => _inFlight.Count + _unsent.Count + _openQueries > 0 || _unstored?.Count > 0
        || Snapshot is { IsPending: true };

    /// <summary>If set, searches read it, and no run that has searched can commit.</summary>
    public SearchSnapshot? Snapshot { get; init; }

    /// <summary>Whether a leader is executing a search or the requests for a remote key, or a large collection is being stored.</summary>
    public bool AwaitsLongWork => (_openDrafts + _openSearches > 0 || _unstored?.Count > 0) && !_isDisposed;

    /// <summary>Whether the attempt is over: a read has failed or found no memory, or a key changed between two reads.</summary>
    public bool HasFailed { get => field || Snapshot is { IsRefused: true }; private set; }

    /// <summary>Whether the reason for <see cref="HasFailed"/> is a key that changed, or a snapshot that can't be searched.</summary>
    public bool HasConflict { get; private set; }

    /// <summary>Whether the reason for <see cref="HasFailed"/> is that other rounds hold the memory.</summary>
    public bool LacksMemory { get; private set; }

    /// <summary>Whether it takes nothing from partitions without a leader or from moving slots, instead of waiting for them.</summary>
    public bool AvoidsLeaderless { get; init; }

    /// <summary>If set, it doesn't fetch the keys that these locks have found stuck.</summary>
    public HeldLocks? Locks { get; set; }

    /// <summary>The time of its runs and its commit in Unix ms, if the leaders stop theirs for it; else zero.</summary>
    public ulong StoppedMs { get; set; }

    /// <summary>Whether it serves short scripts, which must not wait for a long query of one of them.</summary>
    public bool IsShared { get; init; }

    /// <summary>The keys that it has requested.</summary>
    public IReadOnlyCollection<byte[]> Keys => _keys.Keys;

    /// <summary>The partitions whose replies are outstanding.</summary>
    public IEnumerable<PartitionId> AwaitedPartitions => _inFlight.Concat(_listing ?? []);

    /// <summary>Whether it has keys from other nodes, which a new attempt would have to fetch again.</summary>
    public bool HasFetchedData => _keys.Count > 0;

    /// <summary>Whether a search has no result yet.</summary>
    public bool AwaitsSearch => _openSearches > 0;

    /// <summary>Whether it has sent a search.</summary>
    public bool HasSearched { get; private set; }

    /// <summary>How many of the fetched keys exist.</summary>
    public int FoundCount { get; private set; }

    /// <summary>When a leader last replied to a fetch; zero if none has.</summary>
    public long LastReplyMicros { get; private set; }

    /// <summary>Holds the contents of fetched keys; null while there are none.</summary>
    public KeyspaceState? Contents => _contents?.State;

    /// <summary>Whether a key of this partition is being fetched.</summary>
    public bool WaitsFor(PartitionId partition) => _inFlight.Contains(partition);

    /// <summary>Whether nothing can be read from a partition now, not even from a local follower.</summary>
    public bool Avoids(PartitionId partition) => AvoidsLeaderless && services.Availability.IsInDoubt(partition);

    /// <summary>Any such partition; null if there is none.</summary>
    public PartitionId? FindAvoided() => AvoidsLeaderless ? services.Availability.FindAnyInDoubt() : null;

    /// <summary>The move whose slots can't be read now, and whose partitions can't be listed; null if there is none.</summary>
    public SlotMove? FindAvoidedMove() => AvoidsLeaderless && Layout.Move is not null ? services.Given.FindIn(Layout) : null;

    /// <summary>The replica that a partition is listed from; null if its leader has to be asked.</summary>
    public PartitionReplica? ReplicaOf(PartitionId partition) =>
        Usable(partition) is { } replica && (replica.Serves || !prefersLeaders)
            && replica.Machine.State.SlotVersion == Layout.VersionOf(partition)
            ? replica
            : null;

    /// <summary>The replica that a key is read from; null if it has to be fetched.</summary>
    public PartitionReplica? ReplicaOf(ReadOnlySpan<byte> key, Slot slot)
    {
        PartitionReplica? replica = Usable(Layout.PartitionOf(slot));
        return replica is not null && replica.Machine.Slots.Contains(slot)
            && (replica.Serves || !prefersLeaders || IsLent(key, slot, replica))
            ? replica
            : null;
    }

    /// <summary>A key that was fetched; null if it was not.</summary>
    public FetchedKey? Find(byte[] key) => _keys.GetValueOrDefault(key) is { Revision: not null } fetched ? fetched : null;

    /// <summary>Queues a read of a key at its leader, unless that was done, or the key is too large, stuck or without a leader.</summary>
    /// <returns>Whether it was queued.</returns>
    public bool Fetch(byte[] name, FetchDetail detail)
    {
        FetchedKey? known = _keys.GetValueOrDefault(name);
        if (detail <= known?.Detail || (services.Availability.HasDoubts && Avoids(Layout.PartitionOf(services.SlotOf(name))))
            || FindAvoidedMove()?.Slots.Contains(services.SlotOf(name)) == true
            || Locks?.FindLostHome(name, writes: false) is not null)
        {
            return false;
        }

        long bytes = detail == FetchDetail.Whole && known is { StringLength: > 0 } ? known.StringLength + DescriptionBytes : 0;
        if (bytes > 0 && _allowance.Bytes + bytes > services.Limits.FetchedBytes)
        {
            (known!.Bytes, known.Problem) = (bytes, services.Limits.FetchError);
            return false;
        }

        FetchedKey key = Add(name, detail);
        _unsent.Enqueue((key, null));
        if (bytes > 0)
        {
            key.Bytes = bytes;
            _ = TryCount(key, bytes);
        }

        return true;
    }

    /// <summary>Queues the last run's requests for the leader of a remote key, or fetches the key if that is cheaper.</summary>
    public void FetchReplies(FetchedKey key)
    {
        key.DefersReplies = key.Remote!.AwaitsGuess;
        if (key.DefersReplies)
        {
            return;
        }

        if (key.Remote.EncodeRequests(services.Limits.CommitBytes, allowsLongQueries: !IsShared) is not { } requests)
        {
            Fetch(key.Name, FetchDetail.Whole);
            return;
        }

        _unsent.Enqueue((key, requests));
    }

    /// <summary>Queues only the run's last request for the leader of a remote key. False if that is no longer worthwhile.</summary>
    public bool FetchGuess(FetchedKey key)
    {
        if (key.Remote!.EncodeLastRequest() is not { } request)
        {
            return false;
        }

        _unsent.Enqueue((key, request));
        return true;
    }

    /// <summary>Starts what was queued.</summary>
    public void SendQueued()
    {
        while (!HasFailed && _inFlight.Count < MaxInFlight && _unsent.TryPeek(out var next)
            && (next.Draft is null ? TrySendRead(next.Key) : TrySendDraft(next.Key, next.Draft)))
        {
            _unsent.Dequeue();
        }
    }

    /// <summary>Stores the next part of a large collection, if this turn has time.</summary>
    public void StoreNextPart()
    {
        if (_unstored is not { Count: > 0 } || !services.Scheduler.TryTakeStoreSlice())
        {
            return;
        }

        services.Table.Deadlines.Progress.Note();
        FetchedCollection collection = _unstored.Peek();
        Store(collection.Key, new Request { Operation = Operation.Call, Key = collection.Key.Name, Value = collection.TakeEdit() });
        if (collection.IsAtEnd)
        {
            _unstored.Dequeue();
        }
    }

    /// <summary>Counts a run's memory. If the share is too small, a short run must become a long one, which needs all of it.</summary>
    public bool TryHoldRun(long bytes, bool isLong) => memory.TryHoldRun(bytes) || (isLong && !(LacksMemory |= !memory.TryClaimAll()));

    /// <summary>Whether these keys alone exceed the limit. Unknown after a draft, which is for all scripts of the round.</summary>
    public bool AreOverLimit(List<ScriptKey> keys) =>
        !_hasSentDraft && keys.Sum(static key => key.NeedsContent ? key.Fetched?.Bytes ?? 0 : 0) > services.Limits.FetchedBytes;

    /// <summary>Executes a read on <see cref="Contents"/>, which have neither the keys' revisions nor their deadlines.</summary>
    public Reply ReadContents(scoped in Request read) => _contents!.Execute(read, nowMs: 0);

    /// <summary>Gives the reply to a read without a key. The first call for a request sends it, and returns false.</summary>
    public bool TryQuery(scoped Request request, out Reply reply)
    {
        (request.Id, request.TimeoutMs) = (0, 0);
        byte[] key = Encode(request);
        if (_queries.TryAdd(key, default))
        {
            _openQueries++;
            (PartitionId partition, bool isSearch) = (request.Partition, request.Operation == Operation.Search);
            List<PartitionId>? awaited = request.Operation == Operation.Listeners ? null : _listing ??= [];
            awaited?.Add(partition);
            _openSearches += isSearch ? 1 : 0;
            HasSearched |= isSearch;
            request.TimeMs = request.TimeMs == 0 && awaited is not null ? StoppedMs : request.TimeMs;
            if (isSearch && Snapshot is { } snapshot)
            {
                (request.Cut, request.TimeMs) = (snapshot.Id, snapshot.TimeMs);
            }

            services.Send(request, deadlineMicros, (in Reply answer) =>
            {
                _openQueries--;
                _openSearches -= isSearch ? 1 : 0;
                awaited?.Remove(partition);
                services.Given.Observe(answer, Layout);
                HasConflict |= isSearch && answer.Flags.HasFlag(ReplyFlags.More);
                HasFailed |= HasConflict || answer.Fault.Row().IsPassing;
                _queries[key] = isSearch && !_isDisposed && !TryCount(answer.Payload.Length) ? EncodeOverLimit() : Encode(answer);
            });
        }

        return Reply.TryRead(_queries[key].Span, out reply, out _) == OperationStatus.Done;
    }

    /// <summary>Drops the pages of KEYS and SCAN, so that the next run fetches them again. None may be in flight.</summary>
    public void ForgetListings()
    {
        foreach (byte[] query in _queries.Keys)
        {
            _ = Request.TryRead(query, out Request request, out _);
            _ = request.Operation is Operation.List or Operation.Scan && _queries.Remove(query);
        }
    }

    /// <summary>Keeps the attempt's first reply to a local read and returns it, so that all runs see the same.</summary>
    public Reply FirstReply(scoped Request request, scoped in Reply reply)
    {
        (request.Id, request.TimeoutMs) = (0, 0);
        byte[] key = Encode(request);
        if (_queries.GetValueOrDefault(key).IsEmpty)
        {
            _queries[key] = Encode(reply);
        }

        _ = Reply.TryRead(_queries[key].Span, out Reply first, out _);
        return first;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _isDisposed = true;
        Snapshot?.Dispose();
        _contents?.Dispose();
        _contents = null;
        _unstored = null;
        _unsent.Clear();
        if (_hasSentDraft)
        {
            // A round that waits for its commit still refers to the keys.
            foreach (FetchedKey key in _keys.Values)
            {
                key.Remote?.Drop();
                key.SentDraft = null;
            }
        }
    }

    private static byte[] Encode(in Request request)
    {
        var encoded = new ArrayBufferWriter<byte>(request.EncodedBytes);
        request.Write(encoded);
        return encoded.WrittenSpan.ToArray();
    }

    private static ReadOnlyMemory<byte> Encode(in Reply reply)
    {
        var encoded = new ArrayBufferWriter<byte>(Reply.HeaderBytes + reply.Payload.Length);
        reply.Write(encoded);
        return encoded.WrittenMemory;
    }

    private PartitionReplica? Usable(PartitionId partition) => !Avoids(partition)
        && services.Table.LocalReplica(partition) is { IsOpen: true } replica
        && (replica.Serves || !(replica.IsFilling || replica.IsLeftOut))
            ? replica
            : null;

    // A key stays with the follower when it expires. Otherwise each run would miss the keys that have expired since the last one.
    private bool IsLent(ReadOnlySpan<byte> key, Slot slot, PartitionReplica follower)
    {
        HashSet<byte[]>.AlternateLookup<ReadOnlySpan<byte>> lent =
            (_lent ??= new(BytesComparer.Instance)).GetAlternateLookup<ReadOnlySpan<byte>>();
        return lent.Contains(key) || (follower.Machine.State.TryGet(slot, key, out ValueView value) && value.CanBeLent && lent.Add(key));
    }

    private FetchedKey Add(byte[] key, FetchDetail detail) =>
        _keys[key] = new FetchedKey(key, Layout.PartitionOf(services.SlotOf(key)), detail);

    private bool TrySendRead(FetchedKey key)
    {
        bool isUnknown = key is { Detail: not FetchDetail.Measure, Bytes: 0 };
        if (isUnknown && _allowance.IsExceeded)
        {
            (key.Problem, isUnknown) = (services.Limits.FetchError, false);
        }

        if (isUnknown && !_allowance.TryStart(isLarge: key.Detail == FetchDetail.Whole))
        {
            return false;
        }

        Operation read = key.HasContent ? Operation.Query : Operation.Measure;
        byte[] call = read == Operation.Query ? KeyContent.Ask(key.Name) : [];
        long maxCost = !key.HasContent ? 0
            : key.Detail == FetchDetail.Content ? services.Options.MaxFetchCost
            : long.MaxValue;
        Send(key, new Request { Operation = read, Key = key.Name, Value = call, Argument = maxCost }, isUnknown);
        Send(key, new Request { Operation = Operation.Deadline, Key = key.Name, Argument = AbsenceMark.Argument });
        return true;
    }

    private bool TrySendDraft(FetchedKey key, ArrayBufferWriter<byte> requests)
    {
        _hasSentDraft = true;
        if (_allowance.IsExceeded)
        {
            (key.Problem, key.Remote!.IsAbandoned) = (services.Limits.FetchError, true);
            return true;
        }

        if (services.NowMicros < _resendMicros || !_allowance.TryStart(isLarge: true))
        {
            return false;
        }

        var draft = new Request
        {
            Operation = Operation.Draft,
            Partition = key.Partition,
            Key = key.Name,
            Revision = key.Revision!.Value,
            Argument = (long)key.Remote!.TimeMs,
            Value = requests.WrittenSpan,
        };
        _openDrafts++;
        key.SentDraft = requests;
        Send(key, draft, hasUnknownSize: true);
        return true;
    }

    private void Send(FetchedKey key, in Request read, bool hasUnknownSize = false)
    {
        Operation operation = read.Operation;
        _inFlight.Add(key.Partition);
        services.Send(read with { TimeMs = StoppedMs }, deadlineMicros, (in Reply reply) =>
        {
            _inFlight.Remove(key.Partition);
            services.Given.Observe(reply, Layout);
            if (hasUnknownSize)
            {
                _allowance.End(isLarge: operation == Operation.Draft || key.Detail == FetchDetail.Whole, reply.Payload.Length);
            }

            if (!_isDisposed && !HasFailed)
            {
                LastReplyMicros = services.NowMicros;
                Take(key, operation, reply);
                SendQueued();
            }
        });
    }

    private void Take(FetchedKey key, Operation operation, in Reply reply)
    {
        if (operation == Operation.Draft)
        {
            TakeReplies(key, reply);
            return;
        }

        if (operation == Operation.Query && reply.Fault is FaultCode.InvalidArgument or FaultCode.ValueTooLarge)
        {
            // It is too large to fetch. The program may not need all of it.
            key.Problem = reply.Fault == FaultCode.ValueTooLarge ? reply.ToFault().Detail : KeyContent.ErrorOf(reply.Payload);
            key.Remote = new RemoteKey(copyCost: long.MaxValue);
            Send(key, new Request { Operation = Operation.Measure, Key = key.Name });
            return;
        }

        Revision revision = (reply.Flags & ReplyFlags.Found) != ReplyFlags.None ? reply.Revision : Revision.None;
        bool hasChanged = reply.Fault == FaultCode.None && (key.Revision ?? revision) != revision;
        if (hasChanged && (revision == Revision.None || key.Revision == Revision.None))
        {
            // Among many keys, some would expire between their two reads in every attempt. The commit checks that the key is absent.
            (key.Revision, key.DeadlineMs, key.Elements, key.Remote) = (Revision.None, 0, 0, null);
            return;
        }

        HasConflict |= hasChanged;
        HasFailed |= reply.Fault != FaultCode.None || HasConflict;
        key.Revision = revision;
        if (operation == Operation.Deadline)
        {
            // The times that a reply lacks read as zero.
            var times = new ByteReader(reply.Payload);
            key.DeadlineMs = (ulong)reply.Number;
            (key.PartitionMs, key.FirstFieldDeadlineMs, key.EndMs) = (times.UInt64(), times.UInt64(), times.UInt64());
            key.Mark = revision == Revision.None ? reply.Revision : Revision.None;
            FoundCount += revision == Revision.None ? 0 : 1;
        }
        else if (operation == Operation.Measure || reply.Flags.HasFlag(ReplyFlags.More))
        {
            key.Measure = Encode(reply with { Flags = reply.Flags & ~ReplyFlags.More }).ToArray();
            key.Elements = reply.Payload.IsEmpty ? 0 : reply.Number;
            long copyCost = Math.Max(services.Options.MaxFetchCost, Math.Max(reply.Number, key.Elements * KeyContent.ElementCost));
            key.StringLength = reply.Payload.IsEmpty ? reply.Number : 0;
            key.Remote ??= operation == Operation.Query ? new RemoteKey(copyCost) : null;
        }
        else if (!HasFailed && revision != Revision.None)
        {
            long addedBytes = Math.Max(0, reply.Payload.Length - key.Bytes);
            key.Bytes += addedBytes;
            if (TryCount(key, addedBytes))
            {
                Store(key, operation, reply.Payload);
            }
        }
    }

    private void TakeReplies(FetchedKey key, in Reply reply)
    {
        _openDrafts--;
        (ArrayBufferWriter<byte> requests, key.SentDraft) = (key.SentDraft!, null);
        if (reply.Fault == FaultCode.Overloaded)
        {
            // The leader may be full of this attempt's own drafts, so every new attempt could fail in the same way.
            _unsent.Enqueue((key, requests));
            _resendMicros = services.NowMicros + services.Random.Next(MaxResendJitterMicros)
                + (requests.WrittenCount / ResentBytesPerMicrosecond);
            return;
        }

        HasConflict |= reply.Fault == FaultCode.ConditionFailed;
        HasFailed |= HasConflict || reply.Fault.Row().IsPassing;
        if (key.Remote!.AwaitsGuess)
        {
            TakeGuess(key, reply);
            return;
        }

        if (reply is { Fault: FaultCode.None, Number: > 0 })
        {
            key.Remote.LongScript = (ulong)reply.Number;
            return;
        }

        key.Remote.IsAbandoned = reply.Fault != FaultCode.None || !TryCount(key, Math.Max(0, reply.Payload.Length - key.Remote.Bytes));
        if (!key.Remote.IsAbandoned)
        {
            key.Remote.TakeReplies(reply.Payload.ToArray());
        }
    }

    // The script may never need this reply, so it must not count toward a limit. That is why only a small one is kept.
    private void TakeGuess(FetchedKey key, in Reply reply)
    {
        bool isUsable = reply.Fault == FaultCode.None && reply.Payload.Length <= services.Options.MaxFetchCost;
        key.Remote!.TakeGuess(isUsable ? reply.Payload.ToArray() : null);
        if (key.DefersReplies)
        {
            FetchReplies(key);
        }
    }

    private ReadOnlyMemory<byte> EncodeOverLimit() => Encode(new Reply
    {
        Fault = FaultCode.ValueTooLarge,
        Outcome = Outcome.NotApplied,
        Payload = Encoding.UTF8.GetBytes(services.Limits.FetchError),
    });

    private bool TryCount(FetchedKey key, long bytes)
    {
        bool fits = TryCount(bytes);
        key.Problem = bytes > 0 && _allowance.IsExceeded ? services.Limits.FetchError : key.Problem;
        return fits;
    }

    private bool TryCount(long bytes)
    {
        _allowance.Bytes += bytes;
        if (bytes > 0 && _allowance.IsExceeded)
        {
            return false;
        }

        LacksMemory |= bytes > 0 && !memory.TryHoldFetched(_allowance.Bytes);
        HasFailed |= LacksMemory;
        return !HasFailed;
    }

    private void Store(FetchedKey key, Operation operation, ReadOnlySpan<byte> payload)
    {
        var write = new Request { Operation = Operation.Put, Key = key.Name, Value = payload };
        if (operation == Operation.Query && new ResultReader(payload).TryRead(out ResultNode content))
        {
            bool isString = (KeyType)content.Bytes[0] == KeyType.String;
            if (!isString && content.Bytes.Length > FetchedCollection.PartBytes)
            {
                (_unstored ??= new()).Enqueue(new FetchedCollection(key, SharedArrays.Keep(content.Bytes)));
                return;
            }

            write.Operation = isString ? Operation.Put : Operation.Call;
            write.Value = isString ? content.Bytes[1..] : KeyContent.Edit(key.Name, content.Bytes, deadlineMs: 0);
        }

        Store(key, write);
    }

    private void Store(FetchedKey key, in Request write)
    {
        _contents ??= new ScratchSpace(services);
        _contents.State.KeepHistory(0);
        _contents.State.TakesReservedKeys = true;
        Invariant.Require(_contents.Execute(write, nowMs: 0).Fault == FaultCode.None, "a key's description makes the key again");
        key.Elements = _contents.State.TryGet(services.SlotOf(key.Name), key.Name, out ValueView value) ? value.Elements : 0;
    }
}
