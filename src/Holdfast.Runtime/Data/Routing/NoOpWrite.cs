using Holdfast.Api;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>A batch that goes through a partition's log and changes nothing.</summary>
internal static class NoOpWrite
{
    /// <summary>The write for the partition of <paramref name="key"/>.</summary>
    public static Request For(ulong id, byte[] key)
    {
        BatchBuilder batch = new();
        batch.Add(new Request { Operation = Operation.Measure, Key = key });
        return batch.ToRequest(key) with { Id = id };
    }
}
