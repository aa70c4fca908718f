using Holdfast.Primitives;

namespace Holdfast.Api;

/// <summary>
/// The progress of an operation on all keys in each partition, kept across changes of the layout (docs/adr/0085). The caller sends requests
/// with the versions of <see cref="Layout"/> and stores the results. After <see cref="FaultCode.Moved"/>, it waits for its other requests,
/// calls <see cref="Follow"/>, and continues. Not thread-safe, except that different partitions can be set concurrently.
/// </summary>
/// <typeparam name="T">A result, such as a count or a page. The default means not started.</typeparam>
/// <param name="layout">The layout at the start.</param>
public sealed class PartitionProgress<T>(SlotLayout layout)
{
    private T?[] _values = new T?[layout.Partitions];

    /// <summary>The layout that all values are valid for.</summary>
    public SlotLayout Layout { get; private set; } = layout;

    /// <summary>The value of a partition.</summary>
    public T? this[PartitionId partition]
    {
        get => _values[partition.Value];
        set => _values[partition.Value] = value;
    }

    /// <summary>Switches to another layout, and returns the partitions that have taken part in a move. They start again.</summary>
    public IReadOnlyList<PartitionId> Follow(SlotLayout next)
    {
        SlotLayout last = Layout;
        Array.Resize(ref _values, Math.Max(_values.Length, next.Partitions));
        PartitionId[] changed = [.. PartitionId.First(_values.Length)
            .Where(partition => VersionIn(last, partition) != VersionIn(next, partition))];
        foreach (PartitionId partition in changed)
        {
            this[partition] = default;
        }

        Layout = next;
        return changed;
    }

    private static uint VersionIn(SlotLayout layout, PartitionId partition) =>
        partition.Value < layout.Partitions ? layout.VersionOf(partition) : 0;
}
