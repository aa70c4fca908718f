using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Placement;
using Holdfast.Runtime.Data.Groups;
using Holdfast.Runtime.Data.Transactions;
using Holdfast.Runtime.Data.Transactions.Merging;

namespace Holdfast.Runtime.Data.Locks;

/// <summary>
/// The indexable types that a write may give to a key, with one bit for each <see cref="KeyType"/>. Only <see cref="PrefixLocks"/> rely on
/// this, so a write that is missing here costs a search a retry, and never makes it wrong.
/// </summary>
internal static class CreatedTypes
{
    public const uint Any = uint.MaxValue;

    /// <summary>The type that a key has now; zero if it is absent.</summary>
    public static uint OfStored(PartitionReplica replica, ReadOnlySpan<byte> key) =>
        replica.Machine.State.TryGet(SlotHash.Of(key, replica.PartitionBy), key, out ValueView value) ? BitOf(value.Type) : 0;

    /// <summary>The types of a valid write, or of all operations in it.</summary>
    public static uint Of(PartitionReplica replica, in Request write)
    {
        uint types = write.Operation switch
        {
            Operation.Call => OfCall(CallBody.Read(write.Value)),
            Operation.Copy or Operation.Rename => OfStored(replica, write.Key),
            _ => 0,
        };
        scoped ReadOnlySpan<byte> operations = write.Operation switch
        {
            Operation.Prepare or Operation.Decide => StepRequest.BodyOf(write).Operations,
            Operation.Effects => ScriptEffects.Read(write.Value).Operations,
            Operation.Batch => write.Value,
            _ => default,
        };
        while (MergeRules.TryTake(ref operations, out Request operation))
        {
            types |= Of(replica, operation);
        }

        return types;
    }

    private static uint BitOf(KeyType type) => 1U << (int)type;

    private static uint OfCall(CallBody call) => call.Function switch
    {
        Function.HSet or Function.HMSet or Function.HSetNx or Function.HSetEx or Function.HIncrBy or Function.HIncrByFloat =>
            BitOf(KeyType.Hash),
        Function.JsonSet or Function.JsonMSet or Function.JsonMerge => BitOf(KeyType.Json),
        Function.Edit => OfEdit(call.Arguments),
        Function.Restore => Any,
        _ => 0,
    };

    private static uint OfEdit(ArgumentReader edit)
    {
        _ = edit.Next();
        return BitOf(new EditReader(edit.Next()).Type);
    }
}
