using Holdfast.Primitives;

namespace Holdfast.Client;

/// <summary>A lock that this process has. It is renewed in the background, and released when it is disposed of.</summary>
public interface IHeldLock : IAsyncDisposable
{
    /// <summary>The lock's key.</summary>
    ReadOnlyMemory<byte> Key { get; }

    /// <summary>
    /// The fencing token: higher than that of all who had the lock before. Writes that carry it, in a batch with <see cref="Batch.Fence"/> or to any other store that refuses
    /// lower ones, can't undo what a later holder did.
    /// </summary>
    Revision Token { get; }

    /// <summary>Cancelled as soon as somebody else may have the lock: it could not be renewed in time. What it guards is to stop then.</summary>
    CancellationToken Lost { get; }
}
