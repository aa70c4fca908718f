using System.CommandLine;
using Holdfast.Cli.Commands;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Settings;
using Holdfast.Cli.Shell.RedisMode;
using Holdfast.Client;

namespace Holdfast.Cli.Shell;

/// <summary>The program's own commands inside a shell. They inherit its endpoints, timeout, TLS settings and current login.</summary>
internal sealed class HoldfastCommands
{
    private readonly Invocation _call;
    private readonly ConnectionState _state;
    private readonly HoldfastClientOptions _initial;
    private readonly Lazy<RootCommand> _tools;
    private readonly Lazy<RootCommand> _servers;

    public HoldfastCommands(Invocation call, ConnectionState state)
    {
        (_call, _state) = (call, state);
        _initial = ClientSettings.Options(call.Settings, patient: false);
        Root = CommandTree.OfShell(call.Host with { Variable = Variable, Connect = Connect });

        // Long commands configure their own clients, and must not read the shell's next lines as their input.
        _tools = new(() => CommandTree.OfShell(call.Host with { Variable = Variable, Input = Stream.Null }));

        // A server would take the shell's TLS settings and secret for its own.
        _servers = new(() => CommandTree.OfShell(call.Host with { Input = Stream.Null }));
    }

    /// <summary>All commands, for looking up names and syntax.</summary>
    public RootCommand Root { get; }

    /// <summary>The shell's connection settings, with the login of the latest AUTH.</summary>
    public HoldfastClientOptions Options =>
        _state.Login is { } login ? _initial with { User = login.User, Secret = login.Secret } : _initial;

    public Command? Find(string name) => Root.Subcommands.FirstOrDefault(command => command.Name == name);

    public Task<int> RunAsync(IReadOnlyList<string> words, CancellationToken cancellationToken)
    {
        RootCommand root = words.Select(Find).FirstOrDefault(command => command is not null) switch
        {
            null or PutCommand or AppendCommand or GetCommand or DeleteCommand or ListCommand or ClearCommand or IncrCommand
                or StatusCommand => Root,
            DevCommand or ServerCommand or ProxyCommand or VerifyCommand => _servers.Value,
            _ => _tools.Value,
        };
        return CliApplication.RunAsync(root, words, _call.Host, Voice.OfShell, cancellationToken);
    }

    /// <summary>Returns the shell's own client unless the options name another cluster, timeout or user.</summary>
    public ClientLease Connect(HoldfastClientOptions options) =>
        options.Endpoints.SequenceEqual(_initial.Endpoints)
        && (options.Timeout, options.User, options.Secret) == (_initial.Timeout, _initial.User, _initial.Secret)
            ? new ClientLease(_call.Client, Owned: false)
            : _call.Host.Connect(options);

    private string? Variable(string name)
    {
        if (ClientLogin.VariablesOf(Options).FirstOrDefault(variable => variable.Key == name) is { Key: not null } login)
        {
            return login.Value;
        }

        return name == ClientSettings.Endpoint.VariableName ? string.Join(',', _initial.Endpoints)
            : name == ClientSettings.Timeout.VariableName ? $"{_initial.Timeout.TotalMilliseconds:0}ms"
            : ClientTls.All.FirstOrDefault(setting => setting.VariableName == name) is { } tls ? _call.Settings.Find(tls)?.Text
            : _call.Host.Variable(name);
    }
}
