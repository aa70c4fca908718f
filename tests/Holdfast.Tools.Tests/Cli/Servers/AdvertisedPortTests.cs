using Holdfast.Cli.Tests.Support;
using Holdfast.Server.Hosting;

namespace Holdfast.Cli.Tests.Servers;

public sealed class AdvertisedPortTests
{
    [Theory]
    [InlineData(26379, 2379, "db:6379")]
    [InlineData(26380, 2380, "db:6380")]
    [InlineData(26379, 56000, "db:60000")]
    [InlineData(30001, 2380, "db:6380", "--advertise-ports", "26379=30001")]
    [InlineData(26379, 2379, "db:7001", "--peer-port", "7000")]
    public async Task Additional_ports_are_shifted_like_the_main_port_unless_they_are_listed(
        int sentinel, int etcd, string advertise, params string[] flags)
    {
        var cli = new CliRun();
        Assert.Equal(0, await cli.RunAsync(["server", "--port", "6379", "--advertise", advertise, .. flags]));

        Assert.Equal((sentinel, etcd), (OwnAddress.AdvertisedPortOf(cli.Server!, 26379), OwnAddress.AdvertisedPortOf(cli.Server!, 2379)));
    }
}
