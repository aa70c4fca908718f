using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Databases;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Saving;

/// <summary>
/// SYNC: writes a snapshot of all partitions to the connection as an RDB file, and closes the connection. It reads one page at a time, and
/// only after the client has taken the previous one. After a failure the file lacks its end mark, so the client reports an error.
/// </summary>
/// <param name="withKeys">False for a file that has only the libraries of functions.</param>
/// <param name="isFramed">False for the file alone, without the marks around it.</param>
internal sealed class RdbTransfer(bool withKeys, bool isFramed) : GatheredReply
{
    private const int CutRequest = 0;
    private const int PageRequest = 1;
    private const int TypeRequest = 2;
    private const int EncodedPage = 3;

    private const int PageKeys = 1_000;
    private const int MaxUnsentBytes = 256 * 1024;
    private const int MaxInlineBytes = 4 << 20;
    private const long KeepAliveMs = 60_000;

    private readonly Queue<Place> _waiting = new();
    private Place _place;
    private ReadSnapshot _snapshot;
    private RdbFileWriter? _file;
    private byte[] _mark = [];
    private long _keepAliveDueMs;
    private bool _isPaused;
    private bool _isOver;

    /// <summary>For the long value at the current place, whether Redis 7.0 can't hold it; null if that wasn't requested.</summary>
    private bool? _needsNewerType;

    // The outcome of the last page. While the worker adds a page, it alone uses these, the file and the places.
    private Step _next;
    private ArraySegment<byte> _encoded;
    private string _error = "the RDB transfer failed because of an internal error";

    private enum Step
    {
        Fail,
        ReadType,
        NextPart,
        NextPartition,
    }

    /// <summary>Requests the snapshot.</summary>
    public void Start(RespSession session)
    {
        Outstanding = 1;
        session.Send(new Request { Operation = Operation.Cut, Id = RequestId.Of(Number, CutRequest) }, mayBeStale: false);
    }

    /// <summary>Requests the next page, if the transfer was waiting for the client to read its output.</summary>
    public void Resume(RespSession session, RequestSender requests)
    {
        if (_isPaused)
        {
            _isPaused = false;
            RequestPage(session);
            requests.Flush();
        }
    }

    /// <summary>Lets the partitions drop the snapshot.</summary>
    public void Stop(RespSession session)
    {
        _snapshot.End(session);
        (_snapshot, _isPaused, _isOver) = (default, false, true);
    }

    /// <inheritdoc/>
    protected override bool IsResult(FaultCode fault) => true;

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        if (reply.Fault != FaultCode.None)
        {
            Fail(FaultText.Of(reply.Fault, reply.Outcome, reply.Payload, isWrite: false));
            Finish(session);
        }
        else if (part == CutRequest)
        {
            Begin(session, ReadSnapshot.Of(reply, session.Layout));
        }
        else if (part == TypeRequest)
        {
            ReadOnlySpan<byte> page = reply.Payload;
            _needsNewerType = PageItem.TryRead(ref page, out PageItem item) && !item.Value.IsEmpty;
            RequestPage(session);
        }
        else if (part == EncodedPage)
        {
            WriteEncoded(session.Context.Output.Writer);
            EndPage(session);
        }
        else
        {
            TakePage(session, reply);
        }

        Outstanding = _isOver ? 0 : 1;
        return false;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        // The file was written as it was read.
    }

    private void Begin(RespSession session, ReadSnapshot snapshot)
    {
        _snapshot = snapshot;
        _file = new RdbFileWriter(session.Server.Functions.Current.Source.All.Select(library => library.Text));
        if (isFramed)
        {
            // A value that contained the mark could end the transfer early, so it must not be guessable.
            _mark = Encoding.ASCII.GetBytes(RandomNumberGenerator.GetHexString(40, lowercase: true));
            session.Context.Output.Writer.Write([.. "$EOF:"u8, .. _mark, .. "\r\n"u8]);
        }

        foreach (PartitionId partition in withKeys ? snapshot.Covered(session, Operation.List) : [])
        {
            _waiting.Enqueue(new Place(partition, []));
        }

        NextPartition(session);
    }

    private void TakePage(RespSession session, in Reply reply)
    {
        (bool hasKeys, bool hasMore) = (reply.Number > 0, (reply.Flags & ReplyFlags.More) != ReplyFlags.None);
        ulong nowMs = (ulong)session.Server.Clock.UnixTimeMicroseconds / 1000;
        if (hasKeys && TakesLong(reply.Payload))
        {
            // As with the file's buffer, the page counts as the connection's memory only once it is output.
            ArraySegment<byte> page = SharedArrays.Keep(reply.Payload);
            if (session.Dumps.TryStart(RequestId.Of(Number, EncodedPage), bytes: 0, () => Encode(page, hasMore, nowMs)))
            {
                return;
            }
        }

        _next = AddPage(reply.Payload, hasKeys, hasMore, nowMs);
        EndPage(session);
    }

    // The last part of a document converts all of it, and that of a stream writes all of its groups.
    private bool TakesLong(ReadOnlySpan<byte> page) => page.Length > MaxInlineBytes
        || (_place.From > 0 && PageItem.TryRead(ref page, out PageItem part) && (part.Next == 0 || part.Type == KeyType.Json));

    private void Encode(ReadOnlySpan<byte> page, bool hasMore, ulong nowMs)
    {
        // An exception must end the transfer.
        _next = Step.Fail;
        Step next = AddPage(page, hasKeys: true, hasMore, nowMs);
        _encoded = next == Step.Fail ? default : _file!.Take();
        SharedArrays.Add(_encoded);
        _next = next;
    }

    private void WriteEncoded(IBufferWriter<byte> output)
    {
        if (_encoded.Count >= SharedArrays.MinBytes && output is IDirectWriter direct)
        {
            direct.WriteLong(_encoded);
        }
        else
        {
            output.Write(_encoded.AsSpan());
        }

        _encoded = default;
    }

    private void EndPage(RespSession session)
    {
        switch (_next)
        {
            case Step.ReadType:
                RequestList(session, TypeRequest, RequestFlags.KeysOnly, maxKeys: 1);
                break;
            case Step.NextPart:
                WriteAndContinue(session);
                break;
            case Step.NextPartition:
                NextPartition(session);
                break;
            default:
                // redis-cli takes the error for a part of the file, so the log must show it too.
                session.Server.Incidents.Disconnect(DisconnectReason.InternalError, session.Client.RemoteAddress, _error);
                Fail($"ERR {_error}");
                Finish(session);
                break;
        }
    }

    private Step AddPage(ReadOnlySpan<byte> payload, bool hasKeys, bool hasMore, ulong nowMs)
    {
        // A page without keys holds only the key to continue from.
        ReadOnlySpan<byte> page = hasKeys ? payload : default;
        PageItem last = default;
        for (bool isPart = _place.From > 0; PageItem.TryRead(ref page, out PageItem item); isPart = false)
        {
            if (!isPart && item is { Type: KeyType.Hash or KeyType.Stream, Next: > 0 } && _needsNewerType is null)
            {
                // Its type in the file depends on all of its parts.
                _place = new Place(_place.Partition, item.Key.ToArray());
                return Step.ReadType;
            }

            if (!TryAdd(item, isPart, nowMs))
            {
                return Step.Fail;
            }

            last = item;
        }

        if (last.Next > 0)
        {
            _place = new Place(_place.Partition, last.Key.ToArray(), IsAfter: false, last.Next, last.Revision);
            return Step.NextPart;
        }

        if (hasMore)
        {
            _waiting.Enqueue(new Place(_place.Partition, (hasKeys ? last.Key : payload).ToArray(), hasKeys));
        }

        return Step.NextPartition;
    }

    private bool TryAdd(in PageItem item, bool isPart, ulong nowMs)
    {
        try
        {
            if (isPart)
            {
                _file!.AddPart(item);
            }
            else
            {
                _file!.Add(item, item.TimeToLiveMs == 0 ? 0 : nowMs + item.TimeToLiveMs, _needsNewerType == true);
                _needsNewerType = null;
            }

            return true;
        }
        catch (FormatException malformed)
        {
            string key = SafeText.Escape(Encoding.UTF8.GetString(KeyDatabase.NameOf(item.Key)));
            _error = $"the RDB transfer failed at the key '{key}' of database {KeyDatabase.Of(item.Key)}: {malformed.Message}";
            return false;
        }
    }

    private void NextPartition(RespSession session)
    {
        if (_waiting.TryDequeue(out _place))
        {
            WriteAndContinue(session);
            return;
        }

        _file!.End(session.Context.Output.Writer);
        session.Context.Output.Writer.Write(_mark);
        Finish(session);
    }

    private void WriteAndContinue(RespSession session)
    {
        KeepSnapshotsAlive(session);
        _file!.Flush(session.Context.Output.Writer);
        _isPaused = session.Context.Output.UnsentBytes >= MaxUnsentBytes;
        if (!_isPaused)
        {
            RequestPage(session);
        }
    }

    /// <summary>A partition drops a snapshot that isn't read, and a large collection can keep the other partitions waiting.</summary>
    private void KeepSnapshotsAlive(RespSession session)
    {
        if (session.Context.NowMs < _keepAliveDueMs)
        {
            return;
        }

        _keepAliveDueMs = session.Context.NowMs + KeepAliveMs;
        foreach (Place place in _waiting.Append(_place))
        {
            var count = new Request { Operation = Operation.Count, Partition = place.Partition, Cut = _snapshot.Id };
            session.Send(count with { SlotVersion = ReadSnapshot.SlotVersionFor(session), Id = RequestId.Unheard }, mayBeStale: false);
        }
    }

    private void Finish(RespSession session)
    {
        Stop(session);
        if (_file is not null)
        {
            session.Context.CloseAfterReplies();
        }
    }

    private void RequestPage(RespSession session) =>
        RequestList(session, PageRequest, _place.IsAfter ? RequestFlags.AfterStart : RequestFlags.None, PageKeys);

    private void RequestList(RespSession session, int part, RequestFlags flags, int maxKeys) => session.Send(
        new Request
        {
            Operation = Operation.List,
            Flags = flags,
            Partition = _place.Partition,
            Key = _place.Key,
            Argument = maxKeys,
            Cut = _snapshot.Id,
            SlotVersion = ReadSnapshot.SlotVersionFor(session),
            Collections = new CollectionsAsked(WithElements: true, _place.From, _place.Revision) { KnowsDocuments = true },
            Id = RequestId.Of(Number, part),
        },
        mayBeStale: false);

    /// <summary>Where a partition's listing continues: at or after a key, or at an element of its collection.</summary>
    private readonly record struct Place(
        PartitionId Partition, byte[] Key, bool IsAfter = false, long From = 0, Revision Revision = default);
}
