using System.Buffers;
using Holdfast.Keyspace;

namespace Holdfast.Runtime.Data.Groups;

/// <summary>The state of a partition that is being received.</summary>
internal sealed class IncomingKeyspace(KeyspaceLoader loader) : IncomingState
{
    public override bool Feed(ReadOnlySpan<byte> piece, out string problem)
    {
        try
        {
            loader.Feed(piece);
            problem = "";
            return true;
        }
        catch (SnapshotFormatException malformed)
        {
            problem = malformed.Message;
            return false;
        }
    }

    public KeyspaceState Take() => loader.Complete();

    public override void Dispose() => loader.Dispose();
}

/// <summary>The state of a partition that is being written out.</summary>
internal sealed class OutgoingKeyspace(SnapshotWalk walk) : OutgoingState
{
    public override long HeldBytes => walk.PendingBytes;

    public override bool Step(int maxBytes, IBufferWriter<byte> output) => walk.Step(maxBytes, output);

    public override void Dispose() => walk.Dispose();
}
