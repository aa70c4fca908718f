using System.Runtime.InteropServices;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Server;

namespace Holdfast.Cli;

/// <summary>The programs of the server room.</summary>
internal sealed class ServerPrograms : IServerPrograms
{
    public Task<int> RunServerAsync(ServerOptions options, CancellationToken cancellationToken) =>
        UntilClosedAsync(stop => ServerProgram.RunAsync(options with { RedisImporter = StartupImport.RunAsync }, stop), cancellationToken);

    public Task<int> RunProxyAsync(ProxyOptions options, CancellationToken cancellationToken) =>
        UntilClosedAsync(stop => ProxyProgram.RunAsync(options, stop), cancellationToken);

    public Task<int> RunDevAsync(DevOptions options, CancellationToken cancellationToken) =>
        UntilClosedAsync(stop => DevProgram.RunAsync(options, stop), cancellationToken);

    public int RunRecover(RecoverOptions options, TextWriter output, TextWriter error) => RecoverProgram.Run(options, output, error);

    public int RunResetUser(string directory, string user, TextWriter output, TextWriter error) => ResetUserProgram.Run(directory, user, output, error);

    /// <summary>
    /// A node that writes to a terminal stops cleanly when that is closed. Any other ignores SIGHUP as Redis does, since log rotation and
    /// certificate hooks send it. SIGQUIT, which is Ctrl+Break on Windows, stops every node.
    /// </summary>
    private static async Task<int> UntilClosedAsync(Func<CancellationToken, Task<int>> run, CancellationToken cancellationToken)
    {
        HeapLimit.Apply();

        // Nodes print their addresses and paths, and libraries may write to the console.
        Console.SetOut(SafeWriter.Wrap(Console.Out));
        Console.SetError(SafeWriter.Wrap(Console.Error));
        bool hasTerminal = !Console.IsOutputRedirected || !Console.IsErrorRedirected;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var stopped = new ManualResetEventSlim();
        using PosixSignalRegistration quit = PosixSignalRegistration.Create(PosixSignal.SIGQUIT, context =>
        {
            context.Cancel = true;
            stop.Cancel();
        });
        using PosixSignalRegistration closed = PosixSignalRegistration.Create(PosixSignal.SIGHUP, context =>
        {
            context.Cancel = true;
            if (hasTerminal || WindowsConsole.KillsOnClose)
            {
                stop.Cancel();
            }

            if (WindowsConsole.KillsOnClose)
            {
                stopped.Wait(CancellationToken.None);
            }
        });
        try
        {
            return await run(stop.Token);
        }
        finally
        {
            stopped.Set();
        }
    }
}
