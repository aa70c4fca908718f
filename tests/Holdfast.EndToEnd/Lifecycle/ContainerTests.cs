using Holdfast.EndToEnd.Harness;
using Holdfast.EndToEnd.Tls;

namespace Holdfast.EndToEnd.Lifecycle;

/// <summary>What a node in a container needs: a health check that shares only its environment, and published ports.</summary>
[Trait("Tier", "Extended")]
public sealed class ContainerTests
{
    [Fact]
    public async Task The_health_check_finds_the_port_and_TLS_of_a_configuration_on_standard_input()
    {
        using var folder = new TemporaryFolder();
        using var certificates = new Certificates();
        int port = FreePorts.Take(2);
        await File.WriteAllTextAsync(folder["redis.conf"], $"""
            bind 127.0.0.1
            tls-cert-file {certificates.NodeFile}
            tls-key-file {certificates.NodeKeyFile}
            tls-ca-cert-file {certificates.AuthorityFile}
            requirepass secret
            """);
        string[] environment = [$"HOLDFAST_DATA={folder["data"]}", $"HOLDFAST_PORT={port + 1}", .. Repository.Command];

        await using var node = NodeProcess.Run(
        [
            "sh", "-c", """exec env "$@" <"$0" """, folder["redis.conf"], .. environment,
            "redis-server", "--dir", folder["other"], "--port", "0", "--tls-port", $"{port}", "--partitions", "1", "-",
        ]);
        await Patience.UntilAsync(
            "the node listens", () => Task.FromResult(node.Log.Contains("listens on", StringComparison.Ordinal)), () => node.Log);

        Assert.Equal($"127.0.0.1:{port} is live\n", (await Tool.RunAsync("env", [.. environment, "health"])).Succeeded().Out);
    }

    [Fact]
    public async Task Cluster_clients_are_told_the_published_port()
    {
        using var folder = new TemporaryFolder();
        int port = FreePorts.Take(4);
        await using var node = NodeProcess.Start(
        [
            "server", "--data", folder["data"], "--partitions", "1", "--port", $"{port}", "--resp-cluster-port", $"{port + 1}",
            "--advertise", $"localhost:{port + 2}",
        ]);
        using var client = new NodeClient(port);
        await Patience.UntilAsync("the node is ready", client.IsReadyAsync, () => node.Log);
        using RawConnection connection = await RawConnection.OpenAsync(port + 1);
        await connection.SendAsync("CLUSTER NODES\r\nQUIT\r\n");

        Assert.Contains($"localhost:{port + 3}@", await connection.ReadToEndAsync(), StringComparison.Ordinal);
    }
}
