using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Resp.Protocol;

namespace Holdfast.Resp.Databases;

/// <summary>DBSIZE: the sum of the partitions' counts.</summary>
/// <param name="query">The command.</param>
/// <param name="layout">The layout at its start.</param>
/// <param name="database">The argument of <see cref="Operation.Count"/>.</param>
internal sealed class DatabaseSize(ListingQuery query, SlotLayout layout, int database) : DatabaseRead(query, layout)
{
    private readonly Dictionary<int, long> _counts = [];

    /// <inheritdoc/>
    protected override Request Probe => DatabaseProbes.ForRemovals(database);

    // Without removals, an equal count means that no key was created either.
    /// <inheritdoc/>
    protected override bool HasChanged(int partition, in Reply probe) =>
        base.HasChanged(partition, probe) || probe.Number != _counts[partition];

    /// <inheritdoc/>
    protected override void TakeRead(RespSession session, int partition, in Reply reply) => _counts[partition] = reply.Number;

    /// <inheritdoc/>
    protected override void Read(RespSession session, IReadOnlyList<PartitionId> partitions)
    {
        _counts.Clear();
        foreach (PartitionId partition in partitions)
        {
            SendTo(session, partition, new Request { Operation = Operation.Count, Argument = database, Cut = Cut });
        }
    }

    /// <inheritdoc/>
    protected override void WriteRead(RespWriter writer) => writer.Integer(_counts.Values.Sum());
}
