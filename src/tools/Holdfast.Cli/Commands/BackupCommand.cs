using System.Globalization;
using Holdfast.Cli.Backups;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;

namespace Holdfast.Cli.Commands;

/// <summary>A command about the backups of a cluster.</summary>
internal abstract class BackupCommand(CliHost host, string name, string description) : ClientCommand(host, name, description)
{
    protected abstract Task<int> RunAsync(Invocation call, BackupApi backups, CancellationToken cancellationToken);

    protected sealed override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        using var backups = new BackupApi(ClientSettings.Options(call.Settings, patient: false));
        return await RunAsync(call, backups, cancellationToken);
    }

    /// <summary>Runs long work, and shows how far it is.</summary>
    protected static async Task<T> ShowAsync<T>(Invocation call, Func<Action<string>, Task<T>> work)
    {
        var progress = new ProgressLine(call.Host.Error, call.Host.ErrorIsTerminal, call.Host.Clock);
        try
        {
            return await work(progress.Show);
        }
        finally
        {
            progress.Clear();
        }
    }

    /// <summary>A moment as <c>--at</c> takes it.</summary>
    protected static string TextOf(DateTimeOffset? time) => time?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture) ?? "-";
}
