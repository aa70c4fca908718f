using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Scripting;

/// <summary>
/// Keys of partitions led here that a round of scripts has found contended. Younger writes, transactions and rounds wait, so the round
/// can't starve (<see cref="RequestAges"/>). Safety never depends on this: every commit checks its keys.
/// </summary>
internal sealed class KeyReservations
{
    private readonly NameLocks _names = new();
    private readonly List<PartitionReplica> _withWaiters = [];
    private readonly List<(ulong Round, PartitionReplica Replica)> _pauses = [];

    /// <summary>An age for which no reservation is in the way.</summary>
    public static TransactionAge Oldest => default;

    public bool IsEmpty => _names.IsEmpty;

    /// <inheritdoc cref="NameLocks.Ages"/>
    public IEnumerable<TransactionAge> Ages => _names.Ages;

    /// <summary>Whether writes wait for a reservation that may have ended.</summary>
    public bool HasReleased { get; private set; }

    /// <summary>Reserves a key for the round with this number.</summary>
    public void Reserve(ulong round, TransactionAge age, ReadOnlySpan<byte> key) => _names.Hold(IdOf(round), age, key, isWritten: false);

    /// <summary>Reserves a range of keys. An empty end is no bound.</summary>
    public void Reserve(ulong round, TransactionAge age, ReadOnlySpan<byte> start, ReadOnlySpan<byte> end) =>
        _names.HoldRange(IdOf(round), age, start, end, isWritten: false);

    /// <summary>Adds one of a replica's <see cref="ExpiryOnAccess.RemovalPauses"/> to a round's reservations.</summary>
    public void PauseRemovals(ulong round, PartitionReplica replica)
    {
        if (!_pauses.Contains((round, replica)))
        {
            _pauses.Add((round, replica));
            replica.Expiry.RemovalPauses++;
        }
    }

    public bool IsReservedByOlder(TransactionAge age, ReadOnlySpan<byte> key) =>
        !IsEmpty && _names.HasOlderConflict(key, writes: true, age);

    /// <summary>The age of the oldest round that has reserved a key; null if none has.</summary>
    public TransactionAge? OldestOn(ReadOnlySpan<byte> key) => _names.OldestInTheWay(key, writes: true);

    /// <summary>The same for all keys that a request would change.</summary>
    public TransactionAge? OldestOn(in Request write)
    {
        var search = new Search(_names);
        RequestNames.Visit(write, ref search);
        return search.Found;
    }

    /// <summary>A write waits at this replica for a reservation to end.</summary>
    public void AddWaiter(PartitionReplica replica)
    {
        if (!_withWaiters.Contains(replica))
        {
            _withWaiters.Add(replica);
        }
    }

    /// <summary>Ends a round's reservations, if it has any.</summary>
    public void Release(ulong round)
    {
        if (_names.IsHolder(IdOf(round)))
        {
            _names.Release(IdOf(round));
            HasReleased = _withWaiters.Count > 0;
        }

        for (int i = _pauses.Count - 1; i >= 0; i--)
        {
            if (_pauses[i].Round == round)
            {
                _pauses[i].Replica.Expiry.RemovalPauses--;
                _pauses.RemoveAt(i);
            }
        }
    }

    /// <summary>The replicas whose waiting writes are to be routed again.</summary>
    public PartitionReplica[] TakeReleased()
    {
        PartitionReplica[] replicas = [.. _withWaiters.Where(static replica => !replica.IsGone)];
        Array.ForEach(replicas, static replica => replica.Locks.Wake());
        _withWaiters.Clear();
        HasReleased = false;
        return replicas;
    }

    private static TransactionId IdOf(ulong round) => new(round, 0);

    private struct Search(NameLocks names) : INameVisitor
    {
        public TransactionAge? Found { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) => Add(isWritten ? names.OldestInTheWay(name, writes: true) : null);

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) =>
            Add(isWritten ? names.OldestInTheWay(start, end, writes: true) : null);

        private void Add(TransactionAge? age) => Found = Found is null || age < Found ? age : Found;
    }
}
