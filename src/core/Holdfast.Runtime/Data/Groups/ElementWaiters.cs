using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Control.Time;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>
/// Who waits for lists, sorted sets and streams to get elements (<see cref="Operation.Await"/>), or for keys to go (<see cref="Operation.AwaitAbsence"/>), at the partition's leader. It only
/// tells whose turn it is: an element is taken, and a lock, by a write like others, so that it goes to one alone whatever becomes of the leader.
/// </summary>
internal sealed class ElementWaiters(PartitionMachine machine, NodeId self, ClusterClock clock) : IKeyObserver
{
    /// <summary>The limit for each of a partition's <see cref="LimitShares"/>, and for one key, whose queue is searched linearly.</summary>
    private const int MaxPerShare = 10_000;

    private readonly Dictionary<byte[], WaitQueue> _lines = new(BytesComparer.Instance);
    private readonly List<WaitQueue> _changed = [];
    private readonly List<ElementWaiter> _taken = [];
    private int _count;
    private ulong _lastArrival;
    private uint _slotVersion;

    /// <summary>The node's limit for pending requests.</summary>
    public int MaxPendingRequestsOfNode { get; set; }

    /// <summary>The partition's part of that. Its first share is granted regardless.</summary>
    private int MaxPendingRequests => (int)((long)MaxPendingRequestsOfNode * machine.Slots.Count / Slot.Count);

    public bool IsEmpty => _lines.Count == 0;

    /// <summary>Answers one when it is its turn, or lets it wait.</summary>
    public void Await(EngineSession session, ReadOnlySpan<byte> encoded, in Request request, Slot slot, long nowMicros, long deadlineMicros)
    {
        _ = ElementWait.TryRead(request.Operation, request.Value, out ElementWait wait);
        if (wait is { Type: null, Arrival: 0 })
        {
            // By the clock here, since clients' clocks differ.
            _lastArrival = Math.Max(_lastArrival + 1, clock.UnixMs * 1_000);
            wait = wait with { Ticket = new UInt128(_lastArrival, wait.Asker) };
        }

        WaitQueue line = Find(request.Key) ?? new WaitQueue(request.Key.ToArray(), slot);
        if (line.Leave(wait) is { } earlier)
        {
            _count--;
            Answer(earlier, ReplyFlags.None);
        }

        long until = Math.Min(nowMicros + (Math.Clamp(request.Argument, 0, uint.MaxValue) * 1_000), deadlineMicros - PartitionReplica.WayBackMicros);
        if (until <= nowMicros || HoldsOther(request, slot, wait))
        {
            session.Reply(ReplyTo(request.Id, wait, until > nowMicros ? ReplyFlags.Found : ReplyFlags.None));
        }
        else if (line.Count >= MaxPerShare
            || _count >= Math.Clamp(MaxPendingRequests, MaxPerShare, MaxPerShare * machine.State.LimitShares))
        {
            session.Refuse(self, request.Id, FaultCode.Overloaded, Outcome.NotApplied,
                "the key or its partition has reached its limit of blocked clients; retry later", 1_000);
        }
        else
        {
            _count++;
            line.Add(new ElementWaiter(PendingRequest.Keep(session, encoded, request, deadlineMicros), wait, nowMicros, until));
        }

        Serve(line, nowMicros);
    }

    /// <summary>Whether a <see cref="GuardedPop"/> has something to take, and can't overtake a client that waits or has a turn.</summary>
    public bool Admits(in Request pop, PartitionBy partitionBy)
    {
        if (pop.Operation == Operation.Batch || !CallBody.TryRead(pop.Value, out CallBody call) || call.Function == Function.LMove)
        {
            return Find(pop.Key) is null && Exists(pop.Key, partitionBy);
        }

        bool anyExists = false;
        ArgumentReader keys = call.Arguments;
        for (int i = 0; i < call.KeyCount; i++)
        {
            ReadOnlySpan<byte> key = keys.Next();
            if (Find(key) is not null)
            {
                return false;
            }

            anyExists = anyExists || Exists(key, partitionBy);
        }

        return anyExists;
    }

    /// <summary>Tells those whose turn has come with what was applied since the last call.</summary>
    public void Serve(long nowMicros)
    {
        if (_slotVersion != machine.State.SlotVersion)
        {
            FollowSlots();
        }

        for (int i = 0; i < _changed.Count; i++)
        {
            Serve(_changed[i], nowMicros);
        }

        _changed.Clear();
    }

    /// <summary>Replies to the waiters whose time is up or that may be dead, and passes on unused turns.</summary>
    public void TellLate(long nowMicros)
    {
        foreach (WaitQueue line in _lines.Values.ToArray())
        {
            bool isFree = line.TakeLate(nowMicros, _taken, machine.Bugs);
            AnswerTaken(ReplyFlags.None);
            if (isFree)
            {
                Serve(line, nowMicros);
            }
            else
            {
                Keep(line);
            }
        }
    }

    /// <summary>Takes the requests of all.</summary>
    public void TakeAll(List<PendingRequest> requests)
    {
        requests.AddRange(_lines.Values.SelectMany(line => line.TakeAll()).Select(waiter => waiter.Request));
        _lines.Clear();
        _changed.Clear();
        _count = 0;
        Observe();
    }

    // Who comes for the first time is told at once of what can't be taken from: that is an error, which the write gives.
    private bool HoldsOther(in Request request, Slot slot, in ElementWait wait) =>
        !wait.HasWaited && wait.Type is not (null or KeyType.Stream) && machine.State.TryGet(slot, request.Key, out var value) && value.Type != wait.Type;

    private bool Exists(ReadOnlySpan<byte> key, PartitionBy partitionBy) => machine.State.TryGet(SlotHash.Of(key, partitionBy), key, out _);

    private WaitQueue? Find(ReadOnlySpan<byte> key) =>
        _lines.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out WaitQueue? line) ? line : null;

    private void Keep(WaitQueue line)
    {
        if (line.IsEmpty)
        {
            _lines.Remove(line.Key);
        }
        else
        {
            _lines[line.Key] = line;
        }

        Observe();
    }

    private void Observe()
    {
        if (_lines.Count > 0)
        {
            machine.State.Observers.Add(this);
        }
        else
        {
            machine.State.Observers.Remove(this);
        }
    }

    // Clients whose key has left wait again at its new partition, where their tickets keep their order.
    private void FollowSlots()
    {
        _slotVersion = machine.State.SlotVersion;
        foreach (WaitQueue line in _lines.Values.Where(line => !machine.Slots.Contains(line.Slot)))
        {
            _taken.AddRange(line.TakeAll());
            AnswerTaken(ReplyFlags.None);
        }

        NoteAll();
    }

    private void NoteAll()
    {
        foreach (WaitQueue line in _lines.Values)
        {
            Note(line);
        }
    }

    void IKeyObserver.KeyChanged(ReadOnlySpan<byte> key, ChangeKind kind)
    {
        if (kind == ChangeKind.Flush)
        {
            NoteAll();
        }
        else if (Find(key) is { } line)
        {
            Note(line);
        }
    }

    private void Note(WaitQueue line)
    {
        if (!line.HasChanged)
        {
            line.HasChanged = true;
            _changed.Add(line);
        }
    }

    private void Serve(WaitQueue line, long nowMicros)
    {
        line.TakeNext(machine.State, nowMicros, _taken);
        AnswerTaken(_taken.Count > 0 && line.HasBacklog(machine.State) ? ReplyFlags.Found | ReplyFlags.More : ReplyFlags.Found);
        Keep(line);
    }

    private void AnswerTaken(ReplyFlags flags)
    {
        _count -= _taken.Count;
        foreach (ElementWaiter waiter in _taken)
        {
            Answer(waiter, flags);
        }

        _taken.Clear();
    }

    private void Answer(in ElementWaiter waiter, ReplyFlags flags)
    {
        waiter.Request.Session.Reply(ReplyTo(waiter.Request.Id, waiter.Wait, flags));
        waiter.Request.Release();
    }

    private Reply ReplyTo(ulong id, in ElementWait wait, ReplyFlags flags) => new()
    {
        Id = id,
        ServedBy = self,
        Partition = machine.Partition,
        Flags = flags,
        Number = (long)wait.Arrival,
    };
}
