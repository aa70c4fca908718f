using System.CommandLine;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Settings;
using Holdfast.Cli.Settings.RedisServer;
using Holdfast.Server;
using Directive = Holdfast.Cli.Settings.RedisServer.Directive;

namespace Holdfast.Cli.Commands;

/// <summary><c>server</c>: one node.</summary>
internal sealed class ServerCommand : Command
{
    public ServerCommand(CliHost host)
        : base("server", "Run one node until SIGTERM or Ctrl-C")
    {
        foreach (Setting setting in ServerSettings.OfServer)
        {
            Options.Add(setting.CreateFlag());
        }

        Option<string[]> redisFlags = RedisFlags.CreateOption();
        Option<bool> asRedis = RedisFlags.CreateSwitch();
        Option<bool> asStack = RedisFlags.CreateStackSwitch();
        var redisFile = new Argument<string?>("redis.conf")
        {
            Description = "A Redis configuration file. You can also pass redis-server flags, such as --requirepass and --dir.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Options.Add(redisFlags);
        Options.Add(asRedis);
        Options.Add(asStack);
        Arguments.Add(redisFile);
        SetAction(async (flags, cancellationToken) =>
        {
            SettingSources sources = await SettingSources.OfAsync(flags, host.Variable, cancellationToken);
            var stack = new RedisStack(host.Variable);
            Directive[] given = [.. (flags.GetValue(redisFlags) ?? []).Select(RedisFlags.Unpack)];
            string? file = flags.GetValue(redisFile) ?? (flags.GetValue(asStack) ? stack.ConfigurationFile : null);
            Directive[] directives = [.. stack.ReadDirectives(flags.GetValue(asStack), file, given), .. given];
            ServerOptions options =
                await RedisConfiguration.ReadAsync(file, directives, flags.GetValue(asRedis), sources, cancellationToken);
            options = stack.Warnings.Any() ? options with { Warnings = [.. options.Warnings, .. stack.Warnings] } : options;
            return await host.Servers.RunServerAsync(options, cancellationToken);
        });
    }
}

/// <summary><c>proxy</c>: a way into a cluster.</summary>
internal sealed class ProxyCommand : Command
{
    public ProxyCommand(CliHost host)
        : base("proxy", "Run a proxy that forwards requests to the cluster. It stores no data and does not vote.")
    {
        foreach (Setting setting in ServerSettings.OfProxy)
        {
            Options.Add(setting.CreateFlag());
        }

        SetAction(async (flags, cancellationToken) =>
        {
            SettingSources sources = await SettingSources.OfAsync(flags, host.Variable, cancellationToken);
            return await host.Servers.RunProxyAsync(ServerSettings.Proxy(sources), cancellationToken);
        });
    }
}

/// <summary><c>dev</c>: a cluster in one process, to try things on.</summary>
internal sealed class DevCommand : Command
{
    public DevCommand(CliHost host)
        : base("dev", "Run a local development cluster in one process")
    {
        foreach (Setting setting in ServerSettings.OfDev)
        {
            Options.Add(setting.CreateFlag());
        }

        SetAction(async (flags, cancellationToken) =>
        {
            SettingSources sources = await SettingSources.OfAsync(flags, host.Variable, cancellationToken);
            return await host.Servers.RunDevAsync(ServerSettings.Dev(sources), cancellationToken);
        });
    }
}
