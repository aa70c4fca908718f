using System.Net;
using Holdfast.Api;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Holdfast.ConsoleSite.Tests;

/// <summary>The console on a real Kestrel at a loopback port that the system chose, in a cluster of one node.</summary>
public sealed class SiteHost : IAsyncLifetime, IClusterViewSource
{
    private static readonly HttpClient Client = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false, AutomaticDecompression = DecompressionMethods.None });
    private WebApplication? _app;
    private Uri? _address;

    /// <inheritdoc/>
    public ClusterView Current { get; set; } = new()
    {
        Epoch = 1,
        Version = "0.1.0",
        Replicas = 1,
        PartitionBy = "key",
        System = new SystemView(0, 1, [0]),
        Problems = [],
        Nodes = [],
        Partitions = [],
    };

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddSingleton<IClusterViewSource>(this);
        _app = builder.Build();
        ConsolePages.Map(_app);
        await _app.StartAsync();
        _address = new Uri(_app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.Single());
    }

    /// <inheritdoc/>
    public async Task DisposeAsync() => await _app!.DisposeAsync();

    /// <summary>Asks for a path, with headers as <c>Name: value</c>.</summary>
    internal async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, params string[] headers)
    {
        using var request = new HttpRequestMessage(method, new Uri(_address!, path));
        foreach (string header in headers)
        {
            int colon = header.IndexOf(':', StringComparison.Ordinal);
            request.Headers.TryAddWithoutValidation(header[..colon], header[(colon + 2)..]);
        }

        return await Client.SendAsync(request);
    }
}
