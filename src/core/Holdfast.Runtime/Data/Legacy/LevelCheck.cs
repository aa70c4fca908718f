using System.Buffers;
using System.Globalization;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Runtime.Data.Routing;
using Holdfast.Runtime.Data.Transactions;

namespace Holdfast.Runtime.Data.Legacy;

/// <summary>Whether a write may stand in a log that older versions read, too.</summary>
/// <remarks>Delete the check for a level once clusters below that level can no longer be upgraded.</remarks>
internal static class LevelCheck
{
    /// <summary>Why a write that was checked before is refused at a partition's feature level; null when it is not.</summary>
    public static Fault? Refuse(in Request request, uint level) =>
        level < FeatureLevels.Newest && Needed(request) is var needed && needed > level
            ? RequestCheck.Fault(FaultCode.Unsupported, string.Create(
                CultureInfo.InvariantCulture,
                    $"the request needs feature level {needed}, but the cluster is at level {level}; upgrade all nodes to raise it"))
            : null;

    /// <summary>As <see cref="Refuse"/>, for a write in a script. From level 14 on, only its effects reach the leader's check.</summary>
    public static Fault? RefuseInScript(in Request request, uint level) =>
        level < FeatureLevels.Newest && LevelOfFunctionAndValue(request) > FeatureLevels.LeaderScripts ? Refuse(request, level) : null;

    /// <summary>Why a batch over several partitions is refused at its home's feature level; null when it is not.</summary>
    public static Fault? RefuseSpread(uint level) => level >= FeatureLevels.Transactions ? null : RequestCheck.Fault(
        FaultCode.CrossSlot,
        string.Create(
            CultureInfo.InvariantCulture,
            $"a transaction across partitions needs feature level {FeatureLevels.Transactions}, "
            + $"which is enabled once all nodes run a version that supports it"));

    /// <summary>The feature level that a write needs and its partition doesn't have yet; zero when it has it.</summary>
    public static uint Missing(in Request request, bool isSpread, uint level)
    {
        uint needed = level >= FeatureLevels.Newest ? 0 : Math.Max(Needed(request), isSpread ? FeatureLevels.Transactions : 0);
        return needed > level ? needed : 0;
    }

    /// <summary>The feature level that a write needs.</summary>
    public static uint Needed(in Request request)
    {
        uint level = LargeRequest.NeedsPieces(request) ? FeatureLevels.Pieces : NeededByContent(request);
        if (request.Operation is Operation.Prepare or Operation.Decide)
        {
            level = Math.Max(level, NeededByContent(StepRequest.BatchOf(request)));
        }

        return level < FeatureLevels.LargeRequests && LargeRequest.Is(request) ? FeatureLevels.LargeRequests : level;
    }

    private static uint NeededByContent(in Request request)
    {
        if (request.Operation is Operation.Prepare or Operation.Decide && BatchCheck.HasEffects(StepRequest.BatchOf(request)))
        {
            return FeatureLevels.LeaderScripts;
        }

        if (request.Operation != Operation.Batch)
        {
            uint level = IsOfDatabase(request) ? FeatureLevels.Collections : LevelOf(request);
            return !request.Operation.Row().IsStep ? level
                : StepRequest.BodyOf(request) is var body && !body.Members.IsEmpty ? FeatureLevels.MergedRounds
                : body.LocksOnlyDatabase || body.OtherDatabases != 0 ? FeatureLevels.DatabaseLocks
                : body.Is(TransactionFlags.HomePrepared) ? FeatureLevels.PreparedHome
                : body.Is(TransactionFlags.OfDatabase) ? FeatureLevels.Collections
                : body.IsAboutAll ? FeatureLevels.WholeTransactions
                : level;
        }

        uint highest = 0;
        ReadOnlySpan<byte> operations = request.Value;
        while (Request.TryRead(operations, out Request operation, out int consumed) == OperationStatus.Done)
        {
            uint level = operation.Operation.HasKey() || operation.Operation == Operation.Listing ? LevelOf(operation)
                : IsOfDatabase(operation) ? FeatureLevels.Collections
                : FeatureLevels.WholeTransactions;
            highest = Math.Max(highest, level);
            operations = operations[consumed..];
        }

        return highest;
    }

    private static uint LevelOf(in Request request)
    {
        // A script runs at the cluster's level, which a partition reaches a moment later.
        if (request.Operation == Operation.Effects && ScriptEffects.TryRead(request.Value, out ScriptEffects effects))
        {
            return Math.Max(request.Row().Level, NeededByContent(new Request { Operation = Operation.Batch, Value = effects.Operations }));
        }

        if (AbsenceMark.IsCheck(request) || AbsenceMark.IsTransient(request) || UseMeasures.IsNoUse(request))
        {
            return FeatureLevels.AbsenceMarks;
        }

        if (request.Operation == Operation.Call && CallBody.TryRead(request.Value, out CallBody body)
            && NewerOptions.LevelOf(body) is > 0 and uint level)
        {
            return level;
        }

        return LevelOfFunctionAndValue(request);
    }

    // Two functions are older than the values that they may bring.
    private static uint LevelOfFunctionAndValue(in Request request)
    {
        if (request.Operation != Operation.Call || !CallBody.TryRead(request.Value, out CallBody call)
            || call is not { Function: Function.Edit or Function.Restore, ArgumentCount: > 1 })
        {
            return request.Row().Level;
        }

        ArgumentReader arguments = call.Arguments;
        arguments.Next();
        ReadOnlySpan<byte> log = arguments.Next();
        return EditLog.HasFieldExpiry(log) ? FeatureLevels.FieldExpiry
            : EditLog.CountRankRemovals(log) is not null ? FeatureLevels.RankRemovals
            : Math.Max(request.Row().Level, TypeTable.Find(new EditReader(log).Type) is CollectionType type ? type.Level : 0);
    }

    private static bool IsOfDatabase(in Request request) => request is { Operation: Operation.Flush, Argument: > 0 };
}
