using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Keyspace;
using Holdfast.Primitives;

namespace Holdfast.Runtime.Data.Locks;

/// <summary>
/// The locks of steps that are in the log but not applied yet. Most steps are applied before any request asks for their keys, so a small
/// step is only copied, and its names are read when a query needs them.
/// </summary>
internal sealed class ProposedLocks
{
    private const int MaxCopiedBytes = 64 << 10;

    private readonly Dictionary<TransactionId, ArraySegment<byte>> _copies = [];

    public ProposedLocks() => Names = new NameLocks(HoldCopied);

    /// <summary>For queries only.</summary>
    public NameLocks Names { get; }

    /// <summary>Locks the names of a stored step, given with its body.</summary>
    public void Hold(ReadOnlySpan<byte> step, in TransactionBody body)
    {
        if (step.Length > MaxCopiedBytes || !StoredNames.MayDefer(body) || Names.IsHolder(body.Id))
        {
            StoredNames.Hold(Names, body);
            return;
        }

        var copy = new ArraySegment<byte>(BufferPool.Rent(step.Length), 0, step.Length);
        step.CopyTo(copy);
        _copies.Add(body.Id, copy);
        Names.Defer(body.Id, body.Age);
    }

    public void Release(TransactionId id)
    {
        Names.Release(id);
        if (_copies.Remove(id, out ArraySegment<byte> copy))
        {
            BufferPool.Return(copy.Array!);
        }
    }

    public void Clear()
    {
        Names.Clear();
        _copies.Clear();
    }

    private void HoldCopied(TransactionId id)
    {
        Invariant.Require(StoredNames.TryFindStep(_copies[id], out _, out TransactionBody body), "a proposed step was read before");
        StoredNames.Hold(Names, body);
    }
}
