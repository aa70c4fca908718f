using Grpc.Core;
using Holdfast.Api;

namespace Holdfast.Etcd;

/// <summary>
/// The highest revision of a space in this node's replies. A node without a replica needs it for serializable reads, because the
/// replica that it reads from may lack writes that this node has acknowledged. Thread-safe.
/// </summary>
internal sealed class SeenRevision
{
    private long _revision;

    public void Raise(long revision)
    {
        for (long known = Volatile.Read(ref _revision); known < revision;)
        {
            known = Interlocked.CompareExchange(ref _revision, revision, known);
        }
    }

    /// <summary>Reads from a replica, and then from the leader if the replica is behind.</summary>
    public async ValueTask<SpaceReply<T>> ReadAsync<T>(
        Func<ValueTask<SpaceReply<T>>> fromReplica, Func<ValueTask<SpaceReply<T>>> fromLeader)
    {
        long needed = Volatile.Read(ref _revision);
        SpaceReply<T> reply;
        try
        {
            reply = await fromReplica();
        }
        catch (RpcException failure) when (failure.Is(SpaceError.FutureRevision))
        {
            if (await TryReadAsync(fromLeader) is { } current)
            {
                return current;
            }

            throw;
        }

        return reply.Header.Revision >= needed ? reply : await TryReadAsync(fromLeader) ?? reply;
    }

    private static async ValueTask<SpaceReply<T>?> TryReadAsync<T>(Func<ValueTask<SpaceReply<T>>> fromLeader)
    {
        try
        {
            return await fromLeader();
        }
        catch (RpcException failure) when (failure.StatusCode == StatusCode.Unavailable)
        {
            // Serializable reads must work without a quorum.
            return null;
        }
    }
}
