using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Api;
using Holdfast.Backup;
using Holdfast.Backup.Standby;
using Holdfast.Backup.Standby.Link;
using Holdfast.Rest.Routing;
using Holdfast.Rest.Sessions;
using Holdfast.Rest.Tests.Fakes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Holdfast.Rest.Tests.Hosting;

/// <summary>The front end on a real Kestrel at a loopback port that the system chose, over a store in memory.</summary>
public sealed class RestHost : IAsyncDisposable
{
    private readonly WebApplication _app;
    private readonly HttpClient _client = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false, UseCookies = false });

    private int _left;

    private RestHost(WebApplication app, FakeGate gate, FakeCluster cluster, FakeUsers users)
    {
        _app = app;
        Gate = gate;
        Cluster = cluster;
        Users = users;
        Port = new Uri(app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.Single()).Port;
    }

    public FakeGate Gate { get; }

    public FakeCluster Cluster { get; }

    public FakeUsers Users { get; }

    /// <summary>What the server takes new connections to be from, and to have shown.</summary>
    public (IPAddress Address, X509Certificate2? Certificate) Remote { get; set; } = (IPAddress.Loopback, null);

    /// <summary>The loop that calls begin on; null for the thread pool.</summary>
    public FakeLoop? Loop { get; set; }

    public int Port { get; }

    /// <summary>How many clients left before they had their answer, as far as the server has noticed.</summary>
    public int Left => Volatile.Read(ref _left);

    /// <summary>The links that this process hands out.</summary>
    public LoginLinks Links => _app.Services.GetRequiredService<LoginLinks>();

    /// <summary>What the node counted of requests.</summary>
    public RequestCounts Requests => _app.Services.GetRequiredService<RequestCounts>();

    /// <summary>What there is to call.</summary>
    internal ResourceTable Routes => _app.Services.GetRequiredService<RestFrontEnd>().Routes;

    public static Task<RestHost> StartAsync(params string[] allowedHosts) => StartAsync(new RestOptions { AllowedHosts = allowedHosts });

    public static async Task<RestHost> StartAsync(RestOptions options)
    {
        var gate = new FakeGate();
        var cluster = new FakeCluster();
        var users = new FakeUsers();
        gate.ChangesUser = users.Change;
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Loopback, 0);
            kestrel.Limits.MaxRequestLineSize = 256 * 1024;
        });
        builder.Services.AddSingleton<IRequestGate>(gate);
        builder.Services.AddSingleton(users.Access);
        builder.Services.AddSingleton<IClusterViewSource>(cluster);
        builder.Services.AddSingleton<IRouteMap>(gate);
        builder.Services.AddSingleton<RequestCounts>();
        builder.Services.AddSingleton(new BackupService(new NoBackups(cluster), store: null, TimeProvider.System, static _ => { }, static _ => { }));
        builder.Services.AddSingleton(new StandbyService(new NoBackups(cluster), new StandbyOptions
        {
            Clock = TimeProvider.System,
            Connect = static peer => new HttpSiteLink(peer, certificate: null),
            DescribeSelf = static () => new SiteAddress([], Tls: false),
            Log = static _ => { },
            Publish = static _ => { },
        }));
        builder.Services.AddHoldfastRest(options);
        WebApplication app = builder.Build();
        RestHost? host = null;
        app.Use((http, next) =>
        {
            (http.Connection.RemoteIpAddress, http.Connection.ClientCertificate) = host!.Remote;
            http.RequestAborted.Register(() => Interlocked.Increment(ref host._left));
            return host.Loop is { } loop ? loop.RunAsync(http, next) : next(http);
        });
        RestEndpoints.Map(app);
        app.Use(next => http => http.Request.Path == "/console" ? http.Response.WriteAsync("console") : next(http));
        await app.StartAsync();
        return host = new RestHost(app, gate, cluster, users);
    }

    /// <summary>Sends a request whose target goes out exactly as written; headers are <c>Name: value</c>.</summary>
    public async Task<Answer> SendAsync(string method, string target, byte[]? body, params string[] headers)
    {
        const HttpCompletionOption Whole = HttpCompletionOption.ResponseContentRead;
        using HttpResponseMessage response = await OpenAsync(method, target, body, Whole, headers);
        return await Answer.ReadAsync(response);
    }

    public Task<Answer> SendAsync(string method, string target, params string[] headers) => SendAsync(method, target, null, headers);

    public Task<Answer> PutAsync(string target, string body, params string[] headers) =>
        SendAsync("PUT", target, Encoding.UTF8.GetBytes(body), headers);

    /// <summary>Sends a request and returns as its answer's headers arrive.</summary>
    public Task<HttpResponseMessage> OpenAsync(string method, string target, params string[] headers) =>
        OpenWithBodyAsync(method, target, null, headers);

    /// <summary>The same with a body.</summary>
    public Task<HttpResponseMessage> OpenWithBodyAsync(string method, string target, string? body, params string[] headers) =>
        OpenAsync(method, target, body is null ? null : Encoding.UTF8.GetBytes(body), HttpCompletionOption.ResponseHeadersRead, headers);

    /// <summary>Stops the server as a node that ends does: answers that are under way may finish.</summary>
    public Task StopAsync() => _app.StopAsync();

    /// <summary>Tells the server that it is about to stop.</summary>
    public void BeginStop() => _app.Lifetime.StopApplication();

    /// <summary>Sends text as it is on a connection of its own and reads until the server closes it.</summary>
    public async Task<string> SendRawAsync(string text)
    {
        using TcpClient client = await ConnectAsync();
        await client.GetStream().WriteAsync(Encoding.Latin1.GetBytes(text));
        using var reader = new StreamReader(client.GetStream(), Encoding.Latin1);
        return await reader.ReadToEndAsync();
    }

    public async Task<TcpClient> ConnectAsync()
    {
        var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, Port);
        return client;
    }

    public async ValueTask DisposeAsync()
    {
        Gate.Release();
        _client.Dispose();
        await _app.DisposeAsync();
        Gate.Dispose();
    }

    private async Task<HttpResponseMessage> OpenAsync(
        string method, string target, byte[]? body, HttpCompletionOption completion, string[] headers)
    {
        var asWritten = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
        var uri = new Uri($"http://127.0.0.1:{Port}{target}", asWritten);
        using var request = new HttpRequestMessage(new HttpMethod(method), uri);
        request.Content = body is null ? null : new ByteArrayContent(body);
        foreach (string header in headers)
        {
            int colon = header.IndexOf(':');
            (string name, string value) = (header[..colon], header[(colon + 1)..].Trim());
            Assert.True(
                request.Headers.TryAddWithoutValidation(name, value) || request.Content!.Headers.TryAddWithoutValidation(name, value));
        }

        return await _client.SendAsync(request, completion);
    }
}
