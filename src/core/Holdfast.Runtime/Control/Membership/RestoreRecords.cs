using Holdfast.Api;
using Holdfast.Wire.Control;

namespace Holdfast.Runtime.Control.Membership;

/// <summary>The unfinished restores in the cluster map.</summary>
internal static class RestoreRecords
{
    private const int MaxRecords = 32;

    /// <summary>Adds a restore to the next map, in place of an earlier attempt on the same keys.</summary>
    public static WishResult Begin(UnfinishedRestore? restore, ClusterMap next)
    {
        if (restore is not { Id: not null, Keys: not null, Source: not null, Details: not null })
        {
            return WishResult.Refused(FaultCode.BadRequest, $"the record of the restore is incomplete");
        }

        RestoreRecord? earlier = next.Restores.FirstOrDefault(record => record.Keys == restore.Keys);
        if (earlier?.Id == restore.Id)
        {
            return WishResult.Done;
        }

        if (earlier is not null)
        {
            next.Restores.Remove(earlier);
        }

        next.Restores.Add(new RestoreRecord
        {
            Id = restore.Id,
            Keys = restore.Keys,
            StartedMs = restore.Started.ToUnixTimeMilliseconds(),
            Source = restore.Source,
            Details = restore.Details,
        });
        return next.Restores.Count <= MaxRecords
            ? WishResult.Record(next)
            : WishResult.Refused(FaultCode.BadRequest, $"{MaxRecords} restores are unfinished: finish or abandon them first");
    }

    /// <summary>Removes a restore from the next map, or all for null.</summary>
    public static WishResult End(UnfinishedRestore? restore, ClusterMap next)
    {
        RestoreRecord[] ended = [.. next.Restores.Where(record => restore is null || record.Id == restore.Id)];
        Array.ForEach(ended, record => next.Restores.Remove(record));
        return ended.Length > 0 ? WishResult.Record(next) : WishResult.Done;
    }

    /// <summary>The restores of a map.</summary>
    public static UnfinishedRestore[] Of(ClusterMap? map) =>
    [
        .. (map?.Restores ?? []).Select(static record => new UnfinishedRestore(
            record.Id, record.Keys, DateTimeOffset.FromUnixTimeMilliseconds(record.StartedMs), record.Source, record.Details)),
    ];

    /// <summary>Describes the restores as problems of the cluster.</summary>
    public static IEnumerable<ProblemView> ProblemsOf(IEnumerable<UnfinishedRestore> restores) => restores.Select(
        static restore => new ProblemView(
            "restore-unfinished",
            restore.Started,
            $"the restore of {restore.Source} has not finished, so the data is partly restored",
            "if it is no longer running, finish it with 'holdfast restore --resume', or keep the data with 'holdfast restore --abandon'"));
}
