using Holdfast.Consensus;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Durability.Snapshots;
using Holdfast.Storage;
using Holdfast.Wire.Log;
using Holdfast.Wire.Messages;

namespace Holdfast.Runtime.Durability.Wal;

/// <summary>Reads entries that have left memory for lagging followers, one read at a time (docs/adr/0002).</summary>
/// <param name="log">The engine's log.</param>
/// <param name="bulk">Runs the reads.</param>
/// <param name="maxBytes">The most memory for a read, unless a single record is larger.</param>
/// <param name="failed">Called with the reason if a replica's log can't be read.</param>
internal sealed class LogSender(WriteAheadLog log, BulkWork bulk, int maxBytes, Action<Replica, string> failed)
{
    private readonly Queue<Waiting> _waiting = new();
    private readonly List<Entry> _decoded = [];
    private Entry[] _entries = [];
    private LogRead? _running;

    /// <summary>The memory that the read in progress holds.</summary>
    public int BufferBytes => _running?.BufferBytes ?? 0;

    /// <summary>How many entries were read for followers.</summary>
    public long EntriesRead { get; private set; }

    /// <summary>Queues a leader's request. <paramref name="send"/> must execute the Ready that carries the entries.</summary>
    public void Read(Replica replica, in LogReadRequest request, Action<Replica> send)
    {
        _waiting.Enqueue(new Waiting(replica, request, send));
        StartNext();
    }

    private void StartNext()
    {
        while (_running is null && _waiting.TryDequeue(out Waiting next))
        {
            (Replica replica, LogReadRequest request, _) = next;
            if (!IsWanted(next))
            {
                continue;
            }

            _running = log.ReadEntries(replica.StoredAs, request.First, Math.Min(request.MaxBytes, maxBytes));
            if (_running is not null)
            {
                bulk.Submit(_running, work => Complete(next, (LogRead)work));
            }
            else if (log.HasEntry(replica.StoredAs, request.First))
            {
                // It is being written again, to free its segment.
                replica.Raft.LogRead(request.To, default);
            }
            else
            {
                Fail(next, $"entry {request.First} is missing");
            }
        }
    }

    /// <summary>Ends a request whose entries were freed or whose leader has stepped down since it was made.</summary>
    private static bool IsWanted(in Waiting waiting)
    {
        (Replica replica, LogReadRequest request, _) = waiting;
        bool isWanted = replica is { IsGone: false, IsLeader: true } && request.First >= replica.Raft.FirstStoredIndex;
        if (!isWanted && !replica.IsGone)
        {
            replica.Raft.LogRead(request.To, default);
        }

        return isWanted;
    }

    private void Complete(Waiting waiting, LogRead read)
    {
        if (IsWanted(waiting))
        {
            if ((read.Failure?.Message ?? Offer(waiting, read)) is { } problem)
            {
                Fail(waiting, problem);
            }

            waiting.Send(waiting.Replica);
        }

        // The entries would keep a buffer alive that the pool has dropped.
        Array.Clear(_entries);
        _decoded.Clear();
        read.Dispose();
        _running = null;
        StartNext();
    }

    /// <summary>Gives the requested entries to the leader. Returns what is wrong with them, if anything.</summary>
    private string? Offer(in Waiting waiting, LogRead read)
    {
        LogReadRequest request = waiting.Request;
        int count = 0;
        foreach ((ReadOnlyMemory<byte> payload, LogIndex last) in read.Records.Where(record => record.Last >= request.First))
        {
            _decoded.Clear();
            if (!LogRecords.TryDecodeEntriesHeader(payload.Span, out _)
                || !EntryBlock.TryDecode(payload[LogRecords.EntriesHeaderBytes..], _decoded))
            {
                return $"the record that ends with entry {last} is malformed";
            }

            if (_entries.Length < count + _decoded.Count)
            {
                Array.Resize(ref _entries, Math.Max(2 * _entries.Length, count + _decoded.Count));
            }

            foreach (Entry entry in _decoded)
            {
                if (entry.Id.Index >= request.First && entry.Id.Index <= LogIndex.Min(last, request.Last))
                {
                    _entries[count++] = entry;
                }
            }
        }

        EntriesRead += count;
        return waiting.Replica.Raft.LogRead(request.To, _entries.AsMemory(0, count))
            ? null
            : $"the entries from {request.First} on are not those that were committed";
    }

    private void Fail(in Waiting waiting, string problem)
    {
        waiting.Replica.Raft.LogUnreadable(waiting.Request.To);
        failed(waiting.Replica, problem);
    }

    private readonly record struct Waiting(Replica Replica, LogReadRequest Request, Action<Replica> Send);
}
