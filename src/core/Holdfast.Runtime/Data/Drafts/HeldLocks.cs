using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Locks;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Drafts;

/// <summary>What an attempt locks before it reads.</summary>
internal enum LockScope : byte
{
    /// <summary>Nothing, until it finds one of its keys in use.</summary>
    None,

    /// <summary>Its keys, and the prefixes that it searches.</summary>
    Keys,

    /// <summary>The same, and its runs have a future time (<see cref="CommitSchedule"/>).</summary>
    Scheduled,

    /// <summary>The partitions of its keys, whose time stops too.</summary>
    Partitions,
}

/// <summary>
/// The locks of one attempt at the leaders of its keys (<see cref="DraftLocks"/>). Each request names all of its keys in the partition,
/// so the same message locks, waits and renews. A request that fails counts as granted, because the commit checks the keys anyway.
/// </summary>
internal sealed class HeldLocks(ScriptServices services, TransactionAge age, LockScope scope, byte[][] prefixes)
{
    private const long RenewMicros = 200_000;
    private const long TimeoutMicros = 1_000_000;

    private readonly Dictionary<PartitionId, Part> _parts = [];
    private readonly HashSet<byte[]> _keys = new(BytesComparer.Instance);
    private readonly long _holder = (long)services.Random.NextUInt64();

    /// <summary>Whether the leaders stop their time. That needs a time on the holder's reads, which level 18 refuses.</summary>
    public bool StopsTime { get; } = scope == LockScope.Partitions && services.FeatureLevel() >= FeatureLevels.StoppedTime;

    public LockScope Scope => scope;

    /// <inheritdoc cref="LockRequest.IsLoose"/>
    public bool IsLoose { get; init; }

    /// <summary>The partitions that have not granted their locks yet.</summary>
    public IEnumerable<PartitionId> Awaited => _parts.Where(static part => !part.Value.IsGranted).Select(static part => part.Key);

    public bool IsWaiting => Awaited.Any();

    /// <summary>Whether a leader has reported that other holders are ahead.</summary>
    public bool IsQueued => _parts.Values.Any(static part => part.IsQueued);

    /// <summary>Whether a leader has reported a <see cref="StuckKey"/>.</summary>
    public bool HasStuckKeys { get; private set; }

    public bool IsReleased { get; private set; }

    public bool Has(byte[] key) => IsReleased || _keys.Contains(key);

    /// <summary>Adds a key. The next <see cref="Send"/> requests its lock.</summary>
    public void Add(byte[] key)
    {
        if (_keys.Add(key) && PartOf(services.PartitionOf(services.SlotOf(key))) is { IsWhole: false } part)
        {
            (part.IsGranted, part.SendMicros) = (false, 0);
            if (scope == LockScope.Partitions || !LockRequest.TryWriteKey(key, part.Value))
            {
                LockWhole(part);
            }
        }
    }

    /// <summary>Adds a partition: the whole of it if that is the scope, and otherwise the prefixes.</summary>
    public void Add(PartitionId partition)
    {
        if (PartOf(partition) is { IsWhole: false } part
            && (scope == LockScope.Partitions || part.Value.WrittenCount > LockRequest.MaxBytes))
        {
            LockWhole(part);
        }
    }

    /// <summary>Sends the requests that have changed, were queued, or are due for renewal.</summary>
    public void Send()
    {
        foreach ((PartitionId partition, Part part) in _parts)
        {
            if (part.SendMicros <= services.NowMicros)
            {
                (int number, part.SendMicros) = (++part.Requests, long.MaxValue);
                Send(partition, part.Value.WrittenSpan, (in Reply reply) => OnReply(part, number, reply));
            }
        }
    }

    /// <summary>The partition without a leader that keeps a key locked; null if there is none.</summary>
    public PartitionId? FindLostHome(ReadOnlySpan<byte> key, bool writes) =>
        HasStuckKeys && _parts.GetValueOrDefault(services.PartitionOf(services.SlotOf(key)))?.Stuck is { } stuck
        && stuck.GetAlternateLookup<ReadOnlySpan<byte>>() is var byKey
        && (byKey.TryGetValue(key, out StuckKey? found) || byKey.TryGetValue([], out found)) && (writes || found.BlocksReads)
            ? found.Home
            : null;

    /// <summary>The same for any key of a request.</summary>
    public PartitionId? FindLostHome(in Request request)
    {
        var search = new StuckSearch(this);
        RequestNames.Visit(request, ref search);
        return search.Home;
    }

    /// <summary>Ends the locks, and takes no further ones. False if there were none.</summary>
    public bool Release()
    {
        bool hadLocks = _parts.Count > 0;
        foreach (PartitionId partition in _parts.Keys)
        {
            Send(partition, value: default, static (in Reply _) => { });
        }

        _parts.Clear();
        IsReleased = true;
        return hadLocks;
    }

    private Part? PartOf(PartitionId partition)
    {
        if (!_parts.TryGetValue(partition, out Part? part) && !IsReleased && !services.Availability.IsInDoubt(partition))
        {
            _parts.Add(partition, part = new Part());
            LockRequest.WriteHeader(age, StopsTime, part.Value, prefixes, IsLoose);
        }

        return part;
    }

    private void LockWhole(Part part)
    {
        (part.IsWhole, part.IsGranted, part.SendMicros) = (true, false, 0);
        part.Value.ResetWrittenCount();
        LockRequest.WriteHeader(age, StopsTime, part.Value);
        part.Value.Write(LockRequest.WholePartition);
    }

    private void OnReply(Part part, int number, in Reply reply)
    {
        if (number != part.Requests || part.SendMicros != long.MaxValue)
        {
            // Keys were added meanwhile.
            return;
        }

        // The reply to a renewal may be delayed by the attempt's own commit, so it takes back no grant.
        part.IsQueued = !part.IsGranted && reply is { Fault: FaultCode.None, Number: LockRequest.Queued };
        (part.IsGranted, part.SendMicros) = (!part.IsQueued, part.IsQueued ? 0 : services.NowMicros + RenewMicros);
        for (var stuck = new ByteReader(reply.Fault == FaultCode.None ? reply.Payload : default); !stuck.IsAtEnd && !stuck.Failed;)
        {
            var key = StuckKey.Read(ref stuck);
            (part.Stuck ??= new(BytesComparer.Instance))[key.Key] = key;
            HasStuckKeys = true;
        }
    }

    private void Send(PartitionId partition, ReadOnlySpan<byte> value, ReplyHandler onReply) => services.Send(
        new Request { Operation = Operation.LockKeys, Partition = partition, Argument = _holder, Value = value },
        services.NowMicros + TimeoutMicros, onReply);

    private struct StuckSearch(HeldLocks locks) : INameVisitor
    {
        public PartitionId? Home { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => Home ??= locks.FindLostHome(name, isWritten);

        public readonly void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten)
        {
            // No listing runs while a partition is lost.
        }
    }

    private sealed class Part
    {
        public ArrayBufferWriter<byte> Value { get; } = new();

        public Dictionary<byte[], StuckKey>? Stuck { get; set; }

        public bool IsWhole { get; set; }

        public bool IsGranted { get; set; }

        public bool IsQueued { get; set; }

        public int Requests { get; set; }

        /// <summary>When its next request is due; the maximum while one is in flight.</summary>
        public long SendMicros { get; set; }
    }
}
