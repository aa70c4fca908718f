using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Gate;

namespace Holdfast.Etcd;

/// <summary>What all of a node's calls on one space share. Thread-safe.</summary>
internal sealed class EtcdSpace
{
    /// <summary>How long etcd waits for a request by default.</summary>
    public const uint DefaultTimeoutMs = 7000;

    private const int StartupRetryMs = 50;
    private const uint RefreshTimeoutMs = 500;

    private volatile bool _hasSeenLeader;

    public EtcdSpace(SpaceName name, int port, NodeServices node)
    {
        (Name, Port, Node) = (name, port, node);
        Headers = new ResponseHeaders(name, node);
        Watches = new WatchHost(name, node, Headers);
        Renewals = new LeaseRenewals(this);
    }

    public SpaceName Name { get; }

    /// <summary>Its own port at this node; zero if it has none.</summary>
    public int Port { get; }

    public NodeServices Node { get; }

    public ResponseHeaders Headers { get; }

    public WatchHost Watches { get; }

    public LeaseRenewals Renewals { get; }

    public SeenRevision Seen { get; } = new();

    public CallCounts Counts { get; } = new();

    /// <summary>Each snapshot holds a temporary file, some MiB of memory, and three copies of the largest value.</summary>
    public CallSlots Snapshots { get; } = new(2);

    /// <summary>The engine commits these one at a time, and looks at all waiting ones after each.</summary>
    public CallSlots AccessChanges { get; } = new(16);

    /// <summary>The space in the node's view of the cluster. All its numbers are zero while it is empty.</summary>
    public SpaceTally Tally => (Headers.Partition?.Spaces ?? []).FirstOrDefault(known => known.Name == Name.ToString());

    /// <summary>The node's own replica of the space's partition, if it has one.</summary>
    public ReplicaView? Replica => Headers.Partition?.Replicas.FirstOrDefault(replica => replica.Node == Node.Cluster.Current.Self);

    /// <summary>Whether the node knows the space's leader, or knew one at an earlier call of this method.</summary>
    public bool HasSeenLeader()
    {
        if (!_hasSeenLeader && Headers.Partition?.Leader is not null)
        {
            _hasSeenLeader = true;
        }

        return _hasSeenLeader;
    }

    /// <summary>Brings the <see cref="Headers"/> up to date with the leader, or else with any replica that answers soon.</summary>
    public async ValueTask RefreshHeadersAsync(CancellationToken cancellation)
    {
        SpaceCall<SpaceSize> call = SpaceCalls.Size(Name);
        using GateCall gate = Node.Calls.RentForFrontEnd();
        await gate.SendAsync(
            call.ToRequest() with { TimeoutMs = RefreshTimeoutMs, Flags = RequestFlags.Stale, MaxStalenessMs = 0 }, cancellation);
        if (gate.Reply.Fault == FaultCode.None)
        {
            Headers.Remember(call.Read(gate.Payload).Header.Restores, gate.Reply.SpaceTerm());
        }
    }

    /// <summary>Sends a call to the engine. The result owns its memory, which counts against <paramref name="client"/>.</summary>
    /// <exception cref="Grpc.Core.RpcException">The call failed.</exception>
    public async ValueTask<SpaceReply<T>> SendAsync<T>(
        SpaceCall<T> call, bool isStale, uint timeoutMs, UserMeter meter, EtcdCall? client, CancellationToken cancellation)
    {
        RequestFlags flags = isStale ? RequestFlags.Stale : RequestFlags.None;
        using GateCall gate = Node.Calls.RentForFrontEnd(client?.Memory);
        while (true)
        {
            try
            {
                await gate.SendAsync(call.ToRequest() with { TimeoutMs = timeoutMs, Flags = flags }, cancellation);
            }
            catch (OperationCanceledException) when (call.IsWrite)
            {
                Counts.CountFailedWrite();
                throw;
            }

            if (gate.Reply is not { Fault: FaultCode.Starting, Outcome: Outcome.NotApplied } || timeoutMs <= StartupRetryMs)
            {
                break;
            }

            timeoutMs -= StartupRetryMs;
            await Task.Delay(StartupRetryMs, cancellation);
        }

        if (gate.Reply is { Fault: FaultCode.NoLeader or FaultCode.Timeout } or { Outcome: Outcome.Unknown } && call.IsWrite)
        {
            Counts.CountFailedWrite();
        }

        if (meter != UserMeter.Unlimited)
        {
            meter.Count(call.ToRequest().EncodedBytes + gate.Payload.Length, Node.Access.Clock.MonotonicMs);
        }

        SpaceReply<T> reply = gate.Reply.Fault == FaultCode.None ? call.Read(gate.Payload.ToArray()) : throw EtcdErrors.Of(gate.Reply);
        client?.KeepReply(gate);
        Seen.Raise(reply.Header.Revision);
        Headers.Remember(reply.Header.Restores, gate.Reply.SpaceTerm());
        return reply;
    }
}
