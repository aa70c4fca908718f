using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Holdfast.Cli.Backups;
using Holdfast.Cli.Hosting;
using Holdfast.Primitives;
using Holdfast.Rest.Backups;
using Holdfast.Transfer.Formatting;
using Spectre.Console;
using static Holdfast.Cli.Output.Tables;

namespace Holdfast.Cli.Commands;

/// <summary><c>backup</c></summary>
internal static class BackupCommands
{
    public static Command Of(CliHost host) => new("backup", "Take, list, schedule and verify backups")
    {
        new BackupNowCommand(host),
        new BackupListCommand(host),
        new BackupScheduleCommand(host),
        new BackupVerifyCommand(host),
    };

    /// <summary>The contents of a backup in words. The keys of etcd keyspaces are not among its <paramref name="keys"/>.</summary>
    public static string DescribeContents(long keys, IReadOnlyList<string> keyspaces)
    {
        string named = $"the etcd {(keyspaces.Count == 1 ? "keyspace" : "keyspaces")} '{string.Join("', '", keyspaces)}'";
        return keyspaces.Count == 0 ? Plural.Of(keys, "key") : keys == 0 ? named : $"{Plural.Of(keys, "key")} and {named}";
    }
}

/// <summary><c>backup now</c></summary>
internal sealed class BackupNowCommand : BackupCommand
{
    public BackupNowCommand(CliHost host)
        : base(host, "now", "Take a full backup now and verify it") => Options.Add(Switches.Json);

    protected override async Task<int> RunAsync(Invocation call, BackupApi backups, CancellationToken cancellationToken)
    {
        BackupBody taken = await ShowAsync(call, show => backups.TakeAsync(show, cancellationToken));
        string contents = BackupCommands.DescribeContents(taken.Pairs, taken.Keyspaces ?? []);
        call.Say(call.Json
            ? JsonSerializer.Serialize(taken, BackupJson.Default.BackupBody)
            : string.Create(CultureInfo.InvariantCulture,
                $"backed up and verified: {contents}, {Units.Size(taken.Bytes)}, as of {TextOf(taken.Until)}"));
        return ExitStatus.Done;
    }
}

/// <summary><c>backup list</c></summary>
internal sealed class BackupListCommand : BackupCommand
{
    public BackupListCommand(CliHost host)
        : base(host, "list", "List the backups, the restore points and the schedule") => Options.Add(Switches.Json);

    protected override async Task<int> RunAsync(Invocation call, BackupApi backups, CancellationToken cancellationToken)
    {
        BackupsBody all = await backups.ListAsync(cancellationToken);
        if (call.Json)
        {
            call.Say(JsonSerializer.Serialize(all, BackupJson.Default.BackupsBody));
            return ExitStatus.Done;
        }

        string? ownId = (await call.Client.GetClusterAsync(cancellationToken)).Id;
        BackedUpClusterBody[] others = [.. all.Clusters.Where(cluster => cluster.Id != ownId && cluster.Backups.Count > 0)];
        call.Say($"backups in {all.Place}: {Describe(all.Schedule)}");
        if (others.Length > 0)
        {
            string count = Plural.Of(others.Length, "other cluster");
            call.Say($"this cluster is {ownId ?? "not formed yet"}; the location has backups of {count}");
        }

        if (all.Status is { } status)
        {
            string subject = others.Length > 0 ? "this cluster: " : "";
            call.Say(subject + (status.Problem is { } problem ? $"the last attempt failed: {problem}"
                : status.Until is { } until
                    ? $"all writes acknowledged before {TextOf(until)} can be restored" : "the first backup is being taken"));
            if (status.GapSince is { } gap)
            {
                call.Say($"the backups have had a gap since {TextOf(gap)}; a new full backup will close it");
            }
        }

        Table table = TableOf("cluster", "from (UTC)", "until (UTC)", "keys", "size", "verified");
        foreach (BackedUpClusterBody cluster in all.Clusters)
        {
            foreach (BackupBody backup in cluster.Backups)
            {
                string[] cells = [cluster.Id, TextOf(backup.From), TextOf(backup.Until), Number(backup.Pairs), Units.Size(backup.Bytes), backup.Checked ? "yes" : "no"];
                table.AddRow([.. cells.Select(static text => Cell(text, null))]);
            }
        }

        Write(ConsoleOf(call.Host.Out, call.Host.OutputIsTerminal), call.Host.Out, table);
        WritePoints(call, all.Clusters);
        foreach (BackedUpClusterBody cluster in all.Clusters)
        {
            foreach (MissingPointBody point in cluster.MissingPoints ?? [])
            {
                call.Say($"{point.Name} of cluster {cluster.Id} can't be restored: the backups have a gap there");
            }
        }

        WriteRestoreCommands(call, others);
        return ExitStatus.Done;
    }

    /// <summary>A schedule in words.</summary>
    public static string Describe(BackupScheduleBody schedule) => schedule.Paused == true
        ? "paused"
        : $"incremental backup every {schedule.Every}, full backup every {schedule.CopyEvery}, kept for {schedule.Keep}";

    /// <summary>A cluster that replaces a lost one has a new ID, so the restore must name the old one.</summary>
    private static void WriteRestoreCommands(Invocation call, BackedUpClusterBody[] others)
    {
        foreach (BackedUpClusterBody cluster in others.OrderBy(static cluster => cluster.Backups[0].Until))
        {
            BackupBody latest = cluster.Backups[0];
            call.Say("");
            call.Say($"the latest backup of cluster {cluster.Id} has {Plural.Of(latest.Pairs, "key")}, as of {TextOf(latest.Until)}");
            call.Say("to restore it into this cluster, with its users and their secrets:");
            call.Say($"  holdfast restore --cluster {cluster.Id} --users");
        }
    }

    private static void WritePoints(Invocation call, IReadOnlyList<BackedUpClusterBody> clusters)
    {
        foreach (BackedUpClusterBody cluster in clusters.Where(static cluster => cluster.Points is { Count: > 0 }))
        {
            Table table = TableOf("restore point (--point)", "time (UTC)", "keys", "exact", "deleted after it");
            foreach (RestorePointBody point in cluster.Points!)
            {
                string deleted = point.Cause switch
                {
                    "flushdb" => $"database {point.Scope}",
                    "clear" when point.Scope.Length > 0 => $"prefix {point.Scope}",
                    "restore" => "-",
                    _ => "all keys",
                };
                string[] cells =
                    [point.Name, TextOf(point.Time), point.Keys is { } keys ? Number(keys) : "-", point.Exact ? "yes" : "no", deleted];
                table.AddRow([.. cells.Select(static text => Cell(text, null))]);
            }

            call.Say("");
            call.Say($"named restore points of cluster {cluster.Id}:");
            Write(ConsoleOf(call.Host.Out, call.Host.OutputIsTerminal), call.Host.Out, table);
        }
    }
}

/// <summary><c>backup schedule</c></summary>
internal sealed class BackupScheduleCommand : BackupCommand
{
    private static readonly Option<string?> Every = Time("--every",
        "How often to back up changes. If the whole cluster is lost, you lose roughly the writes of the last interval. Initially 10s.");
    private static readonly Option<string?> CopyEvery = Time("--copy-every", "Maximum time between full backups. Initially 1d.");
    private static readonly Option<string?> Keep = Time("--keep", "How long to keep backups. Initially 14d.");
    private static readonly Option<bool> Pause = new("--pause") { Description = "Pause backups until --resume" };
    private static readonly Option<bool> Resume = new("--resume") { Description = "Resume backups" };

    public BackupScheduleCommand(CliHost host)
        : base(host, "schedule", "Show or change the cluster's backup schedule")
    {
        foreach (Option option in new Option[] { Every, CopyEvery, Keep, Pause, Resume })
        {
            Options.Add(option);
        }

        Validators.Add(static result =>
        {
            if (result.GetValue(Pause) && result.GetValue(Resume))
            {
                result.AddError("--pause and --resume cannot be used together");
            }
        });
    }

    protected override async Task<int> RunAsync(Invocation call, BackupApi backups, CancellationToken cancellationToken)
    {
        bool? paused = call.Flags.GetValue(Pause) ? true : call.Flags.GetValue(Resume) ? false : null;
        var change = new BackupScheduleBody(call.Flags.GetValue(Every), call.Flags.GetValue(CopyEvery), call.Flags.GetValue(Keep), paused);
        BackupScheduleBody schedule = change == new BackupScheduleBody(null, null, null, null)
            ? (await backups.ListAsync(cancellationToken)).Schedule
            : await backups.ScheduleAsync(change, cancellationToken);
        call.Say(BackupListCommand.Describe(schedule));
        return ExitStatus.Done;
    }

    private static Option<string?> Time(string name, string description) => new(name) { Description = description, HelpName = "time" };
}
