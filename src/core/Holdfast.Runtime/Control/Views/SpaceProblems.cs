using Holdfast.Api;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Views;

/// <summary>Finds the etcd keyspaces that lack room.</summary>
internal static class SpaceProblems
{
    public static IEnumerable<NodeProblem> Find(IReadOnlyList<NodeView> nodes, IReadOnlyList<PartitionView> partitions)
    {
        string overQuota = NamesOf(partitions.SelectMany(static partition => partition.Spaces).Where(static space => space.IsOverQuota()));
        if (overQuota.Length > 0)
        {
            yield return new NodeProblem
            {
                Code = "etcd-quota-exceeded",
                What = $"these etcd keyspaces have reached their --etcd-quota and refuse puts: {overQuota}",
                Remedy = "delete keys from them and compact, or raise --etcd-quota",
            };
        }

        string alarmed = NamesOf(partitions.SelectMany(static partition => partition.Spaces).Where(static space => space.HasAlarm));
        if (alarmed.Length > 0)
        {
            yield return new NodeProblem
            {
                Code = "etcd-alarm-active",
                What = $"a client has activated the alarm NOSPACE, so these etcd keyspaces refuse puts: {alarmed}",
                Remedy = "run 'etcdctl alarm disarm'",
            };
        }

        string filling = NamesOf(
            from partition in partitions
            from space in partition.Spaces
            where nodes.Any(node => space.FillsMemoryOf(node) && partition.Replicas.Any(replica => replica.Node == node.Id))
            select space);
        if (filling.Length > 0)
        {
            yield return new NodeProblem
            {
                Code = "etcd-history-full",
                What = $"--etcd-history is off, and the history of these etcd keyspaces fills memory: {filling}",
                Remedy = "run 'etcdctl compact', or turn --etcd-history on",
            };
        }
    }

    private static string NamesOf(IEnumerable<SpaceTally> spaces) => string.Join(", ", spaces.Select(static space => space.Name));
}
