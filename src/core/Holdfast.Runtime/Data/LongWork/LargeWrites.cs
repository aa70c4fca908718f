using Holdfast.Buffers;
using Holdfast.Consensus;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Backpressure;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.LongWork;

/// <summary>Identifies a request while it waits. Its deadline tells it from a later one whose client has reused the id.</summary>
internal readonly record struct WriteKey(EngineSession Session, ulong Id, long DeadlineMicros);

/// <summary>
/// The writes that a leader proposes in pieces, so that other entries can go between them (docs/adr/0052). A request waits in
/// <see cref="PartitionReplica.Locks"/> until its command gets a buffer, and again while its pieces are proposed. It is then
/// checked like a new write, and a small entry applies it. Until that entry nothing has taken effect, so dropping a write only costs time.
/// </summary>
internal sealed class LargeWrites(PartitionReplica replica)
{
    private const int MaxUncommittedPieces = 3;
    private const int MaxPieceDivisor = 8;

    // Shorter pieces would consist mostly of headers.
    private const int MinPieceBytes = 64;

    // The pieces are kept so long for a request that waits for a lock or for room.
    private const long KeepMicros = 10_000_000;

    private readonly List<Write> _writes = [];
    private readonly EntryBytes _proposedPieces = new();
    private readonly EntryBytes _completed = new();
    private readonly PooledBuffer _entry = new(leastBytes: 64, keptBytes: 64);

    // The command of the last completed write. The results of its early run refer to it until its entry is applied.
    private (ReadOnlyMemory<byte> Command, LogIndex Index)? _spent;
    private Term _term;
    private uint _lastNumber;
    private long _logRoomBytes;
    private long _maxBytesBeforePiece;
    private bool _isRefused;
    private bool _isTurnOfShortest;

    /// <summary>Whether <see cref="RunSlice"/> has something to do.</summary>
    public bool NeedsSlices => _writes.Count > 0 && !_isRefused && IsLeading && Next is not null
        && _proposedPieces.BytesAfter(replica.Raft.Commit) <= _maxBytesBeforePiece;

    public bool IsEmpty => _writes.Count == 0;

    /// <summary>How much the admitted writes may still add to the memory of the keys.</summary>
    public long PendingBytes => !IsLeading ? 0
        : _completed.BytesAfter(replica.Raft.Applied) + (_writes.Count == 0 ? 0 : _writes.Sum(PendingBytesOf));

    /// <summary>The size of the commands that it holds for the sessions of other nodes.</summary>
    public long ForwardedBytes => _writes.Sum(static write => write.IsInOrder ? write.ExpectedBytes : 0L);

    // Every second piece is for the write that has the least left. A step may hold locks elsewhere, and must not wait for a huge write.
    private Write? Next => _isTurnOfShortest
        ? _writes.Where(static write => write.HasWork).MinBy(static write => write.ExpectedBytes - write.SentBytes)
        : _writes.Find(static write => write.HasWork);

    private bool IsLeading => replica.Serves && replica.Raft.Term == _term;

    /// <summary>Whether a write was added, and is neither completed nor dropped.</summary>
    public bool Has(WriteKey key) => Find(key) is not null;

    /// <summary>Whether a write has to wait for further slices.</summary>
    public bool IsSending(WriteKey key) => Find(key) is { NeedsSlices: true };

    /// <summary>
    /// Whether a write has to wait for its pieces, or afterwards for its long calls. Running those at its entry would make all other
    /// requests of the partition wait.
    /// </summary>
    public bool MustWait(WriteKey key) =>
        Find(key) is { } write
        && (write.NeedsSlices || replica.LongWork.Early.MustWaitInPlace(write.RunKey, write.Command, key.DeadlineMicros));

    /// <summary>Queues a write whose command has about this size.</summary>
    public void Add(WriteKey key, RunKey runKey, int commandBytes, EngineOptions options, bool isInOrder)
    {
        Update();
        if (_term != replica.Raft.Term)
        {
            // Another leader may have replaced those entries.
            _proposedPieces.Clear();
            _completed.Clear();
            _term = replica.Raft.Term;
        }

        // The leader's own clients may use only half of the room in the log, so pieces must not keep that half full.
        _logRoomBytes = (options.Raft.MaxUncommittedBytes / 2) - 1;
        _writes.Add(new Write(key, ++_lastNumber, commandBytes, options.PieceBytes)
        {
            RunKey = runKey,
            IsInOrder = isInOrder,
        });
        replica.LongWork.Scheduler.Add(replica.LongWork);
    }

    /// <summary>A write's buffer, if it is allocated and empty. The caller encodes the command, and calls <see cref="Filled"/>.</summary>
    public PooledBuffer? BufferToFill(WriteKey key) => Find(key) is { NeedsSlices: false, IsEncoded: false } write ? write.Buffer : null;

    /// <summary>Starts to propose the command in a write's buffer.</summary>
    public void Filled(WriteKey key)
    {
        Write write = Find(key)!;
        write.Command = write.Buffer.Take();
        Update();
    }

    /// <summary>Proposes the entry that applies a write whose pieces are all proposed.</summary>
    public ProposeResult Complete(WriteKey key, CommandStart? start, out EntryId entry)
    {
        Write? write = Find(key);
        Invariant.Require(write is { IsSent: true }, "a write is completed only after all of its pieces");
        ProposeResult result = Propose(write!, PieceKind.Apply, start?.ToArray(), out entry);
        if (result == ProposeResult.Accepted)
        {
            _writes.Remove(write!);
            _ = _completed.BytesAfter(replica.Raft.Applied);
            _completed.Add(entry.Index, PendingBytesOf(write!));
            replica.Locks.Logged.OnProposed(write!.Command.Span);
            _spent = write.Command.Length < SharedArrays.MinBytes ? (write.Command, entry.Index) : null;
        }

        return result;
    }

    /// <summary>Allocates a buffer or proposes a piece; true if its write can continue. <see cref="NeedsSlices"/> must hold.</summary>
    public bool RunSlice(GroupSet groups, long nowMicros)
    {
        Write write = Next!;
        write.LastSliceMicros = nowMicros;
        if (write is { IsAbandoned: true, SentBytes: 0 })
        {
            _writes.Remove(write);
            return false;
        }

        if (!write.IsEncoded)
        {
            // Only now, so that the writes which wait for their first slice hold no second copy.
            write.Buffer.GetSpan(write.ExpectedBytes);
            write.HasBuffer = true;
            return true;
        }

        int pieceBytes = NextPieceBytes(write, groups);
        int length = write.IsAbandoned ? 0 : Math.Min(pieceBytes, write.Command.Length - write.SentBytes);
        PieceKind kind = write.IsAbandoned ? PieceKind.Drop : PieceKind.Data;
        _isRefused = Propose(write, kind, write.Command.Span.Slice(write.SentBytes, length), out EntryId entry) != ProposeResult.Accepted;
        if (_isRefused)
        {
            return false;
        }

        groups.MarkDirty(replica);
        _isTurnOfShortest = !_isTurnOfShortest;
        _proposedPieces.Add(entry.Index, length);
        long windowBytes = Math.Min((long)MaxUncommittedPieces * replica.Raft.BulkWindowScale * pieceBytes, _logRoomBytes);
        _maxBytesBeforePiece = Math.Max(0, windowBytes - pieceBytes);
        if (write.IsAbandoned)
        {
            _writes.Remove(write);
            return false;
        }

        write.SentBytes += length;
        write.UsedBytesAtLastPiece = replica.Machine.State.UsedBytes;
        return write.IsSent;
    }

    /// <summary>Abandons a write, if it was added.</summary>
    public void Abandon(WriteKey key)
    {
        Find(key)?.IsAbandoned = true;
        Update();
    }

    /// <summary>Abandons the writes that were not completed in time.</summary>
    /// <param name="nowMicros">The engine's time.</param>
    /// <param name="cutoffMicros">Requests with a deadline up to this time have timed out.</param>
    public void AbandonLate(long nowMicros, long cutoffMicros)
    {
        foreach (Write write in _writes)
        {
            write.LastSliceMicros = replica.LongWork.Early.IsRunning(write.RunKey) ? nowMicros : write.LastSliceMicros;
            write.IsAbandoned |= write.Key.DeadlineMicros <= cutoffMicros
                || (!write.NeedsSlices && nowMicros - write.LastSliceMicros >= KeepMicros);
        }

        Update();
    }

    /// <summary>Drops all writes if their leadership is over. Otherwise schedules the next piece, if there may be room for it.</summary>
    public void Update()
    {
        _isRefused = false;
        if (_spent is var (command, index) && replica.StateIndex >= index && replica.LongWork.Early.IsEmpty)
        {
            PieceEntries.Recycle(command);
            _spent = null;
        }

        if (_writes.Count > 0 && !IsLeading)
        {
            DropAll();
        }
        else if (NeedsSlices)
        {
            replica.LongWork.Scheduler.Add(replica.LongWork);
        }
    }

    /// <summary>Drops all writes. Their requests are routed again, and the next term removes their pieces.</summary>
    public void DropAll()
    {
        if (_writes.Count > 0)
        {
            _writes.Clear();
            replica.Locks.Wake();
        }
    }

    /// <summary>
    /// A small write waits for the pieces in flight of all partitions, since they share disks and connections. So pieces shrink while other
    /// partitions store some, wherever their leaders are. Taking turns instead would let a stuck partition stop the others.
    /// </summary>
    private int NextPieceBytes(Write write, GroupSet groups)
    {
        int others = groups.Partitions.Count(other => other != replica && other is { IsSound: true, Machine.State.Pieces.Bytes: > 0 });
        return Math.Max(Math.Min(write.PieceBytes, MinPieceBytes), write.PieceBytes / Math.Min(others + 1, MaxPieceDivisor));
    }

    // After the last piece, the write's records are built in the memory of the keys, and must not count twice.
    private long PendingBytesOf(Write write) => write.IsAbandoned ? 0
        : !write.IsSent ? write.ExpectedBytes
        : write.ExpectedBytes - Math.Clamp(replica.Machine.State.UsedBytes - write.UsedBytesAtLastPiece, 0, write.ExpectedBytes);

    private ProposeResult Propose(Write write, PieceKind kind, ReadOnlySpan<byte> bytes, out EntryId entry)
    {
        new Piece
        {
            Kind = kind,
            Number = write.Number,
            CommandBytes = write.Command.Length,
            Offset = write.SentBytes,
            Bytes = bytes,
        }.Write(_entry);
        ProposeResult result = replica.Raft.ProposePiece(_entry.Written, out entry);
        _entry.Clear();
        return result;
    }

    private Write? Find(WriteKey key)
    {
        foreach (Write write in _writes)
        {
            if (write.Key == key && !write.IsAbandoned && IsLeading)
            {
                return write;
            }
        }

        return null;
    }

    private sealed class Write(WriteKey key, uint number, int expectedBytes, int pieceBytes)
    {
        public WriteKey Key => key;

        public uint Number => number;

        public RunKey RunKey { get; init; }

        public bool IsInOrder { get; init; }

        public PooledBuffer Buffer { get; } = new(leastBytes: 0, keptBytes: 0);

        public ReadOnlyMemory<byte> Command { get; set; }

        public bool HasBuffer { get; set; }

        public bool IsEncoded => !Command.IsEmpty;

        public int ExpectedBytes => expectedBytes;

        public int PieceBytes => pieceBytes;

        public int SentBytes { get; set; }

        public long UsedBytesAtLastPiece { get; set; }

        public long LastSliceMicros { get; set; }

        public bool IsSent => IsEncoded && SentBytes == Command.Length;

        public bool NeedsSlices => IsEncoded ? !IsSent : !HasBuffer;

        public bool HasWork => IsAbandoned || NeedsSlices;

        /// <summary>Whether it only waits for the entry that removes its pieces.</summary>
        public bool IsAbandoned { get; set; }
    }
}
