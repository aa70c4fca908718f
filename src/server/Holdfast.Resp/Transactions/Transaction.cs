using System.Buffers;
using System.Globalization;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Databases;
using Holdfast.Resp.Listings;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Scripts;

namespace Holdfast.Resp.Transactions;

/// <summary>
/// The transaction of one connection: a check for each watched key and, from MULTI on, the operations of the queued commands, in
/// one batch that EXEC sends. While a command is queued its handler runs as it always does, but what it asks for and answers with
/// is taken here.
/// </summary>
internal sealed class Transaction(BufferBudget budget)
{
    /// <summary>What is said of more than one change takes.</summary>
    public static readonly string TooLarge = string.Create(
        CultureInfo.InvariantCulture,
        $"ERR too large to apply atomically: the limit is {Limits.MaxBatchOperations} operations and {Limits.MaxBatchBytes >> 20} MiB")
        + LimitErrors.RedisTag;

    private BatchBuilder? _batch;
    private List<(int At, int Streams, int MaxBytes, Func<int, Request> Build)>? _deliveries;
    private byte[] _key = [];
    private int _checks;
    private int _unreadWatches;
    private bool _watchIsElsewhere;
    private string? _refusal;
    private int _knownBefore;
    private PartitionId? _partition;

    /// <summary>What is queued, between MULTI and EXEC or DISCARD; else null.</summary>
    public TransactionQueue? Queue { get; private set; }

    /// <summary>The memory of its watched keys and queued commands.</summary>
    public long Bytes => (_batch?.Bytes ?? 0) + (Queue?.Bytes ?? 0);

    /// <summary>Whether commands are being queued.</summary>
    public bool IsOpen => Queue is not null;

    /// <summary>Whether a command was refused, so that EXEC will do nothing.</summary>
    public bool IsDoomed { get; private set; }

    /// <summary>Whether a command is being queued at this moment.</summary>
    public bool IsTaking { get; private set; }

    /// <summary>Whether the command that is being queued has written its reply.</summary>
    public bool HasReply => Queue!.KnownBytes > _knownBefore;

    /// <summary>Whether keys are watched.</summary>
    public bool IsWatching => _checks > 0;

    /// <summary>How many keys are watched.</summary>
    public int WatchedKeys => _checks;

    /// <summary>Whether EXEC may write or publish, in the batch or after it.</summary>
    public bool MayWrite => IsWrite || Queue is { WritesAfterwards: true };

    /// <summary>Whether a WATCH failed, so that nobody knows if what is to be written still holds.</summary>
    public bool HasFailedWatch => _unreadWatches > 0 || _watchIsElsewhere;

    /// <summary>Whether there is something to ask the store: an operation, or a check.</summary>
    public bool HasOperations => _batch is { Count: > 0 } || Queue is { Scripts.Count: > 0 };

    /// <summary>The operations of its batch.</summary>
    public byte[] Operations => Batch.Count == 0 ? [] : Batch.ToRequest(_key).Value.ToArray();

    /// <summary>Whether an operation changes state.</summary>
    public bool IsWrite { get; private set; }

    /// <summary>Whether it has a read or claim from <see cref="TakeDelivery"/>.</summary>
    public bool HasDeliveries => _deliveries is not null;

    /// <summary>Whether its keys, with the watched ones, are in several partitions.</summary>
    public bool IsOverPartitions { get; private set; }

    /// <summary>The first key of it; empty while it has none.</summary>
    public ReadOnlySpan<byte> Key => _key;

    /// <summary>How many commands are queued; -1 outside of MULTI, as CLIENT LIST shows it.</summary>
    public int QueuedCommands => Queue?.Count ?? -1;

    private BatchBuilder Batch => _batch ??= new BatchBuilder();

    /// <summary>Whether so many more keys, of so many bytes in all, can be watched.</summary>
    public bool CanWatch(int keys, long keyBytes) => SizeRefusal(keys, (keys * (long)Request.HeaderBytes) + keyBytes) is null;

    /// <summary>A WATCH came: until <see cref="EndWatch"/> it counts as failed, for whatever reason.</summary>
    public void BeginWatch()
    {
        _unreadWatches++;
        _watchIsElsewhere = false;
    }

    /// <summary>All keys of the last WATCH are watched.</summary>
    public void EndWatch() => _unreadWatches--;

    /// <summary>
    /// The last WATCH was sent to another node. A client that goes there may use this connection for other keys: the next WATCH begins
    /// anew, since no transaction has keys on two nodes.
    /// </summary>
    public void RedirectWatch()
    {
        _unreadWatches--;
        _watchIsElsewhere = true;
    }

    /// <summary>Watches a key: EXEC does nothing unless it still has this revision or, if it doesn't exist, this mark.</summary>
    public void Watch(byte[] key, bool exists, Revision revision)
    {
        Invariant.Require(!IsOpen, "keys are watched before the transaction begins");
        Join(key);
        Batch.Add(exists
            ? new Request { Operation = Operation.Check, Flags = RequestFlags.IfRevision, Revision = revision, Key = key }
            : AbsenceMark.Check(key, revision));
        _checks++;
    }

    /// <summary>Notes in which partition keys of it are; null when they are in several.</summary>
    public void Join(PartitionId? partition) => IsOverPartitions |= partition is null || (_partition ??= partition) != partition;

    /// <summary>Begins to queue (MULTI).</summary>
    public void Open()
    {
        Invariant.Require(!IsOpen, "transactions are not nested");
        Queue = new TransactionQueue(_checks);
    }

    /// <summary>Makes EXEC refuse, and drops what is queued.</summary>
    public void Doom()
    {
        if (IsOpen)
        {
            Forget();
            Open();
            IsDoomed = true;
        }
    }

    /// <summary>Ends it, and forgets what is watched and queued.</summary>
    public void Forget()
    {
        _batch = null;
        _deliveries = null;
        _key = [];
        _checks = 0;
        _unreadWatches = 0;
        _watchIsElsewhere = false;
        _partition = null;
        IsOverPartitions = false;
        IsWrite = false;
        Queue = null;
        IsDoomed = false;
    }

    /// <summary>The batch as a request, valid until the transaction changes.</summary>
    public Request ToRequest()
    {
        // Listings conflict with most writes. With the same home, their transactions wait in one queue instead of restarting.
        Request request = Batch.ToRequest(Queue!.HasListings ? KeyDatabase.EmptyKey : _key, sequential: true);
        request.Flags |= RequestFlags.WithoutRevisions;
        return request;
    }

    /// <summary>Begins to queue a command.</summary>
    public void BeginCommand()
    {
        Invariant.Require(IsOpen && !IsDoomed, "commands are queued in a transaction that can be carried out");
        IsTaking = true;
        _refusal = null;
        _knownBefore = Queue!.KnownBytes;
    }

    /// <summary>Writes a reply of the command that is being queued.</summary>
    public RespWriter Writer(bool resp3) => new(Queue!.Replies, resp3);

    /// <summary>Refuses the command that is being queued.</summary>
    public void Refuse(string error) => _refusal = error;

    /// <summary>Takes what the command asks for.</summary>
    public void Take(ReplyShape shape, in Request request)
    {
        if (TryReserve(1, request.EncodedBytes))
        {
            if (shape == ReplyShape.Dump)
            {
                (Queue!.Dumps ??= new()).Add(Batch.Count, Queue.Count);
            }

            Queue!.Add(new QueuedCommand(ReplyForm.Shaped, request.Operation, shape, 1));
            Add(request);
        }
    }

    /// <summary>Takes what the command asks for as one change. Its operations are of one kind.</summary>
    public void Take(ReplyShape shape, in Request batch, int count)
    {
        if (!TryReserve(count, batch.Value.Length))
        {
            return;
        }

        ReadOnlySpan<byte> operations = batch.Value;
        Operation operation = default;
        while (Request.TryRead(operations, out Request request, out int consumed) == OperationStatus.Done)
        {
            operation = request.Operation;
            Add(request);
            operations = operations[consumed..];
        }

        Queue!.Add(new QueuedCommand(ReplyForm.Shaped, operation, shape, count));
    }

    /// <summary>Takes an operation on each of the command's keys, from argument 1.</summary>
    public void Take(ReplyForm form, Operation operation, in RespCommand command, UseMeasure use)
    {
        int keys = command.Count - 1;
        long bytes = keys * (long)Request.HeaderBytes;
        for (int i = 1; i <= keys; i++)
        {
            bytes += command[i].Length;
        }

        if (!TryReserve(keys, bytes))
        {
            return;
        }

        Queue!.Add(new QueuedCommand(form, operation, default, keys));
        for (int i = 1; i <= keys; i++)
        {
            Add(new Request { Operation = operation, Key = command[i], Argument = (long)use });
        }
    }

    /// <summary>
    /// Takes a read or claim of stream entries, whose request is built from the byte limit of each stream. After <see cref="ShareReply"/>,
    /// all of them together stay within <paramref name="maxBytes"/>.
    /// </summary>
    public void TakeDelivery(ReplyShape shape, int streams, int maxBytes, Func<int, Request> build)
    {
        (_deliveries ??= []).Add((Batch.Bytes, streams, maxBytes, build));
        Take(shape, build(maxBytes / streams));
    }

    /// <summary>Gives each stream of the deliveries an equal share of the reply. Their number is known only at EXEC.</summary>
    public void ShareReply()
    {
        int streams = _deliveries?.Sum(static delivery => delivery.Streams) ?? 0;
        ReplaceDeliveries(maxBytes => maxBytes / streams);
    }

    /// <summary>Lets each stream take this many bytes instead of its share. The transaction may then exceed its reply.</summary>
    public void LimitEachStream(int bytes) => ReplaceDeliveries(_ => bytes);

    /// <summary>Takes a listing that covers this many partitions.</summary>
    public void Take(ListingReply reply, in Request listing, int partitions)
    {
        if (TryReserve(1, (long)listing.EncodedBytes * partitions))
        {
            Queue!.Add(reply, listing.EncodedBytes * (partitions - 1));
            Batch.Add(listing);
            IsOverPartitions = true;
        }
    }

    /// <summary>Takes the lookups that tell which keys of the command cause <c>keymiss</c> events.</summary>
    public void TakeLookups(List<byte[]> keys, RespServer server)
    {
        foreach (byte[] key in keys)
        {
            var lookup = new Request { Operation = Operation.Measure, Key = key };
            if (TryReserve(1, lookup.EncodedBytes))
            {
                Queue!.AddLookup(key, server);
                Add(lookup);
            }
        }
    }

    /// <summary>Takes a SWAPDB. Its keys are listed at EXEC. Until then, a write that changes nothing stands for its renames.</summary>
    public void TakeSwap(int one, int other)
    {
        Take(ReplyShape.Ok, new Request { Operation = Operation.Delete, Key = SwapPlan.Aside });
        (Queue!.Swaps ??= []).Add((one, other));
        Queue.AuditedCommand = "swapdb";
        IsOverPartitions = true;
    }

    /// <summary>Takes a script. If it came with EVAL, it is added to <paramref name="cache"/> after the commit.</summary>
    public void Take(ScriptRun run, ScriptStore? cache)
    {
        if (TryReserve(1, run.Bytes))
        {
            Queue!.Add(new QueuedScript(Batch.Bytes, run, cache));
            IsWrite |= !run.IsReadOnly;
        }
    }

    /// <summary>Takes a command that is answered as of when EXEC runs.</summary>
    public void TakeLate(KeptCommand command)
    {
        if (TryReserve(1, command.Bytes))
        {
            Queue!.AddLate(command);
        }
    }

    /// <summary>Takes a command that is carried out by itself when its turn in the reply comes.</summary>
    public void TakeOfAll(KeptCommand command)
    {
        if (TryReserve(1, command.Bytes))
        {
            Queue!.AddOfAll(command);
            IsOverPartitions = true;
        }
    }

    /// <summary>Answers what is answered as of now: EXEC runs.</summary>
    public void AnswerLate(ICommandHost host)
    {
        IsTaking = true;
        Queue!.AnswerLate(host);
        IsTaking = false;
    }

    /// <summary>Ends the queueing of a command; the error when it is refused, else null.</summary>
    public string? EndCommand()
    {
        IsTaking = false;
        if (HasReply)
        {
            Queue!.Add(new QueuedCommand(ReplyForm.Known, default, default, Queue.KnownBytes - _knownBefore));
            _refusal = SizeRefusal(0, 0) ?? _refusal;
        }

        return _refusal;
    }

    private void ReplaceDeliveries(Func<int, int> limit) =>
        _deliveries?.ForEach(delivery => Batch.Replace(delivery.At, delivery.Build(limit(delivery.MaxBytes))));

    private void Add(in Request request)
    {
        Join(request.Key);
        IsWrite |= request.Operation.IsWrite();
        Batch.Add(request);
    }

    private void Join(ReadOnlySpan<byte> key)
    {
        if (_key.Length == 0)
        {
            _key = key.ToArray();
        }
    }

    private bool TryReserve(int operations, long bytes)
    {
        _refusal = SizeRefusal(operations, bytes) ?? _refusal;
        return _refusal is null;
    }

    /// <summary>Commands without operations count too: a transaction is as large as what is kept of it.</summary>
    private string? SizeRefusal(int operations, long bytes) =>
        Math.Max(Batch.Count, Queue?.Count ?? 0) + operations > Limits.MaxBatchOperations || Bytes + bytes > Limits.MaxBatchBytes ? TooLarge
        : Bytes + bytes > budget.MaxRequestBytes
            ? $"ERR {BufferBudget.DescribeTooLarge("the transaction", budget.MaxRequestBytes)}{LimitErrors.RedisTag}"
        : null;
}
