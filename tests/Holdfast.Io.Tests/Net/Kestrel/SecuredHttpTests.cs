using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Holdfast.Net.Kestrel;
using Holdfast.Net.Listening;
using Holdfast.Net.Tests.Support;
using Holdfast.Net.Tests.Tls;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Holdfast.Net.Tests.Kestrel;

public sealed class SecuredHttpTests : IDisposable
{
    private readonly TestLoop _test = new();
    private readonly TlsPorts _tls = new();
    private readonly HandoffListenerFactory _handoff = new();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Http_over_tls_is_served_with_bodies_of_any_size(int version)
    {
        await using WebApplication app = await StartAsync();
        using PortListener listener = _test.Listen(_ => new TestHandler(), http: _handoff, tls: _tls.Settings());
        using (HttpClient http = CreateClient(certificate: null))
        {
            foreach (int size in (int[])[0, 1, 100_000, 5_000_000])
            {
                string body = new('x', size);
                Assert.Equal($"HTTP/{(version == 1 ? "1.1" : "2")} https no certificate {body}", await AskAsync(http, listener, version, body));
            }
        }

        Eventually.True(() => listener.Connections == 0, "connections that Kestrel closed are counted out");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Requests_know_the_certificate_of_their_client(int version)
    {
        await using WebApplication app = await StartAsync();
        using PortListener listener = _test.Listen(_ => new TestHandler(), http: _handoff, tls: _tls.Settings(asksClients: true));
        using X509Certificate2 certificate = _tls.Authority.Issue("ada");
        using HttpClient http = CreateClient(certificate);
        Assert.EndsWith(" https CN=ada hi", await AskAsync(http, listener, version, "hi"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_that_ends_its_side_gets_its_answer_and_a_proper_end()
    {
        await using WebApplication app = await StartAsync();
        using PortListener listener = _test.Listen(_ => new TestHandler(), http: _handoff, tls: _tls.Settings());
        for (int i = 0; i < 20; i++)
        {
            await using SslStream client = await _tls.ConnectAsync(listener);
            await client.WriteAsync(Encoding.ASCII.GetBytes("PUT / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\nhi"));
            await client.ShutdownAsync();
            string reply = await client.ReceiveToEndAsync();
            Assert.StartsWith("HTTP/1.1 200 OK\r\n", reply, StringComparison.Ordinal);
            Assert.EndsWith("https no certificate hi\r\n0\r\n\r\n", reply, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_request_whose_first_line_comes_in_pieces_reaches_kestrel_whole()
    {
        await using WebApplication app = await StartAsync();
        using PortListener listener = _test.Listen(_ => new TestHandler(), http: _handoff, tls: _tls.Settings());
        await using SslStream client = await _tls.ConnectAsync(listener);
        foreach (byte one in "POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: 2\r\n\r\nhi"u8.ToArray())
        {
            await client.WriteAsync(new[] { one });
        }

        Assert.Contains("https no certificate hi", await client.ReceiveToEndAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task An_idle_connection_does_not_hold_up_the_end(int version)
    {
        await using WebApplication app = await StartAsync();
        using PortListener listener = _test.Listen(_ => new TestHandler(), http: _handoff, tls: _tls.Settings());
        using HttpClient http = CreateClient(certificate: null);
        await AskAsync(http, listener, version, "hi");
        Assert.Equal(1, listener.Connections);
        await app.StopAsync().WaitAsync(Eventually.Patience);
        Eventually.True(() => listener.Connections == 0, "Kestrel closes it");
    }

    [Fact]
    public async Task Http_over_tls_is_refused_when_kestrel_does_not_listen()
    {
        using PortListener listener = _test.Listen(_ => new TestHandler(), http: _handoff, tls: _tls.Settings());
        await using SslStream client = await _tls.ConnectAsync(listener);
        await client.WriteAsync("GET / HTTP/1.1\r\n\r\n"u8.ToArray());
        Assert.StartsWith("HTTP/1.1 503 ", await client.ReceiveToEndAsync(), StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _test.Dispose();
        _tls.Dispose();
    }

    private async Task<WebApplication> StartAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = Timeout.InfiniteTimeSpan);
        _handoff.Configure(builder.WebHost);
        WebApplication app = builder.Build();
        app.Run(async context =>
        {
            using var body = new StreamReader(context.Request.Body);
            string client = context.Features.Get<ITlsConnectionFeature>()?.ClientCertificate?.Subject ?? "no certificate";
            await context.Response.WriteAsync($"{context.Request.Protocol} {context.Request.Scheme} {client} {await body.ReadToEndAsync()}");
        });
        await app.StartAsync();
        return app;
    }

    private HttpClient CreateClient(X509Certificate2? certificate) => new(new SocketsHttpHandler
    {
        SslOptions =
        {
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { _tls.Authority.Certificate },
                RevocationMode = X509RevocationMode.NoCheck,
            },
            ClientCertificateContext = certificate is null ? null : SslStreamCertificateContext.Create(certificate, [], offline: true),
        },
    });

    private static async Task<string> AskAsync(HttpClient http, PortListener listener, int version, string body)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"https://localhost:{listener.EndPoints[0].Port}/")
        {
            Version = new Version(version, version == 1 ? 1 : 0),
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new StringContent(body),
        };
        using HttpResponseMessage response = await http.SendAsync(request);
        return await response.Content.ReadAsStringAsync();
    }
}
