using Holdfast.Primitives;
using Holdfast.Resp.Clients;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Monitoring;

/// <summary>The figures of INFO clients, from one pass over the connections.</summary>
internal sealed class ClientTotals
{
    private readonly HashSet<byte[]> _blockingKeys = new(BytesComparer.Instance);
    private readonly HashSet<byte[]> _keysAwaitingDeletion = new(BytesComparer.Instance);

    public ClientTotals(IEnumerable<RespClient> clients)
    {
        foreach (RespClient client in clients)
        {
            MaxInputBytes = Math.Max(MaxInputBytes, client.InputBytes);
            MaxOutputBytes = Math.Max(MaxOutputBytes, client.Unread.UnsentBytes);
            Blocked += client.IsBlocked || client.IsPaused ? 1 : 0;
            Subscribed += client.IsListener ? 1 : 0;
            Watching += client.WatchedKeys > 0 ? 1 : 0;
            if (client.BlockedCommand is { } command)
            {
                AddKeys(command);
            }
        }
    }

    public int MaxInputBytes { get; }

    public long MaxOutputBytes { get; }

    public int Blocked { get; }

    public int Subscribed { get; }

    public int Watching { get; }

    public int BlockingKeys => _blockingKeys.Count;

    /// <summary>The blocking keys whose deletion would end a client's wait.</summary>
    public int KeysAwaitingDeletion => _keysAwaitingDeletion.Count;

    private void AddKeys(WaitingReply command)
    {
        for (int i = 0; i < command.Keys.Count; i++)
        {
            _blockingKeys.Add(command.Keys[i]);
            if (command.EndsOnDeletion)
            {
                _keysAwaitingDeletion.Add(command.Keys[i]);
            }
        }
    }
}
