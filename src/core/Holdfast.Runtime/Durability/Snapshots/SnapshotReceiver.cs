using System.Buffers;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Space;
using Holdfast.Storage;

namespace Holdfast.Runtime.Durability.Snapshots;

/// <summary>
/// Stores the snapshots that leaders send in files. The old file stays until the new one is complete, and the disk's reserve is for one
/// snapshot at a time. So several receptions run only while their groups' snapshots fit into <paramref name="budgetBytes"/>.
/// </summary>
internal sealed class SnapshotReceiver(
    SnapshotStore store, BulkWork bulk, DiskSpace space, long budgetBytes, RaftClock clock, Action<Replica> changed)
{
    /// <summary>A reception that gets no piece for this long loses its turn, if others wait.</summary>
    private const long StallMicros = 5_000_000;

    /// <summary>
    /// A reception that came to a stop is given up after so many looks at a disk that lacks room. And after so many one that found too little may
    /// find out anew how much it needs.
    /// </summary>
    private const int QuietLooks = 20;

    private readonly Dictionary<GroupId, Incoming> _incoming = [];
    private readonly Dictionary<GroupId, Lack> _lacks = [];
    private readonly ReceptionQueue _queue = new();

    /// <summary>The groups that are receiving a snapshot.</summary>
    public IEnumerable<GroupId> Groups => _incoming.Keys;

    /// <summary>The last snapshot of group 0 that was stored. It is small, so it is installed from memory.</summary>
    public ReadOnlyMemory<byte> SystemState { get; private set; }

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
            bool isReplacement = _incoming.ContainsKey(replica.Group);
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

    /// <summary>Starts the waiting receptions whose turn has come.</summary>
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
        long used = _incoming.Values.Sum(static other => other.Replica.SnapshotBytes);
        return used == 0 || used + replica.SnapshotBytes <= budgetBytes;
    }

    private bool HasStalled(Incoming incoming) =>
        incoming.OnDisk == 0 && (incoming.Replica.Raft.Term != incoming.Term || clock.Micros - incoming.ProgressMicros >= StallMicros);

    private void GiveUpStalled()
    {
        while (_incoming.Values.FirstOrDefault(HasStalled) is { } stalled)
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

        incoming.SystemBytes?.Write(request.Data.Span);
        incoming.Checksum?.Add(request.Data.Span);
        if (request.Last && incoming.Checksum is { IsIntact: false })
        {
            // Once it is stored, it replaces the replica's own snapshot and log.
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
    public bool IsReceiving => _incoming.Count > 0;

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
            if (_incoming.TryGetValue(replica.Group, out Incoming? incoming) && incoming.OnDisk == 0 && ++incoming.QuietLooks > QuietLooks)
            {
                GiveUp(replica, incoming);
            }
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
        _incoming[replica.Group] = new Incoming(replica, meta, writer, new FileBudget(space));
        Append(replica, firstPiece);
    }

    /// <summary>
    /// A reception that is being completed is not replaced. While a snapshot waited, the replica may have caught up and stored a newer one.
    /// On a nearly full disk only one runs, or all would fail and restart. One that ran out of space starts when there is more.
    /// </summary>
    private bool MayBegin(Replica replica, SnapshotMeta meta, Incoming? current) =>
        current is not { IsFinishing: true }
        && !(store.Newest(replica.StoredAs)?.Id.Index >= meta.Id.Index)
        && (!_lacks.TryGetValue(replica.Group, out Lack? lack) || lack.Of != meta.Id || !IsLacking(lack))
        && (!space.IsLow || _incoming.Keys.All(group => group == replica.Group));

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
        if (incoming.IsAbandoned)
        {
            FinishAbandon(incoming);
            return;
        }

        if (finish.Failure is not null)
        {
            GiveUp(replica, incoming, finish.Failure);
            return;
        }

        incoming.Room.End();
        _lacks.Remove(replica.Group);
        _incoming.Remove(replica.Group);
        SystemState = incoming.SystemBytes?.WrittenMemory ?? SystemState;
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
        if (_incoming.Remove(group, out Incoming? incoming))
        {
            incoming.IsAbandoned = true;
            FinishAbandon(incoming);
        }
    }

    private void FinishAbandon(Incoming incoming)
    {
        if (incoming.OnDisk == 0)
        {
            incoming.Room.End();
            bulk.Submit(incoming.Writer.Abandon(), static _ => { });
        }
    }

    private sealed class Incoming(Replica replica, SnapshotMeta meta, SnapshotWriter writer, FileBudget room)
    {
        public Replica Replica => replica;

        /// <summary>The term of the leader that sends it. No other leader can continue it.</summary>
        public Term Term { get; } = replica.Raft.Term;

        /// <summary>When its last disk work finished.</summary>
        public long ProgressMicros { get; set; }

        public SnapshotMeta Meta => meta;

        public SnapshotWriter Writer => writer;

        public ArrayBufferWriter<byte>? SystemBytes { get; } = replica.Group.IsSystem ? new() : null;

        public SnapshotChecksum? Checksum { get; } = replica.Group.IsSystem ? null : new();

        public FileBudget Room => room;

        public int OnDisk { get; set; }

        /// <summary>Whether its last step was handed out.</summary>
        public bool IsFinishing { get; set; }

        /// <summary>How often the disk lacked room since bytes came.</summary>
        public int QuietLooks { get; set; }

        public bool IsAbandoned { get; set; }
    }

    /// <summary>A reception found too little room after so many bytes.</summary>
    private sealed class Lack(EntryId of, long bytes)
    {
        public EntryId Of => of;

        public long Bytes => bytes;

        public int Looks { get; set; }
    }
}
