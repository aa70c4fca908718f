using System.Text;
using Grpc.Core;
using Holdfast.Access;
using Holdfast.Api;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Etcd;

/// <summary>etcd's <c>/version</c>, <c>/health</c>, <c>/livez</c> and <c>/readyz</c>. They need no login, and show no data.</summary>
internal static class Probes
{
    private const uint HealthTimeoutMs = 1000;

    private static readonly Check[] Liveness = [new("serializable_read", ReadOwnReplicaAsync)];

    private static readonly Check[] Readiness =
    [
        new("data_corruption", static space =>
            new(space.Replica is { State: ReplicaState.Quarantined } ? "the node's replica is damaged, and is being rebuilt" : null)),
        new("serializable_read", static space => ReadAsync(space, isStale: true)),
        new("linearizable_read", static space => ReadAsync(space, isStale: false)),
        new("non_learner", static space => new(
            space.Replica is { Role: ReplicaRole.Learner } ? "not supported for learner"
            : space.Node.Cluster.Current.IsLoading ? "the node is loading its data"
            : null)),
    ];

    /// <summary>The probe at a path; null if there is none.</summary>
    public static Func<HttpContext, EtcdSpace, Task>? Find(string? path) => path switch
    {
        "/version" => ShowVersionAsync,
        "/health" => ShowHealthAsync,
        ['/', 'l', ..] => Find(path, "/livez", Liveness),
        ['/', 'r', ..] => Find(path, "/readyz", Readiness),
        _ => null,
    };

    public static Task ReplyAsync(HttpContext http, int status, string text)
    {
        byte[] body = Encoding.UTF8.GetBytes(text);
        (http.Response.StatusCode, http.Response.ContentLength) = (status, body.Length);
        http.Response.ContentType = "text/plain; charset=utf-8";
        http.Response.Headers.XContentTypeOptions = "nosniff";
        return http.Response.Body.WriteAsync(body, CancellationToken.None).AsTask();
    }

    private static Func<HttpContext, EtcdSpace, Task>? Find(string path, string root, Check[] checks) =>
        path == root ? (http, space) => RunAsync(http, space, checks.Where(check => !IsExcluded(http, check.Name)))
        : Array.Find(checks, check => path == $"{root}/{check.Name}") is { } single ? (http, space) => RunAsync(http, space, [single])
        : null;

    private static bool IsExcluded(HttpContext http, string name) => http.Request.Query["exclude"].Contains(name, StringComparer.Ordinal);

    private static Task ShowVersionAsync(HttpContext http, EtcdSpace _) =>
        JsonGateway.ReplyAsync(http, 200, JsonResponses.Write(static json =>
        {
            json.WriteString("etcdserver", ClusterService.Version);
            json.WriteString("etcdcluster", ClusterService.Version);
        }));

    /// <summary>The node is healthy if the space has no alarm and can be read: linearizably, unless <c>serializable=true</c>.</summary>
    private static async Task ShowHealthAsync(HttpContext http, EtcdSpace space)
    {
        bool isStale = http.Request.Query["serializable"] == "true";
        string reason;
        try
        {
            SpaceSize size = await ReadSizeAsync(space, isStale, HealthTimeoutMs);
            bool hasAlarm = !IsExcluded(http, "NOSPACE")
                && AlarmService.MembersOf(space, size, await AlarmService.ReadActivatedAsync(space, isStale: true, default)).Any();
            reason = hasAlarm ? "ALARM NOSPACE" : "";
        }
        catch (RpcException failure)
        {
            reason = !isStale && space.Headers.Partition?.State is null or PartitionState.NoLeader
                ? "RAFT NO LEADER"
                : $"RANGE ERROR:{failure.Status.Detail}";
        }

        await JsonGateway.ReplyAsync(http, reason.Length == 0 ? 200 : 503, JsonResponses.Write(json =>
        {
            json.WriteString("health", reason.Length == 0 ? "true" : "false");
            json.WriteString("reason", reason);
        }));
    }

    private static async Task RunAsync(HttpContext http, EtcdSpace space, IEnumerable<Check> checks)
    {
        (string Name, string? Failure)[] results =
            await Task.WhenAll(checks.Select(async check => (check.Name, await check.RunAsync(space))));
        string report = string.Concat(results.Select(
            static result => result.Failure is null ? $"[+]{result.Name} ok\n" : $"[-]{result.Name} failed: {result.Failure}\n"));
        await (results.Any(static result => result.Failure is not null)
            ? ReplyAsync(http, 503, report + "\n")
            : ReplyAsync(http, 200, http.Request.Query.ContainsKey("verbose") ? report + "ok\n" : "ok\n"));
    }

    // A failed liveness probe restarts the process. That would not help a node that is starting, or that needs other nodes to read.
    private static ValueTask<string?> ReadOwnReplicaAsync(EtcdSpace space) =>
        space.Replica is { State: ReplicaState.Ok, Role: not ReplicaRole.Learner, Applied: > 0 }
        && !space.Node.Stopping.IsCancellationRequested
            ? ReadAsync(space, isStale: true)
            : default;

    private static async ValueTask<string?> ReadAsync(EtcdSpace space, bool isStale)
    {
        try
        {
            await ReadSizeAsync(space, isStale, EtcdSpace.DefaultTimeoutMs);
            return null;
        }
        catch (RpcException failure)
        {
            return failure.Status.Detail;
        }
    }

    private static async ValueTask<SpaceSize> ReadSizeAsync(EtcdSpace space, bool isStale, uint timeoutMs) =>
        !space.Node.HasStarted ? throw EtcdErrors.NoLeader
        : space.Node.Stopping.IsCancellationRequested ? throw EtcdErrors.Stopped
        : (await space.SendAsync(SpaceCalls.Size(space.Name), isStale, timeoutMs, UserMeter.Unlimited, client: null, default)).Result;

    /// <summary>A check of <c>/livez</c> or <c>/readyz</c>. It returns why it failed, or null.</summary>
    private sealed record Check(string Name, Func<EtcdSpace, ValueTask<string?>> RunAsync);
}
