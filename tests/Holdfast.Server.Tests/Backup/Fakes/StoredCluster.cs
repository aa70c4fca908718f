using System.Buffers;
using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Format;
using Holdfast.Primitives;
using Holdfast.Search;
using Holdfast.TestKit.Nodes;

namespace Holdfast.Backup.Tests.Fakes;

/// <summary>The real store as a cluster that is backed up, whose time goes on by itself.</summary>
internal sealed class StoredCluster : IBackupCluster, IDisposable
{
    private readonly MemoryStore _store;
    private readonly Lock _lock = new();
    private readonly string _id;
    private SlotLayout? _wanted;
    private ulong _raised;
    private bool _isDisposed;
    private volatile bool _dropsAllMoments;
    private long _nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    public StoredCluster(int partitions, string id = "0123456789abcdef0123456789abcdef", PartitionBy partitionBy = PartitionBy.Key)
    {
        _store = new MemoryStore(partitions, () => _nowMs, options => options with { PartitionBy = partitionBy });
        (_id, PartitionBy) = (id, partitionBy);
        while (View.FeatureLevel?.Active != FeatureLevels.Newest)
        {
            Tick(1_000);
        }
    }

    public ClusterView View => ChangeView(_store.View with { Id = _id });

    public SlotLayout Layout => _store.Layout;

    public PartitionBy PartitionBy { get; }

    /// <summary>Whether slots have yet to move. They move as time passes, and each request advances the time.</summary>
    public bool IsResizing => _wanted is { } wanted && !Layout.Runs.SequenceEqual(wanted.Runs);

    /// <summary>Changes what the node knows of its cluster.</summary>
    public Func<ClusterView, ClusterView> ChangeView { get; set; } = static view => view;

    public BackupUsers? Users { get; set; }

    public FunctionLibraries Libraries => _store.Libraries;

    public SharedSettings Settings { get; set; } = SharedSettings.None;

    /// <summary>Comes before each request of a backup or restore.</summary>
    public Action? WhenAsked { get; set; }

    /// <summary>The error for a request of a backup or restore, if any.</summary>
    public Func<Operation, FaultCode> Refusal { get; set; } = static _ => FaultCode.None;

    /// <summary>Whether a kept moment is dropped after the first part of a key.</summary>
    public bool DropsMoments { get; set; }

    /// <summary>Whether listings return long strings whole, so that a backup stores them as the formats below 6 did.</summary>
    public bool ListsWholeStrings { get; set; }

    /// <summary>A limit gives batches the work budget of a small node.</summary>
    public int BatchReplyLimit { get; set; }

    /// <summary>Runs when a backup takes a moment.</summary>
    public Action? AtMoment { get; set; }

    /// <summary>Plays the other nodes: takes a broadcast, and writes their replies.</summary>
    public Action<byte[], IBufferWriter<byte>>? OnBroadcast { get; set; }

    /// <summary>Changes the flushes and deletions by prefix that the partitions report.</summary>
    public Func<BulkDeletion, BulkDeletion> ChangeDeletion { get; set; } = static deletion => deletion;

    /// <summary>By how many milliseconds the changes of each partition appear to be later than they were.</summary>
    public Func<PartitionId, ulong> ChangeDelayMs { get; set; } = static _ => 0;

    /// <summary>The last request that failed with a timeout. A test can deliver it late.</summary>
    public ReadOnlyMemory<byte> TimedOut { get; private set; }

    /// <summary>The cluster's time, as a node's clock.</summary>
    public TimeProvider Clock => new OwnClock(this);

    /// <summary>Whether somebody has read an earlier moment.</summary>
    public bool HasKeptMoments { get; private set; }

    /// <summary>All pairs when somebody last asked for a moment.</summary>
    public IReadOnlyList<string> AtLastMoment { get; private set; } = [];

    public int PartitionOf(ReadOnlySpan<byte> key) => (int)_store.Routes.PartitionOf(_store.Routes.SlotOf(key)).Value;

    public Task<byte[]> AskAsync(ReadOnlyMemory<byte> request, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        Assert.Equal(OperationStatus.Done, Request.TryRead(request.Span, out Request asked, out _));
        asked.ReplyLimit = asked.Operation == Operation.Batch ? BatchReplyLimit : 0;
        if (ListsWholeStrings && asked.Collections is { } collections)
        {
            asked.Collections = collections with { WithStringParts = false };
        }

        bool isDropped = asked is { Operation: Operation.List, Cut.IsNone: false }
            && (_dropsAllMoments || (DropsMoments && asked.Collections?.From > 0));
        if ((isDropped ? FaultCode.SnapshotGone : Refusal(asked.Operation)) is not FaultCode.None and var fault)
        {
            var refusal = new ArrayBufferWriter<byte>();
            Outcome outcome = fault == FaultCode.Timeout ? Outcome.Unknown : Outcome.NotApplied;
            TimedOut = fault == FaultCode.Timeout ? request : TimedOut;
            new Reply { Id = asked.Id, Fault = fault, Outcome = outcome }.Write(refusal);
            return Task.FromResult(refusal.WrittenSpan.ToArray());
        }

        if (asked.Operation == Operation.Broadcast)
        {
            (var replies, var encoded) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
            OnBroadcast?.Invoke(asked.Value.ToArray(), replies);
            new Reply { Id = asked.Id, Outcome = Outcome.Done, Payload = replies.WrittenSpan }.Write(encoded);
            return Task.FromResult(encoded.WrittenSpan.ToArray());
        }

        lock (_lock)
        {
            WhenAsked?.Invoke();
            HasKeptMoments |= asked.Operation == Operation.List && !asked.Cut.IsNone;
            AtLastMoment = asked.Operation == Operation.Cut ? All() : AtLastMoment;
            (asked.Operation == Operation.Cut ? AtMoment : null)?.Invoke();
            byte[] answer = Carry(asked);
            if (asked.Operation == Operation.Place)
            {
                // The view is rebuilt only as time passes.
                _ = View;
                Tick(1_000);
            }

            LargestMessageBytes = Math.Max(LargestMessageBytes, Math.Max(request.Length, answer.Length));
            WaitingReads += asked is { Operation: Operation.Changes, Argument: > 0 } ? 1 : 0;
            bool hasDeletions = asked.Operation == Operation.Changes && asked.Value.SequenceEqual(BulkDeletion.Query);
            bool hasTimes = asked.Operation == Operation.Changes && ChangeItem.RequestsTimes(asked.Value);
            return Task.FromResult(hasDeletions ? WithChangedDeletions(answer) : hasTimes ? WithDelayedChanges(answer) : answer);
        }
    }

    /// <summary>The reads of changes that a real replica would hold back if it had nothing to show.</summary>
    public int WaitingReads { get; private set; }

    /// <summary>The largest request or reply of a backup or restore.</summary>
    public int LargestMessageBytes { get; private set; }

    public void Put(string key, string value, long? deadlineMs = null) => Done(new Request
    {
        Operation = Operation.Put,
        Key = Encoding.UTF8.GetBytes(key),
        Value = Encoding.UTF8.GetBytes(value),
        Expiry = deadlineMs is { } at ? Expiry.At(at) : Expiry.Never,
    });

    public void Load(string name, string text) => Done(new Request
    {
        Operation = Operation.SetLibraries,
        Value = JsonSerializer.SerializeToUtf8Bytes(new LibraryChange(Libraries.Version) { Put = [new FunctionLibrary(name, Encoding.UTF8.GetBytes(text))] }, LibraryJson.Default.LibraryChange),
    });

    /// <summary>The indexes, each as its name, the name of its tag field, and its aliases.</summary>
    public IReadOnlyList<string> Indexes() =>
    [
        .. ReadCatalog().Entries.Select(static entry => (byte[][])[entry.Name, entry.Arguments[^2], .. entry.Aliases])
            .Select(static words => string.Join(' ', words.Select(Encoding.UTF8.GetString))),
    ];

    /// <summary>Replaces all indexes. They are written as in <see cref="Indexes"/>.</summary>
    public void SetIndexes(params string[] indexes)
    {
        IEnumerable<CatalogEntry> entries = indexes.Select(static index => Array.ConvertAll(index.Split(' '), Encoding.UTF8.GetBytes))
            .Select(static words => new CatalogEntry(words[0], [[.. "SCHEMA"u8], words[1], [.. "TAG"u8]], words[2..]));
        Done(CatalogRequests.Replace(ReadCatalog(), IndexCatalog.Of(entries), Layout, key => new Slot((ushort)_store.Routes.SlotOf(key))));
    }

    public void Delete(string key) => Done(new Request { Operation = Operation.Delete, Key = Encoding.UTF8.GetBytes(key) });

    /// <summary>Runs several calls without a request of a backup in between.</summary>
    public void Atomically(Action calls)
    {
        lock (_lock)
        {
            calls();
        }
    }

    /// <summary>Requests a resize, and doesn't wait for it.</summary>
    public void BeginResize(int partitions)
    {
        var change = new PlacementChange { Kind = PlacementChangeKind.Resize, Partitions = partitions };
        Done(new Request
        {
            Operation = Operation.Place,
            Value = JsonSerializer.SerializeToUtf8Bytes(change, PlacementJson.Default.PlacementChange),
        });
        _wanted = new SlotLayout(partitions);
    }

    public void Resize(int partitions)
    {
        BeginResize(partitions);
        Move(int.MaxValue);
    }

    /// <summary>Lets time pass until some hand-overs have ended, or the resize has.</summary>
    public void Move(int handOvers)
    {
        (long goal, long deadlineMs) = (Layout.Version + (long)handOvers, _nowMs + 120_000);
        while (IsResizing && Layout.Version < goal)
        {
            Assert.True(_nowMs < deadlineMs, View.Resize?.WaitingFor);
            Tick(5);
        }
    }

    /// <summary>Lets time pass.</summary>
    public void Pass(TimeSpan time) => _nowMs += (long)time.TotalMilliseconds;

    /// <summary>Calls a function, whose first argument is its key.</summary>
    /// <returns>Whether it could be carried out.</returns>
    public bool Call(Function function, int keys, params ReadOnlySpan<string> arguments)
    {
        byte[][] bytes = [.. arguments.ToArray().Select(Encoding.UTF8.GetBytes)];
        byte[] body = new byte[CallBody.HeaderBytes + bytes.Sum(static argument => CallBodyWriter.SizeOf(argument))];
        var writer = new CallBodyWriter(body, function, keys, bytes.Length);
        foreach (byte[] argument in bytes)
        {
            writer.Add(argument);
        }

        _ = Reply.TryRead(Carry(new Request { Operation = function.Operation(), Key = bytes[0], Value = body }), out Reply reply, out _);
        return reply.Fault == FaultCode.None;
    }

    public SpaceReply<T> Run<T>(SpaceCall<T> call)
    {
        _ = Reply.TryRead(Carry(call.ToRequest()), out Reply reply, out _);
        Assert.True(reply.Fault == FaultCode.None, Encoding.UTF8.GetString(reply.Payload));
        return call.Read(reply.Payload.ToArray());
    }

    /// <summary>The keys of a space with all their fields, and then its leases.</summary>
    public IReadOnlyList<string> ContentOf(SpaceName space) =>
    [
        .. ((SpaceRangeResult)Run(SpaceCalls.Txn(space, SpaceTxn.Of(new SpaceRange(SpaceKeys.All)))).Result.Results[0]).Items.Select(
            static item => $"{Encoding.UTF8.GetString(item.Key.Span)}={Encoding.UTF8.GetString(item.Value.Span)} "
                + $"{item.CreateRevision} {item.ModRevision} {item.Version} {item.Lease}"),
        .. Run(SpaceCalls.Leases(space)).Result.Select(static id => $"lease {id}"),
    ];

    /// <summary>Gives a key another deadline, zero for none.</summary>
    public void Expire(string key, long deadlineMs) => Done(new Request
    {
        Operation = Operation.Expire,
        Key = Encoding.UTF8.GetBytes(key),
        Expiry = deadlineMs == 0 ? Expiry.Never : Expiry.At(deadlineMs),
    });

    /// <summary>Copies a key to another one, whatever partitions they are in.</summary>
    public void Copy(string key, string destination)
    {
        var batch = new BatchBuilder();
        batch.Add(new Request { Operation = Operation.Copy, Key = Encoding.UTF8.GetBytes(key), Value = Encoding.UTF8.GetBytes(destination) });
        _ = Reply.TryRead(Carry(batch.ToRequest(Encoding.UTF8.GetBytes(key), anySlot: true)), out Reply reply, out _);
        Assert.True(reply.Fault is FaultCode.None or FaultCode.NotFound, Encoding.UTF8.GetString(reply.Payload));
    }

    public void Flush()
    {
        for (int partition = 0; partition < Layout.Partitions; partition++)
        {
            DoneIn(partition, new Request { Operation = Operation.Flush });
        }
    }

    /// <summary>Flushes a database in one partition after the other, as FLUSHDB from a Redis Cluster client does.</summary>
    public void FlushEach(int database, params int[] partitions)
    {
        foreach (int partition in partitions)
        {
            Done(new Request { Operation = Operation.Flush, Argument = database + 1, Partition = new PartitionId((uint)partition) });
        }
    }

    /// <summary>Runs FLUSHALL, or FLUSHDB of a database, as one transaction.</summary>
    public void FlushAtomically(int? database = null)
    {
        var batch = new BatchBuilder();
        batch.Add(new Request { Operation = Operation.Flush, Argument = database + 1 ?? 0 });
        Done(batch.ToRequest(default));
    }

    /// <summary>Deletes the keys with a prefix, in some partitions or in all.</summary>
    public void Clear(string prefix, params int[] partitions)
    {
        byte[] start = Encoding.UTF8.GetBytes(prefix);
        foreach (int partition in partitions.Length > 0 ? partitions : Layout.Owners.Select(static owner => (int)owner.Value))
        {
            DoneIn(partition, new Request { Operation = Operation.Clear, Key = start, Value = KeyRange.EndOfPrefix(start) });
        }
    }

    /// <summary>Sends a partition the next step of a deletion by prefix, and returns how many keys that has deleted.</summary>
    public long StepClear(ClearProgress progress, PartitionId partition, string prefix, int maxKeys)
    {
        ClearStep step = progress.NextStep(partition)!;
        Reply reply = ClusterCalls.ReplyOf(Carry(new Request
        {
            Operation = Operation.Clear,
            Partition = partition,
            SlotVersion = progress.Layout.VersionOf(partition),
            Key = step.Start,
            Value = KeyRange.EndOfPrefix(Encoding.UTF8.GetBytes(prefix)),
            Revision = step.Bound,
            Argument = (uint)maxKeys | step.Options,
        }));
        if (reply.Fault == FaultCode.Moved)
        {
            progress.Follow(Layout);
            return 0;
        }

        Assert.Equal(FaultCode.None, reply.Fault);
        progress.Complete(partition, reply.Revision, reply.Flags.HasFlag(ReplyFlags.More) ? reply.Payload.ToArray() : null);
        return reply.Number;
    }

    /// <summary>Gives several keys a value in one transaction.</summary>
    public void PutAll(string value, params string[] keys) => PutAllIn(database: 0, value, keys);

    /// <summary>The same in a numbered database.</summary>
    public void PutAllIn(int database, string value, params string[] keys)
    {
        var batch = new BatchBuilder();
        byte[][] stored = [.. keys.Select(key => KeyDatabase.KeyOf(database, Encoding.UTF8.GetBytes(key)))];
        foreach (byte[] key in stored)
        {
            batch.Add(new Request { Operation = Operation.Put, Key = key, Value = Encoding.UTF8.GetBytes(value) });
        }

        Done(batch.ToRequest(stored[0], anySlot: true));
    }

    /// <summary>Puts a key into a numbered database.</summary>
    public void PutIn(int database, string key) => Done(new Request
    {
        Operation = Operation.Put,
        Key = (byte[])[.. KeyDatabase.Prefix(database), .. Encoding.UTF8.GetBytes(key)],
        Value = "1"u8,
    });

    /// <summary>A key with a prefix that is in a given partition.</summary>
    public string KeyIn(int partition, string prefix) =>
        Enumerable.Range(0, 1_000).Select(i => $"{prefix}{i}").First(key => PartitionOf(Encoding.UTF8.GetBytes(key)) == partition);

    /// <summary>What changed until now isn't told any more.</summary>
    public void LoseHistory(params int[] partitions)
    {
        var revision = new Revision(_raised += 1_000_000);
        foreach (int partition in partitions.Length > 0 ? partitions : Enumerable.Range(0, Layout.Partitions))
        {
            DoneIn(partition, new Request { Operation = Operation.RaiseRevision, Revision = revision });
        }
    }

    /// <summary>Drops every kept moment at once, as heavy writes do. Each overflow of a history then leaves a gap in the backups.</summary>
    public void DropAllMoments() => _dropsAllMoments = true;

    /// <summary>All pairs, each as <c>key=value</c>; a collection as its type and elements, in an order that doesn't depend on the cluster.</summary>
    public IReadOnlyList<string> All()
    {
        var all = new List<string>();
        TransactionId cut = _wanted is null ? default
            : TransactionId.Read(ClusterCalls.ReplyOf(Carry(new Request { Operation = Operation.Cut })).Payload);
        for (int partition = 0; partition < Layout.Partitions; partition++)
        {
            var elements = new List<string>();
            ListPlace? next = ListPlace.At([]);
            while (next is { } place)
            {
                byte[] answer = Carry(new Request
                {
                    Operation = Operation.List,
                    Partition = new PartitionId((uint)partition),
                    Cut = cut,
                    SlotVersion = 0,
                    Key = place.Key,
                    Flags = place.IsAfter ? RequestFlags.AfterStart : RequestFlags.None,
                    Collections = place.Collections with { WithSpaces = false },
                });
                next = Take(answer, all, elements);
            }
        }

        for (int partition = 0; partition < Layout.Partitions && !cut.IsNone; partition++)
        {
            DoneIn(partition, new Request { Operation = Operation.EndCut, Cut = cut });
        }

        all.Sort(StringComparer.Ordinal);
        return all;
    }

    /// <summary>The number of keys.</summary>
    public int Count() => Enumerable.Range(0, View.Partitions.Count).Sum(partition =>
        (int)ClusterCalls.ReplyOf(Carry(new Request { Operation = Operation.Count, Partition = new PartitionId((uint)partition) })).Number);

    /// <summary>The memory of the keys, after the node has had time to free replaced collections.</summary>
    public long MeasureMemory()
    {
        Tick(100);
        return _store.UsedMemoryBytes;
    }

    public ulong RevisionOf(string key)
    {
        byte[] answer = Carry(new Request { Operation = Operation.Get, Key = Encoding.UTF8.GetBytes(key) });
        _ = Reply.TryRead(answer, out Reply reply, out _);
        return reply.Revision.Value;
    }

    /// <summary>A backup service may still be in a step when its test ends.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _store.Dispose();
        }
    }

    private static ListPlace? Take(byte[] answer, List<string> all, List<string> elements)
    {
        _ = Reply.TryRead(answer, out Reply reply, out _);
        Assert.Equal(FaultCode.None, reply.Fault);
        ReadOnlySpan<byte> page = reply.Payload;
        PageItem last = default;
        while (PageItem.TryRead(ref page, out PageItem pair))
        {
            last = pair;
            string value = Encoding.UTF8.GetString(pair.Value);
            if (pair.Type != KeyType.String)
            {
                CollectionText.Add(pair.Value, elements);
                if (pair.Next > 0)
                {
                    continue;
                }

                value = CollectionText.Of(pair.Type, elements);
                Assert.Equal(pair.Elements, pair.Type == KeyType.Stream ? elements.Count(static item => item.StartsWith("entry:", StringComparison.Ordinal)) : elements.Count);
                elements.Clear();
            }

            all.Add($"{Encoding.UTF8.GetString(pair.Key)}={value}{(pair.TimeToLiveMs > 0 ? " expires" : "")}");
        }

        return (reply.Flags & ReplyFlags.More) == ReplyFlags.None ? null : ListPlace.After(last);
    }

    private byte[] WithChangedDeletions(byte[] answer)
    {
        Reply reply = ClusterCalls.ReplyOf(answer);
        var deletions = new ArrayBufferWriter<byte>();
        foreach (BulkDeletion deletion in BulkDeletion.ReadAll(reply.Payload))
        {
            ChangeDeletion(deletion).Write(deletions);
        }

        reply.Payload = deletions.WrittenSpan;
        var changed = new ArrayBufferWriter<byte>();
        reply.Write(changed);
        return changed.WrittenSpan.ToArray();
    }

    private byte[] WithDelayedChanges(byte[] answer)
    {
        Reply reply = ClusterCalls.ReplyOf(answer);
        var changes = new ArrayBufferWriter<byte>();
        ReadOnlySpan<byte> page = reply.Payload;
        while (ChangeItem.TryRead(ref page, out ChangeItem change))
        {
            change.TimeToLiveMs += ChangeDelayMs(reply.Partition);
            change.Write(changes);
        }

        reply.Payload = changes.WrittenSpan;
        var changed = new ArrayBufferWriter<byte>();
        reply.Write(changed);
        return changed.WrittenSpan.ToArray();
    }

    private IndexCatalog ReadCatalog() => IndexCatalog.Read(ClusterCalls.ReplyOf(Carry(CatalogRequests.Read(Layout))).Payload)!;

    private void Tick(int milliseconds)
    {
        _nowMs += milliseconds;
        Carry(new Request { Operation = Operation.Count });
    }

    private void DoneIn(int partition, Request request)
    {
        request.Partition = new PartitionId((uint)partition);
        FaultCode fault = FaultCode.Moved;
        while (fault == FaultCode.Moved)
        {
            fault = ClusterCalls.ReplyOf(Carry(request with { SlotVersion = Layout.VersionOf(request.Partition) })).Fault;
        }

        Assert.Equal(FaultCode.None, fault);
    }

    private void Done(in Request request)
    {
        _ = Reply.TryRead(Carry(request), out Reply reply, out _);
        Assert.Equal(FaultCode.None, reply.Fault);
    }

    private byte[] Carry(in Request request)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            _nowMs++;
            return _store.Carry(request);
        }
    }

    private sealed class OwnClock(StoredCluster cluster) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(cluster._nowMs);
    }
}
