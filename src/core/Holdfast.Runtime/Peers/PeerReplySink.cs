using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Forwarding;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Peers;

/// <summary>
/// Sends replies to the node that forwarded their requests. A large reply travels in pieces, and the replies to other clients pass it.
/// Those to its own client must not, because the node would take it for lost (docs/adr/0049). Nor must the reply to a probe.
/// </summary>
internal sealed class PeerReplySink(Peer peer, int maxWholeBytes) : IReplySink
{
    private readonly HashSet<ushort> _clientsInPieces = [];

    public bool HasRoom => peer.HasRoomForReplies;

    public long CountQueuedBytes() => peer.QueuedBytes + peer.UnsentPieces;

    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        if (_clientsInPieces.Count > 0 && peer.UnsentPieces == 0)
        {
            _clientsInPieces.Clear();
        }

        if (_clientsInPieces.Count == 0 && replies.Length <= maxWholeBytes)
        {
            Send(replies);
            return;
        }

        for (; Reply.TryRead(replies, out Reply reply, out int length) == OperationStatus.Done; replies = replies[length..])
        {
            ushort client = (ushort)(reply.Id >> ClientKey.TagShift);
            if (length > maxWholeBytes || _clientsInPieces.Contains(client))
            {
                SendInPieces(replies[..length], client);
            }
            else
            {
                Send(replies[..length]);
            }
        }
    }

    private void Send(ReadOnlySpan<byte> replies)
    {
        peer.Replies.BeginItem(replies.Length).Append(replies);
        peer.Replies.EndItem();
    }

    private void SendInPieces(ReadOnlySpan<byte> reply, ushort client)
    {
        _clientsInPieces.Add(Probes.Tag);
        if (client != 0)
        {
            _clientsInPieces.Add(client);
        }

        peer.Replies.Flush();
        IBufferWriter<byte> frame = peer.Replies.BeginItem();
        if (!SharedArrays.TryFind(reply, out ArraySegment<byte> shared))
        {
            frame.Append(reply);
        }

        peer.Replies.EndItemInPieces(shared);
    }
}
