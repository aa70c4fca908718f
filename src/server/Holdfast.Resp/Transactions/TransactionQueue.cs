using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Clients;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Keys;
using Holdfast.Resp.Listings;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Scripts;

namespace Holdfast.Resp.Transactions;

/// <summary>What the commands of a transaction answer with, in their order: from the items of its batch, or from what is kept here.</summary>
internal sealed class TransactionQueue(int checks)
{
    private readonly List<QueuedCommand> _commands = [];
    private readonly ArrayBufferWriter<byte> _known = new();
    private readonly ArrayBufferWriter<byte> _lateReplies = new();
    private readonly List<(int Index, KeptCommand Command)> _late = [];
    private readonly Queue<KeptCommand> _ofAll = new();
    private readonly List<QueuedScript> _scripts = [];
    private Queue<ListingReply>? _listings;
    private Lookups? _lookups;
    private int _keptBytes;
    private bool _answersLate;

    // How far the reply of EXEC is written.
    private bool _isBegun;
    private int _written;
    private int _knownWritten;
    private int _lateWritten;
    private int _itemsRead;
    private int _scriptsWritten;

    /// <summary>Its scripts, in their order.</summary>
    public IReadOnlyList<QueuedScript> Scripts => _scripts;

    /// <summary>Whether the command that is being queued comes after a script.</summary>
    public bool FollowsScript => _scripts.Count > 0 && !_answersLate;

    /// <summary>The scripts and functions that queued commands see; null until a command needs them.</summary>
    public QueuedCode? Code { get; set; }

    /// <summary>Its messages; null if all its commands are part of the batch.</summary>
    public QueuedMessages? Messages { get; private set; }

    /// <summary>Its DUMP commands; null if there are none.</summary>
    public QueuedDumps? Dumps { get; set; }

    /// <summary>How many commands are queued.</summary>
    public int Count => _commands.Count;

    /// <summary>Whether some are carried out by themselves when their turn in the reply comes.</summary>
    public bool HasOfAll => _ofAll.Count > 0;

    /// <summary>Whether its batch has an <see cref="Operation.Listing"/>.</summary>
    public bool HasListings => _listings is not null;

    /// <summary>Whether EXEC has nothing to run besides operations on keys.</summary>
    public bool IsOnlyBatch => _scripts.Count + _late.Count + _ofAll.Count == 0 && Swaps is null && !HasListings;

    /// <summary>Whether one of them deletes all keys of the node, once the others are done. Commands on all keys that follow it show what is there then.</summary>
    public bool IsFlushedLast { get; private set; }

    /// <summary>Whether it has an OBJECT IDLETIME or OBJECT FREQ.</summary>
    public bool MeasuresUses { get; set; }

    /// <summary>The keys that it reads after a queued CLIENT TRACKING; null if there is none. An empty key stands for any.</summary>
    public List<byte[]>? UntrackedReads { get; private set; }

    /// <summary>One bit for each database that it flushes.</summary>
    public int FlushedDatabases { get; set; }

    /// <summary>The name of its last flush or SWAPDB, for the audit log; null if there is none.</summary>
    public string? AuditedCommand { get; set; }

    /// <summary>The databases of each SWAPDB, in order; null if there is none.</summary>
    public List<(int One, int Other)>? Swaps { get; set; }

    /// <summary>Whether a command that runs after the batch may write or publish.</summary>
    public bool WritesAfterwards => _ofAll.Any(static command => ClientPause.MayWrite(command.Spec));

    /// <summary>The commands that were queued while there was a monitor; null if there are none.</summary>
    public MonitorLines? MonitorLines { get; set; }

    /// <summary>The bytes of what is kept of the commands, beside their operations.</summary>
    public int Bytes => _known.WrittenCount + _keptBytes + (Code?.Bytes ?? 0);

    /// <summary>The bytes of the replies that are known.</summary>
    public int KnownBytes => _known.WrittenCount;

    /// <summary>Takes the bytes of a reply, ahead of its command.</summary>
    public IBufferWriter<byte> Replies => _answersLate ? _lateReplies : _known;

    /// <summary>Appends a command.</summary>
    public void Add(QueuedCommand command) => _commands.Add(command);

    /// <summary>Appends a command that is answered as of when EXEC runs.</summary>
    public void AddLate(KeptCommand command)
    {
        _late.Add((_commands.Count, command));
        _commands.Add(new QueuedCommand(ReplyForm.Late, default, default, 0));
        _keptBytes += command.Bytes;
    }

    /// <summary>Appends a command that is carried out by itself when its turn in the reply comes.</summary>
    public void AddOfAll(KeptCommand command)
    {
        _ofAll.Enqueue(command);
        (Messages ??= new()).Add(_commands.Count, _scripts.Count, command);
        UntrackedReads ??= command.Spec.Handler == TrackingCommands.Tracking ? [] : null;
        IsFlushedLast |= command.Spec.InTransaction == TransactionRule.ChangesAll;
        _commands.Add(new QueuedCommand(ReplyForm.OfAll, default, default, 0));
        _keptBytes += command.Bytes;
    }

    /// <summary>Appends a listing, with the size of the copies that the partitions get of its operation.</summary>
    public void Add(ListingReply listing, int copyBytes)
    {
        (_listings ??= new()).Enqueue(listing);
        _commands.Add(new QueuedCommand(ReplyForm.Listing, Operation.Listing, default, 1));
        _keptBytes += copyBytes;
    }

    /// <summary>Appends the lookup of a key that the next command reads. Its item comes before the command's own.</summary>
    public void AddLookup(byte[] key, RespServer server) => (_lookups ??= new(server)).Keys.Enqueue((_commands.Count, key));

    /// <summary>Appends a script.</summary>
    public void Add(QueuedScript script)
    {
        _scripts.Add(script);
        UntrackedReads?.Add([]);
        _commands.Add(new QueuedCommand(ReplyForm.Script, default, default, 0));
        _keptBytes += script.Run.Bytes;
    }

    /// <summary>The transaction has committed. The messages that the commit has published don't run by themselves any more.</summary>
    public void OnCommitted()
    {
        if (Messages is not { Receivers.Count: > 0 } messages)
        {
            return;
        }

        int published = 0;
        for (int left = _ofAll.Count; left > 0; left--)
        {
            KeptCommand command = _ofAll.Dequeue();
            if (published < messages.All.Count && messages.All[published].Command == command)
            {
                _commands[messages.All[published].Index] = new(ReplyForm.Receivers, default, default, (int)messages.Receivers[published]);
                published++;
            }
            else
            {
                _ofAll.Enqueue(command);
            }
        }
    }

    /// <summary>The worker is done with the <see cref="Dumps"/>. Returns the items to write the reply from.</summary>
    public ArraySegment<byte> OnDumpsEncoded()
    {
        foreach (int index in Dumps!.Encoded)
        {
            _commands[index] = _commands[index] with { Shape = ReplyShape.Value };
        }

        return Dumps.Items;
    }

    /// <summary>The command whose turn it is, if that is one to be carried out by itself.</summary>
    public KeptCommand? TakeOfAll()
    {
        if (_written == _commands.Count || _commands[_written].Form != ReplyForm.OfAll)
        {
            return null;
        }

        _written++;
        return _ofAll.Dequeue();
    }

    /// <summary>Answers what is answered as of now.</summary>
    public void AnswerLate(ICommandHost host)
    {
        _answersLate = true;
        foreach ((int index, KeptCommand late) in _late)
        {
            int before = _lateReplies.WrittenCount;
            host.InvokeHandler(late.Spec, late.Command);
            _commands[index] = _commands[index] with { Length = _lateReplies.WrittenCount - before };
        }

        _answersLate = false;
    }

    /// <summary>Writes the reply of EXEC from the items of the batch, on to the next command that is to be carried out by itself.</summary>
    public void Write(RespWriter writer, ReadOnlySpan<byte> items)
    {
        ReadOnlySpan<byte> rest = items[_itemsRead..];
        if (!_isBegun)
        {
            _isBegun = true;
            for (int i = 0; i < checks; i++)
            {
                Next(ref rest, Operation.Check);
            }

            writer.Array(Count);
        }

        for (; _written < _commands.Count && _commands[_written].Form != ReplyForm.OfAll; _written++)
        {
            ReadLookups(ref rest);
            Write(writer, _commands[_written], ref rest);
        }

        if (_lookups is not null)
        {
            KeyMisses.Publish(_lookups.Server, _lookups.Misses);
        }

        _itemsRead = items.Length - rest.Length;
    }

    private void ReadLookups(ref ReadOnlySpan<byte> items)
    {
        while (_lookups is not null && _lookups.Keys.TryPeek(out (int Command, byte[] Key) lookup) && lookup.Command == _written)
        {
            _lookups.Keys.Dequeue();
            if (Next(ref items, Operation.Measure) is { Fault: FaultCode.None, Flags: ReplyFlags.None })
            {
                _lookups.Misses.Add(lookup.Key);
            }
        }
    }

    private void Write(RespWriter writer, QueuedCommand command, ref ReadOnlySpan<byte> items)
    {
        switch (command.Form)
        {
            case ReplyForm.Known:
                writer.Encoded(_known.WrittenSpan.Slice(_knownWritten, command.Length));
                _knownWritten += command.Length;
                break;
            case ReplyForm.Late:
                writer.Encoded(_lateReplies.WrittenSpan.Slice(_lateWritten, command.Length));
                _lateWritten += command.Length;
                break;
            case ReplyForm.Script:
                QueuedScript script = _scripts[_scriptsWritten++];

                // Only now, so that it is in order with SCRIPT FLUSH and SCRIPT EXISTS.
                script.AddToCache();
                writer.Encoded(script.Run.Result);
                break;
            case ReplyForm.Shaped:
                WriteShaped(writer, command, ref items);
                break;
            case ReplyForm.Listing:
                Reply listed = Next(ref items, command.Operation);
                _listings!.Dequeue().Write(writer, listed.Number, listed.Payload);
                break;
            case ReplyForm.Receivers:
                writer.Integer(command.Length);
                break;
            case ReplyForm.Count:
                WriteCount(writer, command, ref items);
                break;
            case ReplyForm.Values:
                WriteValues(writer, command, ref items);
                break;
            default:
                throw Invariant.Unreachable("every form of reply is written");
        }
    }

    private static void WriteShaped(RespWriter writer, QueuedCommand command, ref ReadOnlySpan<byte> items)
    {
        Reply shown = Next(ref items, command.Operation);
        for (int i = 1; i < command.Length; i++)
        {
            Reply next = Next(ref items, command.Operation);
            if (shown.Fault == FaultCode.None)
            {
                shown = next;
            }
        }

        ReplyText.Write(writer, command.Shape, command.Operation.IsWrite(), shown);
    }

    private static void WriteCount(RespWriter writer, QueuedCommand command, ref ReadOnlySpan<byte> items)
    {
        long count = 0;
        for (int i = 0; i < command.Length; i++)
        {
            count += KeyCount.Of(command.Operation, Next(ref items, command.Operation));
        }

        writer.Integer(count);
    }

    private static void WriteValues(RespWriter writer, QueuedCommand command, ref ReadOnlySpan<byte> items)
    {
        writer.Array(command.Length);
        for (int i = 0; i < command.Length; i++)
        {
            Reply value = Next(ref items, command.Operation);
            ReplyText.Write(writer, ReplyShape.Value, isWrite: false, value.Fault == FaultCode.WrongType ? default : value);
        }
    }

    private static Reply Next(ref ReadOnlySpan<byte> items, Operation operation)
    {
        Invariant.Require(BatchItem.TryRead(ref items, out BatchItem item), "a batch that was done has an item for each operation");
        return ItemReply.Of(item, operation);
    }

    private sealed record Lookups(RespServer Server)
    {
        public Queue<(int Command, byte[] Key)> Keys { get; } = new();

        public KeyMissBatch Misses { get; } = new();
    }
}
