using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Groups;

namespace Holdfast.Runtime.Data.LongWork;

/// <summary>A single long query.</summary>
internal sealed class SlicedQuery(LongCall call) : ISlicedRead
{
    /// <inheritdoc/>
    public long WorkingBytes => call.WorkingBytes;

    /// <inheritdoc/>
    public bool Step(ref Reply reply)
    {
        if (!call.Step())
        {
            return false;
        }

        PartitionMachine.SetResult(call.Status, call.Result, ref reply);
        SharedArrays.Add(call.TakeResult());
        return true;
    }

    /// <inheritdoc/>
    public void Dispose() => call.Dispose();
}
