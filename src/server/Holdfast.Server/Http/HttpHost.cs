using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Backup;
using Holdfast.Backup.Standby;
using Holdfast.ConsoleSite;
using Holdfast.Etcd;
using Holdfast.Net.Kestrel;
using Holdfast.Rest;
using Holdfast.Rest.Calls;
using Holdfast.Server.Logging;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Holdfast.Server.Http;

/// <summary>Kestrel with the HTTP and etcd front ends and the console, on the connections that the one-port listener hands over.</summary>
internal static class HttpHost
{
    /// <summary>How long requests that are under way may take when the node stops: as long as the node waits at all.</summary>
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(4);

    /// <summary>Makes the application; it serves once started.</summary>
    public static WebApplication Create(
        HandoffListenerFactory connections, IRequestGate gate, AccessControl access, IClusterViewSource cluster, IRouteMap routes, RequestCounts requests, BackupService backups,
        StandbyService standby, RestOptions options, EtcdEndpoints etcd, NodeLog log)
    {
        // Nothing comes from the folder that the node is started in or from ASP.NET's variables: the defaults would also watch that
        // folder, often the data's, and pay for each write to the log.
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore();

        // Below this level, Kestrel logs parts of requests, which may contain keys and secrets.
        builder.Logging.SetMinimumLevel(LogLevel.Warning);

        // Else each request gets an activity and scopes that nobody reads, and every await carries them along.
        builder.Logging.AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None);
        builder.Services.Configure<LoggerFilterOptions>(filter => filter.CaptureScopes = false);
        builder.Logging.AddProvider(log.CreateProvider());
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.RequestHeaderEncodingSelector = AuthorityEncoding.Select;

            // A proxy that terminates TLS passes on its client's :scheme.
            kestrel.AllowAlternateSchemes = true;

            // Room for two of the longest keys, percent-encoded.
            kestrel.Limits.MaxRequestLineSize = 256 * 1024;
            kestrel.Limits.MaxRequestBodySize = null;

            // A gRPC client silently queues the calls beyond this limit, and each of its watches and waiting locks is a stream.
            kestrel.Limits.Http2.MaxStreamsPerConnection = 10_000;
            kestrel.Limits.Http2.InitialStreamWindowSize = HttpBudget.StreamWindowOf(options.Budget);
            kestrel.Limits.Http2.InitialConnectionWindowSize = HttpBudget.ConnectionWindowOf(options.Budget);
        });
        connections.Configure(builder.WebHost);
        builder.Services.Configure<Microsoft.Extensions.Hosting.HostOptions>(host => host.ShutdownTimeout = StopPatience);
        builder.Services.AddSingleton(gate);
        builder.Services.AddSingleton(access);
        builder.Services.AddSingleton(cluster);
        builder.Services.AddSingleton(routes);
        builder.Services.AddSingleton(requests);
        builder.Services.AddSingleton(backups);
        builder.Services.AddSingleton(standby);
        builder.Services.AddHoldfastRest(options);
        WebApplication app = builder.Build();
        app.Use(static next => http =>
        {
            // The connection decides, not the client's claim.
            http.Request.Scheme = http.Features.Get<ITlsConnectionFeature>() is null ? Uri.UriSchemeHttp : Uri.UriSchemeHttps;
            return next(http);
        });
        app.Use(next => etcd.UseMonitoring(app.Services, next));
        app.Use(next => etcd.UseGrpc(app.Services, next));
        RestEndpoints.Map(app);
        app.Use(next => etcd.UseGateway(app.Services, next));
        ConsolePages.Map(app);
        return app;
    }
}
