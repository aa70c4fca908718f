using System.Buffers;
using System.Buffers.Binary;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Scripting.Copies;

/// <summary>A key as its leader showed it.</summary>
internal sealed class FetchedKey(byte[] name, PartitionId partition, bool withContent)
{
    public byte[] Name => name;

    public PartitionId Partition => partition;

    /// <summary>Whether its content was requested, and not only its type and length.</summary>
    public bool WithContent => withContent;

    /// <summary>None if it is absent, and null before the first reply.</summary>
    public Revision? Revision { get; set; }

    /// <summary>When it expires, in ms since the Unix epoch; zero for never.</summary>
    public ulong DeadlineMs { get; set; }

    /// <summary>Its partition's time.</summary>
    public ulong PartitionMs { get; set; }

    /// <summary>Its <see cref="AbsenceMark"/>; none if it has none.</summary>
    public Revision Mark { get; set; }

    /// <summary>The encoded reply to <see cref="Operation.Measure"/>, if the content was not requested.</summary>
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
    private long _fetchedBytes;
    private bool _isDisposed;

    /// <summary>Whether replies are outstanding.</summary>
    public bool IsFetching => _inFlight.Count + _openQueries > 0;

    /// <summary>Whether the attempt is over: a read has failed or found no memory, or a key changed between two reads.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Whether contents were dropped because of <see cref="RoundLimits.FetchedBytes"/>.</summary>
    public bool IsOverLimit => _fetchedBytes > services.Limits.FetchedBytes;

    /// <summary>How many of the fetched keys exist.</summary>
    public int FoundCount { get; private set; }

    /// <summary>Holds the contents of fetched keys; null while there are none.</summary>
    public KeyspaceState? Contents => _contents?.State;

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
    public void Fetch(byte[] key, bool withContent)
    {
        if (_keys.GetValueOrDefault(key) is not { } known || (withContent && !known.WithContent))
        {
            _unsent.Enqueue(_keys[key] = new FetchedKey(key, services.PartitionOf(services.SlotOf(key)), withContent));
            SendUnsent();
        }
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

    private PartitionReplica? Usable(PartitionId partition) =>
        services.Table.LocalReplica(partition) is { IsSound: true } replica && (replica.Serves || !(replica.IsFilling || replica.IsLeftOut))
            ? replica
            : null;

    private void SendUnsent()
    {
        while (_inFlight.Count < MaxInFlight && _unsent.TryDequeue(out FetchedKey? key))
        {
            Operation read = !key.WithContent ? Operation.Measure
                : services.FeatureLevel() < FeatureLevels.Collections ? Operation.Get
                : Operation.Query;
            Send(key, new Request { Operation = read, Key = key.Name, Value = read == Operation.Query ? KeyContent.Ask(key.Name) : [] });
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
        if (operation == Operation.Query && reply.Fault == FaultCode.InvalidArgument)
        {
            // The script may only test for the key and delete it.
            key.Problem = KeyContent.ErrorOf(reply.Payload);
            Send(key, new Request { Operation = Operation.Measure, Key = key.Name });
            return;
        }

        Revision revision = (reply.Flags & ReplyFlags.Found) != ReplyFlags.None ? reply.Revision : Revision.None;
        HasFailed = reply.Fault != FaultCode.None || (key.Revision ?? revision) != revision;
        key.Revision = revision;
        if (operation == Operation.Deadline)
        {
            key.DeadlineMs = (ulong)reply.Number;
            key.PartitionMs = BinaryPrimitives.TryReadUInt64LittleEndian(reply.Payload, out ulong timeMs) ? timeMs : 0;
            key.Mark = revision == Revision.None ? reply.Revision : Revision.None;
            FoundCount += revision == Revision.None ? 0 : 1;
        }
        else if (operation == Operation.Measure)
        {
            key.Measure = Encode(reply);
        }
        else if (!HasFailed && revision != Revision.None)
        {
            Store(key, operation, reply.Payload);
        }
    }

    private void Store(FetchedKey key, Operation operation, ReadOnlySpan<byte> payload)
    {
        _fetchedBytes += payload.Length;
        if (IsOverLimit)
        {
            key.Problem = services.Limits.FetchError;
            return;
        }

        if (!memory.TryAddFetched(payload.Length))
        {
            HasFailed = true;
            return;
        }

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
    }
}
