using System.Buffers;
using Holdfast.Keyspace;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>The state of a partition that is being written out.</summary>
internal sealed class OutgoingKeyspace(SnapshotWalk walk) : OutgoingState
{
    public override long HeldBytes => walk.PendingBytes;

    public override bool Step(int maxBytes, IBufferWriter<byte> output) => walk.Step(maxBytes, output);

    public override void Dispose() => walk.Dispose();
}
