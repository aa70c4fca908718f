using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Gate;
using Holdfast.Rest.Logins;
using Holdfast.Rest.Metrics;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Holdfast.Etcd;

/// <summary>The etcd v3 API as HTTP middleware. It creates nothing before its first request. Thread-safe.</summary>
/// <param name="ports">The space that each additional port serves. All other ports serve the default space.</param>
/// <param name="scratchDirectory">Where the temporary files of snapshots go.</param>
public sealed class EtcdEndpoints(IReadOnlyDictionary<int, SpaceName> ports, string scratchDirectory)
{
    private readonly Lock _lock = new();
    private volatile EtcdFrontEnd? _frontEnd;

    /// <summary>The counters of calls and watches; null before the first request.</summary>
    public EtcdActivity? ReadActivity() => _frontEnd?.ReadActivity();

    /// <summary>Serves gRPC. It goes before the HTTP API, whose rules for browsers don't apply: browsers can't speak gRPC.</summary>
    public RequestDelegate UseGrpc(IServiceProvider services, RequestDelegate next) => http =>
        http.Request.Protocol is "HTTP/2" && http.Request.ContentType is "application/grpc" or "application/grpc+proto"
            ? FrontEnd(services).Grpc.ServeAsync(http)
            : next(http);

    /// <summary>Serves the JSON gateway. It goes after the HTTP API, which protects it from the pages of other sites.</summary>
    public RequestDelegate UseGateway(IServiceProvider services, RequestDelegate next) => http => http.Request.Path.Value switch
    {
        "/version" when HttpMethods.IsGet(http.Request.Method) => GatewayProbes.ShowVersionAsync(http),
        "/health" when HttpMethods.IsGet(http.Request.Method) => FrontEnd(services).Probes.ShowHealthAsync(http),
        { } path when JsonGateway.RouteOf(path) is { } route => FrontEnd(services).Gateway.ServeAsync(http, route),
        _ => next(http),
    };

    private EtcdFrontEnd FrontEnd(IServiceProvider services)
    {
        if (_frontEnd is { } existing)
        {
            return existing;
        }

        lock (_lock)
        {
            return _frontEnd ??= new EtcdFrontEnd(ports, new NodeServices(
                services.GetRequiredService<IRequestGate>(),
                services.GetRequiredService<GateCallPool>(),
                services.GetRequiredService<HttpBudget>(),
                services.GetRequiredService<IRouteMap>(),
                services.GetRequiredService<IClusterViewSource>(),
                services.GetRequiredService<AccessControl>(),
                services.GetRequiredService<TokenLogins>(),
                services.GetRequiredService<RequestCounts>().Incidents,
                new SnapshotService(scratchDirectory),
                services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping));
        }
    }
}
