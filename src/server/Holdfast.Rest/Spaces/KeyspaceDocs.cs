using Holdfast.Rest.Json;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Spaces;

/// <summary>Describes the calls on etcd keyspaces.</summary>
internal static class KeyspaceDocs
{
    private static readonly Shape OfRevision = Shape.Written(RestJson.Default.KeyspaceRevisionBody);

    /// <summary><c>GET /v1/etcd</c>.</summary>
    public static readonly CallDoc List = CallDoc.OfView("Lists the etcd keyspaces", Shape.Written(RestJson.Default.KeyspacesBody));

    /// <summary><c>DELETE /v1/etcd/{keyspace}</c>.</summary>
    public static readonly CallDoc Remove = Change("Removes an etcd keyspace with all its keys, history and leases");

    /// <summary><c>POST /v1/etcd/{keyspace}/bump</c>.</summary>
    public static readonly CallDoc Bump = Change("Raises the revision of an etcd keyspace by a billion, and compacts its history");

    /// <summary><c>POST /v1/etcd/{keyspace}/import</c>.</summary>
    public static readonly CallDoc Import = Change("Imports keys and leases into an etcd keyspace") with
    {
        Details = "An import has any number of parts. The first part has no `id`, and the others have the `id` from its response. "
            + "The last part has the `revision` of the source. Clients see nothing until then. "
            + "The keyspace must be empty, unless the first and the last part have `replace`.",
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.ImportPartBody))],
        Answers = [AnswerDoc.Json(200, "The part was stored", Shape.Written(RestJson.Default.ImportStateBody))],
    };

    private static CallDoc Change(string summary) => new(summary)
    {
        Parameters = [Parameters.Timeout],
        Answers = [AnswerDoc.Json(200, "The new revision", OfRevision)],
        Refusals = [.. Refusals.OfChanges, 507],
    };
}
