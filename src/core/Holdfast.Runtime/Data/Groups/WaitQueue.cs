using Holdfast.Api;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>The clients blocked on one key, in order of arrival, and which of them may take an element or create the key next.</summary>
internal sealed class WaitQueue(byte[] key, Slot slot)
{
    /// <summary>How long an element is reserved for the client that was woken for it.</summary>
    public const long TurnMicros = 1_000_000;

    private readonly List<ElementWaiter> _waiters = [];

    // Oldest first.
    private readonly List<Turn> _turns = [];
    private bool _hadReaders;

    /// <summary>The key.</summary>
    public byte[] Key => key;

    public Slot Slot => slot;

    /// <summary>Whether it is to be looked at, since the key has changed.</summary>
    public bool HasChanged { get; set; }

    /// <summary>How many wait.</summary>
    public int Count => _waiters.Count;

    /// <summary>Whether nobody waits, or has a turn.</summary>
    public bool IsEmpty => _waiters.Count + _turns.Count == 0;

    /// <summary>Whether the key has more elements than clients that wait or have a turn.</summary>
    public bool HasBacklog(KeyspaceState state) =>
        state.TryGet(slot, key, out ValueView value) && value.Elements > _waiters.Count + _turns.Count;

    /// <summary>Adds one to its place.</summary>
    public void Add(in ElementWaiter waiter)
    {
        int at = _waiters.Count;
        while (at > 0 && _waiters[at - 1].Wait.Ticket > waiter.Wait.Ticket)
        {
            at--;
        }

        _waiters.Insert(at, waiter);
        _hadReaders |= waiter.Wait.Stream is not null;
    }

    /// <summary>Who waits has no turn any more, and doesn't wait; gives what it asked, if it did.</summary>
    public ElementWaiter? Leave(in ElementWait wait)
    {
        ulong asker = wait.Asker;
        _turns.RemoveAll(turn => turn.Asker == asker);
        int at = _waiters.FindIndex(waiter => waiter.Wait.Asker == asker);
        if (at < 0)
        {
            return null;
        }

        ElementWaiter found = _waiters[at];
        _waiters.RemoveAt(at);
        return found;
    }

    /// <summary>Takes all waiters.</summary>
    public IEnumerable<ElementWaiter> TakeAll()
    {
        ElementWaiter[] waiters = [.. _waiters];
        _waiters.Clear();
        _turns.Clear();
        return waiters;
    }

    /// <summary>Takes those whose turn it is: there are as many turns as elements, and one when the key is absent.</summary>
    public void TakeNext(KeyspaceState state, long nowMicros, List<ElementWaiter> next)
    {
        bool isThere = state.TryGet(slot, key, out ValueView value);
        if (HasChanged)
        {
            // The client whose turn it was to create the key has done so, or was overtaken.
            _turns.RemoveAll(turn => turn.IsToMake);
        }

        HasChanged = false;
        if (_waiters.Count == 0)
        {
            return;
        }

        if (_hadReaders)
        {
            TakeReaders(value, nowMicros, next);
        }

        KeyType? type = isThere ? value.Type : null;
        long left = type == KeyType.Stream ? 0 : (isThere ? value.Elements : 1) - _turns.Count(static turn => turn.Stream is null);
        for (int i = 0; i < _waiters.Count && left > 0; i++)
        {
            ElementWaiter waiter = _waiters[i];
            if (waiter.Wait.Type == type)
            {
                left--;
                _waiters.RemoveAt(i--);
                _turns.Add(new Turn(waiter.Wait.Asker, waiter.Request.Session, nowMicros, IsToMake: !isThere));
                next.Add(waiter);
            }
        }
    }

    /// <summary>
    /// Takes the waiters whose time is up, and those that may be dead. Live ones come back and keep their places. Returns true if a turn
    /// has expired unused.
    /// </summary>
    public bool TakeLate(long nowMicros, List<ElementWaiter> late, PlantedBugs bugs)
    {
        // A process that misses one turn would miss those of all its other waiters too, one after another.
        Dictionary<EngineSession, long>? missed = null;
        if (!bugs.KeepsTurns)
        {
            int expired = 0;
            for (; expired < _turns.Count && _turns[expired].SinceMicros + TurnMicros <= nowMicros; expired++)
            {
                (missed ??= [])[_turns[expired].Session] = _turns[expired].SinceMicros;
            }

            _turns.RemoveRange(0, expired);
        }

        int kept = 0;
        for (int i = 0; i < _waiters.Count; i++)
        {
            ElementWaiter waiter = _waiters[i];
            EngineSession session = waiter.Request.Session;
            bool isSuspect = waiter.SinceMicros <= session.SilentAtMicros
                || (missed is not null && missed.TryGetValue(session, out long turnMicros) && waiter.SinceMicros <= turnMicros);
            if (isSuspect || waiter.UntilMicros <= nowMicros || session.IsClosed)
            {
                late.Add(waiter);
            }
            else
            {
                _waiters[kept++] = waiter;
            }
        }

        _waiters.RemoveRange(kept, _waiters.Count - kept);
        return missed is not null;
    }

    // All readers of a stream that it has something for; of a group's consumers only as many as take its entries, or all once the group has gone.
    private void TakeReaders(scoped in ValueView value, long nowMicros, List<ElementWaiter> next)
    {
        Dictionary<byte[], long?>? leftOfGroups = null;
        int kept = 0;
        for (int i = 0; i < _waiters.Count; i++)
        {
            ElementWaiter waiter = _waiters[i];
            bool isTurn = waiter.Wait.Stream is { Group: null } reader && value.EntriesFor(reader) > 0;
            if (waiter.Wait.Stream is { Group: { } group } consumer)
            {
                leftOfGroups ??= new(BytesComparer.Instance);
                long? left = leftOfGroups.TryGetValue(group, out long? known) ? known : value.EntriesFor(consumer) - PromisedTo(group);
                isTurn = left is null or > 0;
                leftOfGroups[group] = left - consumer.Count;
                if (left > 0)
                {
                    _turns.Add(new Turn(waiter.Wait.Asker, waiter.Request.Session, nowMicros, IsToMake: false, consumer));
                }
            }

            if (isTurn)
            {
                next.Add(waiter);
            }
            else
            {
                _waiters[kept++] = waiter;
            }
        }

        _waiters.RemoveRange(kept, _waiters.Count - kept);
    }

    private long PromisedTo(byte[] group) => _turns.Sum(turn => turn.Stream is { } consumer && group.AsSpan().SequenceEqual(consumer.Group) ? consumer.Count : 0L);

    private readonly record struct Turn(ulong Asker, EngineSession Session, long SinceMicros, bool IsToMake, StreamWait? Stream = null);
}

/// <summary>A request that waits for a key.</summary>
/// <param name="Request">What is asked.</param>
/// <param name="Wait">What it waits for, and its place.</param>
/// <param name="SinceMicros">When the request arrived, in the engine's time.</param>
/// <param name="UntilMicros">Until when it waits, in the engine's time.</param>
internal readonly record struct ElementWaiter(PendingRequest Request, ElementWait Wait, long SinceMicros, long UntilMicros);
