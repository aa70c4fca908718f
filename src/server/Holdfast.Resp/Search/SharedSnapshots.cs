using System.Buffers;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Databases;

namespace Holdfast.Resp.Search;

/// <summary>
/// Takes the snapshots for one engine's queries. Each costs log entries in all partitions, so the queries that arrive while one is being
/// taken share the next. One thread.
/// </summary>
internal sealed class SharedSnapshots(IRequestGate gate) : IReplySink
{
    private IRequestSession? _session;
    private Share? _requested;
    private Share _next = new();
    private ulong _lastId;

    /// <summary>Joins a snapshot that is taken after this call. The action runs when it was taken or refused.</summary>
    public Share Join(Action onReply)
    {
        Share share = _next;
        share.Users++;
        share.Waiting!.Add(onReply);
        RequestNext();
        return share;
    }

    public void Leave(Share share)
    {
        share.Users--;
        EndIfUnused(share);
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        for (; Reply.TryRead(replies, out Reply reply, out int used) == OperationStatus.Done; replies = replies[used..])
        {
            if (_requested is { Waiting: { } waiting } share && reply.Id == share.RequestId)
            {
                share.Snapshot = reply.Fault == FaultCode.None ? ReadSnapshot.Of(reply, gate.Layout!) : default;
                (_requested, share.Waiting) = (null, null);
                EndIfUnused(share);
                waiting.ForEach(static onReply => onReply());
                RequestNext();
            }
        }
    }

    private void RequestNext()
    {
        if (_requested is null && _next.Waiting is [_, ..])
        {
            (_requested, _next) = (_next, new());
            Submit(DatabaseProbes.PacedSnapshot with { Id = _requested.RequestId = ++_lastId });
        }
    }

    private void EndIfUnused(Share share)
    {
        foreach (PartitionId partition in PartitionId.First(share.Users == 0 ? share.Snapshot.Partitions : 0))
        {
            Submit(new Request { Operation = Operation.EndCut, Partition = partition, Cut = share.Snapshot.Id, Id = ++_lastId });
        }
    }

    private void Submit(in Request request)
    {
        var encoded = new ArrayBufferWriter<byte>(request.EncodedBytes);
        request.Write(encoded);
        (_session ??= gate.Open(this)).Submit(encoded.WrittenSpan);
    }

    /// <summary>One snapshot and its queries.</summary>
    internal sealed class Share
    {
        /// <summary>None until it is taken, and if it was refused.</summary>
        public ReadSnapshot Snapshot { get; set; }

        public int Users { get; set; }

        public ulong RequestId { get; set; }

        /// <summary>Null after the reply.</summary>
        public List<Action>? Waiting { get; set; } = [];
    }
}
