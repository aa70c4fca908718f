using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Storage;

namespace Holdfast.Runtime.Durability.Snapshots;

/// <summary>
/// Stores the pieces of snapshots that come from leaders, and builds the states from them as they come. The old state stays until the new
/// one is complete, so several receptions run only while their old states fit into <paramref name="budgetBytes"/>. One always runs.
/// </summary>
internal sealed class SnapshotReceiver(
    SnapshotStore store, BulkWork bulk, DiskSpace space, long budgetBytes, RaftClock clock, Action<Replica> changed,
    Action<long> checkMemory) : IDisposable
{
    /// <summary>A reception that gets no piece for this long loses its turn, if others wait.</summary>
    private const long StallMicros = 5_000_000;

    /// <summary>
    /// A reception that came to a stop is given up after so many looks at a disk that lacks room. And after so many one that found too little may
    /// find out anew how much it needs.
    /// </summary>
    private const int QuietLooks = 20;

    private readonly Dictionary<GroupId, Incoming> _incoming = [];
    private readonly HashSet<Incoming> _abandoned = [];
    private readonly Dictionary<GroupId, Lack> _lacks = [];
    private readonly ReceptionQueue _queue = new();

    /// <summary>The groups that hold a new state beside their old one.</summary>
    public IEnumerable<GroupId> Groups => _incoming.Keys;

    /// <summary>A follower got bytes of a snapshot.</summary>
    public void Write(Replica replica, in SnapshotWriteRequest request)
    {
        if (request.Offset > 0)
        {
            Append(replica, request);
        }
        else if (!MayBegin(replica, request.Meta, _incoming.GetValueOrDefault(replica.Group)))
        {
            _queue.Remove(replica.Group);
            Lose(replica, request.Meta);
        }
        else
        {
            // A snapshot that has waited may be outdated. Its replacement would be too, if it had to wait again.
            bool isReplacement = _incoming.GetValueOrDefault(replica.Group) is { IsStored: false };
            Abandon(replica.Group);

            // The system group is small, and the node needs it for everything else.
            if (isReplacement || replica.Group.IsSystem || (_queue.First is null && Fits(replica)))
            {
                Begin(replica, request);
            }
            else
            {
                _queue.Add(replica, request);
            }
        }
    }

    /// <summary>Starts the waiting receptions that have memory now.</summary>
    public void StartWaiting()
    {
        while (_queue.First is { } next)
        {
            Replica replica = next.Replica;
            bool isWanted = replica.Raft.Term == next.Term && MayBegin(replica, next.FirstPiece.Meta, current: null);
            if (isWanted && !Fits(replica))
            {
                GiveUpStalled();
                return;
            }

            _queue.Remove(replica.Group);
            if (isWanted)
            {
                Begin(replica, next.FirstPiece);
            }
            else
            {
                Lose(replica, next.FirstPiece.Meta);
            }
        }
    }

    private bool Fits(Replica replica)
    {
        // A stored snapshot is installed at once, unless the replica has caught up without it. Then it must not block the others.
        long used = _incoming.Values.Where(other => !other.IsStored || !HasStalled(other)).Concat(_abandoned)
            .Sum(static other => other.Replica.MemoryBytes);
        return used == 0 || used + replica.MemoryBytes <= budgetBytes;
    }

    private bool HasStalled(Incoming incoming) =>
        incoming.OnDisk == 0 && (incoming.Replica.Raft.Term != incoming.Term || clock.Micros - incoming.ProgressMicros >= StallMicros);

    private void GiveUpStalled()
    {
        while (_incoming.Values.FirstOrDefault(incoming => !incoming.IsStored && HasStalled(incoming)) is { } stalled)
        {
            GiveUp(stalled.Replica, stalled);
        }
    }

    private void Append(Replica replica, in SnapshotWriteRequest request)
    {
        Incoming? incoming = _incoming.GetValueOrDefault(replica.Group);
        if (incoming is null || incoming.Meta.Id != request.Meta.Id || incoming.Writer.Length != (long)request.Offset)
        {
            return;
        }

        int bytes = request.Data.Length;
        if (space.Free < SnapshotStore.FileBytesFor(bytes) + space.LeftToLog)
        {
            GiveUpForRoom(replica, incoming);
            return;
        }

        checkMemory(_incoming.Values.Sum(static each => each.Writer.Length) + bytes);
        if (!incoming.State.Feed(request.Data.Span, out _))
        {
            // A leader verifies its file as it reads it, so that bytes which can't be a state are not chance.
            GiveUp(replica, incoming);
            return;
        }

        ulong next = request.Offset + (ulong)bytes;
        bool last = request.Last;
        incoming.OnDisk++;
        incoming.QuietLooks = 0;
        incoming.Room.Take(bytes);
        bulk.Submit(incoming.Writer.Append(request.Data.Span), work => PieceWritten(replica, incoming, bytes, next, last, work));
    }

    /// <summary>Whether a snapshot comes in.</summary>
    public bool IsReceiving => _incoming.Values.Any(incoming => !incoming.IsStored);

    /// <summary>The disk was looked at. Returns whether a reception was given up because there was no room for it, and there still isn't.</summary>
    public bool LacksRoom()
    {
        foreach ((GroupId group, Lack lack) in _lacks.ToArray())
        {
            if (++lack.Looks > QuietLooks)
            {
                _lacks.Remove(group);
            }
        }

        return _lacks.Values.Any(IsLacking);
    }

    /// <summary>The disk lacks room: receptions that came to a stop are given up.</summary>
    public void MakeRoom(IReadOnlyList<Replica> replicas)
    {
        foreach (Replica replica in replicas)
        {
            if (_incoming.TryGetValue(replica.Group, out Incoming? incoming)
                && incoming is { IsStored: false, OnDisk: 0 } && ++incoming.QuietLooks > QuietLooks)
            {
                GiveUp(replica, incoming);
            }
        }
    }

    /// <summary>The state of a snapshot that consensus now installs.</summary>
    public IncomingState TakeIncoming(Replica replica, SnapshotMeta meta)
    {
        bool found = _incoming.Remove(replica.Group, out Incoming? incoming);
        Invariant.Require(found && incoming!.Meta.Id == meta.Id && incoming.IsStored, "consensus installs the snapshot that was stored");
        return incoming!.State;
    }

    /// <summary>Frees the states that are being received.</summary>
    public void Dispose()
    {
        foreach (Incoming incoming in _incoming.Values)
        {
            incoming.State.Dispose();
        }

        foreach (Incoming incoming in _abandoned)
        {
            incoming.State.Dispose();
        }
    }

    private void Begin(Replica replica, in SnapshotWriteRequest firstPiece)
    {
        SnapshotMeta meta = firstPiece.Meta;
        var id = new SnapshotId(meta.Id.Index, meta.Id.Term);
        if (store.Unfinished(replica.StoredAs, id) is { } left)
        {
            bulk.Submit(left.Abandon(), static _ => { });
        }

        SnapshotWriter writer = store.Begin(replica.StoredAs, id, SnapshotTaker.Describe(meta));
        _incoming[replica.Group] = new Incoming(replica, meta, writer, replica.BeginReceive(), new FileBudget(space));
        Append(replica, firstPiece);
    }

    /// <summary>
    /// A reception that is being completed is not replaced. While a snapshot waited, the replica may have caught up and stored a newer one.
    /// On a nearly full disk only one runs, or all would fail and restart. One that ran out of space starts when there is more.
    /// </summary>
    private bool MayBegin(Replica replica, SnapshotMeta meta, Incoming? current) =>
        current is not { IsFinishing: true, IsStored: false }
        && !(store.Newest(replica.StoredAs)?.Id.Index >= meta.Id.Index)
        && (!_lacks.TryGetValue(replica.Group, out Lack? lack) || lack.Of != meta.Id || !IsLacking(lack))
        && (!space.IsLow || _incoming.All(other => other.Key == replica.Group || other.Value.IsStored));

    private bool IsLacking(Lack lack) => space.Free <= lack.Bytes + (2 * space.LeftToLog);

    private void PieceWritten(Replica replica, Incoming incoming, int bytes, ulong next, bool last, DiskWork work)
    {
        incoming.Room.Written(bytes);
        incoming.OnDisk--;
        incoming.ProgressMicros = clock.Micros;
        if (incoming.IsAbandoned)
        {
            FinishAbandon(incoming);
        }
        else if (work.Failure is not null)
        {
            GiveUp(replica, incoming, work.Failure);
        }
        else
        {
            replica.Raft.SnapshotWritten(incoming.Meta, next);
            changed(replica);
            if (last)
            {
                incoming.OnDisk++;
                incoming.IsFinishing = true;
                bulk.Submit(incoming.Writer.Finish(), finish => Stored(replica, incoming, (SnapshotFinish)finish));
            }
        }
    }

    private void Stored(Replica replica, Incoming incoming, SnapshotFinish finish)
    {
        incoming.OnDisk--;
        store.Complete(finish);
        if (finish.Failure is not null)
        {
            GiveUp(replica, incoming, finish.Failure);
            return;
        }

        incoming.Room.End();
        _lacks.Remove(replica.Group);

        incoming.IsStored = true;
        incoming.ProgressMicros = clock.Micros;
        replica.SnapshotIndex = LogIndex.Max(replica.SnapshotIndex, incoming.Meta.Id.Index);
        replica.Raft.SnapshotStored(incoming.Meta);
        changed(replica);
    }

    private void GiveUp(Replica replica, Incoming incoming, DiskException failure)
    {
        if (failure.Fault == DiskFault.Full)
        {
            GiveUpForRoom(replica, incoming);
        }
        else
        {
            GiveUp(replica, incoming);
        }
    }

    private void GiveUpForRoom(Replica replica, Incoming incoming)
    {
        _lacks[replica.Group] = new Lack(incoming.Meta.Id, incoming.Writer.Length);
        GiveUp(replica, incoming);
    }

    /// <summary>Lets go of what came in so far, and of its file: the leader is to begin again.</summary>
    private void GiveUp(Replica replica, Incoming incoming)
    {
        Abandon(replica.Group);
        Lose(replica, incoming.Meta);
    }

    private void Lose(Replica replica, SnapshotMeta meta)
    {
        replica.Raft.SnapshotLost(meta);
        changed(replica);
    }

    /// <summary>A group has no replica here any more.</summary>
    public void Forget(GroupId group)
    {
        Abandon(group);
        _lacks.Remove(group);
        _queue.Remove(group);
    }

    private void Abandon(GroupId group)
    {
        if (!_incoming.Remove(group, out Incoming? incoming))
        {
            return;
        }

        if (incoming.IsStored)
        {
            // Consensus caught up by itself meanwhile, and did not install it.
            incoming.State.Dispose();
        }
        else
        {
            incoming.IsAbandoned = true;
            _abandoned.Add(incoming);
            FinishAbandon(incoming);
        }
    }

    private void FinishAbandon(Incoming incoming)
    {
        if (incoming.OnDisk == 0)
        {
            _abandoned.Remove(incoming);
            incoming.Room.End();
            incoming.State.Dispose();
            bulk.Submit(incoming.Writer.Abandon(), static _ => { });
        }
    }

    private sealed class Incoming(Replica replica, SnapshotMeta meta, SnapshotWriter writer, IncomingState state, FileBudget room)
    {
        public Replica Replica => replica;

        /// <summary>The term of the leader that sends it. No other leader can continue it.</summary>
        public Term Term { get; } = replica.Raft.Term;

        /// <summary>When its last disk work finished.</summary>
        public long ProgressMicros { get; set; }

        public SnapshotMeta Meta => meta;

        public SnapshotWriter Writer => writer;

        public IncomingState State => state;

        public FileBudget Room => room;

        public int OnDisk { get; set; }

        /// <summary>Whether its last step was handed out.</summary>
        public bool IsFinishing { get; set; }

        /// <summary>How often the disk lacked room since bytes came.</summary>
        public int QuietLooks { get; set; }

        public bool IsAbandoned { get; set; }

        public bool IsStored { get; set; }
    }

    /// <summary>A reception found too little room after so many bytes.</summary>
    private sealed class Lack(EntryId of, long bytes)
    {
        public EntryId Of => of;

        public long Bytes => bytes;

        public int Looks { get; set; }
    }
}
