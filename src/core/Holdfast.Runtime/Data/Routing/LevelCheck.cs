using System.Buffers;
using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Routing;

/// <summary>Keeps the writes that nodes of the previous release can't apply out of the log, until the feature level has risen.</summary>
internal static class LevelCheck
{
    /// <summary>Why a valid write is refused at a feature level; null if it is not.</summary>
    public static Fault? Refuse(in Request request, uint level) => Missing(request, level) is > 0 and uint needed
        ? RequestCheck.Fault(FaultCode.Unsupported, string.Create(
            CultureInfo.InvariantCulture,
            $"the request needs feature level {needed}, but the cluster is at level {level}; upgrade all nodes to raise it"))
        : null;

    /// <summary>The feature level that a valid write needs, if that is above <paramref name="level"/>; otherwise zero.</summary>
    public static uint Missing(in Request request, uint level) =>
        level < FeatureLevels.Newest && Needed(request) is var needed && needed > level ? needed : 0;

    private static uint Needed(in Request request) => Math.Max(request.Row().Level, request.Operation switch
    {
        Operation.Batch => NeededByAll(request.Value),
        Operation.Prepare or Operation.Decide => NeededByAll(StepRequest.BodyOf(request).Operations),
        Operation.Effects when ScriptEffects.TryRead(request.Value, out ScriptEffects effects) => NeededByAll(effects.Operations),
        Operation.Call when CallBody.TryRead(request.Value, out CallBody call) && call.HasRequiredArguments => NeededByArguments(call),
        _ => 0,
    });

    private static uint NeededByAll(ReadOnlySpan<byte> operations)
    {
        uint highest = 0;
        for (; Request.TryRead(operations, out Request operation, out int used) == OperationStatus.Done; operations = operations[used..])
        {
            highest = Math.Max(highest, Needed(operation));
        }

        return highest;
    }

    // A released function may bring a newer type, or have a newer option. It would report that only as a syntax error.
    private static uint NeededByArguments(in CallBody call)
    {
        if (call.Function is not (Function.Edit or Function.Restore) && !ClaimLimit.IsTakenBy(call.Function))
        {
            return 0;
        }

        ArgumentReader arguments = call.Arguments;
        arguments.Next();
        ReadOnlySpan<byte> afterKey = arguments.Next();
        return ClaimLimit.IsTakenBy(call.Function)
            ? ClaimLimit.Read(afterKey) is null ? 0 : FeatureLevels.WholeStreamReads
            : TypeTable.Find(new EditReader(afterKey).Type) is CollectionType type ? type.Level : 0;
    }
}
