using Google.Protobuf;
using Holdfast.Primitives;
using Holdfast.Runtime.Durability.Snapshots;
using Holdfast.Runtime.Peers.InterEngine;
using Holdfast.Storage;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Durability.Recovery;

/// <summary>The manifest of this node's directory. A change counts once it is on the disk, and each write has all that was changed before.</summary>
/// <param name="manifest">What the directory held.</param>
/// <param name="bulk">Writes it.</param>
/// <param name="toFirst">Of an engine that is not the first of its node, the way to that one, which writes it instead.</param>
internal sealed class ManifestKeeper(Manifest manifest, BulkWork bulk, EngineOutbox? toFirst)
{
    /// <summary>As it is on the disk. It is replaced, and not changed: other engines read it.</summary>
    public Manifest Current { get; set; } = manifest;

    /// <summary>As it will be, once all that was saved is on the disk. Only the first engine knows.</summary>
    public Manifest Next { get; } = manifest.Clone();

    /// <summary>Changes what the node can't go on without: it stops where that can't be written.</summary>
    public void Save(Action<Manifest> change, Action then) => Write(change, failure =>
    {
        Require(failure);
        then();
    });

    /// <summary>Changes what can wait while the disk is full; <paramref name="then"/> is told whether it had room.</summary>
    public void TrySave(Action<Manifest> change, Action<bool> then) => Write(change, failure =>
    {
        bool hadRoom = failure is not { Fault: DiskFault.Full };
        if (hadRoom)
        {
            Require(failure);
        }

        then(hadRoom);
    });

    /// <summary>Changes it; <paramref name="then"/> is told why that failed, if it did.</summary>
    public void Write(Action<Manifest> change, Action<DiskException?> then)
    {
        if (toFirst is not null)
        {
            toFirst.Send(0, new ManifestChange(change, then));
            return;
        }

        change(Next);
        Manifest written = Next.Clone();
        bulk.Submit(ManifestStore.Write(written.ToByteArray()), work =>
        {
            Current = work.Failure is null ? written : Current;
            then(work.Failure);
        });
    }

    private static void Require(DiskException? failure)
    {
        if (failure is not null)
        {
            throw new NodeStoppedException($"the manifest can't be written: {failure.Message}; fix the disk, then restart the node",
                failure);
        }
    }
}
