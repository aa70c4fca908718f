using Holdfast.Cli.Tests.Support;
using Holdfast.Server;
using Holdfast.Server.Hosting;

namespace Holdfast.Cli.Tests.Servers;

public sealed class FirstStartGuardTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly ServerOptions _options;

    public FirstStartGuardTests() =>
        _options = new ServerOptions { Data = _directory.PathOf(""), ClusterSecretFile = _directory.PathOf("secret") };

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("secret")]
    [InlineData("manifest")]
    public void No_peer_can_stop_a_node_that_already_has_a_secret_or_data(string file)
    {
        Assert.True(new FirstStartGuard(_options).IsOn);
        _directory.Write(file, "x");
        Assert.False(new FirstStartGuard(_options).IsOn);
    }

    [Fact]
    public void The_first_start_is_repeated_until_no_peer_stops_it()
    {
        var first = new FirstStartGuard(_options);
        _directory.Write("secret", "x");
        _directory.Write("manifest", "x");
        Assert.Contains("--join", first.Stop("192.0.2.1").Message, StringComparison.Ordinal);

        var second = new FirstStartGuard(_options);
        Assert.True(second is { IsOn: true, IsRepeated: true });
        second.ClearMarker();
        Assert.False(new FirstStartGuard(_options).IsOn);
    }
}
