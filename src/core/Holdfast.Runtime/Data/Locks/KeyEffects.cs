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

    /// <summary>It removes or changes something, but can't give a blocked client an element.</summary>
    Removes,

    /// <summary>It may do both. While clients are blocked on the key, each such write needs a commit of its own.</summary>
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
                or Function.ZRemRangeByLex => KeyEffect.Removes,
            Function.XReadGroup or Function.XClaim or Function.XAutoClaim or Function.XNack or Function.XDel or Function.XDelEx
                or Function.XAckDel or Function.XTrim or Function.XTrimStep or Function.XGroupCreate or Function.XGroupCreateConsumer
                or Function.XGroupDelConsumer => KeyEffect.Removes,
            Function.Edit => EffectOfEdit(CallBody.Read(operation.Value).Arguments),
            _ when operation.Operation is Operation.Delete => KeyEffect.Removes,
            _ when operation.Operation is Operation.Expire && !isOfScripts => KeyEffect.Removes,
            _ => isOfScripts && operation.Operation != Operation.Put ? KeyEffect.Reads : KeyEffect.Changes,
        };

    private static KeyEffect EffectOfEdit(ArgumentReader edit)
    {
        _ = edit.Next();
        (bool onlyAdds, bool onlyRemoves) = (true, true);
        for (var log = new EditReader(edit.Next()); (onlyAdds || onlyRemoves) && log.TryRead(out EditItem item);)
        {
            onlyAdds &= item.Step is EditStep.Insert or EditStep.Put or EditStep.Add or EditStep.Trim or EditStep.Enlarge;
            onlyRemoves &= item.Step is EditStep.Remove or EditStep.Take or EditStep.Trim;
        }

        return onlyRemoves ? KeyEffect.Removes : onlyAdds ? KeyEffect.Adds : KeyEffect.Changes;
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
