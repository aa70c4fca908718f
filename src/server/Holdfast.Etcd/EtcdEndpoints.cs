using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Logins;
using Holdfast.Rest.Metrics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Holdfast.Etcd;

/// <summary>The etcd v3 API as HTTP middleware. It creates nothing before its first request. Thread-safe.</summary>
/// <param name="ports">The space that each additional port serves. All other ports serve the default space.</param>
/// <param name="metricsPorts">The ports that serve only the probes and metrics of a space, and need no login.</param>
/// <param name="readLogSyncs">Reads how long the syncs of the node's logs took.</param>
/// <param name="scratchDirectory">Where the temporary files of snapshots go.</param>
public sealed class EtcdEndpoints(
    IReadOnlyDictionary<int, SpaceName> ports, IReadOnlyDictionary<int, SpaceName> metricsPorts, Func<LatencyCounts> readLogSyncs,
    string scratchDirectory)
{
    private readonly Lock _lock = new();
    private volatile EtcdFrontEnd? _frontEnd;

    /// <summary>The counters of calls and watches; null before the first request.</summary>
    public EtcdActivity? ReadActivity() => _frontEnd?.ReadActivity();

    /// <summary>The metrics with etcd's names, for the space of a request's port. A cluster without etcd clients has none.</summary>
    public IReadOnlyList<MetricFamily> ReadMetrics(IServiceProvider services, HttpContext http) =>
        _frontEnd is not null || ports.Count + metricsPorts.Count > 0
        || services.GetRequiredService<IClusterViewSource>().Current.Partitions.Any(static partition => partition.Spaces.Count > 0)
            ? MemberMetrics.Read(FrontEnd(services).Spaces.Of(http), readLogSyncs())
            : [];

    /// <summary>Serves the probes, and all requests on the metrics ports. It goes first, because they accept any host name.</summary>
    public RequestDelegate UseMonitoring(IServiceProvider services, RequestDelegate next) => http =>
        Probes.Find(http.Request.Path.Value) is { } probe && IsLiteralPath(http) ? MonitorAsync(http, services, probe)
        : metricsPorts.Count == 0 || !metricsPorts.ContainsKey(http.Connection.LocalPort) ? next(http)
        : MonitorAsync(http, services, http.Request.Path.Value == "/metrics" ? ShowMetrics(services) : RefuseAsync);

    /// <summary>Serves gRPC. It goes before the HTTP API, whose rules for browsers don't apply: browsers can't speak gRPC.</summary>
    public RequestDelegate UseGrpc(IServiceProvider services, RequestDelegate next) => http =>
        http.Request.Protocol is "HTTP/2" && http.Request.ContentType is "application/grpc" or "application/grpc+proto"
            ? FrontEnd(services).Grpc.ServeAsync(http)
            : next(http);

    /// <summary>Serves the JSON gateway. It goes after the HTTP API, which protects it from the pages of other sites.</summary>
    public RequestDelegate UseGateway(IServiceProvider services, RequestDelegate next) => http =>
    {
        string path = http.Request.Path.Value ?? "";
        return JsonGateway.RouteOf(path) is { } route ? FrontEnd(services).Gateway.ServeAsync(http, route)
            : JsonGateway.NamedRouteOf(path) is var (space, read)
                ? FrontEnd(services).Gateway.ServeAsync(http, read, FrontEnd(services).Spaces.Named(space))
            : next(http);
    };

    // The server turns /v1/kv/../../health into /health, but that path belongs to the HTTP API.
    private static bool IsLiteralPath(HttpContext http) =>
        http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.StartsWith(http.Request.Path.Value!, StringComparison.Ordinal);

    private static Task RefuseAsync(HttpContext http, EtcdSpace _) =>
        Probes.ReplyAsync(http, 404, "This port serves only /metrics, /health, /livez, /readyz and /version.\n");

    private Func<HttpContext, EtcdSpace, Task> ShowMetrics(IServiceProvider services) => (http, space) =>
    {
        IEnumerable<MetricFamily> process = services.GetRequiredService<NodeMetrics>().ReadNode()
            .Where(static family => family.Name.StartsWith("process_", StringComparison.Ordinal));
        http.Response.ContentType = MetricsText.ContentType;
        return http.Response.Body.WriteAsync(MetricsText.Of([.. MemberMetrics.Read(space, readLogSyncs()), .. process])).AsTask();
    };

    private async Task MonitorAsync(HttpContext http, IServiceProvider services, Func<HttpContext, EtcdSpace, Task> serve)
    {
        // Only brief calls may stay on the thread of an engine.
        if (http.Features.Get<ICallLoop>() is { } loop && !loop.TryStay(isBrief: false) && loop.IsCurrent)
        {
            await Task.Yield();
        }

        if (HttpMethods.IsGet(http.Request.Method))
        {
            await serve(http, FrontEnd(services).Spaces.Of(http));
            return;
        }

        http.Response.Headers.Allow = HttpMethods.Get;
        await Probes.ReplyAsync(http, 405, "Method Not Allowed\n");
    }

    private EtcdFrontEnd FrontEnd(IServiceProvider services)
    {
        if (_frontEnd is { } existing)
        {
            return existing;
        }

        lock (_lock)
        {
            var node = new NodeServices(
                services.GetRequiredService<IRequestGate>(),
                services.GetRequiredService<GateCallPool>(),
                services.GetRequiredService<HttpBudget>(),
                services.GetRequiredService<IRouteMap>(),
                services.GetRequiredService<IClusterViewSource>(),
                services.GetRequiredService<AccessControl>(),
                services.GetRequiredService<TokenLogins>(),
                services.GetRequiredService<RequestCounts>().Incidents,
                new SnapshotService(scratchDirectory),
                services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);
            return _frontEnd ??= new EtcdFrontEnd(new SpaceDirectory(ports, metricsPorts, node), node);
        }
    }
}
