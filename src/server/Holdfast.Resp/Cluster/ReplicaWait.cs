using System.Buffers;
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
    private readonly ulong?[] _targets;
    private readonly int[] _counts;
    private readonly List<int> _lagging;
    private int _delayMs = 1;

    private ReplicaWait(RespSession session, long wanted, long timeoutMs, bool isAof)
    {
        int partitions = session.Server.Gate.PartitionCount;
        (_wanted, _isAof, _targets, _counts) = (wanted, isAof, new ulong?[partitions], new int[partitions]);
        _untilMs = timeoutMs is 0 or > int.MaxValue ? long.MaxValue : session.Context.NowMs + timeoutMs;
        _lagging = [.. Enumerable.Range(0, partitions)];
        Array.Fill(_counts, FollowersInMajority(session.Server.Cluster.Current));
    }

    // The part of the reply that a timer sends to continue the command.
    private int TimerPart => _counts.Length;

    /// <summary>Runs the session's current command. As in Redis, it doesn't wait in a transaction or script.</summary>
    public static void Start(RespSession session, long wanted, long timeoutMs, bool isAof)
    {
        ClusterView cluster = session.Server.Cluster.Current;
        int acknowledged = FollowersInMajority(cluster);
        if (wanted <= acknowledged || cluster.Nodes.Count <= acknowledged + 1 || session.InTransaction || session.Context.IsCall
            || session.Server.Gate.PartitionCount == 0 || !(cluster.FeatureLevel?.Active >= FeatureLevels.FollowerProgress))
        {
            WriteCount(session.Writer, acknowledged, isAof);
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
        if (part == TimerPart)
        {
            Poll(session);
            return false;
        }

        if (reply.Fault != FaultCode.None || !TakeProgress(session.Server.Cluster.Current, part, reply))
        {
            _lagging.Remove(part);
        }

        if (Outstanding == 0 && _lagging.Count > 0 && session.Context.NowMs < _untilMs)
        {
            PollLater(session);
        }

        return false;
    }

    /// <inheritdoc/>
    protected override void WriteResult(RespWriter writer) => WriteCount(writer, _counts.Min(), _isAof);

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
        ulong target = _targets[partition] ??= (ulong)reply.Number;
        List<FollowerProgress> followers = FollowerProgress.Decode(reply.Payload);
        HashSet<uint> others = [.. cluster.Nodes.Where(static node => node.State != NodeState.Down).Select(static node => node.Id)];
        bool mayCatchUp = followers.Exists(follower => follower.Match < target && others.Contains(follower.Node));
        others.ExceptWith([reply.ServedBy.Value, .. followers.Select(static follower => follower.Node)]);

        // Sentinel lists the nodes without a replica of this partition too. They serve the write by forwarding, but don't store it.
        int count = followers.Count(follower => follower.Match >= target) + (_isAof ? 0 : others.Count);
        _counts[partition] = Math.Max(_counts[partition], count);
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

        var request = new Request { Operation = Operation.ReadIndex, Argument = FollowerProgress.Requested };
        foreach (int partition in _lagging)
        {
            Outstanding++;
            session.Send(request with { Partition = new((uint)partition), Id = RequestId.Of(Number, partition) }, mayBeStale: false);
        }
    }

    private void PollLater(RespSession session)
    {
        var timer = new ArrayBufferWriter<byte>();
        new Reply { Id = RequestId.Of(Number, TimerPart), Outcome = Outcome.Done }.Write(timer);
        Outstanding++;
        int delayMs = (int)Math.Clamp(_untilMs - session.Context.NowMs, 1, _delayMs);
        session.Context.Output.PostAfter(delayMs, () => session.OnReplies(timer.WrittenSpan));
        _delayMs = Math.Min(2 * _delayMs, MaxDelayMs);
    }
}
