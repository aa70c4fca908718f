using Holdfast.Rest.Json;
using Holdfast.Rest.OpenApi;

namespace Holdfast.Rest.Cluster;

/// <summary>Describes the calls on the cluster, its nodes and its partitions.</summary>
internal static class ClusterDocs
{
    private static readonly Shape OfCluster = Shape.Written(RestJson.Default.ClusterBody);

    private static readonly Shape Operation = Shape.Written(RestJson.Default.OperationView);

    /// <summary><c>GET /v1/cluster</c>.</summary>
    public static readonly CallDoc Cluster = CallDoc.OfView("Shows the status and problems of the cluster", OfCluster);

    /// <summary><c>PATCH /v1/cluster</c>.</summary>
    public static readonly CallDoc Update = new("Changes the cluster's partitions, replicas, name, label, leader mode or value limit")
    {
        Parameters = [Parameters.DryRun, Parameters.Timeout],
        Body = [ContentDoc.Json(Shape.Read(RestJson.Default.ClusterUpdateBody))],
        Answers = [AnswerDoc.Json(200, "The updated cluster; if data has to move, `operation` has the progress or the plan", OfCluster)],
        Refusals = Refusals.OfChanges,
    };

    /// <summary><c>GET /v1/cluster/nodes</c>.</summary>
    public static readonly CallDoc Nodes = CallDoc.OfView("Lists the nodes", Shape.Written(RestJson.Default.NodesBody));

    /// <summary><c>GET /v1/cluster/partitions</c>.</summary>
    public static readonly CallDoc Partitions = CallDoc.OfView("Lists the partitions and their replicas", Shape.Written(RestJson.Default.PartitionsBody));

    /// <summary><c>GET /v1/cluster/load</c>.</summary>
    public static readonly CallDoc Load = CallDoc.OfView(
        "Shows the recent load on the cluster",
        Shape.Written(RestJson.Default.LoadBody),
        ParameterDoc.Query("span", "The time span to show, ending now", """{"type":"string","enum":["15m","6h","7d"]}"""));

    /// <summary><c>GET /v1/events</c>.</summary>
    public static readonly CallDoc Events = CallDoc.OfView(
        "Lists cluster events, newest first",
        Shape.Written(RestJson.Default.EventsBody),
        ParameterDoc.Number("limit", "Maximum number of events (default: 100)", "\"minimum\":1,\"maximum\":1000"),
        ParameterDoc.Query("before", "Returns only events before this ID; pass `next` from the previous page"),
        ParameterDoc.Query("kind", "Returns only events of this kind", """{"type":"string","enum":["cluster","data","access"]}"""));

    /// <summary><c>GET /v1/slow</c>.</summary>
    public static readonly CallDoc Slow = CallDoc.OfView("Lists this node's slow requests, with the time spent in each stage",
        Shape.Written(RestJson.Default.SlowBody));

    /// <summary><c>GET /health/live</c>.</summary>
    public static readonly CallDoc Live = CallDoc.OfView("Checks that the process is alive", Shape.Written(RestJson.Default.StatusBody));

    /// <summary><c>GET /health/ready</c>.</summary>
    public static readonly CallDoc Ready = CallDoc.OfView(
        "Checks that the node is ready to serve requests",
        Shape.Written(RestJson.Default.StatusBody),
        ParameterDoc.Flag("writes", "With `false`, the node counts as ready even if it has no memory or disk space left for writes"),
        ParameterDoc.Flag("partial", "With `true`, the node counts as ready even if some partitions, but not all, have no leader"));

    /// <summary><c>GET /v1/settings</c>.</summary>
    public static readonly CallDoc Settings = CallDoc.OfView(
        "Returns this node's settings, without secrets, paths and URLs", Shape.Written(RestJson.Default.SettingsBody).Inline());

    /// <summary><c>GET /v1/cluster/operations</c>.</summary>
    public static readonly CallDoc Operations = CallDoc.OfView("Lists the node operations requested in the last day",
        Shape.Written(RestJson.Default.OperationsBody));

    /// <summary><c>GET /v1/cluster/operations/{operation}</c>.</summary>
    public static readonly CallDoc ShowOperation = CallDoc.OfView("Shows the progress of an operation",
        Operation) with { Refusals = [404] };

    /// <summary><c>GET /v1/cluster/moves</c>.</summary>
    public static readonly CallDoc Moves = CallDoc.OfView("Lists running and pending replica moves",
        Shape.Written(RestJson.Default.MovesBody));

    /// <summary><c>POST /v1/cluster/nodes</c>.</summary>
    public static readonly CallDoc AddNode = Change(
        "Allows a new node to join") with { Body = [ContentDoc.Json(Shape.Read(RestJson.Default.NewNodeBody))] };

    /// <summary><c>PATCH /v1/cluster/nodes/{node}</c>.</summary>
    public static readonly CallDoc UpdateNode = Change("Changes a node's zone or weight") with { Body = [ContentDoc.Json(Shape.Read(RestJson.Default.NodeChangeBody))] };

    /// <summary><c>DELETE /v1/cluster/nodes/{node}</c>.</summary>
    public static readonly CallDoc RemoveNode = Change("Moves a node's replicas to other nodes, then removes it permanently",
        ParameterDoc.Number("replicas", "The new number of replicas per partition"));

    /// <summary><c>POST /v1/cluster/nodes/{node}/drain</c>.</summary>
    public static readonly CallDoc Drain = Change("Moves a node's replicas to other nodes");

    /// <summary><c>POST /v1/cluster/nodes/{node}/keep</c>.</summary>
    public static readonly CallDoc Keep = Change("Cancels a removal or drain, or returns a drained node to service");

    /// <summary><c>POST /v1/cluster/nodes/{node}/replace</c>.</summary>
    public static readonly CallDoc Replace = Change("Allows a node that lost its data to rejoin with an empty data directory");

    /// <summary><c>DELETE /v1/cluster/operations/{operation}</c>.</summary>
    public static readonly CallDoc Cancel = Change("Cancels a removal or drain");

    /// <summary><c>POST /v1/cluster/moves/pause</c>.</summary>
    public static readonly CallDoc Pause = Change("Pauses replica moves and resizes; running moves still finish");

    /// <summary><c>POST /v1/cluster/moves/resume</c>.</summary>
    public static readonly CallDoc Resume = Change("Resumes replica moves and resizes");

    /// <summary><c>POST /v1/cluster/partitions/{partition}/move</c>.</summary>
    public static readonly CallDoc Move = Place("Moves a replica to another node", NodeId("from",
        "The source node"), NodeId("to", "The destination node"));

    /// <summary><c>POST /v1/cluster/partitions/{partition}/leader</c>.</summary>
    public static readonly CallDoc Lead = Place("Transfers the leadership of a partition to another node", NodeId("to", "The new leader"));

    private static ParameterDoc NodeId(string name, string what) => ParameterDoc.Number(name, what, "\"minimum\":0") with { IsRequired = true };

    private static CallDoc Place(string summary, params ParameterDoc[] parameters) => new(summary)
    {
        Parameters = parameters,
        Answers = [new AnswerDoc(202, "The request was accepted") { Headers = ["Location"] }],
        Refusals = Refusals.OfChanges,
    };

    private static CallDoc Change(string summary, params ParameterDoc[] parameters) => new(summary)
    {
        Parameters = [Parameters.DryRun, .. parameters, Parameters.Timeout],
        Answers =
        [
            AnswerDoc.Json(202, "The request was accepted; `Location` is the URL of its progress",
                Operation) with { Headers = ["Location"] },
            AnswerDoc.Json(200,
                "No change was needed, or `dry_run` was set. With `dry_run`, the response lists the planned moves",
                Operation),
        ],
        Refusals = Refusals.OfChanges,
    };
}
