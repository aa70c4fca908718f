using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Keyspace;

/// <summary>Collects the long calls of a batch, and finds the earlier operations that they depend on.</summary>
internal sealed class BatchDependencies
{
    private readonly HashSet<int> _longCalls = [];
    private readonly HashSet<byte[]> _largeKeys = new(BytesComparer.Instance);

    public bool HasLongCalls => _longCalls.Count > 0;

    /// <summary>Notes a long call, by its offset in the batch. What it writes may be large.</summary>
    public void AddLongCall(in Command call, int offset)
    {
        _longCalls.Add(offset);
        AddLargeWrite(call);
    }

    /// <summary>Notes that an operation may leave its keys large, whatever size they have now.</summary>
    public void AddLargeWrite(in Command operation)
    {
        var collector = new Collector(_largeKeys, onlyWritten: true);
        StoredNames.VisitOperation(operation, ref collector);
    }

    /// <summary>Whether an operation names a key that an earlier one may leave large.</summary>
    public bool UsesLargeWrite(in Command operation) => Names(operation, _largeKeys, onlyWritten: false);

    /// <summary>The long calls and the operations that change or check their keys, in the order of the batch.</summary>
    public Stack<(Range Bytes, bool IsLong)> Select(ReadOnlySpan<byte> batch)
    {
        var earlier = new Stack<Range>();
        int last = _longCalls.Max();
        for (var operations = new BatchOperations(batch); batch.Length - operations.Remaining is var offset && offset <= last;)
        {
            operations.Read(out _);
            earlier.Push((offset + sizeof(uint))..(batch.Length - operations.Remaining));
        }

        var selected = new Stack<(Range, bool)>();
        var needed = new HashSet<byte[]>(BytesComparer.Instance);
        var collector = new Collector(needed, onlyWritten: false);
        foreach (Range bytes in earlier)
        {
            _ = CommandCodec.TryDecodeOperation(batch[bytes], out Command operation, out _);
            bool isLong = _longCalls.Contains(bytes.Start.Value - sizeof(uint));
            if (isLong || (IsPredictable(operation) && Names(operation, needed, onlyWritten: operation.Kind != CommandKind.Check)))
            {
                StoredNames.VisitOperation(operation, ref collector);
                selected.Push((bytes, isLong));
            }
        }

        return selected;
    }

    // Other functions may change the keyspace even if they run ahead.
    private static bool IsPredictable(in Command operation) => operation.Kind == CommandKind.Call
        ? FunctionBodies.Find(CallBody.FunctionOf(operation.Value)) is { CanRunAhead: true }
        : operation.Kind is not (CommandKind.Effects or CommandKind.Listing);

    private static bool Names(in Command operation, HashSet<byte[]> keys, bool onlyWritten)
    {
        var search = new Search(keys, onlyWritten);
        StoredNames.VisitOperation(operation, ref search);
        return search.IsFound;
    }

    private readonly struct Collector(HashSet<byte[]> keys, bool onlyWritten) : INameVisitor
    {
        public void Visit(ReadOnlySpan<byte> name, bool isWritten) =>
            _ = (isWritten || !onlyWritten) && keys.GetAlternateLookup<ReadOnlySpan<byte>>().Add(name);

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) =>
            throw Invariant.Unreachable("an operation on keys names no range");
    }

    private struct Search(HashSet<byte[]> keys, bool onlyWritten) : INameVisitor
    {
        public bool IsFound { get; private set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten) =>
            IsFound |= (isWritten || !onlyWritten) && keys.GetAlternateLookup<ReadOnlySpan<byte>>().Contains(name);

        public readonly void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) =>
            throw Invariant.Unreachable("an operation on keys names no range");
    }
}
