using System.Net;
using System.Net.Sockets;
using Holdfast.Cli.Tests.Support;
using Holdfast.TestKit.Nodes;

namespace Holdfast.Cli.Tests.Commands;

public sealed class HealthCommandTests
{
    [Theory]
    [InlineData("--ready", "/health/ready")]
    [InlineData("--serving", "/health/ready?writes=false&partial=true")]
    public async Task Each_flag_requests_its_probe(string flag, string probe)
    {
        using var timeout = new CancellationTokenSource(ServedNode.Patience);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Task<int> status = new CliRun().RunAsync("health", flag, "--endpoint", $"{listener.LocalEndpoint}", "--timeout", "60s");

        using TcpClient client = await listener.AcceptTcpClientAsync(timeout.Token);
        using var reader = new StreamReader(client.GetStream());
        Assert.Equal($"GET {probe} HTTP/1.1", await reader.ReadLineAsync(timeout.Token));
        await client.GetStream().WriteAsync("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"u8.ToArray(), timeout.Token);
        Assert.Equal(0, await status);
    }
}
