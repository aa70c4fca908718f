using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Redis;
using Holdfast.Resp.Protocol;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Databases;

/// <summary>DBSIZE: the sum of the partitions' counts.</summary>
/// <param name="query">The command.</param>
/// <param name="partitions">The partitions that it covers.</param>
/// <param name="database">The argument of <see cref="Operation.Count"/>.</param>
internal sealed class DatabaseSize(ListingQuery query, List<int> partitions, int database) : DatabaseRead(query)
{
    private readonly Dictionary<int, long> _counts = [];

    /// <inheritdoc/>
    protected override Request Probe => DatabaseProbes.ForRemovals(database);

    /// <summary>Requests each partition's count.</summary>
    public void Start(RespSession session)
    {
        Outstanding = partitions.Count;
        var count = new Request { Operation = Operation.Count, Argument = database, Cut = Cut };
        foreach (int partition in partitions)
        {
            session.Send(count with { Partition = new((uint)partition), Id = RequestId.Of(Number, partition) });
        }
    }

    // Without removals, an equal count means that no key was created either.
    /// <inheritdoc/>
    protected override bool HasChanged(int partition, in Reply probe) =>
        base.HasChanged(partition, probe) || probe.Number != _counts[partition];

    /// <inheritdoc/>
    protected override void TakeRead(RespSession session, int partition, in Reply reply) => _counts[partition] = reply.Number;

    /// <inheritdoc/>
    protected override void Restart(RespSession session) => Start(session);

    /// <inheritdoc/>
    protected override void WriteRead(RespWriter writer) => writer.Integer(_counts.Values.Sum());
}
