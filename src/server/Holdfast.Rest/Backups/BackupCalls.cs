using System.Text;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Backup;
using Holdfast.Backup.Keeping;
using Holdfast.Backup.Restoring;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Cluster;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;

namespace Holdfast.Rest.Backups;

/// <summary>Shows, takes and restores backups. Thread-safe.</summary>
internal sealed class BackupCalls(BackupService backups, PlacementChanges changes, AccessControl access)
{
    private const string DryRun = "dry_run";

    /// <summary><c>GET /v1/backups</c>: what there is, and how the schedule goes.</summary>
    public async ValueTask<Problem?> ListAsync(RestCall call)
    {
        if (call.Query.Check() is { } unknown)
        {
            return unknown;
        }

        try
        {
            IReadOnlyList<BackupList> lists = await backups.ListAsync(call.Aborted);
            BackedUpClusterBody[] clusters = [.. lists.Select(list => Describe(list, call.Login.User))];
            var body = new BackupsBody(backups.Place!, Describe(backups.Schedule), Describe(backups.Status), clusters);
            await call.Response.WriteJsonAsync(200, body, RestJson.Default.BackupsBody);
            return null;
        }
        catch (Exception failure) when (LongWork.ProblemOf(failure) is { } problem)
        {
            return problem;
        }
    }

    /// <summary><c>POST /v1/backups</c>: backs the cluster up now.</summary>
    public async ValueTask<Problem?> TakeAsync(RestCall call) => call.Query.Check()
        ?? await LongWork.AnswerAsync(call, RestJson.Default.BackupBody, async (progress, cancellation) => Describe(await backups.TakeAsync(progress, cancellation)));

    /// <summary><c>PATCH /v1/backups</c>: changes the schedule, for all nodes.</summary>
    public async ValueTask<Problem?> ScheduleAsync(RestCall call)
    {
        (Problem? malformed, BackupScheduleBody? body) = await JsonBody.ReadAsync(call, RestJson.Default.BackupScheduleBody);
        uint timeoutMs = 0;
        if ((malformed ?? call.Query.Check() ?? CallOptions.ReadTimeout(call, out timeoutMs)) is { } refusal)
        {
            return refusal;
        }

        BackupSchedule schedule = backups.Schedule;
        TimeSpan every = schedule.Every;
        TimeSpan copyEvery = schedule.CopyEvery;
        TimeSpan keep = schedule.Keep;
        if ((Read("every", body!.Every, TimeSpan.FromSeconds(1), ref every)
            ?? Read("copy_every", body.CopyEvery, TimeSpan.FromMinutes(1), ref copyEvery)
            ?? Read("keep", body.Keep, TimeSpan.FromMinutes(1), ref keep)) is { } wrong)
        {
            return wrong;
        }

        schedule = new BackupSchedule { Every = every, CopyEvery = copyEvery, Keep = keep, IsPaused = body.Paused ?? schedule.IsPaused };
        var change = new PlacementChange { Kind = PlacementChangeKind.ScheduleBackups, Backups = schedule.ToString() };
        if ((await changes.SendAsync(call, change, timeoutMs)).Refusal is { } refused)
        {
            return refused;
        }

        await call.Response.WriteJsonAsync(200, Describe(schedule), RestJson.Default.BackupScheduleBody);
        return null;
    }

    /// <summary><c>POST /v1/restore</c>: brings a backup into this cluster.</summary>
    public async ValueTask<Problem?> RestoreAsync(RestCall call)
    {
        (Problem? malformed, RestoreBody? body) = await JsonBody.ReadAsync(call, RestJson.Default.RestoreBody);
        bool isDryRun = false;
        var options = new RestoreOptions();
        if ((malformed ?? call.Query.Check(DryRun) ?? call.Query.ReadFlag(DryRun, out isDryRun)
            ?? CheckKeyRights(call.Login.User) ?? RestoreRequest.Read(body!, DateTimeOffset.UtcNow, out options)) is { } refusal)
        {
            return refusal;
        }

        options = options with { IsDryRun = isDryRun, IsAnonymous = call.Login.User.IsAnonymous };
        return await LongWork.AnswerAsync(call, RestJson.Default.RestoredBody, async (progress, cancellation) =>
        {
            options = backups.Resolve(options);
            var audit = new RestoreAudit(access, call.Login, options);
            RestoreResult done = await audit.RecordAsync(backups.RestoreAsync(options, progress, audit.RecordStart, cancellation));
            IReadOnlyList<string>? settings = done.KeptSettings.Count > 0 ? done.KeptSettings : null;
            return new RestoredBody(
                done.Cluster, done.Time, done.Written, done.Users.Count, done.Keys, done.Deleted, done.Users, isDryRun, done.Point,
                done.IsExact, done.UndoPoint, done.UndoProblem, done.Spaces.Count > 0 ? done.Spaces : null,
                done.Evicted > 0 ? done.Evicted : null, options.OnlyMissing ? done.Kept : null,
                done.IsOwnCluster ? settings : null, done.IsOwnCluster ? null : settings, done.Overwritten > 0 ? done.Overwritten : null);
        });
    }

    /// <summary><c>DELETE /v1/restore</c>: forgets the unfinished restores.</summary>
    public async ValueTask<Problem?> AbandonAsync(RestCall call)
    {
        if (call.Query.Check() is { } unknown)
        {
            return unknown;
        }

        try
        {
            await backups.AbandonRestoresAsync(call.Aborted);
            access.Note(new Deed("restore", "abandon", "The unfinished restores were abandoned"), call.Login, AccessEvent.IsDone);
            call.Response.StatusCode = 204;
            return null;
        }
        catch (Exception failure) when (LongWork.ProblemOf(failure) is { } problem)
        {
            return problem;
        }
    }

    /// <summary>A restore point as a user may see it: the prefix of a deletion is the start of key names.</summary>
    internal static RestorePointBody Describe(RestorePoint point, User reader)
    {
        bool isHidden = point is { Cause: "clear", Scope.Length: > 0 }
            && !KeyNames.MaySeePrefix(reader, Encoding.UTF8.GetBytes(point.Scope));
        return new(point.Name, point.Cause, isHidden ? KeyNames.Hidden : point.Scope, point.Time, point.Keys, point.IsExact);
    }

    /// <summary>
    /// A restore can overwrite any key, and copy it under a prefix that the user may read. A user without key patterns reads nothing, and
    /// exists only to operate the cluster.
    /// </summary>
    internal static Problem? CheckKeyRights(User user) =>
        user.Permissions.VisibleKeys is { Count: > 0 } keys && !keys.AllowsRange([], [], KeyAccess.Both)
            ? Problem.Of(FaultCode.Forbidden, $"User '{user.Name}' is limited to some keys, but a restore can read and write all keys.")
            : null;

    private static Problem? Read(string name, string? text, TimeSpan least, ref TimeSpan value)
    {
        if (text is null)
        {
            return null;
        }

        bool isRead = Durations.TryRead(text, out long milliseconds) && milliseconds >= least.TotalMilliseconds && milliseconds % 1_000 == 0;
        value = isRead ? TimeSpan.FromMilliseconds(milliseconds) : value;
        return isRead ? null : Problem.Of(FaultCode.BadRequest,
            $"'{name}' must be a duration in whole seconds of at least {least.TotalSeconds:0}s, such as 30s, 12h or 14d.");
    }

    private static BackupScheduleBody Describe(BackupSchedule schedule) =>
        new(Durations.Write(schedule.Every), Durations.Write(schedule.CopyEvery), Durations.Write(schedule.Keep), schedule.IsPaused);

    private static BackupStatusBody? Describe(BackupView? status) =>
        status is null ? null : new(status.Until, status.Checked, status.Problem, status.GapSince);

    private static BackedUpClusterBody Describe(BackupList list, User reader) => new(
        list.Cluster, [.. list.Copies.Select(Describe)], [.. list.Points.Select(point => Describe(point, reader))],
        list.MissingPoints.Count > 0 ? [.. list.MissingPoints.Select(static point => new MissingPointBody(point.Name))] : null);

    private static BackupBody Describe(BackupCopy copy) =>
        new(copy.Id, copy.Time, copy.Until, copy.Pairs, copy.Bytes, copy.IsChecked, copy.Spaces.Count > 0 ? copy.Spaces : null);
}
