using Holdfast.Rest.Json;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Standby;

/// <summary>Describes the calls on a standby.</summary>
internal static class StandbyDocs
{
    private const string BetweenSites = "Only another Holdfast cluster calls this, and its bodies may change between versions.";

    private static readonly Shape OfSite = Shape.Written(RestJson.Default.SiteBody);
    private static readonly int[] OfCommands = [409, 412, 501, .. Refusals.OfChanges];

    public static readonly CallDoc Show = CallDoc.OfView("Shows whether the cluster is a standby, and its lag", OfSite) with
    {
        Refusals = [503, 504],
    };

    public static readonly CallDoc Follow = Command("Makes the cluster a standby of another") with
    {
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.FollowBody))],
    };

    public static readonly CallDoc SwitchOver = Command("Swaps the roles of this standby and its primary, without losing a write");

    public static readonly CallDoc Promote = Command("Makes this standby a primary without its primary's help") with
    {
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.PromoteBody))],
    };

    public static readonly CallDoc Describe = Link("Describes the cluster to another site", ContentDoc.Json(Shape.Any));

    public static readonly CallDoc Read = Link("Sends changes or a full copy to a standby", ContentDoc.Bytes) with
    {
        Body = [ContentDoc.Json(Shape.Any)],
    };

    public static readonly CallDoc Yield = new("Makes the cluster a standby of the one that takes over from it")
    {
        Details = BetweenSites,
        Body = [ContentDoc.Json(Shape.Any)],
        Answers = [new AnswerDoc(204, "The cluster refuses writes")],
        Refusals = OfCommands,
    };

    private static CallDoc Command(string summary) =>
        new(summary) { Answers = [AnswerDoc.Json(200, "The new role", OfSite)], Refusals = OfCommands };

    private static CallDoc Link(string summary, ContentDoc content) =>
        new(summary) { Details = BetweenSites, Answers = [new AnswerDoc(200, "The reply", content)], Refusals = OfCommands };
}
