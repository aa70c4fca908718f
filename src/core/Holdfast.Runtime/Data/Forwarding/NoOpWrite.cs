using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Forwarding;

/// <summary>A batch that goes through a partition's log and changes nothing.</summary>
internal static class NoOpWrite
{
    /// <summary>The write for a partition. Nodes of 0.4.0 route it by <paramref name="key"/>.</summary>
    public static Request For(ulong id, PartitionId partition, byte[] key)
    {
        BatchBuilder batch = new();
        batch.Add(new Request { Operation = Operation.Measure, Key = key });
        return batch.ToRequest(key) with { Id = id, Partition = partition, Binding = Binding.Partition };
    }
}
