using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.TestKit.Nodes;

namespace Holdfast.Client.Tests.Support;

/// <summary>The changes of a few partitions behind a <see cref="FakeNode"/>: enough to watch them.</summary>
internal sealed class ChangeLog(int partitions)
{
    private readonly Lock _lock = new();
    private readonly List<(ulong Revision, ChangeKind Kind, string Key, string Value)>[] _changes =
        [.. Enumerable.Range(0, partitions).Select(_ => new List<(ulong, ChangeKind, string, string)>())];

    private readonly ulong[] _floors = new ulong[partitions];
    private readonly List<(ReceivedRequest Request, FakeConnection Connection)> _waiting = [];
    private bool _hasMoved;

    /// <summary>The most changes that a page holds.</summary>
    public int PageLimit { get; set; } = int.MaxValue;

    /// <summary>What the changes belong to.</summary>
    public TransactionId Transaction { get; set; }

    /// <summary>How many of the next requests get no answer but a broken connection.</summary>
    public int Breaks { get; set; }

    /// <summary>Refuses every request that waits, when set.</summary>
    public FaultCode Refusal { get; set; }

    public void Add(int partition, ChangeKind kind, string key, string value = "")
    {
        lock (_lock)
        {
            List<(ulong Revision, ChangeKind, string, string)> log = _changes[partition];
            log.Add((EndOf(partition) + 1, kind, key, value));
            foreach ((ReceivedRequest request, FakeConnection connection) in _waiting.Where(waiting => waiting.Request.Partition.Value == partition).ToArray())
            {
                _waiting.Remove((request, connection));
                Tell(request, connection);
            }
        }
    }

    /// <summary>Adds the markers of a hand-over.</summary>
    public void Move(int source, int target)
    {
        var move = new SlotMove(1, new PartitionId((uint)source), new PartitionId((uint)target), SlotRange.Of(0, 1));
        string marker = Convert.ToHexString(new SlotMarker(move, new Revision(EndOf(source) + 1)).ToBytes());
        _hasMoved = true;
        Add(target, ChangeKind.Slots, "", marker);
        Add(source, ChangeKind.Slots, "", marker);
    }

    /// <summary>Keeps nothing of a partition up to a revision.</summary>
    public void Forget(int partition, ulong through)
    {
        lock (_lock)
        {
            _floors[partition] = through;
            _changes[partition].RemoveAll(change => change.Revision <= through);
        }
    }

    public void Serve(ReceivedRequest request, FakeConnection connection)
    {
        lock (_lock)
        {
            // As a node of 0.4.0 does. The client requests the layout after a reconnect.
            if (request.Operation == Operation.Layout)
            {
                connection.Fault(request, FaultCode.Unsupported, Outcome.NotApplied);
                return;
            }

            Assert.Equal(Operation.Changes, request.Operation);
            if (request.Flags == RequestFlags.FromNow)
            {
                connection.Reply(new Reply { Id = request.Id, Number = (long)EndOf((int)request.Partition.Value) });
                return;
            }

            Assert.Equal(RequestFlags.Stale, request.Flags);
            if (Refusal != FaultCode.None)
            {
                connection.Fault(request, Refusal, Outcome.NotApplied);
            }
            else if (Breaks > 0)
            {
                Breaks--;
                connection.Dispose();
            }
            else if (EndOf((int)request.Partition.Value) > request.Revision.Value)
            {
                Tell(request, connection);
            }
            else
            {
                _waiting.Add((request, connection));
            }
        }
    }

    private ulong EndOf(int partition) => _changes[partition].Count > 0 ? _changes[partition][^1].Revision : _floors[partition];

    private void Tell(ReceivedRequest request, FakeConnection connection)
    {
        int partition = (int)request.Partition.Value;
        if (request.Revision.Value < _floors[partition])
        {
            ReplyFlags flags = _hasMoved ? ReplyFlags.Gap | ReplyFlags.NotKept : ReplyFlags.Gap;
            connection.Reply(new Reply { Id = request.Id, Flags = flags, Number = (long)_floors[partition] });
            return;
        }

        var rest = _changes[partition].Where(change => change.Revision > request.Revision.Value).ToList();
        var page = rest.Take(PageLimit).ToList();
        var items = new ArrayBufferWriter<byte>();
        foreach ((ulong revision, ChangeKind kind, string key, string value) in page)
        {
            if (kind is ChangeKind.Flush or ChangeKind.Slots || Encoding.UTF8.GetBytes(key).AsSpan().StartsWith(request.Key))
            {
                new ChangeItem
                {
                    Kind = kind == ChangeKind.Evict ? ChangeKind.Delete : kind,
                    IsEvicted = kind == ChangeKind.Evict && ChangeItem.AsksForEvictions(request.Value),
                    Revision = new Revision(revision),
                    Key = Encoding.UTF8.GetBytes(key),
                    Value = kind == ChangeKind.Slots ? Convert.FromHexString(value) : Encoding.UTF8.GetBytes(value),
                    TimeToLiveMs = 5,
                    Transaction = request.Value.AsSpan().StartsWith(ChangeItem.AskForTransactions) ? Transaction : default,
                }.Write(items);
            }
        }

        connection.Reply(new Reply
        {
            Id = request.Id,
            Flags = page.Count < rest.Count ? ReplyFlags.More : ReplyFlags.None,
            Number = (long)page[^1].Revision,
            Payload = items.WrittenSpan,
        });
    }
}
