using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Search;

namespace Holdfast.Runtime.Data.Transactions;

/// <summary>A visitor that gets only keys and ranges, without the names that stand for the receipts of scripts.</summary>
internal interface IKeyVisitor : INameVisitor;

/// <summary>The names that a request, which was checked before, is about.</summary>
internal static class RequestNames
{
    /// <summary>Gives them, each operation's for itself.</summary>
    public static void Visit<TVisitor>(in Request request, ref TVisitor visitor)
        where TVisitor : INameVisitor
    {
        switch (request.Operation)
        {
            case Operation.Batch or Operation.ReadBatch:
                VisitAll(request.Value, ref visitor);
                break;
            case Operation.Prepare or Operation.Decide:
                VisitStep(StepRequest.BodyOf(request), ref visitor);
                break;
            case Operation.List or Operation.Scan or Operation.Count when !request.Cut.IsNone:
                // What is over is in nobody's way.
                break;
            case Operation.List or Operation.Clear:
                visitor.VisitRange(request.Key, request.Value, request.Operation == Operation.Clear);
                break;
            case Operation.Search:
                visitor.VisitRange(request.Key, KeyRange.EndOfPrefix(request.Key), isWritten: false);
                visitor.VisitRange(CatalogRequests.KeyPrefix, CatalogRequests.EndOfKeys, isWritten: false);
                break;
            case Operation.GiveSlots or Operation.TakeSlots when HandOverRequests.MovesKeys(request):
                visitor.VisitRange(default, default, isWritten: true);
                break;
            case Operation.CountRange:
                visitor.VisitRange(request.Key, default, isWritten: false);
                break;
            case Operation.Scan or Operation.Count or Operation.Flush or Operation.Cut:
                visitor.VisitRange(default, default, request.Operation == Operation.Flush);
                break;
            default:
                if (request.Operation.HasKey())
                {
                    VisitOne(request, ref visitor);
                }

                break;
        }
    }

    /// <summary>The keys of a request, each once, in the order of their first use.</summary>
    public static List<byte[]> KeysOf(in Request request)
    {
        var collector = new KeyCollector([], new HashSet<byte[]>(BytesComparer.Instance));
        Visit(request, ref collector);
        return collector.Keys;
    }

    /// <summary>Visits the names of a sequence of encoded operations.</summary>
    public static void VisitAll<TVisitor>(scoped ReadOnlySpan<byte> operations, ref TVisitor visitor)
        where TVisitor : INameVisitor
    {
        ListedPrefix listed = default;
        while (Request.TryRead(operations, out Request operation, out int consumed) == OperationStatus.Done)
        {
            operations = operations[consumed..];
            if (operation.Operation == Operation.Listing)
            {
                listed.Add(operation.Value);
            }
            else
            {
                VisitOne(operation, ref visitor);
            }
        }

        listed.Visit(ref visitor);
    }

    private static void VisitStep<TVisitor>(in TransactionBody step, ref TVisitor visitor)
        where TVisitor : INameVisitor
    {
        StepScope.Visit(step, ref visitor);
        VisitAll(step.Operations, ref visitor);
    }

    private static void VisitOne<TVisitor>(in Request operation, ref TVisitor visitor)
        where TVisitor : INameVisitor
    {
        switch (operation.Operation)
        {
            case Operation.Effects:
                ScriptEffects effects = ScriptEffects.Read(operation.Value);
                effects.Receipts = visitor is IKeyVisitor ? default : effects.Receipts;
                EffectNames.Visit(effects, ref visitor);
                VisitAll(effects.Operations, ref visitor);
                break;
            case Operation.Call or Operation.Query:
                CallNames.Visit(operation.Value, ref visitor);
                break;
            case Operation.Flush or Operation.Cut:
                visitor.VisitRange(default, default, operation.Operation == Operation.Flush);
                break;
            case Operation.Copy or Operation.Rename:
                visitor.Visit(operation.Key, operation.Operation == Operation.Rename);
                visitor.Visit(operation.Value, isWritten: true);
                break;
            default:
                visitor.Visit(operation.Key, operation.Operation.IsWrite());
                break;
        }
    }

    private readonly struct KeyCollector(List<byte[]> keys, HashSet<byte[]> seen) : INameVisitor
    {
        public List<byte[]> Keys => keys;

        public void Visit(ReadOnlySpan<byte> name, bool isWritten)
        {
            byte[] key = name.ToArray();
            if (seen.Add(key))
            {
                keys.Add(key);
            }
        }

        public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten)
        {
            // A flush, snapshot or listing names no key.
        }
    }
}

/// <summary>Holds the names of a request for somebody. A shared hold is only in the way of writes.</summary>
internal readonly struct RequestNameHolder(NameLocks locks, TransactionId id, TransactionAge age, bool isShared = false) : INameVisitor
{
    /// <inheritdoc/>
    public void Visit(ReadOnlySpan<byte> name, bool isWritten) => locks.Hold(id, age, name, isWritten && !isShared);

    /// <inheritdoc/>
    public void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten) =>
        locks.HoldRange(id, age, start, end, isWritten && !isShared);
}
