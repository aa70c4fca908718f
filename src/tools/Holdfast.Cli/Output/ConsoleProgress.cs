using Holdfast.Cli.Hosting;
using Holdfast.Transfer;

namespace Holdfast.Cli.Output;

/// <summary>Prints a migration's events as lines. Its status is updated in place on a terminal, and else printed once a minute.</summary>
internal sealed class ConsoleProgress(CliHost host) : ITransferProgress
{
    private static readonly TimeSpan Pace = TimeSpan.FromMinutes(1);

    private readonly ProgressLine _progress = new(host.Error, host.ErrorIsTerminal, host.Clock);
    private long _logged = host.Clock.GetTimestamp();

    public void Log(string line)
    {
        _progress.Clear();
        host.Out.WriteLine(line);
        host.Out.Flush();
        _logged = host.Clock.GetTimestamp();
    }

    public void ShowStatus(string status)
    {
        if (host.ErrorIsTerminal)
        {
            _progress.Show(status);
        }
        else if (host.Clock.GetElapsedTime(_logged) > Pace)
        {
            Log(status);
        }
    }
}
