using System.Buffers.Binary;
using Holdfast.Primitives;

namespace Holdfast.Consensus.Tests.Harness;

/// <summary>One replica as an engine would run it: a node, its disk, and a state machine that is a hash of all it applied.</summary>
internal sealed class SimulatedReplica
{
    private readonly SafetyChecker _checker;
    private readonly RaftOptions _options;
    private readonly SeededRandom _random;
    private readonly RaftClock _clock = new();
    private readonly List<byte> _incoming = [];
    private readonly List<SnapshotReadRequest> _reads = [];
    private readonly List<LogReadRequest> _logReads = [];
    private readonly bool _readsLog;

    public SimulatedReplica(
        ReplicaId id, Configuration initial, RaftOptions options, SafetyChecker checker, SeededRandom random, bool readsLog)
    {
        _readsLog = readsLog;
        Id = id;
        _checker = checker;
        _options = options;
        _random = random;
        Disk = new SimulatedDisk(initial);
        Node = Start(Disk.Crash(0));
    }

    public ReplicaId Id { get; }

    public RaftNode Node { get; private set; }

    public SimulatedDisk Disk { get; }

    public ulong State { get; private set; }

    public bool IsUp { get; private set; } = true;

    public int Restarts { get; private set; }

    public List<ReadGrant> Grants { get; } = [];

    public List<ulong> RejectedReads { get; } = [];

    public int EntriesRead { get; private set; }

    public int SnapshotsInstalled { get; private set; }

    /// <summary>How many of these left the log as it was.</summary>
    public int StatesReplaced { get; private set; }

    /// <summary>The state goes wrong, and the replica comes to know it.</summary>
    public void SpoilState()
    {
        if (!Node.AwaitsState)
        {
            State = ~State;
            Node.DiscardState();
        }
    }

    /// <summary>Carries out what the node asks for, writes aside; returns what it sends.</summary>
    public List<Message> HandleReady()
    {
        Ready ready = Node.TakeReady();
        if (ready.InstallSnapshot is { } meta)
        {
            Assert.Equal(meta, Disk.Snapshot.Meta);
            State = BinaryPrimitives.ReadUInt64LittleEndian(Disk.Snapshot.Bytes);
            _checker.OnInstalled(this, meta.Id.Index);
            SnapshotsInstalled++;
            StatesReplaced += ready.RestartsLog ? 0 : 1;
        }

        _checker.OnReady(this, ready);
        Disk.Begin(ready);
        List<Message> sent = [.. ready.Messages.ToArray().Select(message => Copies.Of(message))];
        Grants.AddRange(ready.ReadGrants);
        RejectedReads.AddRange(ready.RejectedReads);
        _logReads.AddRange(ready.LogReads);
        foreach (SnapshotReadRequest read in ready.SnapshotReads)
        {
            _reads.Add(read);
        }

        SnapshotWriteRequest[] writes = [.. ready.SnapshotWrites.ToArray().Select(write => write with { Data = write.Data.ToArray() })];
        Apply(ready.Committed.Span);
        foreach (SnapshotWriteRequest write in writes)
        {
            Store(write);
        }

        return sent;
    }

    /// <summary>Replies to the requests for entries and snapshots on its disk.</summary>
    public void AnswerDiskReads()
    {
        foreach (LogReadRequest read in _logReads)
        {
            Entry[] entries = [.. Disk.Log.Where(entry => entry.Id.Index >= read.First && entry.Id.Index <= read.Last).Take(5)];
            Assert.True(entries.Length > 0 || read.First < Node.FirstStoredIndex, "requested entries are on the disk");
            Assert.True(Node.LogRead(read.To, entries), "requested entries are the committed ones");
            EntriesRead += entries.Length;
        }

        _logReads.Clear();
        foreach (SnapshotReadRequest read in _reads)
        {
            (ReplicaId to, SnapshotMeta? meta, ulong offset, int maxBytes) = read;
            if (meta is null && Disk.Snapshot.Meta.Id.Index < (read.AtLeast ?? Node.FirstIndex.Previous))
            {
                TakeSnapshot();
            }

            StoredSnapshot snapshot = Disk.Snapshot;
            if (Node.AwaitsState || (meta is not null && meta.Id != snapshot.Meta.Id))
            {
                Node.SnapshotUnavailable(to);
                continue;
            }

            int length = Math.Min(maxBytes, snapshot.Bytes.Length - (int)offset);
            Memory<byte> data = snapshot.Bytes.AsMemory((int)offset, length);
            Node.SnapshotRead(to, snapshot.Meta, offset, data, (int)offset + length == snapshot.Bytes.Length);
        }

        _reads.Clear();
    }

    /// <summary>Writes a snapshot of what is applied, and forgets the log up to there.</summary>
    public void TakeSnapshot()
    {
        var bytes = new byte[24];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, State);
        if (Node.Applied > Disk.Snapshot.Meta.Id.Index && !Node.AwaitsState)
        {
            Disk.Store(new StoredSnapshot(Node.DescribeSnapshot(Node.Applied), bytes));
        }

        if (!Node.AwaitsState)
        {
            Node.Compact(Node.Applied);
            Node.ForgetStored(_readsLog && _random.Chance(0.5) ? LogIndex.Zero : Node.Applied);
        }
    }

    public void Tick() => Node.Tick(_clock);

    public void CompleteOneWrite()
    {
        if (Disk.Underway > 0)
        {
            Node.Persisted(Disk.CompleteOne());
        }
    }

    public void Crash(int survivors = 0)
    {
        IsUp = false;
        Disk.Crash(Math.Min(survivors, Disk.Underway));
    }

    public void Restart()
    {
        IsUp = true;
        Restarts++;
        _incoming.Clear();
        _reads.Clear();
        _logReads.Clear();
        Node = Start(Disk.Crash(0));
    }

    public override string ToString() => Node.ToString();

    private RaftNode Start(RestoredState state)
    {
        State = BinaryPrimitives.ReadUInt64LittleEndian(Disk.Snapshot.Bytes);
        state = state with { Stored = _readsLog ? new StoredTerms(state.Snapshot.Id) : null };
        return new RaftNode(_options, Id, state, _random.Fork(), _clock);
    }

    private void Apply(ReadOnlySpan<Entry> committed)
    {
        foreach (ref readonly Entry entry in committed)
        {
            State = _checker.OnApplied(this, entry, State);
        }

        if (!committed.IsEmpty)
        {
            Node.AppliedTo(committed[^1].Id.Index);
        }
    }

    private void Store(SnapshotWriteRequest write)
    {
        if (write.Offset == 0)
        {
            _incoming.Clear();
        }

        Assert.Equal((ulong)_incoming.Count, write.Offset);
        _incoming.AddRange(write.Data.Span);
        Node.SnapshotWritten(write.Meta, write.Offset + (ulong)write.Data.Length);
        if (write.Last)
        {
            if (write.Meta.Id.Index > Disk.Snapshot.Meta.Id.Index)
            {
                Disk.Store(new StoredSnapshot(write.Meta, [.. _incoming]));
            }

            Node.SnapshotStored(write.Meta);
        }
    }
}
