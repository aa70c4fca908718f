using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Scripting.Remote;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Scripting.Copies;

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

    /// <inheritdoc cref="ScriptKey.Elements"/>
    public long Elements { get; set; }

    /// <summary>None if it is absent, and null before the first reply.</summary>
    public Revision? Revision { get; set; }

    /// <summary>When it expires, in ms since the Unix epoch; zero for never.</summary>
    public ulong DeadlineMs { get; set; }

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

    private readonly Dictionary<byte[], FetchedKey> _keys = new(BytesComparer.Instance);
    private readonly Dictionary<byte[], byte[]?> _queries = new(BytesComparer.Instance);
    private readonly Queue<FetchedKey> _unsent = new();
    private readonly List<PartitionId> _inFlight = [];
    private ScratchSpace? _contents;
    private int _openQueries;
    private int _openDrafts;
    private long _fetchedBytes;
    private bool _isDisposed;

    /// <summary>Whether replies are outstanding.</summary>
    public bool IsFetching => _inFlight.Count + _openQueries > 0;

    /// <summary>Whether a leader is executing the requests for a remote key.</summary>
    public bool AwaitsDraft => _openDrafts > 0 && !_isDisposed;

    /// <summary>Whether the attempt is over: a read has failed or found no memory, or a key changed between two reads.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Whether the reason for <see cref="HasFailed"/> is a key that changed.</summary>
    public bool HasConflict { get; private set; }

    /// <summary>Whether it has only the keys from <see cref="Supply"/>, and ignores this engine's replicas.</summary>
    public bool IsSupplied { get; init; }

    /// <summary>Whether contents were dropped because of <see cref="RoundLimits.FetchedBytes"/>.</summary>
    public bool IsOverLimit => _fetchedBytes > services.Limits.FetchedBytes;

    /// <summary>How many of the fetched keys exist.</summary>
    public int FoundCount { get; private set; }

    /// <summary>Holds the contents of fetched keys; null while there are none.</summary>
    public KeyspaceState? Contents => _contents?.State;

    private bool HasRemoteKeys => services.FeatureLevel() >= FeatureLevels.RemoteKeys;

    /// <summary>Whether a key of this partition is being fetched.</summary>
    public bool WaitsFor(PartitionId partition) => _inFlight.Contains(partition);

    /// <summary>The replica that a partition is listed from; null if its leader has to be asked.</summary>
    public PartitionReplica? ReplicaOf(PartitionId partition) =>
        Usable(partition) is { } replica && (replica.Serves || !prefersLeaders) ? replica : null;

    /// <summary>The replica that a key is read from; null if it has to be fetched.</summary>
    public PartitionReplica? ReplicaOf(ReadOnlySpan<byte> key, Slot slot)
    {
        PartitionReplica? replica = Usable(services.PartitionOf(slot));
        return replica is not { Serves: false } || !prefersLeaders
            || (replica.Machine.State.TryGet(slot, key, out ValueView value) && value.CanBeLent)
            ? replica
            : null;
    }

    /// <summary>A key that was fetched; null if it was not.</summary>
    public FetchedKey? Find(byte[] key) => _keys.GetValueOrDefault(key) is { Revision: not null } fetched ? fetched : null;

    /// <summary>Reads a key at its leader, unless that was done.</summary>
    public void Fetch(byte[] key, FetchDetail detail)
    {
        if (_keys.GetValueOrDefault(key) is not { } known || detail > known.Detail)
        {
            _unsent.Enqueue(Add(key, detail));
            SendUnsent();
        }
    }

    /// <summary>Takes a key that the caller has read: the replies to <see cref="KeyContent.Ask"/> and to a read of its deadline.</summary>
    public void Supply(byte[] name, in Reply content, in Reply deadline)
    {
        FetchedKey key = Add(name, FetchDetail.Whole);
        Take(key, Operation.Query, content);
        Take(key, Operation.Deadline, deadline);
    }

    /// <summary>Has the leader of a remote key execute the requests of the last run, or fetches the key if that is cheaper.</summary>
    public void SendRequests(FetchedKey key)
    {
        RemoteKey remote = key.Remote!;
        if (remote.EncodeRequests(services.Limits.CommitBytes) is not { } requests)
        {
            Fetch(key.Name, FetchDetail.Whole);
            return;
        }

        _openDrafts++;
        Send(key, new Request
        {
            Operation = Operation.Draft,
            Partition = key.Partition,
            Key = key.Name,
            Revision = key.Revision!.Value,
            Argument = (long)remote.TimeMs,
            Value = requests.WrittenSpan,
        });
    }

    /// <summary>Gives the reply to a read without a key. The first call for a request sends it, and returns false.</summary>
    public bool TryQuery(scoped Request request, out Reply reply)
    {
        var encoded = new ArrayBufferWriter<byte>(request.EncodedBytes);
        (request.Id, request.TimeoutMs) = (0, 0);
        request.Write(encoded);
        byte[] key = encoded.WrittenSpan.ToArray();
        if (_queries.TryAdd(key, null))
        {
            _openQueries++;
            services.Send(request, deadlineMicros, (in Reply answer) =>
            {
                _openQueries--;
                HasFailed |= answer.Fault.Row().IsPassing;
                _queries[key] = Encode(answer);
            });
        }

        return Reply.TryRead(_queries[key], out reply, out _) == OperationStatus.Done;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _isDisposed = true;
        _contents?.Dispose();
        _contents = null;
    }

    private static byte[] Encode(in Reply reply)
    {
        var encoded = new ArrayBufferWriter<byte>(Reply.HeaderBytes + reply.Payload.Length);
        reply.Write(encoded);
        return encoded.WrittenSpan.ToArray();
    }

    private PartitionReplica? Usable(PartitionId partition) => !IsSupplied
        && services.Table.LocalReplica(partition) is { IsSound: true } replica
        && (replica.Serves || !(replica.IsFilling || replica.IsLeftOut))
            ? replica
            : null;

    private FetchedKey Add(byte[] key, FetchDetail detail) =>
        _keys[key] = new FetchedKey(key, services.PartitionOf(services.SlotOf(key)), detail);

    private void SendUnsent()
    {
        while (_inFlight.Count < MaxInFlight && _unsent.TryDequeue(out FetchedKey? key))
        {
            Operation read = key.Detail == FetchDetail.Measure ? Operation.Measure
                : services.FeatureLevel() < FeatureLevels.Collections ? Operation.Get
                : Operation.Query;
            byte[] call = read == Operation.Query ? KeyContent.Ask(key.Name) : [];
            int maxCost = key.Detail == FetchDetail.Content && HasRemoteKeys ? services.Options.MaxFetchCost : 0;
            Send(key, new Request { Operation = read, Key = key.Name, Value = call, Argument = maxCost });
            Send(key, new Request { Operation = Operation.Deadline, Key = key.Name, Argument = AbsenceMark.Argument });
        }
    }

    private void Send(FetchedKey key, in Request read)
    {
        Operation operation = read.Operation;
        _inFlight.Add(key.Partition);
        services.Send(read, deadlineMicros, (in Reply reply) =>
        {
            _inFlight.Remove(key.Partition);
            if (!_isDisposed && !HasFailed)
            {
                Take(key, operation, reply);
                SendUnsent();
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
            key.Remote = HasRemoteKeys ? new RemoteKey(copyCost: long.MaxValue) : null;
            Send(key, new Request { Operation = Operation.Measure, Key = key.Name });
            return;
        }

        Revision revision = (reply.Flags & ReplyFlags.Found) != ReplyFlags.None ? reply.Revision : Revision.None;
        HasConflict |= reply.Fault == FaultCode.None && (key.Revision ?? revision) != revision;
        HasFailed |= reply.Fault != FaultCode.None || HasConflict;
        key.Revision = revision;
        if (operation == Operation.Deadline)
        {
            key.DeadlineMs = (ulong)reply.Number;
            key.PartitionMs = BinaryPrimitives.TryReadUInt64LittleEndian(reply.Payload, out ulong timeMs) ? timeMs : 0;
            key.Mark = revision == Revision.None ? reply.Revision : Revision.None;
            FoundCount += revision == Revision.None ? 0 : 1;
        }
        else if (operation == Operation.Measure || reply.Flags.HasFlag(ReplyFlags.More))
        {
            key.Measure = Encode(reply with { Flags = reply.Flags & ~ReplyFlags.More });
            key.Elements = reply.Payload.IsEmpty ? 0 : reply.Number;
            long copyCost = Math.Max(services.Options.MaxFetchCost, Math.Max(reply.Number, key.Elements * KeyContent.ElementCost));
            key.Remote ??= operation == Operation.Query ? new RemoteKey(copyCost) : null;
        }
        else if (!HasFailed && revision != Revision.None && TryCount(key, reply.Payload.Length))
        {
            Store(key, operation, reply.Payload);
        }
    }

    private void TakeReplies(FetchedKey key, in Reply reply)
    {
        _openDrafts--;
        HasConflict |= reply.Fault == FaultCode.ConditionFailed;
        HasFailed |= HasConflict || reply.Fault.Row().IsPassing;
        key.Remote!.IsAbandoned = reply.Fault != FaultCode.None || !TryCount(key, Math.Max(0, reply.Payload.Length - key.Remote.Bytes));
        if (!key.Remote.IsAbandoned)
        {
            key.Remote.TakeReplies(reply.Payload.ToArray());
        }
    }

    private bool TryCount(FetchedKey key, int bytes)
    {
        _fetchedBytes += bytes;
        if (IsOverLimit)
        {
            key.Problem = services.Limits.FetchError;
            return false;
        }

        HasFailed |= !memory.TryAddFetched(bytes);
        return !HasFailed;
    }

    private void Store(FetchedKey key, Operation operation, ReadOnlySpan<byte> payload)
    {
        var write = new Request { Operation = Operation.Put, Key = key.Name, Value = payload };
        if (operation == Operation.Query && new ResultReader(payload).TryRead(out ResultNode content))
        {
            bool isString = (KeyType)content.Bytes[0] == KeyType.String;
            write.Operation = isString ? Operation.Put : Operation.Call;
            write.Value = isString ? content.Bytes[1..] : KeyContent.Edit(key.Name, content.Bytes, deadlineMs: 0);
        }

        _contents ??= new ScratchSpace(services);
        _contents.State.KeepHistory(0);
        _contents.State.TakesReservedKeys = true;
        Invariant.Require(_contents.Execute(write, nowMs: 0).Fault == FaultCode.None, "a key's description makes the key again");
        key.Elements = _contents.State.TryGet(services.SlotOf(key.Name), key.Name, out ValueView value) ? value.Elements : 0;
    }
}
