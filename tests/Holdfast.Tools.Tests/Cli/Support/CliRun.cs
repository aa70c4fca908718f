using System.Text;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Shell;
using Holdfast.Client;
using Holdfast.Server;

namespace Holdfast.Cli.Tests.Support;

/// <summary>The program with everything outside it replaced.</summary>
internal sealed class CliRun : IServerPrograms
{
    public MemoryClient Client { get; } = new();

    public Dictionary<string, string> Variables { get; } = [];

    public string Input { get; init; } = string.Empty;

    /// <summary>Replaces <see cref="Input"/>.</summary>
    public Stream? InputStream { get; init; }

    /// <summary>Ctrl-C during a command of a shell.</summary>
    public Interrupts Interrupts { get; } = new();

    /// <summary>Where text goes in the place of <see cref="Output"/>.</summary>
    public Stream? Pipe { get; init; }

    public ITerminal? Terminal { get; init; }

    public bool OutputIsTerminal { get; init; }

    /// <summary>Whether it speaks to the nodes that its flags name, and not to <see cref="Client"/>.</summary>
    public bool HasNodes { get; init; }

    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Ctrl-C.</summary>
    public CancellationToken Interrupt { get; init; }

    /// <summary>The options of the clients that were asked for.</summary>
    public List<HoldfastClientOptions> Connected { get; } = [];

    public ServerOptions? Server { get; private set; }

    public ProxyOptions? Proxy { get; private set; }

    public DevOptions? Dev { get; private set; }

    public RecoverOptions? Recover { get; private set; }

    public string Error { get; private set; } = string.Empty;

    public string Output => Encoding.UTF8.GetString(OutputBytes);

    public byte[] OutputBytes { get; private set; } = [];

    /// <summary>Runs the program; gives its exit status. Output gathers over runs.</summary>
    public async Task<int> RunAsync(params string[] arguments)
    {
        using var output = new MemoryStream();
        await using var error = new StringWriter { NewLine = "\n" };
        await using var text = new StreamWriter(Pipe ?? output, new UTF8Encoding(false), leaveOpen: true) { NewLine = "\n" };
        int status = await CliApplication.RunAsync(arguments, CreateHost(output, text, error), Interrupt);
        OutputBytes = [.. OutputBytes, .. output.ToArray()];
        Error += error.ToString();
        return status;
    }

    public CliHost CreateHost(Stream output, TextWriter text, TextWriter error) => new()
    {
        Input = InputStream ?? new MemoryStream(Encoding.UTF8.GetBytes(Input)),
        Output = output,
        Out = text,
        Error = error,
        Variable = name => Variables.GetValueOrDefault(name),
        Connect = options =>
        {
            Connected.Add(options);
            return new ClientLease(
                HasNodes ? new HoldfastClient(options with { AttemptTimeout = ServedNode.Patience }) : Client, Owned: true);
        },
        Servers = this,
        Clock = Clock,
        Interrupts = Interrupts,
        Terminal = Terminal,
        OutputIsTerminal = OutputIsTerminal,
    };

    public Task<int> RunServerAsync(ServerOptions options, CancellationToken cancellationToken)
    {
        Server = options;
        return Task.FromResult(0);
    }

    public Task<int> RunProxyAsync(ProxyOptions options, CancellationToken cancellationToken)
    {
        Proxy = options;
        return Task.FromResult(0);
    }

    public Task<int> RunDevAsync(DevOptions options, CancellationToken cancellationToken)
    {
        Dev = options;
        return Task.FromResult(0);
    }

    public int RunRecover(RecoverOptions options, TextWriter output, TextWriter error)
    {
        Recover = options;
        return 0;
    }

    public int RunResetUser(string directory, string user, TextWriter output, TextWriter error)
    {
        output.WriteLine($"{directory} {user}");
        return 0;
    }
}
