using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Pending;

/// <summary>
/// The reply to a SORT that takes values of other keys. It asks for the elements, then for all those values at once, together with a check that the
/// elements are still the same. Where they take several batches, it then checks that no value has changed before the last one was read. A result is stored
/// together with a check of all that it was made of. When one fails it begins anew. So it shows, and stores, what there was at one moment.
/// </summary>
internal sealed class SortReply(byte[] key, SortOptions options, int database) : GatheredReply
{
    private const int MostAttempts = 100;

    private byte[]?[] _shown = [];
    private SortLookup _lookup = new(options, database);
    private Revision _revision;
    private Step _step;
    private int _attempts;
    private int _checked;
    private bool _isInParts;

    private enum Step : byte
    {
        Elements,
        Values,
        Checking,
        Storing,
        Done,
    }

    /// <summary>Asks for the elements.</summary>
    public void Start(RespSession session)
    {
        _attempts++;
        _step = Step.Elements;
        (_checked, _isInParts) = (0, false);
        _lookup = new SortLookup(options, database);
        Send(session, new CallArguments(Function.Describe, [key], []).ToRequest());
    }

    /// <inheritdoc/>
    protected override bool IsResult(FaultCode fault) => fault == FaultCode.ConditionFailed;

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        if (reply.Fault == FaultCode.ConditionFailed)
        {
            BeginAnew(session);
            return false;
        }

        switch (_step)
        {
            case Step.Elements:
                TakeElements(session, reply);
                return false;
            case Step.Values:
                TakeValues(session, reply);
                return false;
            case Step.Checking:
                Check(session);
                return false;
            default:
                _step = Step.Done;
                return true;
        }
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer)
    {
        if (options.Destination is not null)
        {
            writer.Integer(_shown.Length);
            return;
        }

        writer.Array(_shown.Length);
        foreach (byte[]? value in _shown)
        {
            if (value is null)
            {
                writer.Null();
            }
            else
            {
                writer.Bulk(value);
            }
        }
    }

    private void TakeElements(RespSession session, in Reply reply)
    {
        _revision = (reply.Flags & ReplyFlags.Found) != ReplyFlags.None ? reply.Revision : default;
        _ = new ResultReader(reply.Payload).TryRead(out ResultNode content);
        string? error = _lookup.AddElements(content.Bytes);
        if (_lookup.HasTooManyElements)
        {
            FailOverLimit("ERR " + SortedElements.TooMany);
            return;
        }

        if (error is not null)
        {
            Fail(Encoding.ASCII.GetBytes(error));
            return;
        }

        if (!_lookup.TryFindKeys())
        {
            FailOverLimit("ERR SORT can look up at most 100000 values for its BY and GET patterns");
            return;
        }

        _step = Step.Values;
        AskForValues(session);
    }

    private void BeginAnew(RespSession session)
    {
        if (_attempts == MostAttempts)
        {
            Fail("TRYAGAIN not-applied: the data changed during every attempt to sort it"u8);
        }
        else
        {
            Start(session);
        }
    }

    private void AskForValues(RespSession session)
    {
        BatchBuilder batch = new();
        TryAddCheck(batch, key, _revision);
        if (!_lookup.TryAddReads(batch))
        {
            FailOverLimit($"ERR the name of a field that SORT looks up exceeds the limit of {Limits.MaxBatchBytes >> 20} MiB");
            return;
        }

        _isInParts |= _lookup.HasMore;
        Send(session, batch.ToRequest(key, sequential: true));
    }

    private void TakeValues(RespSession session, in Reply reply)
    {
        ReadOnlySpan<byte> items = reply.Payload;
        _ = BatchItem.TryRead(ref items, out _);
        if (!_lookup.TakeValues(items))
        {
            BeginAnew(session);
        }
        else if (_lookup.IsAbove(session.Options.MaxGatheredBytes))
        {
            FailOverLimit($"ERR the values that SORT looks up exceed the limit of {session.Options.MaxGatheredBytes} bytes");
        }
        else if (_lookup.HasMore)
        {
            AskForValues(session);
        }
        else if (_isInParts && options.Destination is null)
        {
            _step = Step.Checking;
            Check(session);
        }
        else
        {
            Finish(session);
        }
    }

    // The result shows the moment of the first check. A key that has its revision later had it then, too. An absent key may have been
    // created and deleted at any other time, so absent keys come first.
    private void Check(RespSession session)
    {
        BatchBuilder batch = new();
        IEnumerable<KeyValuePair<byte[], Revision>> reads =
            _lookup.Revisions.OrderBy(static read => read.Value != Revision.None).Prepend(new(key, _revision));
        foreach ((byte[] name, Revision revision) in reads.Skip(_checked))
        {
            if (!TryAddCheck(batch, name, revision))
            {
                break;
            }

            _checked++;
        }

        if (batch.Count == 0)
        {
            Finish(session);
        }
        else
        {
            Send(session, batch.ToRequest(key));
        }
    }

    private void Finish(RespSession session)
    {
        if (_lookup.Sort() is { } error)
        {
            Fail(Encoding.ASCII.GetBytes(error));
            return;
        }

        _shown = [.. _lookup.Shown()];
        if (options.Destination is not { } destination)
        {
            _step = Step.Done;
            return;
        }

        BatchBuilder batch = new();
        TryAddCheck(batch, key, _revision);
        Request store = StoreIn(destination);
        if (!_lookup.Revisions.All(read => TryAddCheck(batch, read.Key, read.Value)) || batch.WouldExceed(store.EncodedBytes))
        {
            FailOverLimit($"ERR {LimitErrors.ChangesTooLarge(Limits.MaxBatchOperations)}");
            return;
        }

        byte[] cause = new byte[ChangeCause.Size];
        new ChangeCause(KeyEvent.SortStore).Write(cause);
        Request notify = NotifyCall.Of(destination, cause, operations: 1);
        if (_shown.Length > 0 && session.Server.Cluster.Current.FeatureLevel?.Active >= FeatureLevels.KeyEvents
            && batch.Count + 1 < Limits.MaxBatchOperations && !batch.WouldExceed(notify.EncodedBytes + store.EncodedBytes))
        {
            batch.Add(notify);
        }

        batch.Add(store);
        _step = Step.Storing;
        Send(session, batch.ToRequest(key));
    }

    private Request StoreIn(byte[] destination)
    {
        if (_shown.Length == 0)
        {
            return new Request { Operation = Operation.Delete, Key = destination };
        }

        var log = new ArrayBufferWriter<byte>();
        EditLog.Begin(KeyType.List, log);
        EditLog.Add(new EditItem { Step = EditStep.Clear }, log);
        for (int i = 0; i < _shown.Length; i++)
        {
            EditLog.Add(new EditItem { Step = EditStep.Insert, Index = i, Value = _shown[i] }, log);
        }

        return new CallArguments(Function.Edit, [destination], [log.WrittenSpan.ToArray(), new byte[sizeof(ulong)]]).ToRequest();
    }

    private static bool TryAddCheck(BatchBuilder batch, byte[] name, Revision revision)
    {
        var check = new Request
        {
            Operation = Operation.Check,
            Key = name,
            Flags = revision == Revision.None ? RequestFlags.IfAbsent : RequestFlags.IfRevision,
            Revision = revision,
        };
        bool fits = !batch.WouldExceed(check.EncodedBytes);
        if (fits)
        {
            batch.Add(check);
        }

        return fits;
    }

    private void Send(RespSession session, Request request)
    {
        Outstanding++;
        request.Id = RequestId.Of(Number, 0);
        session.Send(request, mayBeStale: false);
    }
}
