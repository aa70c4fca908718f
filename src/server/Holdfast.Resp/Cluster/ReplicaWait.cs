using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Cluster;

/// <summary>
/// WAIT and WAITAOF. An acknowledged write is already on a majority. For more replicas than that, this polls the leaders until enough
/// followers have stored all that was committed when the wait began.
/// </summary>
internal sealed class ReplicaWait : GatheredReply
{
    private const int MaxDelayMs = 100;

    private readonly long _wanted;
    private readonly bool _isAof;
    private readonly long _untilMs;
    private readonly int _acknowledged;

    // For each partition, the index that followers must have stored, and how many of them have.
    private readonly Dictionary<int, (ulong Target, int Count)> _progress = [];
    private List<int>? _lagging;
    private int _partitions;
    private int _delayMs = 1;

    private ReplicaWait(RespSession session, long wanted, long timeoutMs, bool isAof)
    {
        (_wanted, _isAof, _acknowledged) = (wanted, isAof, FollowersInMajority(session.Server.Cluster.Current));
        _untilMs = timeoutMs is 0 or > int.MaxValue ? long.MaxValue : session.Context.NowMs + timeoutMs;
    }

    /// <summary>Whether the reply needs no request, because the replies to the earlier writes already prove it.</summary>
    public static bool RepliesAtOnce(RespSession session, ReadOnlySpan<byte> replicas) =>
        IntegerText.TryParse(replicas, out long wanted) && RepliesAtOnce(session, wanted);

    /// <summary>Runs the session's current command. As in Redis, it doesn't wait in a transaction or script.</summary>
    public static void Start(RespSession session, long wanted, long timeoutMs, bool isAof)
    {
        if (RepliesAtOnce(session, wanted))
        {
            WriteCount(session.Writer, FollowersInMajority(session.Server.Cluster.Current), isAof);
            return;
        }

        var wait = new ReplicaWait(session, wanted, timeoutMs, isAof) { Number = session.NextNumber };
        session.Gather(wait, exclusive: true);
        wait.Poll(session);
    }

    /// <inheritdoc/>
    protected override bool IsResult(FaultCode fault) => true;

    /// <inheritdoc/>
    protected override bool Take(RespSession session, int part, in Reply reply)
    {
        if (part == RequestId.TimerPart)
        {
            Poll(session);
            return false;
        }

        if (reply.Fault != FaultCode.None || !TakeProgress(session.Server.Cluster.Current, part, reply))
        {
            _lagging!.Remove(part);
        }

        if (Outstanding == 0 && _lagging!.Count > 0 && session.Context.NowMs < _untilMs)
        {
            PollLater(session);
        }

        return false;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => WriteCount(
        writer, _progress.Count < _partitions ? _acknowledged : _progress.Values.Min(static progress => progress.Count), _isAof);

    private static bool RepliesAtOnce(RespSession session, long wanted)
    {
        ClusterView cluster = session.Server.Cluster.Current;
        int acknowledged = FollowersInMajority(cluster);
        return wanted <= acknowledged || cluster.Nodes.Count <= acknowledged + 1 || session.InTransaction || session.Context.IsCall
            || session.Server.Gate.PartitionCount == 0 || !(cluster.FeatureLevel?.Active >= FeatureLevels.FollowerProgress);
    }

    // Replicas that are still being added acknowledge nothing.
    private static int FollowersInMajority(ClusterView cluster) =>
        Math.Min(cluster.FewestReplicas ?? cluster.Replicas, cluster.Nodes.Count) / 2;

    private static void WriteCount(RespWriter writer, int replicas, bool isAof)
    {
        if (isAof)
        {
            writer.Array(2);
            writer.Integer(1);
        }

        writer.Integer(replicas);
    }

    // Returns whether waiting longer can raise the partition's count to the wanted one.
    private bool TakeProgress(ClusterView cluster, int partition, in Reply reply)
    {
        (ulong target, int known) = _progress.GetValueOrDefault(partition, ((ulong)reply.Number, _acknowledged));
        List<FollowerProgress> followers = FollowerProgress.Decode(reply.Payload);
        HashSet<uint> others = [.. cluster.Nodes.Where(static node => node.State != NodeState.Down).Select(static node => node.Id)];
        bool mayCatchUp = followers.Exists(follower => follower.Match < target && others.Contains(follower.Node));
        others.ExceptWith([reply.ServedBy.Value, .. followers.Select(static follower => follower.Node)]);

        // Sentinel lists the nodes without a replica of this partition too. They serve the write by forwarding, but don't store it.
        int count = followers.Count(follower => follower.Match >= target) + (_isAof ? 0 : others.Count);
        _progress[partition] = (target, Math.Max(known, count));
        return mayCatchUp && count < _wanted;
    }

    private void Poll(RespSession session)
    {
        if (session.Replies.First != Number)
        {
            // The connection's earlier writes are still in flight.
            PollLater(session);
            return;
        }

        if (_lagging is null)
        {
            // An idle partition's keys are in the logs of those that have taken them.
            _lagging = [.. session.Layout.Owners.Select(static owner => (int)owner.Value)];
            _partitions = _lagging.Count;
        }

        var request = new Request { Operation = Operation.ReadIndex, Argument = FollowerProgress.Requested };
        foreach (int partition in _lagging)
        {
            Outstanding++;
            session.Send(request with { Partition = new((uint)partition), Id = RequestId.Of(Number, partition) }, mayBeStale: false);
        }
    }

    private void PollLater(RespSession session)
    {
        Outstanding++;
        ReplyLater(session, RequestId.TimerPart, (int)Math.Clamp(_untilMs - session.Context.NowMs, 1, _delayMs));
        _delayMs = Math.Min(2 * _delayMs, MaxDelayMs);
    }
}
