using System.Globalization;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Backup.Restoring;
using Holdfast.Primitives;

namespace Holdfast.Rest.Backups;

/// <summary>
/// Records one restore in the audit log and the cluster's events. Its start is recorded too, since the node may not live to its end.
/// </summary>
internal sealed class RestoreAudit(AccessControl access, Login login, RestoreOptions options)
{
    private const string Event = "restore";

    /// <summary>An event is one line; the audit log names all users.</summary>
    private const int MaxNamedUsers = 10;

    private RestoreResult? _started;

    /// <summary>Records that the restore is about to change the cluster.</summary>
    public void RecordStart(RestoreResult expected)
    {
        _started = expected;
        access.Note(
            new Deed(Event, $"start: {expected.Describe(options)}", $"A restore of {expected.Source} started"), login, AccessEvent.IsDone);
    }

    /// <summary>Waits for the restore, and records how it ended. A dry run isn't recorded.</summary>
    public async Task<RestoreResult> RecordAsync(Task<RestoreResult> restoring)
    {
        try
        {
            RestoreResult result = await restoring;
            if (!options.IsDryRun)
            {
                RecordSuccess(result);
            }

            return result;
        }
        catch (Exception failure) when (!options.IsDryRun)
        {
            string outcome = LongWork.ProblemOf(failure)?.Code ?? Outcome.Unknown.Name();
            string? sentence = _started is null ? null : $"The restore of {_started.Source} failed ({outcome}), "
                + "so the data may be only partly restored";
            access.NoteFailure(
                new Deed(Event, _started?.Describe(options) ?? $"nothing was changed: {failure.Message}", sentence), login, outcome);
            throw;
        }
    }

    private void RecordSuccess(RestoreResult result)
    {
        string restored = $"{Plural.Grouped(result.Keys, "key")} restored"
            + (result.Overwritten > 0 ? string.Create(CultureInfo.InvariantCulture, $" ({result.Overwritten:N0} overwritten)") : "");
        string sentence = string.Create(
            CultureInfo.InvariantCulture, $"The backup of {result.Source} was restored: {restored}, {result.Deleted:N0} deleted");
        access.Note(new Deed(Event, result.Describe(options), sentence), login, AccessEvent.IsDone);
        if (result.Users.Count > 0)
        {
            string named = string.Join(", ", result.Users.Take(MaxNamedUsers).Select(Deed.Quote));
            string more = result.Users.Count > MaxNamedUsers
                ? string.Create(CultureInfo.InvariantCulture, $" and {result.Users.Count - MaxNamedUsers} more")
                : "";
            access.Note(
                new Deed("user", $"Restore {string.Join(", ", result.Users)}",
                    $"Users were restored from a backup, with their secrets: {named}{more}"),
                login,
                AccessEvent.IsDone);
        }
    }
}
