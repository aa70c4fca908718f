using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Runtime.Data.Transactions;
using Holdfast.Runtime.Data.Transactions.Merging;

namespace Holdfast.Runtime.Data.Locks;

/// <summary>What an operation does to a key, as far as that matters to <see cref="BlockedClients"/>.</summary>
internal enum KeyEffect : byte
{
    Reads,

    /// <summary>It only adds elements.</summary>
    Adds,

    /// <summary>It only removes elements.</summary>
    Removes,
    Changes,
}

/// <summary>Finds out what the operations of a valid request do to some keys.</summary>
internal static class KeyEffects
{
    /// <summary>Adds an item for each use of one of the keys, in the order of the operations.</summary>
    public static void Collect<T>(in Request request, Dictionary<byte[], T> keys, List<(T, KeyEffect)> found, bool isOfScripts = false)
    {
        var collector = new Collector<T>(keys, found);
        scoped ReadOnlySpan<byte> operations = default;
        if (request.Operation is Operation.Prepare or Operation.Decide)
        {
            TransactionBody step = StepRequest.BodyOf(request);
            StepScope.Visit(step, ref collector);
            operations = StepRequest.BodyOf(request).Operations;
        }
        else if (request.Operation is Operation.Batch or Operation.ReadBatch or Operation.Effects)
        {
            operations = request.Operation == Operation.Effects ? ScriptEffects.Read(request.Value).Operations : request.Value;
        }
        else if (EffectOf(request, isOfScripts) is { } effect)
        {
            collector.Effect = effect;
            collector.IsMove = request.Operation == Operation.Call && CallBody.FunctionOf(request.Value) == Function.LMove;
            RequestNames.Visit(request, ref collector);
        }

        while (MergeRules.TryTake(ref operations, out Request operation))
        {
            Collect(operation, keys, found, isOfScripts: request.Operation == Operation.Effects);
        }
    }

    /// <summary>Whether a batch or step begins with the effects of scripts. A transaction with a flush or listing doesn't.</summary>
    public static bool HasScripts(in Request write)
    {
        ReadOnlySpan<byte> operations = write.Operation is Operation.Prepare or Operation.Decide
            ? (StepRequest.BodyOf(write) is { IsAboutAll: false, LocksOnlyDatabase: false } step ? step.Operations : default)
            : write.Operation == Operation.Batch ? write.Value
            : default;
        return MergeRules.TryTake(ref operations, out Request first) && first.Operation == Operation.Effects;
    }

    // Null if it makes no difference whether the operation runs before or after a pop. A draft checks the keys that it has fetched.
    // A script has at most one edit, put or deletion for each key, so its other operations don't count as changes.
    private static KeyEffect? EffectOf(in Request operation, bool isOfScripts) =>
        (operation.Operation is Operation.Call or Operation.Query ? CallBody.FunctionOf(operation.Value) : default) switch
        {
            Function.XRead or Function.XPeek or Function.XAck or Function.Notify => null,
            Function.Describe when KeyContent.IsFetch(operation) => null,
            Function.LPush or Function.RPush or Function.ZAdd or Function.XAdd => KeyEffect.Adds,
            Function.LPop or Function.RPop or Function.LMPop or Function.LMove or Function.LTrim or Function.LRem or Function.ZPopMin
                or Function.ZPopMax or Function.ZMPop or Function.ZRem or Function.ZRemRangeByRank or Function.ZRemRangeByScore
                or Function.ZRemRangeByLex or Function.XDel or Function.XTrim => KeyEffect.Removes,
            Function.Edit => OnlyAdds(CallBody.Read(operation.Value).Arguments) ? KeyEffect.Adds : KeyEffect.Changes,
            _ when operation.Operation == Operation.Delete => KeyEffect.Removes,
            _ => isOfScripts && operation.Operation != Operation.Put ? KeyEffect.Reads : KeyEffect.Changes,
        };

    private static bool OnlyAdds(ArgumentReader edit)
    {
        _ = edit.Next();
        for (var log = new EditReader(edit.Next()); log.TryRead(out EditItem item);)
        {
            if (item.Step is not (EditStep.Insert or EditStep.Put or EditStep.Add or EditStep.Trim or EditStep.Enlarge))
            {
                return false;
            }
        }

        return true;
    }

    private struct Collector<T>(Dictionary<byte[], T> keys, List<(T, KeyEffect)> found) : INameVisitor
    {
        public KeyEffect Effect { get; set; }

        public bool IsMove { get; set; }

        public void Visit(ReadOnlySpan<byte> name, bool isWritten)
        {
            if (keys.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out T? item))
            {
                found.Add((item, isWritten ? Effect : KeyEffect.Reads));
            }

            Effect = IsMove ? KeyEffect.Adds : Effect;
        }

        // A listing or count doesn't wait, because it would delay the writes to all keys.
        public readonly void VisitRange(ReadOnlySpan<byte> start, ReadOnlySpan<byte> end, bool isWritten)
        {
            if (isWritten)
            {
                found.AddRange(keys.Values.Select(static item => (item, KeyEffect.Changes)));
            }
        }
    }
}
