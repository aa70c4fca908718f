using System.Buffers.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Cluster;
using Holdfast.Resp.Commands;
using Holdfast.Resp.Listings;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;
using Holdfast.Resp.Transactions;

namespace Holdfast.Resp;

/// <summary>
/// Decides where a session's keys are served: their partition, whether a cluster client is redirected, and whether a read may be stale.
/// </summary>
internal sealed class KeyRouter(SessionContext context, ReplyQueue replies)
{
    // Enough for "MOVED", a slot and two spaces.
    private const int MovedPrefixBytes = 16;

    /// <summary>Whether a replica on this node may serve reads from what it has applied (READONLY).</summary>
    public bool AllowsStaleReads { get; set; }

    /// <summary>Whether the client uses the cluster port, where it routes commands itself and is redirected when it is wrong.</summary>
    public bool IsCluster => context.Options.Cluster && context.Server.Routes is not null;

    /// <summary>The partition of a command's keys; null if they are in several, or might be.</summary>
    public PartitionId? PartitionOf(CommandSpec spec, in RespCommand command)
    {
        SlotLayout? layout = context.Server.Gate.Layout;
        if (layout is not { OnlyOwner: null })
        {
            return layout?.OnlyOwner ?? default;
        }

        if (context.Server.Routes is not { } routes)
        {
            return null;
        }

        KeyArguments keys = spec.Keys.In(command);
        PartitionId partition = keys.Count == 0 ? default : routes.PartitionOf(routes.SlotOf(command[keys.First]));
        for (int i = 1; i < keys.Count; i++)
        {
            if (routes.PartitionOf(routes.SlotOf(command[keys[i]])) != partition)
            {
                return null;
            }
        }

        return partition;
    }

    /// <summary>The partitions that an operation on all keys covers.</summary>
    public Coverage CoverageOf(Operation operation, SlotLayout layout) => new(layout, IsCluster ? context.Server.Routes : null, operation);

    /// <summary>Whether the leader of a key's partition is known.</summary>
    public bool HasLeader(ReadOnlySpan<byte> key) =>
        context.Server.Routes is { } routes && routes.LeaderOf(routes.PartitionOf(routes.SlotOf(key))) is not null;

    /// <summary>Whether reads may be stale. Not after WATCH, where an old value could decide what the client writes.</summary>
    public bool MayReadStale(Transaction? transaction) => AllowsStaleReads && transaction is not { IsWatching: true };

    /// <summary>Whether a request is sent as a stale read. It isn't if this node leads the partition: a fresh read is as fast.</summary>
    public bool IsStaleRead(in Request request, Transaction? transaction) =>
        MayReadStale(transaction)
        && request.Operation.HasKey()
        && !request.Operation.IsWrite()
        && context.Server.Routes is { } routes
        && routes.LeaderOf(routes.PartitionOf(routes.SlotOf(request.Key))) != routes.Self;

    /// <summary>Checks that this node can serve a command's keys now, or writes the error reply and returns false.</summary>
    public bool CanServe(CommandSpec spec, in RespCommand command, Transaction? transaction)
    {
        if (!spec.IsData)
        {
            return true;
        }

        KeyArguments keys = spec.Keys.In(command);

        // A script may use an entry of KEYS as data. Its keys are checked when it passes them to a command.
        return IsAvailable() && (!spec.Keys.AreKeys || spec.RunsScript || AreValid(keys, command))
            && IsServedHere(spec, keys, command, transaction);
    }

    private static bool AreInSlot(int slot, KeyArguments keys, in RespCommand command, IRouteMap routes)
    {
        for (int i = 1; i < keys.Count; i++)
        {
            if (routes.SlotOf(command[keys[i]]) != slot)
            {
                return false;
            }
        }

        return true;
    }

    private bool IsAvailable()
    {
        if (context.Server.Gate.PartitionCount == 0)
        {
            replies.Writer.Error(FaultText.Starting);
            return false;
        }

        return true;
    }

    private bool AreValid(KeyArguments keys, in RespCommand command)
    {
        for (int i = 0; i < keys.Count; i++)
        {
            if (command[keys[i]].Length > Limits.MaxKeyBytes)
            {
                context.HasExceededLimit = true;
                replies.Writer.Error($"ERR invalid-key not-applied: {LimitErrors.KeyTooLong}");
                return false;
            }
        }

        return true;
    }

    // On the cluster port, all keys of a command and of its transaction must be in one slot.
    private bool IsServedHere(CommandSpec spec, KeyArguments keys, in RespCommand command, Transaction? transaction)
    {
        if (keys.Count == 0 || spec.IsServedAnywhere || !context.Options.Cluster || context.Server.Routes is not { } routes)
        {
            return true;
        }

        bool isTransactional = transaction is { IsOpen: true } || spec.BeginsWatch;
        int slot = routes.SlotOf(command[keys.First]);
        if (!AreInSlot(slot, keys, command, routes)
            || (isTransactional && transaction is { Key.IsEmpty: false } && routes.SlotOf(transaction.Key) != slot))
        {
            replies.Writer.Error(FaultText.Of(FaultCode.CrossSlot, Outcome.NotApplied, default, spec.IsWrite));
            return false;
        }

        PartitionId partition = routes.PartitionOf(slot);
        if ((MayReadStale(transaction) && !spec.IsWrite && !isTransactional && routes.HasReplica(partition))
            || routes.LeaderOf(partition) is not { } leader
            || leader == routes.Self
            || context.Server.Nodes.Find(leader.Value) is not { Port: > 0 } node)
        {
            // Without a leader, the engine waits for the election and replies CLUSTERDOWN only at the deadline.
            // A leader without a cluster port can't be named in MOVED, so the engine forwards to it.
            return true;
        }

        if (spec.BeginsWatch && transaction is { IsOpen: false })
        {
            transaction.RedirectWatch();
        }

        WriteMoved(slot, node);
        return false;
    }

    private void WriteMoved(int slot, RedisNode node)
    {
        Span<byte> text = stackalloc byte[MovedPrefixBytes + node.Address.Length];
        "MOVED "u8.CopyTo(text);
        int length = "MOVED "u8.Length;
        _ = Utf8Formatter.TryFormat(slot, text[length..], out int digits);
        length += digits;
        text[length++] = (byte)' ';
        node.Address.CopyTo(text[length..]);
        replies.Writer.Error(text[..(length + node.Address.Length)]);
    }
}
