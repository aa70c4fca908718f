using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Holdfast.Extensions.Tests;

public sealed class HealthCheckTests
{
    [Theory]
    [InlineData(200, """{"health":"ok","problems":[]}""", HealthStatus.Healthy, null)]
    [InlineData(200, """{"health":"degraded","problems":[{"code":"node-down","what":"node 3 was not heard from"}]}""", HealthStatus.Degraded, "node 3 was not heard from")]
    [InlineData(200, """{"health":"unavailable","problems":[]}""", HealthStatus.Unhealthy, "no partition has a leader")]
    [InlineData(403, """{"code":"forbidden","detail":"User 'ada' may not use 'info'."}""", HealthStatus.Unhealthy, "User 'ada' may not use 'info'.")]
    public async Task A_host_is_as_healthy_as_its_cluster(int status, string body, HealthStatus expected, string? description)
    {
        using HttpListener node = Listen(out int port);
        Task answered = AnswerAsync(node, status, body);
        var services = new ServiceCollection();
        services.AddLogging();
        services.AddHoldfastClient($"127.0.0.1:{port}");
        services.AddHealthChecks().AddHoldfast();
        await using ServiceProvider provider = services.BuildServiceProvider();

        HealthReport report = await provider.GetRequiredService<HealthCheckService>().CheckHealthAsync();

        await answered;
        Assert.Equal(expected, report.Entries["holdfast"].Status);
        Assert.Contains(description ?? "", report.Entries["holdfast"].Description ?? "", StringComparison.Ordinal);
    }

    private static HttpListener Listen(out int port)
    {
        using var free = new TcpListener(IPAddress.Loopback, 0);
        free.Start();
        port = ((IPEndPoint)free.LocalEndpoint).Port;
        free.Stop();
        var node = new HttpListener();
        node.Prefixes.Add($"http://127.0.0.1:{port}/");
        node.Start();
        return node;
    }

    private static async Task AnswerAsync(HttpListener node, int status, string body)
    {
        HttpListenerContext call = await node.GetContextAsync();
        Assert.Equal("/v1/cluster", call.Request.Url!.AbsolutePath);
        call.Response.StatusCode = status;
        call.Response.ContentType = "application/json";
        call.Response.Close(Encoding.UTF8.GetBytes(body), willBlock: false);
    }
}
