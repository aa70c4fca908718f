using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using Holdfast.Cli.Hosting;
using Holdfast.Client;
using Holdfast.Workbench.Processes;

namespace Holdfast.Cli.Commands;

/// <summary>A process that runs while a lock is held. It gets the signals that this one gets, and is ended when the lock is lost.</summary>
internal sealed class GuardedProcess(string[] command, IHeldLock held, TimeSpan timeToLive)
{
    /// <summary>What ends at its own pace has that share of the lock's time for it, which is over before the lock is.</summary>
    private const int PatienceDivisor = 12;

    /// <summary>Runs it; gives its exit status, which is 128 and the signal's number when one ended it.</summary>
    /// <exception cref="UsageException">There is no such program.</exception>
    /// <exception cref="CommandFailedException">The lock was lost.</exception>
    public async Task<int> RunAsync(CliHost host)
    {
        await host.Out.FlushAsync();
        using Process process = Start();
        using PosixSignalRegistration terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Forward);
        using PosixSignalRegistration hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Forward);
        using PosixSignalRegistration quit = PosixSignalRegistration.Create(PosixSignal.SIGQUIT, Forward);
        using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Forward);
        using CancellationTokenRegistration lost = held.Lost.Register(() => ProcessSignals.Send(process.Id, PosixSignal.SIGTERM));
        using var overdue = new CancellationTokenSource();
        using CancellationTokenRegistration late = held.Lost.Register(() => overdue.CancelAfter(timeToLive / PatienceDivisor));
        using CancellationTokenRegistration kill = overdue.Token.Register(() => process.Kill());
        await process.WaitForExitAsync();
        return held.Lost.IsCancellationRequested
            ? throw new CommandFailedException(
                "the lock was lost because it could not be renewed in time; the command was terminated", ExitStatus.Refused)
            : process.ExitCode;

        void Forward(PosixSignalContext context)
        {
            context.Cancel = true;

            // A terminal has sent it to both processes.
            if (context.Signal != PosixSignal.SIGINT || Console.IsInputRedirected)
            {
                ProcessSignals.Send(process.Id, context.Signal);
            }
        }
    }

    private Process Start()
    {
        var start = new ProcessStartInfo(command[0], command[1..]) { UseShellExecute = false };
        start.Environment["HOLDFAST_LOCK_KEY"] = Encoding.UTF8.GetString(held.Key.Span);
        start.Environment["HOLDFAST_LOCK_TOKEN"] = held.Token.ToString();
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception failure)
        {
            // The exception's own message repeats the name and adds the working directory.
            string why = Directory.Exists(command[0]) ? "it is a folder" : Marshal.GetPInvokeErrorMessage(failure.NativeErrorCode);
            throw new UsageException($"can't run '{command[0]}': {why.TrimEnd('.')}; give the path of an executable, or a name in PATH");
        }
    }
}
