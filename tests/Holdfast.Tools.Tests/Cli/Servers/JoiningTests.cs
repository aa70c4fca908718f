using System.Net;
using Holdfast.Cli.Tests.Support;
using Holdfast.Client;
using Holdfast.Server;
using Holdfast.TestKit.Nodes;

namespace Holdfast.Cli.Tests.Servers;

/// <summary>How a server finds out which node it is.</summary>
[Trait("Tier", "Extended")]
public sealed class JoiningTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly CancellationTokenSource _stop = new();

    public void Dispose()
    {
        _stop.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_new_node_waits_for_the_cluster_and_takes_the_id_that_it_gives()
    {
        var cluster = new Endpoint("localhost", PortRange.Default.FindFree());
        ServerOptions options = Joining(cluster);
        using var stopNode = new CancellationTokenSource();
        Task<int> node = ServerProgram.RunAsync(options, stopNode.Token);
        Task<int> founder = ServerProgram.RunAsync(Founding(cluster), _stop.Token);

        string manifest = Path.Combine(options.Data, "manifest");
        Assert.True(SpinWait.SpinUntil(() => File.Exists(manifest) || node.IsCompleted, TimeSpan.FromMinutes(1)));
        await stopNode.CancelAsync();
        Assert.Equal(0, await node);
        await _stop.CancelAsync();
        Assert.Equal(0, await founder);

        // From here on the directory says it, and nobody is asked.
        Assert.Equal(0, await ServerProgram.RunAsync(options, _stop.Token));
        Assert.Equal(0, await ServerProgram.RunAsync(options with { Id = 1 }, _stop.Token));
        Assert.Equal(1, await ServerProgram.RunAsync(options with { Id = 3 }, _stop.Token));
    }

    [Fact]
    public async Task A_node_that_is_told_to_stop_while_it_waits_for_the_cluster_stops()
    {
        Task<int> node = ServerProgram.RunAsync(Joining(FakeNode.Nobody()), _stop.Token);
        await _stop.CancelAsync();
        Assert.Equal(0, await node);
    }

    [Fact]
    public async Task A_cluster_that_refuses_the_node_is_not_asked_for_ever()
    {
        var cluster = new Endpoint("localhost", PortRange.Default.FindFree());
        Task<int> founder = ServerProgram.RunAsync(Founding(cluster), _stop.Token);
        Assert.Equal(1, await ServerProgram.RunAsync(Joining(cluster) with { Weight = int.MaxValue }, _stop.Token));
        await _stop.CancelAsync();
        Assert.Equal(0, await founder);
    }

    [Fact]
    public async Task A_node_that_others_could_not_reach_or_would_not_hear_asks_for_nothing()
    {
        await using FakeNode cluster = FakeNode.Start((_, _) => { });
        ServerOptions options = Joining(cluster.Endpoint);

        Assert.Equal(1, await ServerProgram.RunAsync(options with { Bind = [IPAddress.Any], Insecure = true }, _stop.Token));
        Assert.Equal(1, await ServerProgram.RunAsync(options with { Peers = [cluster.Endpoint, new Endpoint("elsewhere.invalid", 8000)] }, _stop.Token));
        Assert.Equal(1, await ServerProgram.RunAsync(options with { Peers = [new Endpoint("localhost", options.Port)] }, _stop.Token));
        Assert.Equal(1, await ServerProgram.RunAsync(options with { ClusterSecretFile = _directory.PathOf("missing") }, _stop.Token));
        Assert.Equal(0, cluster.Connections);
    }

    private ServerOptions Joining(Endpoint cluster) =>
        new() { Port = PortRange.Default.FindFree(), RespClusterPort = 0, Data = _directory.PathOf("data"), Peers = [cluster], Joins = true };

    private ServerOptions Founding(Endpoint address) => new() { Id = 0, Port = address.Port, RespClusterPort = 0, Data = _directory.PathOf("founder") };
}
