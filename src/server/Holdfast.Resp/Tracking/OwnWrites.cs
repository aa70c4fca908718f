using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Tracking;

/// <summary>A key that a client's own write has changed, or may have.</summary>
/// <param name="Key">The key with its database; empty for all keys.</param>
/// <param name="Revision">The key's revision afterwards; none when that is not known.</param>
/// <param name="IsCertain">Whether this write made that revision. A write that changed nothing may name that of another client's.</param>
internal readonly record struct OwnChange(byte[] Key, Revision Revision = default, bool IsCertain = false);

/// <summary>
/// What a tracking client's own writes change, as their replies show it. The feed reports the same changes, but possibly later than the client reads its cache again,
/// and without saying who made them.
/// </summary>
internal sealed class OwnWrites
{
    /// <summary>Between so many and twice as many changes are remembered. One that is forgotten early is only invalidated again.</summary>
    private const int Remembered = 2_048;

    private readonly Dictionary<ulong, Write> _unanswered = [];
    private readonly Queue<Write> _inOrder = new();
    private Write? _ofScript;
    private HashSet<Change> _newer = [];
    private HashSet<Change> _older = [];

    /// <summary>A request is sent.</summary>
    public void OnRequest(in Request request)
    {
        if (!request.Operation.IsWrite() || request.Operation == Operation.MarkAbsent)
        {
            return;
        }

        Write write = new(RequestId.Command(request.Id), request.Operation);
        if (request.Operation != Operation.Batch)
        {
            write.Add(request);
        }
        else
        {
            for (ReadOnlySpan<byte> rest = request.Value; Request.TryRead(rest, out Request operation, out int used) == OperationStatus.Done; rest = rest[used..])
            {
                write.Add(operation);
            }
        }

        _unanswered[request.Id] = write;
        _inOrder.Enqueue(write);
    }

    /// <summary>A request is answered.</summary>
    public void OnReply(in Reply reply)
    {
        if (_unanswered.Remove(reply.Id, out Write? write))
        {
            write.Take(reply);
        }
    }

    /// <summary>A transaction with scripts has committed. Its other operations were not sent as a request.</summary>
    public void OnTransaction(ulong command, ReadOnlySpan<byte> operations, ReadOnlySpan<byte> items)
    {
        ulong id = RequestId.Of(command, 0);
        OnRequest(new Request { Operation = Operation.Batch, Id = id, Value = operations });
        OnReply(new Reply { Id = id, Payload = items });
    }

    /// <summary>The script of a command writes to a key.</summary>
    public void OnScriptWrite(ulong command, byte[] key)
    {
        if (_ofScript?.Command != command)
        {
            _inOrder.Enqueue(_ofScript = new Write(command, Operation.Batch));
        }

        _ofScript.AddOnce(key);
    }

    /// <summary>A command may have written keys whose names its reply doesn't show.</summary>
    public void OnUnknownKeys(ulong command) => OnScriptWrite(command, []);

    /// <summary>Takes the changes of the next write of a command before <paramref name="firstPending"/>; null when there is none.</summary>
    public List<OwnChange>? TakeBefore(ulong firstPending)
    {
        if (!_inOrder.TryPeek(out Write? write) || write.Command >= firstPending)
        {
            return null;
        }

        _ofScript = write == _ofScript ? null : _ofScript;
        return _inOrder.Dequeue().Changes;
    }

    /// <summary>The client needs no invalidation when the feed reports this change.</summary>
    public void Settle(byte[] key, Revision revision)
    {
        if (_newer.Count == Remembered)
        {
            (_older, _newer) = (_newer, []);
        }

        _newer.Add(new Change(key, revision));
    }

    /// <summary>Whether a change that the feed reports was settled.</summary>
    public bool TakeSettled(byte[] key, Revision revision) => _newer.Remove(new Change(key, revision)) || _older.Remove(new Change(key, revision));

    private readonly record struct Change(byte[] Key, Revision Revision)
    {
        public bool Equals(Change other) => Revision == other.Revision && Key.AsSpan().SequenceEqual(other.Key);

        public override int GetHashCode() => HashCode.Combine(Revision, BytesComparer.Instance.GetHashCode(Key));
    }

    private sealed class Write(ulong command, Operation operation)
    {
        // The keys that it may change, each with the place of its operation.
        private readonly List<(int Index, byte[] Key)> _keys = [];
        private HashSet<byte[]>? _ofScript;
        private int _operations;

        // An operation on several keys has one revision in its reply, and may be tried out at another one than it gets.
        private bool _hidesRevisions;

        public ulong Command => command;

        public List<OwnChange> Changes { get; } = [];

        public void AddOnce(byte[] key)
        {
            if ((_ofScript ??= new(BytesComparer.Instance)).Add(key))
            {
                Changes.Add(new OwnChange(key));
            }
        }

        public void Add(in Request request)
        {
            OperationRow row = request.Row();
            if (request.Operation is Operation.Call or Operation.Query && CallBody.TryRead(request.Value, out CallBody call))
            {
                _hidesRevisions |= call.KeyCount > 1;
                ArgumentReader arguments = call.Arguments;
                for (int i = 0; i < call.KeyCount; i++)
                {
                    Add(arguments.Next(), i == 0 ? row.Access : row.OtherAccess);
                }
            }
            else
            {
                _hidesRevisions |= !row.HasKey || row.Keys == KeyUse.Two;
                Add(row.HasKey ? request.Key : default, row.Access);
                Add(request.Value, row.Keys == KeyUse.Two ? row.OtherAccess : KeyAccess.None);
            }

            _operations++;
        }

        public void Take(in Reply reply)
        {
            if (reply.Fault != FaultCode.None)
            {
                Changes.AddRange(reply.Outcome == Outcome.NotApplied ? [] : _keys.Select(key => new OwnChange(key.Key)));
            }
            else if (operation == Operation.Batch)
            {
                TakeItems(reply.Payload);
            }
            else if (!IsWithoutEffect(reply))
            {
                Revision revision = _hidesRevisions ? Revision.None : reply.Revision;
                bool isCertain = operation is Operation.Put or Operation.Append or Operation.Delete or Operation.Increment or Operation.Expire;
                Changes.AddRange(_keys.Select(key => new OwnChange(key.Key, revision, isCertain)));
            }
        }

        private bool IsWithoutEffect(in Reply reply) => operation is Operation.Delete or Operation.Expire && reply.Number == 0;

        private void TakeItems(ReadOnlySpan<byte> items)
        {
            int next = 0;
            for (int index = 0; BatchItem.TryRead(ref items, out BatchItem item); index++)
            {
                for (; next < _keys.Count && _keys[next].Index == index; next++)
                {
                    byte[] key = _keys[next].Key;
                    if (key.Length == 0 || (item.Flags & BatchItemFlags.Changed) != BatchItemFlags.None)
                    {
                        Changes.Add(new OwnChange(key, _hidesRevisions ? Revision.None : item.Revision, IsCertain: true));
                    }
                }
            }
        }

        private void Add(ReadOnlySpan<byte> key, KeyAccess access)
        {
            if ((access & KeyAccess.Write) != KeyAccess.None)
            {
                _keys.Add((_operations, key.ToArray()));
            }
        }
    }
}
