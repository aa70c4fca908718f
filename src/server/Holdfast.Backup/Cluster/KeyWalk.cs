using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Backup.Cluster;

/// <summary>
/// Lists each key once while slots move. A pass lists one partition in key order, for the unfinished slots that it has at the start. A slot
/// that leaves remembers how far it was listed, and a later pass continues from there.
/// </summary>
/// <param name="calls">The cluster.</param>
/// <param name="start">Where all slots start.</param>
internal sealed class KeyWalk(ClusterCalls calls, ListPlace start)
{
    // Null for a slot that is finished.
    private readonly ListPlace?[] _next = [.. Enumerable.Repeat<ListPlace?>(start, Slot.Count)];

    /// <summary>Creates the request for the page at a place. The walk sets its partition and version.</summary>
    public delegate Request PageRequest(ListPlace place);

    /// <summary>The passes for the unfinished slots; none at the end. They may overlap, but must end before the next call.</summary>
    public IReadOnlyList<Pass> NextPasses()
    {
        SlotLayout layout = calls.Layout;
        return
        [
            .. Enumerable.Range(0, Slot.Count).Where(slot => _next[slot] is not null).Select(static slot => new Slot((ushort)slot))
                .GroupBy(layout.PartitionOf).Select(slots => new Pass(calls, _next, layout, slots.Key, [.. slots])),
        ];
    }

    /// <summary>The listing of one partition. One caller.</summary>
    internal sealed class Pass(ClusterCalls calls, ListPlace?[] next, SlotLayout layout, PartitionId partition, HashSet<Slot> slots)
    {
        private SlotLayout _layout = layout;

        /// <summary>The partition.</summary>
        public int Partition => (int)partition.Value;

        /// <summary>Where its listing starts.</summary>
        public ListPlace Start { get; } = slots.Select(slot => next[slot.Value]!.Value).Min(ListPlace.Order);

        /// <summary>Whether a key of the last page is the caller's to take. Other passes take the others.</summary>
        public bool Includes(ReadOnlySpan<byte> key) =>
            calls.SlotOf(key) is var slot && slots.Contains(slot) && !next[slot.Value]!.Value.HasPassed(key);

        /// <summary>Reads the page at a place between two keys. Returns null if all slots of the pass have left.</summary>
        public Task<byte[]?> ReadAsync(ListPlace place, PageRequest request, CancellationToken cancellation) => calls.WithLayoutAsync(
            async current =>
            {
                Follow(current, place);
                return slots.Count == 0 ? null : await calls.AskAsync(current, partition, request(place), cancellation);
            },
            cancellation);

        /// <summary>Call it after the last page.</summary>
        public void Finish()
        {
            foreach (Slot slot in slots)
            {
                next[slot.Value] = null;
            }
        }

        private void Follow(SlotLayout current, ListPlace place)
        {
            if (current.VersionOf(partition) != _layout.VersionOf(partition))
            {
                foreach (Slot left in slots.Where(slot => current.PartitionOf(slot) != partition).ToArray())
                {
                    slots.Remove(left);
                    next[left.Value] = ListPlace.Order.Compare(place, next[left.Value]!.Value) > 0 ? place : next[left.Value];
                }
            }

            _layout = current;
        }
    }
}
