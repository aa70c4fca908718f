using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Scripting;

/// <summary>A read or write of a key, by a request of this age.</summary>
internal sealed record BlockedAccess(byte[] Key, bool Writes, TransactionAge Age);

/// <summary>
/// The keys that this engine knows to have <see cref="SlowHolders"/>. Rounds and transactions that wait have their keys probed at the
/// leaders, and a blocked key is probed again for as long as requests need it. Safety never depends on the result.
/// </summary>
internal sealed class BlockedKeys(ScriptServices services)
{
    private const long ProbeTimeoutMicros = 1_000_000;
    private const long InterestMicros = 5_000_000;

    // A request waits for only one of its blocked keys. Reports on thousands of others would slow down the probes of that one.
    private const long FirstInterestMicros = 500_000;
    private const int MaxKeys = 4_096;
    private const int MaxProbeBytes = 256 << 10;

    /// <summary>Most leaders have no slow holder at all, which the reply to a short probe shows.</summary>
    private const int FirstProbeBytes = 64;

    // A key can be blocked at its own leader, and in the queue of any coordinator.
    private readonly Dictionary<byte[], List<Report>> _reports = new(BytesComparer.Instance);
    private readonly Dictionary<PartitionId, HashSet<byte[]>> _unsent = [];
    private readonly HashSet<PartitionId> _probing = [];
    private long _refreshMicros;

    public bool IsEmpty => _reports.Count == 0;

    /// <summary>Whether the next <see cref="Tick"/> matters.</summary>
    public bool IsBusy => _reports.Count + _unsent.Count > 0;

    /// <summary>Rises whenever a key gets a slow holder, so that waiting requests check their keys only then.</summary>
    public ulong Version { get; private set; }

    /// <summary>The time between two probes of so many keys. It grows, so that probes take a small share of the CPU time.</summary>
    public static long IntervalMicros(int keys) => 25_000 + (20L * keys);

    /// <summary>Whether a key is blocked for a request of this age. None is for <see cref="KeyReservations.Oldest"/>.</summary>
    public bool Blocks(ReadOnlySpan<byte> key, bool writes, TransactionAge age)
    {
        if (IsEmpty || age == KeyReservations.Oldest
            || !_reports.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out List<Report>? reports))
        {
            return false;
        }

        foreach (Report report in reports)
        {
            if (SlowHolders.Blocks(writes ? report.Holders.OfWrites : report.Holders.OfReads, age))
            {
                report.UntilMicros = services.NowMicros + InterestMicros;
                return true;
            }
        }

        return false;
    }

    public bool Blocks(BlockedAccess access) => Blocks(access.Key, access.Writes, access.Age);

    /// <summary>The first access of a request that is blocked; null if there is none.</summary>
    public BlockedAccess? FindIn(in Request request, TransactionAge age)
    {
        var search = new Search(this, age);
        RequestNames.Visit(request, ref search);
        return search.Found;
    }

    /// <summary>Probes keys at their leaders with the next tick, and also at the leader of a transaction's home.</summary>
    public void Probe(IEnumerable<byte[]> keys, PartitionId? home)
    {
        foreach (byte[] key in keys)
        {
            Enqueue(services.PartitionOf(services.SlotOf(key)), key);
            if (home is { } coordinator)
            {
                Enqueue(coordinator, key);
            }
        }
    }

    /// <summary>Sends the probes that are due, at most one per partition at a time.</summary>
    public void Tick()
    {
        if (!IsEmpty && services.NowMicros >= _refreshMicros)
        {
            _refreshMicros = services.NowMicros + IntervalMicros(_reports.Count);
            Refresh();
        }

        foreach ((PartitionId partition, HashSet<byte[]> keys) in _unsent)
        {
            if (_probing.Add(partition))
            {
                _unsent.Remove(partition);
                Send(partition, new Queue<byte[]>(keys), FirstProbeBytes);
            }
        }
    }

    private void Refresh()
    {
        foreach ((byte[] key, List<Report> reports) in _reports)
        {
            reports.RemoveAll(report => report.UntilMicros < services.NowMicros);
            reports.ForEach(report => Enqueue(report.Source, key));
            if (reports.Count == 0)
            {
                _reports.Remove(key);
            }
        }
    }

    private void Enqueue(PartitionId partition, byte[] key) =>
        (_unsent.GetValueOrDefault(partition) ?? (_unsent[partition] = new(BytesComparer.Instance))).Add(key);

    private void Send(PartitionId partition, Queue<byte[]> keys, int maxBytes)
    {
        var value = new ArrayBufferWriter<byte>();
        List<byte[]> sent = [];
        while (value.WrittenCount < maxBytes && keys.TryDequeue(out byte[]? key))
        {
            var field = new ByteWriter(value.GetSpan(sizeof(uint) + key.Length));
            field.Bytes32(key);
            value.Advance(field.Written);
            sent.Add(key);
        }

        var probe = new Request { Operation = Operation.FindBlocked, Partition = partition, Value = value.WrittenSpan };
        services.Send(probe, services.NowMicros + ProbeTimeoutMicros, (in Reply reply) =>
        {
            // After a failure the keys count as free, and requests find out for themselves.
            bool hasSlowHolder = reply.Fault == FaultCode.None && reply.Flags.HasFlag(ReplyFlags.Found);
            TakeReply(partition, hasSlowHolder ? sent : [.. sent, .. keys], hasSlowHolder ? reply.Payload : default);
            if (hasSlowHolder && keys.Count > 0)
            {
                Send(partition, keys, MaxProbeBytes);
            }
            else
            {
                _probing.Remove(partition);
            }
        });
    }

    private void TakeReply(PartitionId source, List<byte[]> keys, ReadOnlySpan<byte> payload)
    {
        Dictionary<uint, Holders> blocked = [];
        for (var items = new ByteReader(payload); !items.IsAtEnd && !items.Failed;)
        {
            blocked[items.UInt32()] = new(OfReads: new(items.UInt64(), items.UInt64()), OfWrites: new(items.UInt64(), items.UInt64()));
        }

        for (int i = 0; i < keys.Count; i++)
        {
            List<Report>? reports = _reports.GetValueOrDefault(keys[i]);
            Report? known = reports?.Find(report => report.Source == source);
            bool isBlocked = blocked.TryGetValue((uint)i, out Holders holders);
            if (isBlocked && known?.Holders == holders)
            {
                continue;
            }

            if (known is not null)
            {
                reports!.Remove(known);
            }

            if (isBlocked && (reports is not null || _reports.Count < MaxKeys))
            {
                long untilMicros = known?.UntilMicros ?? services.NowMicros + FirstInterestMicros;
                (reports ?? (_reports[keys[i]] = [])).Add(new Report(source, holders) { UntilMicros = untilMicros });
                Version++;
            }
        }
    }

    private readonly record struct Holders(TransactionAge OfReads, TransactionAge OfWrites);

    private sealed record Report(PartitionId Source, Holders Holders)
    {
        /// <summary>When it is dropped, unless it blocks a request before that.</summary>
        public long UntilMicros { get; set; }
    }

    private struct Search(BlockedKeys keys, TransactionAge age) : INameVisitor
    {
        public BlockedAccess? Found { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) =>
            Found ??= keys.Blocks(name, isWritten, age) ? new BlockedAccess(name.ToArray(), isWritten, age) : null;

        public readonly void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten)
        {
            // Only keys are probed.
        }
    }
}
