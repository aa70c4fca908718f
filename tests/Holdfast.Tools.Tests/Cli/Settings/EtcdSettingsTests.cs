using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Settings;

public sealed class EtcdSettingsTests
{
    private readonly CliRun _cli = new();

    [Theory]
    [InlineData("server")]
    [InlineData("proxy")]
    public async Task A_port_without_a_name_serves_the_default_keyspace(string command)
    {
        Assert.Equal(0, await _cli.RunAsync(command, "--etcd-port", "2379,events=2381"));
        var ports = _cli.Server?.EtcdPorts ?? _cli.Proxy!.EtcdPorts;
        Assert.Equal(["default=2379", "events=2381"], ports.Select(port => $"{port.Value}={port.Key}").Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("server", 3600)]
    [InlineData("server --etcd-history 30m", 1800)]
    [InlineData("server --etcd-history off", null)]
    public async Task The_history_is_an_hour_unless_it_is_set_or_turned_off(string command, int? seconds)
    {
        Assert.Equal(0, await _cli.RunAsync(command.Split(' ')));
        Assert.Equal(seconds, (int?)_cli.Server!.EtcdHistory?.TotalSeconds);
    }

    [Fact]
    public async Task A_quota_without_a_name_is_for_all_other_keyspaces()
    {
        Assert.Equal(0, await _cli.RunAsync("server", "--etcd-quota", "2GiB,events=1MiB"));
        Assert.Equal((2L << 30, 1L << 20), (_cli.Server!.EtcdQuotas[""], _cli.Server.EtcdQuotas["events"]));
    }

    [Theory]
    [InlineData("--etcd-quota", "1GiB,2GiB")]
    [InlineData("--etcd-quota", "Events=1GiB")]
    [InlineData("--etcd-quota", "0")]
    [InlineData("--etcd-port", "2379,events=2379")]
    [InlineData("--etcd-port", "2379,default=2381")]
    [InlineData("--etcd-port", "Events=2381")]
    [InlineData("--etcd-port", "=2381")]
    [InlineData("--etcd-port", "events")]
    [InlineData("--etcd-port", "65536")]
    [InlineData("--etcd-history", "500ms")]
    [InlineData("--etcd-history", "25d")]
    public async Task An_invalid_value_is_refused_with_the_name_of_its_flag(string flag, string value)
    {
        Assert.Equal(2, await _cli.RunAsync("server", flag, value));
        Assert.Contains(flag, _cli.Error, StringComparison.Ordinal);
    }
}
