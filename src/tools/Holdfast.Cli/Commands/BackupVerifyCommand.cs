using System.CommandLine;
using System.Globalization;
using Holdfast.Backup;
using Holdfast.Backup.Format;
using Holdfast.Backup.Restoring;
using Holdfast.Backup.Stores;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;

namespace Holdfast.Cli.Commands;

/// <summary><c>backup verify</c>: it needs no cluster, since that may be gone.</summary>
internal sealed class BackupVerifyCommand : Command
{
    private readonly CliHost _host;

    public BackupVerifyCommand(CliHost host)
        : base("verify", "Check that a backup is intact and count its keys. Needs no running cluster.")
    {
        _host = host;
        Options.Add(ServerSettings.Backups.CreateFlag());
        Options.Add(RestoreCommand.Cluster);
        Options.Add(RestoreCommand.At);
        Options.Add(RestoreCommand.Point);
        Validators.Add(RestoreCommand.CheckTime);
        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult flags, CancellationToken cancellationToken)
    {
        SettingSources sources = await SettingSources.OfAsync(flags, _host.Variable, cancellationToken);
        string place = ServerSettings.Backups.In(sources)
            ?? throw new UsageException("the backup location is missing: add --backups FOLDER or --backups s3://BUCKET/FOLDER");
        var line = new ProgressLine(_host.Error, _host.ErrorIsTerminal, _host.Clock);
        try
        {
            var options = new RestoreOptions
            {
                Cluster = flags.GetValue(RestoreCommand.Cluster),
                At = RestoreCommand.TimeOf(flags, _host.Clock),
                Point = flags.GetValue(RestoreCommand.Point),
            };
            (string cluster, DateTimeOffset time, long keys, IReadOnlyList<string> keyspaces) =
                await BackupService.VerifyAsync(BackupStores.Open(place), options, new Shown(line), cancellationToken);
            line.Clear();
            await _host.Out.WriteLineAsync(string.Create(CultureInfo.InvariantCulture,
                $"the backup of cluster {cluster} is intact: {BackupCommands.DescribeContents(keys, keyspaces)} "
                + $"as of {time.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}"), CancellationToken.None);
            return ExitStatus.Done;
        }
        catch (Exception failure) when (failure is BackupStoreException or DamagedBackupException or NoBackupException)
        {
            line.Clear();
            throw new CommandFailedException(failure.Message);
        }
    }

    private sealed class Shown(ProgressLine line) : IProgress<BackupProgress>
    {
        public void Report(BackupProgress value) => line.Show($"{value.Doing}: {value.Done:N0} of {value.Of:N0} {value.Unit}");
    }
}
