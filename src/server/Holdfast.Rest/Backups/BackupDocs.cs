using Holdfast.Rest.Json;
using Holdfast.Rest.Listing;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Backups;

/// <summary>Describes the calls on backups.</summary>
internal static class BackupDocs
{
    /// <summary>There is no place for backups, or no backup; the place fails, or what is in it.</summary>
    private static readonly int[] OfPlace = [404, 409, 502];

    private static readonly Shape OfSchedule = Shape.Written(RestJson.Default.BackupScheduleBody);

    /// <summary>The last line of long work that failed.</summary>
    public static readonly Shape OfFailure = Shape.Streamed("WorkFailure", """
        {"type":"object","required":["error"],"properties":{"error":{"$ref":"#/components/schemas/Problem"}}}
        """);

    /// <summary><c>GET /v1/backups</c>.</summary>
    public static readonly CallDoc List = CallDoc.OfView("Lists the backups and shows the status of the backup schedule",
        Shape.Written(RestJson.Default.BackupsBody)) with { Refusals = OfPlace };

    /// <summary><c>POST /v1/backups</c>.</summary>
    public static readonly CallDoc Take = Work("Backs up all keys now", Shape.Written(RestJson.Default.BackupBody));

    /// <summary><c>PATCH /v1/backups</c>.</summary>
    public static readonly CallDoc Schedule = new("Changes the backup schedule")
    {
        Parameters = [Parameters.Timeout],
        Body = [ContentDoc.Json(Shape.Read("NewBackupSchedule", RestJson.Default.BackupScheduleBody))],
        Answers = [AnswerDoc.Json(200, "The updated schedule", OfSchedule)],
        Refusals = Refusals.OfChanges,
    };

    /// <summary><c>POST /v1/restore</c>.</summary>
    public static readonly CallDoc Restore = Work("Restores a backup into this cluster", Shape.Written(RestJson.Default.RestoredBody)) with
    {
        Parameters = [Parameters.DryRun],
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.RestoreBody))],
    };

    /// <summary><c>DELETE /v1/restore</c>.</summary>
    public static readonly CallDoc Abandon = new("Forgets the unfinished restores, and leaves the data as it is")
    {
        Answers = [new AnswerDoc(204, "They are forgotten")],
        Refusals = [404, .. Refusals.OfChanges],
    };

    private static CallDoc Work(string summary, Shape result) => new(summary)
    {
        Details = "The response reports progress with one line of JSON every second. The last line contains the result, "
            + "or an `error` with problem details.",
        Answers = [new AnswerDoc(200, "Progress reports, then the result", LinesEndingWith(result))],
        Refusals = [.. OfPlace, .. Refusals.OfBodies, 501, 504, 507],
    };

    private static ContentDoc LinesEndingWith(Shape result) =>
        new(ListingOutput.LinesType, Shape.Text) { Items = [Shape.Written(RestJson.Default.ProgressBody), result, OfFailure] };
}
