using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>The keys that the earlier operations of a batch write. A call on one of them can't run ahead of the batch.</summary>
internal sealed class WrittenKeys : INameVisitor
{
    private readonly HashSet<byte[]> _keys = new(BytesComparer.Instance);
    private bool _isAdding;
    private bool _isFound;

    public void Add(in Command operation)
    {
        // A notification only describes the write that follows it.
        if (operation.Kind != CommandKind.Call || CallBody.FunctionOf(operation.Value) != Function.Notify)
        {
            VisitKeys(operation, isAdding: true);
        }
    }

    /// <summary>Whether an operation names one of the keys.</summary>
    public bool AreUsedBy(in Command operation)
    {
        VisitKeys(operation, isAdding: false);
        return _isFound;
    }

    /// <inheritdoc/>
    public void Visit(ReadOnlySpan<byte> name, bool isWritten)
    {
        HashSet<byte[]>.AlternateLookup<ReadOnlySpan<byte>> keys = _keys.GetAlternateLookup<ReadOnlySpan<byte>>();
        _isFound |= keys.Contains(name);
        if (_isAdding && isWritten)
        {
            keys.Add(name);
        }
    }

    /// <inheritdoc/>
    public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten)
    {
        // Only listings name ranges, and they write nothing.
    }

    private void VisitKeys(in Command operation, bool isAdding)
    {
        (_isAdding, _isFound) = (isAdding, false);
        WrittenKeys visitor = this;
        StoredNames.VisitOperation(operation, ref visitor);
    }
}
