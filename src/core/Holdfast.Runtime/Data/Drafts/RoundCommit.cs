using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Drafts.Copies;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Data.Transactions;
using Holdfast.Runtime.Data.Writes;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>
/// Builds the batch that commits a run: a condition on each key that was used, and then script by script what became of its keys.
/// </summary>
internal sealed class RoundCommit(ScriptServices services, Workspace workspace)
{
    // Of a longer string, only the bytes that a script has written are logged (docs/adr/0059).
    private const int MaxWholeStringBytes = 2048;

    private const ulong MaxRunAgeMs = 5 * 60_000;

    private readonly Dictionary<PartitionId, Part> _parts = [];

    // The parts that are in the batch. The others hold only operations of a script that was not accepted.
    private readonly List<Part> _used = [];
    private MemoryDemand _demand;
    private long _eventBytes;
    private int _events;
    private int _scripts;
    private bool _hasKeylessScript;
    private int _acceptedKeys;
    private int _acceptedRanges;

    /// <summary>About how many bytes the batch has, with the replies that it may have to keep.</summary>
    public long Bytes { get; private set; }

    /// <summary>How many operations it has, without those that only describe events.</summary>
    public int OperationCount { get; private set; }

    /// <summary>How many operations it has if its events are dropped, which leaves up to one marker in each partition.</summary>
    public int MinOperationCount => OperationCount + Math.Min(_events, _used.Count);

    /// <summary>How much longer than a small commit it may take to lock its keys on busy nodes: 0.1 s per MB or 1,000 operations.</summary>
    public long TransferMicros => (Bytes / 10) + (100L * OperationCount);

    /// <summary>The error for a script that exceeds the limits of a commit on its own.</summary>
    public string TooLarge => services.Limits.CommitError;

    /// <summary>The messages of the scripts.</summary>
    public RoundMessages Messages { get; } = new(services);

    /// <summary>The flushes and listings of a transaction with scripts; null if there are none.</summary>
    public DatabaseOperations? OnDatabases { get; private set; }

    /// <summary>Whether a key is changed, a receipt kept, or a message published.</summary>
    public bool HasEffects { get => field || !Messages.Requests.IsEmpty; private set; }

    /// <summary>Whether the scripts have used no key and need no receipt.</summary>
    public bool IsEmpty => _acceptedRanges == 0 && _used.Count == 0 && OnDatabases is null;

    /// <inheritdoc cref="KeySources.StoppedMs"/>
    public ulong TimeMs => workspace.StoppedMs;

    /// <summary>Whether the batch carries its round's age even if it only reads. Only a nested batch can.</summary>
    public bool NeedsAge { get; set; }

    /// <summary>Whether the batch fails if a key that one script wrote expires before the next script's change is applied.</summary>
    public bool DependsOnDeadlines { get; private set; }

    /// <summary>Whether the batch is a transaction over several partitions.</summary>
    public bool IsSpread => _used.Count > 1 || OnDatabases is not null;

    /// <inheritdoc cref="KeySources.Layout"/>
    public SlotLayout Layout => workspace.Layout;

    /// <summary>The keys that the run has used.</summary>
    public List<ScriptKey> Keys => workspace.Keys;

    /// <summary>One changed key of each partition that has any.</summary>
    public IEnumerable<byte[]> WrittenKeys => _used.Select(static part => part.Written).OfType<byte[]>();

    /// <summary>The partitions of the batch from <see cref="ToRequest"/>.</summary>
    public IEnumerable<PartitionId> Partitions => _used.Select(static part => part.Partition);

    /// <summary>The partition that decides the batch, after <see cref="Close"/>.</summary>
    public PartitionId Home { get; private set; }

    /// <summary>Whether this engine leads <see cref="Home"/>, and so coordinates the batch.</summary>
    public bool IsHomeLedHere => IsLedHere(Home);

    /// <summary>
    /// Whether <see cref="Home"/> must confirm its quorum before the batch is sent. A batch that was sent to a lost home can't be taken
    /// back, and would fail the scripts that don't need that partition. A coordinator on this engine confirms the quorum itself.
    /// </summary>
    public bool NeedsQuorumFirst => HasEffects && _scripts > 1
        && (_hasKeylessScript || (!IsHomeLedHere && !_used.TrueForAll(part => services.Table.AreOnSameNodes(part.Partition, Home))));

    /// <summary>Whether the operations are wrapped in <see cref="Operation.Effects"/>. Otherwise the batch only reads.</summary>
    private bool IsNested => HasEffects || NeedsAge || TimeMs != 0 || _acceptedRanges > 0 || OnDatabases is not null
        || OperationCount > Limits.MaxSmallBatchOperations;

    private CollectionLogs Logs => field ??= new(workspace);

    private int MaxBytes => services.Limits.CommitBytes;

    private int EncodedBytes => (int)Math.Min(Bytes + _eventBytes, MaxBytes) + 256;

    /// <summary>
    /// Adds the script that has just run. False if the batch would be too large; it then holds the earlier scripts, and takes no more.
    /// </summary>
    /// <param name="replyBytes">The length of its result, if that may be kept in a receipt, and of its messages.</param>
    /// <param name="hasWritten">Whether it has changed a key.</param>
    public bool TryAddScript(int replyBytes, out bool hasWritten)
    {
        hasWritten = false;
        Bytes += ScriptReceipt.HeaderBytes + sizeof(long) + replyBytes;
        foreach ((ScriptKey key, Revision mark) in workspace.CheckedMarks)
        {
            Add(key, AbsenceMark.Check(key.Name, mark));
        }

        CollectionLogs? logs = null;
        bool fits = workspace.IsGivenUp || TryAddChanges(ref logs, ref hasWritten);
        logs?.Clear();
        if (!fits)
        {
            return false;
        }

        for (int i = _acceptedKeys; i < workspace.Keys.Count && Fits(); i++)
        {
            workspace.CountVisited();
            AddCheck(workspace.Keys[i]);
        }

        if (!Fits())
        {
            return false;
        }

        (_acceptedKeys, _acceptedRanges) = (workspace.Keys.Count, workspace.Listings.Ranges.Count);
        _scripts++;
        _hasKeylessScript |= !workspace.HasUsedKey;
        foreach (Part part in _parts.Values)
        {
            if (part.Operations.Length > 0)
            {
                Use(part).Accept();
            }
        }

        OnDatabases = workspace.IsGivenUp ? null : workspace.OnDatabases;
        hasWritten |= OnDatabases?.Flush is not null;
        HasEffects |= hasWritten;
        _demand = workspace.IsGivenUp ? _demand : workspace.Demand;
        return true;
    }

    /// <summary>Has the partition keep the reply to a forwarded call.</summary>
    public void AddReceipt(ScriptCall call)
    {
        HasEffects = true;
        new ScriptReceipt { Number = call.Origin, Reply = call.Payload }.Write(Use(PartOf(call.Home)).Receipts ??= new());
    }

    /// <summary>
    /// Completes the batch, and chooses its home: a partition that is led here, if there is one, so that this engine coordinates it. All
    /// scripts depend on the home, so among those it is the one to which most of them have added operations.
    /// </summary>
    public void Close()
    {
        for (int i = 0; i < _acceptedRanges; i++)
        {
            ListedRange range = workspace.Listings.Ranges[i];
            range.ToListing().Write(Use(PartOf(range.Partition)).Listings ??= new());
        }

        if (_used.Count == 0)
        {
            // The flush or listing needs a home, and effects that carry the round's age.
            Use(PartOf(Layout.Owners[0]));
        }

        Home = _used.MaxBy(part => (IsLedHere(part.Partition) ? _scripts + 1 : 0) + part.Scripts)!.Partition;
    }

    /// <summary>The batch after <see cref="Close"/>, without the value that <see cref="WriteOperations"/> writes.</summary>
    public Request ToRequest() => new()
    {
        Operation = Operation.Batch,
        Flags = RequestFlags.AnySlot | RequestFlags.WithoutRevisions,
        Argument = _demand.ToClaim(IsSpread).Argument,
        Key = KeyOf(_parts[Home]),
        Partition = Home,
        Binding = IsSpread ? Binding.Home : Binding.AllKeys,
        SlotVersion = IsSpread ? null : VersionOf(_parts[Home]),
        Messages = Messages.Requests,
        TimeMs = TimeMs,
    };

    /// <summary>Writes the value of the batch from <see cref="ToRequest"/>.</summary>
    public void WriteOperations(TransactionAge age, PooledBuffer operations)
    {
        operations.GetSpan(EncodedBytes);
        OnDatabases?.Write(operations);
        bool isNested = IsNested;
        foreach (Part part in _used)
        {
            // Events must not make a commit fail that would fit without them.
            if (Bytes + _eventBytes + workspace.Listings.Bytes > MaxBytes)
            {
                part.DropEvents();
            }

            if (isNested)
            {
                // The coordinator may have another layout, and receipts and listings are valid only in their own partition.
                Request nested = RequestAges.Stamp(new Request { Operation = Operation.Effects, Key = KeyOf(part) }, age);
                (nested.Partition, nested.Binding, nested.SlotVersion) = (part.Partition, Binding.AllKeys, VersionOf(part));
                Range header = operations.SkipHeader(nested.EncodedBytes);
                part.WriteEffects(operations);
                nested.Value = operations.Reopen(header);
                nested.Write(operations);
                operations.RequireInPlace(nested.Value);
            }
            else
            {
                part.WriteOperations(operations);
            }
        }
    }

    /// <summary>Each partition's operations in chunks, for a caller that commits them. The run must have listed no keys.</summary>
    public IEnumerable<(PartitionId Partition, ReadOnlyMemory<byte> Operations)> ToParts(int maxOperations)
    {
        if (Bytes + _eventBytes > MaxBytes || OperationCount + _events > maxOperations)
        {
            _used.ForEach(static part => part.DropEvents());
        }

        return _used.SelectMany(static part => part.Accepted.Select(chunk => (part.Partition, chunk)));
    }

    /// <summary>The operations that the last <see cref="TryAddScript"/> has added, in chunks.</summary>
    public IEnumerable<(PartitionId Partition, ReadOnlyMemory<byte> Operations)> OperationsOfLastScript() => _used
        .Where(static part => part.HasLastScript).SelectMany(static part => part.OfLastScript.Select(chunk => (part.Partition, chunk)));

    /// <summary>All operations in one piece.</summary>
    public ReadOnlySpan<byte> ToOperations()
    {
        var operations = new ArrayBufferWriter<byte>();
        foreach ((_, ReadOnlyMemory<byte> part) in ToParts(int.MaxValue))
        {
            operations.Append(part.Span);
        }

        return operations.WrittenSpan;
    }

    private bool IsLedHere(PartitionId partition) => services.Table.LocalReplica(partition) is { Serves: true };

    // The margin of a shared commit is for the headers of its partitions.
    private bool Fits() => Bytes + workspace.Listings.Bytes <= MaxBytes
        && (_scripts == 0 || Bytes + _eventBytes + workspace.Listings.Bytes <= RoundLimits.MaxSharedCommitBytes - (256 << 10));

    private bool TryAddChanges(ref CollectionLogs? logs, ref bool hasWritten)
    {
        // A flush comes before all changes, so it may remove the source of a copy.
        if (workspace is { State: { } state, OnDatabases: null or { Flush: null } } && state.Revision != workspace.ScriptStart)
        {
            logs = Logs.Read(commitsCopies: true);
            AddCopies(logs.FindCopies());
        }

        foreach (ScriptKey key in workspace.Pending)
        {
            workspace.CountVisited();
            if (!TryAddChange(key, ref logs, ref hasWritten) || !Fits())
            {
                return false;
            }
        }

        return true;
    }

    private void AddCopies(List<CollectionCopy>? copies)
    {
        if (copies is null)
        {
            return;
        }

        // The events of a key come with its change, so the copies have none.
        Span<byte> noEvent = stackalloc byte[ChangeCause.Size];
        new ChangeCause(KeyEvent.None).Write(noEvent);
        foreach (CollectionCopy copy in copies)
        {
            AddCheck(copy.Source);
            AddCheck(copy.Destination);
            AddNotify(copy.Destination, NotifyCall.Of(copy.Destination.Name, noEvent, operations: 1));
            Add(copy.Source, new Request { Operation = Operation.Copy, Key = copy.Source.Name, Value = copy.Destination.Name });
            DependsOnDeadlines |= copy.Source.IsWritten;
            copy.Destination.IsWritten = true;
        }
    }

    private void AddRemoteChange(ScriptKey key, in Reply effects, ref bool hasWritten)
    {
        if (effects.Payload.IsEmpty)
        {
            return;
        }

        AddCheck(key);
        Part part = PartOf(key.Partition);
        part.Key ??= key.Name;
        part.Operations.WriteWhole(effects.Payload);
        Bytes += effects.Payload.Length;
        OperationCount += (int)effects.Number;
        workspace.Demand = workspace.Demand with
        {
            AddedBytes = workspace.Demand.AddedBytes + (long)effects.Revision.Value,
            RemovedBytes = workspace.Demand.RemovedBytes + (long)effects.TimeToLiveMs,
        };
        DependsOnDeadlines |= effects.Flags.HasFlag(ReplyFlags.More);
        (part.PendingWritten, key.IsWritten, hasWritten) = (key.Name, true, true);
    }

    private bool TryAddChange(ScriptKey key, ref CollectionLogs? logs, ref bool hasWritten)
    {
        if (key.Remote is { HasWritten: true } remote)
        {
            AddRemoteChange(key, remote.EffectsOf(workspace.ScriptNumber), ref hasWritten);
            return true;
        }

        if (key.IsFlushed)
        {
            // The checks come before the flush, and the changes after it.
            AddCheck(key);
        }

        bool exists = workspace.State!.TryGet(key.Slot, key.Name, out ValueView now);
        bool isTransient = !exists && key.Committed == Revision.None && workspace.State.Revision != workspace.ScriptStart
            && (logs ??= Logs.Read()).Contains(key.Name);
        if (now.Revision == key.Committed && !isTransient)
        {
            hasWritten |= AddEvents(key, operations: 0, write: default, ref logs);
            return true;
        }

        ulong deadlineMs = DeadlineInPartition(key, now.DeadlineMs);
        var change = new Request { Operation = exists ? Operation.Put : Operation.Delete, Key = key.Name };
        change.Argument = isTransient ? AbsenceMark.Argument : 0;
        if (key is { AbsentSinceMs: null, IsFlushed: false } && key.Revision == Revision.None && exists && IsShortLived(now))
        {
            RequireNoExpirySinceRun(key);
        }

        key.IsWritten = true;
        if (exists && now.Type == KeyType.String && now.Value.Length > MaxWholeStringBytes)
        {
            logs ??= Logs.Read();
            if (TryAddOverwrites(key, logs, now.Value.Length, deadlineMs))
            {
                (key.Committed, key.MayExpire, hasWritten) = (now.Revision, deadlineMs != 0, true);
                return true;
            }
        }

        ReadOnlyMemory<byte>? log = null;
        if (exists && now.Type != KeyType.String)
        {
            logs ??= Logs.Read();
            log = logs.Of(key.Name, now, MaxBytes);
            if (log is null)
            {
                return false;
            }

            AddChecksForEdit(key);
            change.Operation = Operation.Call;
        }
        else if (now.Value.Length > MaxBytes)
        {
            return false;
        }
        else
        {
            workspace.Complete(key);
            change.Value = now.Value;
            change.Expiry = deadlineMs == 0 ? default : Expiry.At((long)deadlineMs);
            change.Argument = deadlineMs != 0 ? AbsenceMark.Argument : change.Argument;
            SetCondition(key, ref change);
        }

        AddEvents(key, operations: 1, change, ref logs);
        if (log is { } steps)
        {
            // The call is encoded where the request will have it, which saves a copy.
            int headerBytes = change.EncodedBytes;
            int callBytes = KeyContent.SizeOfEdit(key.Name, steps.Span);
            Span<byte> room = PartOf(key.Partition).Operations.GetSpan(headerBytes + callBytes).Slice(headerBytes, callBytes);
            change.Value = KeyContent.WriteEdit(key.Name, steps.Span, deadlineMs, room);
        }

        Add(key, change).PendingWritten = key.Name;
        workspace.CountCopied(change.Value.Length);
        (key.Committed, key.MayExpire, hasWritten) = (now.Revision, deadlineMs != 0, true);
        return true;
    }

    // A longer lifetime can't begin and end while a commit is in flight.
    private bool IsShortLived(in ValueView value) => value.EndMs != 0 && value.EndMs <= workspace.NowMs + MaxRunAgeMs;

    private void RequireNoExpirySinceRun(ScriptKey key)
    {
        ulong sinceMs = Math.Max(workspace.NowMs, key.PartitionMs);
        key.AbsentSinceMs = sinceMs;
        if (key.IsChecked)
        {
            // The key's first operation lacks the time, and may have created the key.
            Add(key, new Request { Operation = Operation.Check, Key = key.Name, Revision = AbsentSince.Encode(sinceMs) });
        }
    }

    // False if the string has to be logged whole.
    private bool TryAddOverwrites(ScriptKey key, [DisallowNull] CollectionLogs? logs, int length, ulong deadlineMs)
    {
        if (logs.OverwritesOf(key.Name, length, out bool hasNewDeadline) is not { } calls)
        {
            return false;
        }

        AddChecksForEdit(key);
        AddEvents(key, calls.Count + (hasNewDeadline ? 1 : 0), write: default, ref logs);
        calls.ForEach(call => Add(key, new Request { Operation = Operation.Call, Key = key.Name, Value = call }));
        if (hasNewDeadline)
        {
            Expiry expiry = deadlineMs == 0 ? Expiry.Never : Expiry.At((long)deadlineMs);
            Add(key, new Request { Operation = Operation.Expire, Key = key.Name, Expiry = expiry });
        }

        PartOf(key.Partition).PendingWritten = key.Name;
        return true;
    }

    private bool AddEvents(ScriptKey key, int operations, in Request write, ref CollectionLogs? logs)
    {
        if (workspace.State!.Revision == workspace.ScriptStart)
        {
            return false;
        }

        logs ??= Logs.Read();
        if (!logs.TryGetNotify(key.Name, operations, write, out Request notify))
        {
            return false;
        }

        AddNotify(key, notify);
        return true;
    }

    private void AddNotify(ScriptKey key, in Request notify)
    {
        Part part = PartOf(key.Partition);
        part.Key ??= key.Name;
        part.PendingWritten = key.Name;
        notify.Write(part.Operations);
        _eventBytes += notify.EncodedBytes;
        _events++;
    }

    // A call has no condition of its own. An edit must not start a new value where an earlier script's has expired.
    private void AddChecksForEdit(ScriptKey key)
    {
        AddCheck(key);
        if (key.MayExpire)
        {
            DependsOnDeadlines = true;
            Add(key, new Request { Operation = Operation.Check, Key = key.Name, Flags = RequestFlags.IfPresent });
        }
    }

    private void AddCheck(ScriptKey key)
    {
        var check = new Request { Operation = Operation.Check, Key = key.Name };
        check.Argument = !key.IsUsed && key.Revision != Revision.None ? UseMeasures.NoUse : 0;
        if (SetCondition(key, ref check))
        {
            Add(key, check);
        }
    }

    // The first operation on a key requires that it is what the run has read.
    private bool SetCondition(ScriptKey key, ref Request operation)
    {
        if (key.IsChecked || (services.Options.Bugs.ScriptsIgnorePendingWrites && !workspace.RunsJob && key.Replica is { Serves: true }))
        {
            return false;
        }

        key.IsChecked = true;
        operation.Flags = key.Revision == Revision.None ? RequestFlags.IfAbsent : RequestFlags.IfRevision;
        operation.Revision = key.AbsentSinceMs is { } sinceMs ? AbsentSince.Encode(sinceMs) : key.Revision;
        return true;
    }

    private Part Add(ScriptKey key, in Request operation)
    {
        Part part = PartOf(key.Partition);
        part.Key ??= key.Name;
        operation.Write(part.Operations);
        Bytes += operation.EncodedBytes;
        OperationCount++;
        return part;
    }

    // A partition's time never goes back, so it may be far ahead of the time here. A new deadline would then be past as soon as it is set.
    private ulong DeadlineInPartition(ScriptKey key, ulong deadlineMs)
    {
        // A remote draft has its sender's time. If that is in the future, or older than any request can be, the two clocks differ.
        ulong ownMs = services.Clock.UnixMs;
        ulong runMs = workspace.NowMs > ownMs || workspace.NowMs + MaxRunAgeMs < ownMs ? workspace.NowMs : ownMs;
        ulong commitMs = Math.Max(key.PartitionMs, ownMs);
        return deadlineMs == 0 || deadlineMs == key.DeadlineMs || commitMs <= runMs + ClusterClock.ToleranceMs
            ? deadlineMs
            : Math.Min(deadlineMs + (commitMs - runMs), long.MaxValue);
    }

    private Part Use(Part part)
    {
        if (!part.IsUsed)
        {
            part.IsUsed = true;
            _used.Add(part);
        }

        return part;
    }

    private Part PartOf(PartitionId partition)
    {
        if (!_parts.TryGetValue(partition, out Part? part))
        {
            _parts.Add(partition, part = new Part(partition));
        }

        return part;
    }

    // Nodes below level 19 ignore bindings, so a part that has only receipts or listings needs some key of its partition.
    private byte[] KeyOf(Part part) => part.Key ?? services.Table.KeyIn(part.Partition);

    private uint? VersionOf(Part part) => part.Listings is null ? null : Layout.VersionOf(part.Partition);

    private sealed class Part(PartitionId partition)
    {
        private long _acceptedBytes;
        private long _earlierBytes;

        public PartitionId Partition => partition;

        public byte[]? Key { get; set; }

        /// <summary>Each chunk holds whole operations.</summary>
        public ChunkedBuffer Operations { get; private set; } = new();

        public ArrayBufferWriter<byte>? Receipts { get; set; }

        public ArrayBufferWriter<byte>? Listings { get; set; }

        public byte[]? PendingWritten { get; set; }

        public byte[]? Written { get; private set; }

        public bool IsUsed { get; set; }

        /// <summary>How many scripts have added operations.</summary>
        public int Scripts { get; private set; }

        public bool HasLastScript => _acceptedBytes > _earlierBytes;

        public IEnumerable<ReadOnlyMemory<byte>> Accepted => AcceptedFrom(0);

        public IEnumerable<ReadOnlyMemory<byte>> OfLastScript => AcceptedFrom(_earlierBytes);

        public void Accept()
        {
            Scripts += Operations.Length > _acceptedBytes ? 1 : 0;
            (_earlierBytes, _acceptedBytes, Written) = (_acceptedBytes, Operations.Length, PendingWritten);
        }

        // The operations are the last field, and have no length.
        public void WriteEffects(PooledBuffer output)
        {
            new ScriptEffects
            {
                Receipts = Receipts is null ? default : Receipts.WrittenSpan,
                Listings = Listings is null ? default : Listings.WrittenSpan,
            }.Write(output);
            WriteOperations(output);
        }

        public void WriteOperations(PooledBuffer output)
        {
            foreach (ReadOnlyMemory<byte> chunk in Accepted)
            {
                output.Append(chunk.Span);
            }
        }

        /// <summary>Replaces the causes with one marker, which disconnects the subscribers to keyspace notifications.</summary>
        public void DropEvents()
        {
            Span<byte> marker = stackalloc byte[ChangeCause.Size];
            new ChangeCause(KeyEvent.Varies).Write(marker);
            (ChunkedBuffer kept, bool isMarked) = (new(), false);
            foreach (ReadOnlyMemory<byte> chunk in Accepted)
            {
                ReadOnlySpan<byte> rest = chunk.Span;
                for (; Request.TryRead(rest, out Request operation, out int consumed) == OperationStatus.Done; rest = rest[consumed..])
                {
                    if (operation.Operation != Operation.Call || CallBody.FunctionOf(operation.Value) != Function.Notify)
                    {
                        kept.WriteWhole(rest[..consumed]);
                    }
                    else if (!isMarked)
                    {
                        isMarked = true;
                        NotifyCall.Of(operation.Key, marker, operations: 0).Write(kept);
                    }
                }
            }

            (Operations, _acceptedBytes) = (kept, kept.Length);
        }

        private IEnumerable<ReadOnlyMemory<byte>> AcceptedFrom(long start)
        {
            long at = 0;
            for (int i = 0; at < _acceptedBytes; at += Operations[i++].Length)
            {
                if (at + Operations[i].Length > start)
                {
                    yield return Operations[i][(int)Math.Max(0, start - at)..(int)Math.Min(_acceptedBytes - at, Operations[i].Length)];
                }
            }
        }
    }
}
