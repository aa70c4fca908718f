using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Drafts.Remote;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.LongWork;
using Holdfast.Runtime.Data.Requests;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts.Copies;

/// <summary>
/// The keys as the scripts of one run see them. Reads go to this engine's replicas. A key is copied when it is first written, and large
/// collections share their blocks with the replica. No replica changes meanwhile, unless the run has <see cref="Slices"/>.
/// </summary>
/// <remarks>
/// A key that has to be fetched is taken as absent, and the run goes on for a while to find further ones. It is then discarded.
/// The same holds for a request to a large key that stays at its leader (<see cref="RemoteCalls"/>), and for a run that has paused
/// for a key instead (<see cref="KeyWaits"/>).
/// </remarks>
internal sealed class Workspace : IKeyCopies, IDisposable
{
    // Marks the revisions of what the run itself has changed, which no key has outside.
    private const ulong OfRun = 1UL << 63;
    private const int KeyCost = 200;
    private const int BytesPerCost = 8;
    private const int KeyOverheadBytes = 200;

    private readonly ScriptServices _services;
    private readonly KeySources _sources;
    private readonly Dictionary<byte[], ScriptKey> _byName = new(BytesComparer.Instance);
    private readonly Dictionary<Revision, Revision> _realRevisions = [];
    private readonly List<(ScriptKey Key, bool IsWritten)> _named = [];
    private readonly ulong _nowMs;
    private ScratchSpace? _scratch;
    private RemoteCalls? _remote;
    private HashSet<Revision>? _flushes;
    private PartitionId? _firstPartition;
    private long _requestsAfterMiss;
    private long _cost;
    private long _keyBytes;
    private bool _hasGuessedString;
    private MemoryDemand _demand;

    /// <summary>An empty workspace.</summary>
    /// <param name="services">The runner's services.</param>
    /// <param name="sources">Where its keys come from.</param>
    /// <param name="version">See <see cref="IKeyCopies.Version"/>.</param>
    /// <param name="requestsAfterMiss">How many more requests it executes once a key is missing.</param>
    /// <param name="nowMs">Its time, in ms since the Unix epoch.</param>
    public Workspace(ScriptServices services, KeySources sources, ulong version, long requestsAfterMiss, ulong nowMs)
    {
        (_services, _sources, Version, _requestsAfterMiss) = (services, sources, version, requestsAfterMiss);
        _nowMs = nowMs;
        Listings = new KeyListings(sources, this);
    }

    /// <summary>The keys in the order of their first use.</summary>
    public List<ScriptKey> Keys { get; } = [];

    /// <summary>The keys that the running script has sent a write for.</summary>
    public List<ScriptKey> Pending { get; } = [];

    /// <summary>The marks of absent keys that the running script has relied on.</summary>
    public List<(ScriptKey Key, Revision Mark)> CheckedMarks { get; } = [];

    /// <inheritdoc cref="KeySources.Layout"/>
    public SlotLayout Layout => _sources.Layout;

    /// <summary>The ranges that were listed.</summary>
    public KeyListings Listings { get; }

    /// <summary>The flushes and listings of a transaction; null if it has none. No other program shares the run with those.</summary>
    public DatabaseOperations? OnDatabases { get; private set; }

    /// <summary>The copies; null while there are none. A long string has all its bytes only after <see cref="Complete"/>.</summary>
    public KeyspaceState? State => _scratch?.State;

    /// <summary>The revision of the copies when the running script started.</summary>
    public Revision ScriptStart { get => field == Revision.None && _scratch is not null ? _scratch.Start : field; private set; }

    /// <summary>Whether the running script has used a key.</summary>
    public bool HasUsedKey => _firstPartition is not null;

    /// <summary>Whether the running script has used keys of several partitions.</summary>
    public bool IsSpanning { get; private set; }

    /// <summary>Whether the run lacked data, so that it is to be discarded.</summary>
    public bool HasMisses { get; set; }

    /// <summary>The partitions of the missed and remote keys that the running script has used; null if it has used none.</summary>
    public HashSet<PartitionId>? NeededPartitions { get; private set; }

    /// <summary>How often the run has continued as if a key were absent, because its data has to be fetched.</summary>
    public int FetchMisses { get; set; }

    /// <summary>Pauses the run for missing data; null if it only guesses.</summary>
    public KeyWaits? Waits { get; set; }

    /// <summary>What the running script has to wait for, if anything. The run stops there.</summary>
    public Obstacle? Obstacle { get; private set; }

    /// <summary>The least size of the large keys that the running script has needed whole, and lacked.</summary>
    public long WantedBytes { get; private set; }

    /// <summary>Why the running script can't go on, whatever is fetched; null if it can.</summary>
    public string? Problem { get; set; }

    /// <summary>The fault for <see cref="Problem"/>, and for a commit that is too large.</summary>
    public FaultCode ProblemFault { get; private set; } = FaultCode.ValueTooLarge;

    /// <summary>Whether the run saw something that only a commit can confirm, such as a key that has expired but is still stored.</summary>
    public bool NeedsCommit { get; set; }

    /// <summary>The room that the writes so far need when memory is full.</summary>
    public MemoryDemand Demand { get => _demand; set => _demand = value; }

    /// <summary>Counts the scripts of the run, from one.</summary>
    public ulong ScriptNumber { get; private set; }

    /// <summary>The running script; null between scripts.</summary>
    public IKeyProgram? Script { get; set; }

    /// <summary>Whether the program is a <see cref="DraftJob"/>.</summary>
    public bool RunsJob { get; set; }

    /// <summary>Whether the program has estimated its work beforehand, and can't be interrupted in a query.</summary>
    public bool IsEstimated { get; set; }

    /// <summary>Pauses the run, if it is long.</summary>
    public SlicedRun? Slices { get; set; }

    /// <summary>Without <see cref="Slices"/>, a script is interrupted at this cost.</summary>
    public long MaxScriptCost { get; set; }

    public bool IsInterrupted { get; private set; }

    /// <inheritdoc/>
    public bool LacksKey => _requestsAfterMiss < 0 || Problem is not null || IsInterrupted || Obstacle is not null;

    /// <inheritdoc/>
    public bool IsGivenUp { get; private set; }

    /// <inheritdoc/>
    public long Cost => _cost + Listings.Cost + (_scratch?.Cost ?? 0);

    /// <inheritdoc/>
    public long MemoryBytes => _keyBytes + (_scratch?.MemoryBytes ?? 0);

    /// <inheritdoc/>
    public ulong Version { get; }

    /// <inheritdoc cref="KeySources.StoppedMs"/>
    public ulong StoppedMs { get; init; }

    /// <inheritdoc/>
    /// <remarks>Each script of a round gets its own time, because applications use it as a unique name.</remarks>
    public ulong StoppedMicros => StoppedMs == 0 ? 0 : (StoppedMs * 1_000) + ScriptNumber;

    /// <summary>The earliest deadline of the keys and fields that the run has seen; the maximum if there is none.</summary>
    public ulong FirstDeadlineMs { get; private set; } = ulong.MaxValue;

    /// <summary>The longest reply.</summary>
    public int MaxReplyBytes => _services.Options.MaxReplyBytes;

    /// <inheritdoc cref="PartialStrings.HasLostPages"/>
    public bool HasLostPages => _scratch is { Strings.HasLostPages: true };

    /// <summary>The time of the run, in ms since the Unix epoch.</summary>
    public ulong NowMs => _nowMs;

    private ScratchSpace Scratch => _scratch ??= _services.Scratch.Take(_services, _nowMs);

    private Action? Pause => Slices is not null ? field ??= () => IsInterrupted |= !Slices.Pause() : null;

    // A command on a remote key needs the results of all its parts.
    private bool RestartsAtLongQuery =>
        Slices is null && MaxScriptCost < long.MaxValue && !IsEstimated && _remote is not { IsExecuting: true };

    /// <summary>Whether a revision belongs to a change of the run, so that no key has it outside.</summary>
    public static bool IsOwn(Revision revision) => (revision.Value & OfRun) != 0;

    /// <summary>Whether an operation needs more of its keys than their revisions and deadlines.</summary>
    public static bool NeedsContent(in Request operation) => (operation.Flags & RequestFlags.ReturnOld) != RequestFlags.None
        || operation.Operation is not (Operation.Put or Operation.Delete or Operation.Check or Operation.Deadline);

    /// <summary>As <see cref="State"/>, but creates it if necessary.</summary>
    public KeyspaceState CreateState() => Scratch.State;

    /// <summary>Copies the rest of a key's long string into <see cref="State"/>.</summary>
    public void Complete(ScriptKey key) => _scratch?.Strings.Complete(key.Name);

    /// <summary>The next script starts.</summary>
    public void BeginScript()
    {
        Pending.ForEach(static key => key.IsPending = false);
        Pending.Clear();
        _demand.Rule = FullMemoryRule.RefusesGrowth;
        CheckedMarks.Clear();
        ScriptNumber++;
        (WantedBytes, NeededPartitions) = (0, null);
        (IsGivenUp, IsSpanning, _firstPartition, ScriptStart) = (false, false, null, State?.Revision ?? Revision.None);
    }

    /// <summary>The running script has returned.</summary>
    public void EndScript()
    {
        HasMisses |= Waits is { HasWaited: true };
        if (_remote is null || LacksKey)
        {
            return;
        }

        foreach (ScriptKey key in _remote.Keys)
        {
            key.Remote?.EndScript(ScriptNumber);
            HasMisses |= key.Remote is { IsMissed: true };
        }
    }

    /// <summary>Ends the run, so that it starts again, with slices if it had none.</summary>
    public void Interrupt() => IsInterrupted = true;

    /// <summary>Lets an interrupted run end normally, without the effects of its running script.</summary>
    public void DiscardInterruptedScript()
    {
        BeginScript();
        IsInterrupted = false;
    }

    /// <summary>Counts a reply with this many bytes that took no work on the copies.</summary>
    public void AddCost(int bytes) => _cost += KeyCost + bytes;

    /// <inheritdoc/>
    public void SetFullMemoryRule(FullMemoryRule rule) => _demand.Rule = rule;

    /// <inheritdoc/>
    public void BeginSearch(byte[][] prefixes, string problem)
    {
        Listings.IndexPrefixes = prefixes;
        _cost += (long)Keys.Count * prefixes.Length;
        if (Array.Exists(prefixes, prefix => IsFlushed(prefix)
            || FindChanged().Any(key => key.Name.StartsWith(prefix) && KeyDatabase.Of(key.Name) == KeyDatabase.Of(prefix))))
        {
            (Problem, ProblemFault) = (problem, FaultCode.InvalidArgument);
        }
    }

    /// <inheritdoc/>
    public void GiveUp() => IsGivenUp = true;

    /// <inheritdoc/>
    public bool TryRestart()
    {
        Interrupt();
        return true;
    }

    /// <inheritdoc/>
    public bool MayContinue(long cost) => !(IsInterrupted |= !(Slices?.MayContinue(cost) ?? cost < MaxScriptCost));

    /// <inheritdoc/>
    public bool TryHold(long bytes) =>
        !(IsInterrupted |= !_sources.TryHoldRun(bytes, isLong: Slices is not null || MaxScriptCost == long.MaxValue));

    /// <summary>Pauses a long run, and interrupts a short one. The caller must hold no span of a replica's memory.</summary>
    public bool TryPause() => !(IsInterrupted |= !(Slices?.Pause() ?? MaxScriptCost == long.MaxValue));

    /// <summary>So many bytes were copied for the commit. A long run may pause here.</summary>
    public void CountCopied(int bytes) => IsInterrupted |= Slices?.MayContinueCommit(bytes) == false;

    /// <summary>The commit has visited a key or a change. However short that is, it takes about as long as copying 1 KiB.</summary>
    public void CountVisited() => CountCopied(1 << 10);

    /// <summary>Whether a change in the history of <see cref="State"/> only copied a key.</summary>
    public bool IsCopy(Revision revision) => _realRevisions.ContainsKey(revision);

    /// <summary>Whether a change in the history of <see cref="State"/> stands for a flush.</summary>
    public bool IsFlush(Revision revision) => _flushes?.Contains(revision) == true;

    /// <summary>Whether the run has flushed the database of a key.</summary>
    public bool IsFlushed(ReadOnlySpan<byte> name) => OnDatabases?.Flush?.Covers(KeyDatabase.Of(name)) == true;

    /// <summary>Whether only a key's leader has its current value.</summary>
    public bool IsRemote(ScriptKey key) => key.Remote is { } remote && (remote.HasWritten || !HasChanged(key));

    /// <summary>Whether the run has created, changed or deleted a key.</summary>
    public bool HasChanged(ReadOnlySpan<byte> name) => Find(name) is { } key && HasChanged(key);

    /// <summary>Whether the run has lacked a key.</summary>
    public bool HasMissed(byte[] name) => _byName.GetValueOrDefault(name) is { IsMissed: true };

    /// <summary>The keys that the run has created, changed or deleted, here or at their leaders.</summary>
    public IEnumerable<ScriptKey> FindChanged() => Keys.Where(key => key.Remote is { HasWritten: true } || HasChanged(key));

    /// <summary>The type that such a key has now; null if it is deleted. A remote key stays at its leader.</summary>
    public KeyType? TypeOfChanged(ScriptKey key) => key.Remote is { HasWritten: true } ? this.Measure(key.Name).Type
        : State!.TryGet(key.Slot, key.Name, out ValueView value) ? value.Type
        : null;

    /// <summary>Whether a key with this deadline has expired for the run.</summary>
    public bool IsPast(ulong deadlineMs) => deadlineMs != 0 && deadlineMs <= _nowMs;

    /// <summary>Lowers <see cref="FirstDeadlineMs"/>.</summary>
    public void NoteDeadline(ulong deadlineMs) => FirstDeadlineMs = Math.Min(FirstDeadlineMs, deadlineMs);

    /// <summary>Gives the reply to a read without a key, or notes that it has to be fetched.</summary>
    public bool TryQuery(scoped in Request request, out Reply reply)
    {
        Slot? slot = request.Operation.HasKey() ? _services.SlotOf(request.Key) : null;
        if (request.Operation != Operation.Listeners && !TryReach(request.Partition, slot))
        {
            reply = default;
            return false;
        }

        bool isKnown = _sources.TryQuery(request, out reply);
        HasMisses |= !isKnown;
        AddCost(reply.Payload.Length);
        return isKnown;
    }

    /// <inheritdoc/>
    public void CarryOut(ReadOnlySpan<byte> requests, IBufferWriter<byte> replies)
    {
        for (; Request.TryRead(requests, out Request request, out int consumed) == OperationStatus.Done; requests = requests[consumed..])
        {
            _requestsAfterMiss -= HasMisses ? 1 : 0;
            Reply reply = StopsAtStuckKey(request) || Waits?.TryWait(request) == false ? Unsupported() : Execute(request);
            reply.Id = request.Id;
            if (reply.Payload.Length >= SharedArrays.MinBytes && replies is ChunkedBuffer chunks)
            {
                chunks.Keep(Replies.Encode(reply));
            }
            else
            {
                reply.Write(replies);
            }
        }
    }

    /// <summary>Executes one request. The reply is valid until the next one.</summary>
    public Reply Execute(scoped in Request request)
    {
        switch (request.Operation)
        {
            case Operation.Listeners:
                return TryQuery(request, out Reply listeners) ? listeners : default;
            case Operation.List or Operation.Scan:
                return Listings.Execute(request);
            case Operation.Search:
                return Listings.Search(request);
            case Operation.Flush or Operation.Listing when ScriptNumber > 1:
                Problem ??= "a transaction on a whole database runs alone";
                return Unsupported();
            case Operation.Flush or Operation.Listing:
                return ExecuteOnDatabases(request, index: 0);
            case Operation.Measure when request.Argument is (long)UseMeasure.IdleTime or (long)UseMeasure.Frequency:
                return MeasureUse(request);
            case Operation.Batch:
                return ExecuteBatch(request, mayBeRemote: true);
            default:
                return !TryName(request) ? Unsupported() : NamesRemoteKey() ? _remote!.Execute(request, request) : ExecuteNamed(request);
        }
    }

    /// <inheritdoc cref="DatabaseOperations.Execute"/>
    public Reply ExecuteOnDatabases(scoped Request operation, int index)
    {
        NeedsCommit = true;
        for (uint i = 0; i < Layout.Partitions; i++)
        {
            var partition = new PartitionId(i);
            if (operation.Operation == Operation.Flush || Layout.SlotsOf(partition).Count > 0)
            {
                _ = TryReach(partition, slot: null);
            }
        }

        return (OnDatabases ??= new DatabaseOperations(this)).Execute(operation, index);
    }

    /// <summary>As <see cref="Execute"/>, for a request on keys. A remote key is fetched if the request needs more than its copy.</summary>
    public Reply ExecuteLocally(scoped in Request request) =>
        request.Operation == Operation.Batch ? ExecuteBatch(request, mayBeRemote: false)
        : TryName(request) ? ExecuteNamed(request)
        : Unsupported();

    /// <summary>Executes a request on the copies as they are.</summary>
    public Reply ExecuteOnCopies(scoped in Request request)
    {
        long before = Scratch.StoredBytes;
        Reply reply = Scratch.Execute(request, _nowMs, Pause);
        _demand.Add(request, Scratch.StoredBytes - before);
        return reply;
    }

    /// <summary>Opens the keys of an operation, in their order.</summary>
    public ScriptKey[] KeysOf(in Request operation) => TryName(operation) ? [.. _named.Select(static named => named.Key)] : [];

    /// <summary>The running script sends a write for a key.</summary>
    public void MarkWritten(ScriptKey key)
    {
        if (!key.IsPending)
        {
            (key.IsPending, key.MayBeChanged) = (true, true);
            Pending.Add(key);
        }
    }

    /// <summary>The run needs content that was not fetched. It runs again with that content, unless the content is too large.</summary>
    public void FetchContent(ScriptKey key)
    {
        (key.NeedsContent, key.NeedsWhole) = (true, key.Fetched!.Remote is not null);
        if (key.NeedsWhole && key.WantedBy != ScriptNumber)
        {
            WantedBytes += Math.Max(key.Fetched.StringLength, key.Elements);
            key.WantedBy = ScriptNumber;
        }

        Problem ??= key.Fetched.Problem;
        Miss(key, key.Fetched.Problem is null);
    }

    /// <summary>Replaces a remote key with what some calls build, or else with a placeholder, until <see cref="EndProjection"/>.</summary>
    public void Project(ScriptKey key, List<byte[]>? calls)
    {
        Copy(key, CopyKind.Placeholder);
        key.Copy = CopyKind.Projection;
        if (calls is null)
        {
            return;
        }

        Scratch.State.TakesReservedKeys = true;
        Build(new Request { Operation = Operation.Delete, Key = key.Name });
        calls.ForEach(call => Build(new Request { Operation = Operation.Call, Key = key.Name, Value = call }));
        Scratch.State.TakesReservedKeys = false;
        key.CopyRevision = key.Committed = calls.Count == 0 ? Revision.None : Scratch.State.Revision;

        void Build(in Request write)
        {
            Invariant.Require(Scratch.Execute(write, _nowMs, Pause).Fault == FaultCode.None, "a part of a key can be built");
            _realRevisions[Scratch.State.Revision] = key.Revision;
        }
    }

    /// <summary>The operation that needed a projection has ended.</summary>
    public void EndProjection(ScriptKey key)
    {
        key.Copy = CopyKind.Placeholder;
        if (!HasChanged(key))
        {
            Copy(key, CopyKind.Placeholder);
        }
    }

    /// <summary>Applies a flush to the keys that are open. The others are found to be absent when they are opened.</summary>
    public void DeleteOpenKeys(FlushScope flush)
    {
        // The keyspace's own flush would drop borrowed blocks without returning them.
        foreach (ScriptKey key in Keys.Where(key => flush.Covers(KeyDatabase.Of(key.Name))))
        {
            (key.IsFlushed, key.MayBeChanged, key.Remote, key.Committed) = (true, true, null, Revision.None);
            if (Scratch.Execute(new Request { Operation = Operation.Delete, Key = key.Name }, _nowMs).Number > 0)
            {
                (_flushes ??= []).Add(Scratch.State.Revision);
            }
        }
    }

    /// <summary>Finds a key, and notes its revision when it is first used.</summary>
    public ScriptKey Open(ReadOnlySpan<byte> name) => Find(name) ?? OpenNew(name);

    /// <summary>A key that the run has opened; null if it has not.</summary>
    public ScriptKey? Find(ReadOnlySpan<byte> name) =>
        _byName.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out ScriptKey? key) ? key : null;

    /// <inheritdoc/>
    public void Dispose() => _services.Scratch.Return(ref _scratch, _services.NowMicros);

    private static Reply Unsupported() => new()
    {
        Fault = FaultCode.Unsupported,
        Outcome = Outcome.NotApplied,
        Payload = "a script can use only commands that name their keys"u8,
    };

    private bool HasChanged(ScriptKey key) => key.MayBeChanged && State is not null
        && (State.TryGet(key.Slot, key.Name, out ValueView now) ? now.Revision : Revision.None) != key.CopyRevision;

    private Reply ExecuteNamed(scoped in Request request)
    {
        if (!request.Operation.IsWrite() && _named is [({ MayBeChanged: false } key, _)] && key.Revision != Revision.None)
        {
            if (request.Operation == Operation.Get && GuessesString(key))
            {
                return new Reply { Flags = ReplyFlags.Found, Revision = key.Revision };
            }

            if (key is { Replica: { } replica, HasDueFields: false } && TryReadInPlace(key, replica.Machine, request, out Reply read))
            {
                return read;
            }

            if (request.Operation == Operation.Measure && key.Fetched is not null
                && Reply.TryRead(key.Fetched.Measure, out Reply known, out _) == OperationStatus.Done)
            {
                return known with { TimeToLiveMs = TimeToLiveOf(key) };
            }

            if (request.Operation == Operation.Get && key.Fetched is { HasContent: true })
            {
                Reply value = _sources.ReadContents(request);
                (value.Revision, value.TimeToLiveMs) = (key.Revision, TimeToLiveOf(key));
                AddCost(value.Payload.Length / BytesPerCost);
                return value;
            }
        }

        CopyNamed(request);
        Reply reply;
        if (request.Operation == Operation.Query && RestartsAtLongQuery)
        {
            IsInterrupted |= !Scratch.TryQuery(WithCopyRevision(request), _nowMs, out reply);
        }
        else
        {
            reply = ExecuteOnCopies(WithCopyRevision(request));
        }

        reply.Revision = RealRevisionOf(reply.Revision);
        return reply;
    }

    private ulong TimeToLiveOf(ScriptKey key) => key.DeadlineMs == 0 ? 0 : key.DeadlineMs - _nowMs;

    // Only the leader knows a key's uses. It is queried even if the key is still missing here, which saves a run.
    private Reply MeasureUse(scoped in Request request)
    {
        bool exists = Execute(request with { Argument = 0 }).Flags.HasFlag(ReplyFlags.Found);
        ScriptKey key = Open(request.Key);
        Reply stored;
        _ = key.Replica is { Serves: true } leader
            ? TryReadInPlace(key, leader.Machine, request, out stored)
            : TryQuery(request with { Partition = key.Partition }, out stored);
        if (stored.Fault != FaultCode.None)
        {
            return stored;
        }

        bool isIdleTime = request.Argument == (long)UseMeasure.IdleTime;
        if (isIdleTime && key.Replica is { Serves: true })
        {
            // A discarded run may have read the key after this point.
            stored = _sources.FirstReply(request, stored);
        }

        if (!stored.Flags.HasFlag(ReplyFlags.Found))
        {
            // The leader doesn't have the key yet.
            bool isKept = !stored.Payload.SequenceEqual(UseMeasures.NotKept);
            stored = new Reply { Flags = ReplyFlags.Found, Number = isIdleTime ? 0 : UseClock.FirstCount };
            stored.Payload = isKept ? UseMeasures.Told : UseMeasures.NotKept;
        }

        bool isUsed = key.IsUsed || key.MayBeChanged;
        return exists ? stored with { Number = isIdleTime && isUsed ? 0 : stored.Number } : default;
    }

    // A large string that has to be fetched reads as empty, so that the run continues and shows what else it needs. That run is
    // discarded, so it need not copy the large strings of local replicas either.
    private bool GuessesString(ScriptKey key)
    {
        if (key.Fetched is { StringLength: > 0, Remote: not null })
        {
            FetchContent(key);
            return _hasGuessedString = true;
        }

        return _hasGuessedString && key.Elements == 0 && key.Bytes > _services.Options.MaxFetchCost;
    }

    private Reply ExecuteBatch(scoped in Request batch, bool mayBeRemote)
    {
        var operations = new BatchBuilder();
        ReadOnlySpan<byte> rest = batch.Value;
        for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
        {
            if (!TryName(operation))
            {
                return Unsupported();
            }

            if (mayBeRemote && NamesRemoteKey())
            {
                return _remote!.ExecuteBatch(batch);
            }

            CopyNamed(operation);
        }

        // A later operation may have replaced a placeholder, so the revisions of the copies are known only now.
        for (rest = batch.Value; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
        {
            operations.Add(WithCopyRevision(operation));
        }

        bool isSequential = (batch.Flags & RequestFlags.Sequential) != RequestFlags.None;
        Reply reply = ExecuteOnCopies(operations.ToRequest(batch.Key, isSequential));
        if (reply.Fault == FaultCode.None)
        {
            reply.Payload = WithRealRevisions(reply.Payload.ToArray());
        }

        reply.Revision = RealRevisionOf(reply.Revision);
        return reply;
    }

    // False for a long query in a run with slices. Only on a copy can it pause, and the copy of a collection takes constant time.
    private bool TryReadInPlace(ScriptKey key, PartitionMachine machine, scoped in Request read, out Reply reply)
    {
        reply = default;
        machine.DraftMs = _nowMs;
        try
        {
            long cost = machine.State.Cost;
            bool isDone = true;
            if (read.Operation != Operation.Query || key.Elements <= 0 || (Slices is null && !RestartsAtLongQuery))
            {
                reply = machine.Read(read, key.Slot, notesUses: true);
            }
            else if (Slices is null || key.Copy != CopyKind.Content)
            {
                isDone = machine.TryQuery(read, key.Slot, out reply, notesUses: true);
            }
            else
            {
                machine.NoteUsesOfQuery(read);
                isDone = false;
            }

            machine.NoteUses(read, ref reply);
            _cost += machine.State.Cost - cost;
            IsInterrupted |= !isDone && Slices is null;
            return isDone || Slices is null;
        }
        catch (InvariantViolationException broken)
        {
            // It is the replica's state, not the script's (docs/adr/0050).
            throw new EngineFailedException(broken);
        }
        finally
        {
            machine.DraftMs = 0;
        }
    }

    /// <summary>Opens the keys of an operation. False if it is about all keys or none, or if it has interrupted the run.</summary>
    private bool TryName(in Request operation)
    {
        _named.Clear();
        if (operation.Operation.HasKey())
        {
            var opener = new Opener(this);
            RequestNames.Visit(operation, ref opener);
        }

        // Whether a key exists is mostly asked before it is deleted, so that alone fetches no content.
        bool needsContent = NeedsContent(operation) && operation.Operation != Operation.Measure;
        bool isUse = operation.Operation switch
        {
            Operation.Check or Operation.Deadline => false,
            Operation.Measure => operation.Argument == (long)UseMeasure.Touch,
            _ => KeyUses.IsUse(KeyRoles.FunctionOf(operation)),
        };
        foreach ((ScriptKey key, _) in _named)
        {
            key.NeedsContent |= needsContent;
            key.IsUsed |= isUse;
            IsSpanning |= (_firstPartition ??= key.Partition) != key.Partition;
            if (key.IsMissed || key.Remote is not null)
            {
                (NeededPartitions ??= []).Add(key.Partition);
            }
        }

        // Once a SORT has started without slices, it may be unable to stop.
        if (Slices is null && MaxScriptCost < long.MaxValue && SortEffort.IsSort(operation) && _named.Count > 0
            && SortEffort.IsLong(operation, ElementsOf(_named[0].Key), _services.Options.SliceSteps))
        {
            IsInterrupted = true;
            return false;
        }

        return _named.Count > 0;
    }

    private long ElementsOf(ScriptKey key) =>
        !HasChanged(key) ? key.Elements : State!.TryGet(key.Slot, key.Name, out ValueView now) ? now.Elements : 0;

    private bool NamesRemoteKey() => _remote is not null && _named.Exists(static named => named.Key.Remote is not null);

    private ScriptKey OpenNew(ReadOnlySpan<byte> name)
    {
        Slot slot = _services.SlotOf(name);
        var key = new ScriptKey(name.ToArray(), slot, Layout.PartitionOf(slot)) { Replica = _sources.ReplicaOf(name, slot) };
        _byName.Add(key.Name, key);
        Keys.Add(key);
        (_cost, _keyBytes) = (_cost + KeyCost, _keyBytes + KeyOverheadBytes + name.Length);
        if (IsFlushed(name))
        {
            (key.IsFlushed, key.MayBeChanged, key.IsChecked) = (true, true, true);
        }
        else if (!TryReach(key.Partition, slot))
        {
            return key;
        }
        else if (key.Replica?.Machine.State is { } state)
        {
            state.TryGet(slot, name, out ValueView value);
            key.Take(value, state.TimeMs, _nowMs);
            NeedsCommit |= key.HasDueFields;
            Slices?.LoanOf(state);
            Miss(key, Slices is not { HasPaused: true } && !state.IsReadable(name));
        }
        else if (_sources.Find(key.Name) is { } fetched)
        {
            key.Take(fetched, _nowMs);
        }
        else
        {
            Miss(key, isMissed: true);
        }

        NoteDeadline(key.FirstDeadlineMs);
        if (IsPast(key.DeadlineMs))
        {
            (key.Revision, key.DeadlineMs, NeedsCommit) = (Revision.None, 0, true);
        }
        else if (key.Fetched?.Remote is { } remote)
        {
            (key.Remote = remote).BeginRun(Version, _nowMs);
            (_remote ??= new RemoteCalls(_services, this)).Keys.Add(key);
        }

        return key;
    }

    // After a miss, the script works on guessed values. Only a later run shows whether it really needs the partition.
    // Without a slot, it needs all of the partition's keys.
    private bool TryReach(PartitionId partition, Slot? slot)
    {
        if (_sources.FindAvoidedMove() is { } move && (slot is { } needed ? move.Slots.Contains(needed) : move.Involves(partition)))
        {
            Obstacle ??= HasMisses ? null : new Obstacle { Move = move.Id };
            return false;
        }

        // A listing would wait for every lock that a lost partition has left. Most need that partition anyway.
        PartitionId? lost = _sources.Avoids(partition) ? partition : slot is null ? _sources.FindAvoided() : null;
        Obstacle ??= lost is null || HasMisses ? null : new Obstacle { Partition = lost };
        return lost is null;
    }

    private bool StopsAtStuckKey(in Request request)
    {
        if (!HasMisses && _sources.Locks is { HasStuckKeys: true } locks && locks.FindLostHome(request) is { } home)
        {
            Obstacle ??= new Obstacle { Partition = home, IsLock = true };
        }

        return Obstacle is { IsLock: true };
    }

    private void Miss(ScriptKey key, bool isMissed)
    {
        key.IsMissed |= isMissed;
        HasMisses |= isMissed;
        FetchMisses += isMissed && key.Replica is null ? 1 : 0;
    }

    private void CopyNamed(in Request operation)
    {
        CopyKind needed = NeedsContent(operation) ? CopyKind.Content : CopyKind.Placeholder;
        foreach ((ScriptKey key, bool isWritten) in _named)
        {
            if (key is { Remote.HasWritten: true, Copy: not CopyKind.Projection })
            {
                FetchContent(key);
            }
            else if (key.Revision != Revision.None && key.Copy < needed && !key.IsFlushed && !HasChanged(key))
            {
                Copy(key, needed);
            }

            if (isWritten)
            {
                MarkWritten(key);
            }
        }
    }

    private void Copy(ScriptKey key, CopyKind kind)
    {
        ValueView value = default;
        if (kind == CopyKind.Content && key.Fetched is { HasContent: false })
        {
            FetchContent(key);
            return;
        }

        if (kind == CopyKind.Content && !(key.Replica?.Machine.State ?? _sources.Contents!).TryGet(key.Slot, key.Name, out value))
        {
            Invariant.Require(Slices is { HasPaused: true }, "a key stays as it is during a run without pauses");
            return;
        }

        if (key.Replica is not null)
        {
            Slices?.LoanOf(key.Replica.Machine.State).Pin(value);
        }

        Scratch.Borrow(key, value, _nowMs);
        (key.Copy, key.CopyRevision, key.Committed) = (kind, Scratch.State.Revision, Scratch.State.Revision);
        _realRevisions[key.CopyRevision] = key.Revision;
    }

    // A condition on a revision is met here by the copy's where it is met by the key's.
    private Request WithCopyRevision(Request operation)
    {
        if (AbsenceMark.IsCheck(operation))
        {
            ScriptKey watched = Open(operation.Key);
            bool hasMark = !watched.HasLost(operation.Revision);
            if (hasMark)
            {
                CheckedMarks.Add((watched, operation.Revision));
            }

            return CopyConditions.WithoutMark(operation.Key, hasMark);
        }

        if ((operation.Flags & RequestFlags.IfRevision) != RequestFlags.None)
        {
            ScriptKey key = Open(operation.Key);
            operation.Revision = IsOwn(operation.Revision) ? new Revision(operation.Revision.Value & ~OfRun)
                : CopyConditions.Renumber(operation.Revision, key.Revision, key.CopyRevision);
        }

        return operation;
    }

    private Revision RealRevisionOf(Revision copy) =>
        copy == Revision.None ? copy : _realRevisions.TryGetValue(copy, out Revision real) ? real : new Revision(copy.Value | OfRun);

    private byte[] WithRealRevisions(byte[] items)
    {
        ReadOnlySpan<byte> rest = items;
        for (int at = 0; BatchItem.TryRead(ref rest, out BatchItem item); at = items.Length - rest.Length)
        {
            Revision real = (item.Flags & BatchItemFlags.Changed) == BatchItemFlags.None ? RealRevisionOf(item.Revision) : Revision.None;
            BinaryPrimitives.WriteUInt64LittleEndian(items.AsSpan(at + BatchItem.RevisionAt), real.Value);
        }

        return items;
    }

    private readonly struct Opener(Workspace workspace) : INameVisitor
    {
        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => workspace._named.Add((workspace.Open(name), isWritten));

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) =>
            throw Invariant.Unreachable("an operation with a key names no range");
    }
}
