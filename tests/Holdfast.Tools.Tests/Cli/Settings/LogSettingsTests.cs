using Holdfast.Cli.Tests.Support;
using Holdfast.Server;
using Microsoft.Extensions.Logging;

namespace Holdfast.Cli.Tests.Settings;

public sealed class LogSettingsTests
{
    private readonly CliRun _cli = new();

    [Theory]
    [InlineData("server")]
    [InlineData("proxy")]
    [InlineData("dev")]
    public async Task Each_server_command_takes_the_level_and_the_format(string command)
    {
        _cli.Variables["HOLDFAST_LOG_FORMAT"] = "json";
        _cli.Variables["HOLDFAST_LOG_LEVEL"] = "debug";

        Assert.Equal(0, await _cli.RunAsync(command, "--log-level", "ERROR"));
        Assert.Equal(new LogOptions(LogLevel.Error, LogFormat.Json), _cli.Server?.Log ?? _cli.Proxy?.Log ?? _cli.Dev?.Log);
    }

    [Theory]
    [InlineData("--loglevel verbose", LogLevel.Debug, 0)]
    [InlineData("--loglevel notice --log-format legacy", LogLevel.Information, 0)]
    [InlineData("--loglevel nothing --log-format logfmt", LogLevel.Critical, 1)]
    [InlineData("--loglevel debug --log-level warn", LogLevel.Warning, 1)]
    public async Task The_directives_of_Redis_and_Valkey_are_translated(string flags, LogLevel level, int warnings)
    {
        Assert.Equal(0, await _cli.RunAsync(["server", .. flags.Split(' ')]));
        Assert.Equal((new LogOptions(level), warnings), (_cli.Server!.Log, _cli.Server.Warnings.Count));
    }

    [Theory]
    [InlineData("--log-level", "debug, info, warning, error or critical")]
    [InlineData("--log-format", "text or json")]
    [InlineData("--loglevel", "verbose or notice")]
    public async Task An_unknown_value_is_refused_with_the_valid_ones(string flag, string valid)
    {
        Assert.Equal(2, await _cli.RunAsync("server", flag, "loud"));
        Assert.Contains(valid, _cli.Error, StringComparison.Ordinal);
    }
}
