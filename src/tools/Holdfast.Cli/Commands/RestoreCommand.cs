using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json;
using Holdfast.Cli.Backups;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Settings;
using Holdfast.Cli.Shell;
using Holdfast.Primitives;
using Holdfast.Rest.Backups;
using Holdfast.Transfer.Inventory;

namespace Holdfast.Cli.Commands;

/// <summary><c>restore</c></summary>
internal sealed class RestoreCommand : BackupCommand
{
    private static readonly Option<int?> Database = Switches.Parsed(
        "--db", "Restore only this database [default: all, or 0 with --prefix or --pattern]", "n",
        Parsers.Between(0, KeyDatabase.Count - 1), $"a number from 0 to {KeyDatabase.Count - 1}");

    private static readonly Option<string?> Pattern = new("--pattern")
    {
        Description = "Restore only keys that match this pattern, as for KEYS",
        HelpName = "glob",
    };

    private static readonly Option<bool> Missing = new("--missing")
    {
        Description = "Restore only keys that don't exist now, and leave the others as they are",
    };

    private static readonly Option<string?> KeyPrefix = new("--prefix")
    {
        Description = "Restore only keys with this prefix",
        HelpName = "prefix",
    };

    private static readonly Option<string?> Into = new("--into")
    {
        Description = "Add this prefix to the restored keys, so that they do not overwrite existing keys",
        HelpName = "prefix",
    };

    private static readonly Option<bool> Replace = new("--replace")
    {
        Description = "Overwrite the existing keys in the selection, and delete those that the backup doesn't have",
    };

    private static readonly Option<string?> Keyspace = new("--keyspace")
    {
        Description = "Restore only this etcd keyspace, and leave all other keys as they are",
        HelpName = "name",
    };

    private static readonly Option<bool> NoEtcd = new("--no-etcd") { Description = "Leave the etcd keyspaces as they are" };

    private static readonly Option<bool> WithUsers = new("--users")
    {
        Description = "Also restore the users and the cluster's name and label",
    };

    private static readonly Option<bool> Resume = new("--resume")
    {
        Description = "Finish an interrupted restore, with its own time and options",
    };

    private static readonly Option<bool> Abandon = new("--abandon")
    {
        Description = "Forget the interrupted restores, and leave the data as it is",
    };

    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Show what would be deleted and restored, and change nothing",
    };

    private static readonly Option<bool> Yes = new("--yes")
    {
        Description = "Do not ask for confirmation before deleting keys or replacing users",
    };

    public RestoreCommand(CliHost host)
        : base(host, "restore", "Restore a backup into this cluster. The number of nodes and partitions may differ from the original.")
    {
        Option[] choices = [Cluster, At, Point, Database, KeyPrefix, Pattern, Into, Keyspace, NoEtcd, Missing, Replace, WithUsers];
        foreach (Option option in (Option[])[.. choices, Resume, Abandon, DryRun, Yes, AcceptLoss.Flag, Switches.Json])
        {
            Options.Add(option);
        }

        Validators.Add(result => RefuseTogether(result, Resume, choices));
        Validators.Add(result => RefuseTogether(result, Abandon, [.. choices, Resume, DryRun]));
        Validators.Add(static result => RefuseTogether(result, Missing, [Replace]));
        Validators.Add(CheckTime);
    }

    /// <summary>The cluster that a backup is of.</summary>
    public static Option<string?> Cluster { get; } = new("--cluster")
    {
        Description = "ID of the backed-up cluster, as shown by 'backup list'. Needed if the location has backups of several clusters.",
        HelpName = "id",
    };

    /// <summary>The moment that is wanted.</summary>
    public static Option<string?> At { get; } = new("--at")
    {
        Description = "Use the latest restore point at or before this time, such as 2026-03-04T05:06:07Z or -1d [default: the latest]",
        HelpName = "time",
    };

    /// <summary>The named restore point that is wanted.</summary>
    public static Option<string?> Point { get; } = new("--point")
    {
        Description =
            "Use a named restore point from 'backup list'. The names before-flushall, before-flushdb, before-clear and before-restore "
            + "select the state just before the most recent FLUSHALL, FLUSHDB, clear or restore.",
        HelpName = "name",
    };

    /// <summary>The time that <see cref="At"/> names, if any.</summary>
    public static DateTimeOffset? TimeOf(ParseResult flags, TimeProvider clock) =>
        flags.GetValue(At) is { } text && RestoreTime.TryParse(text, clock.GetUtcNow(), out DateTimeOffset time) ? time : null;

    public static void CheckTime(CommandResult result)
    {
        if (result.GetResult(At)?.Tokens is [var token] && !RestoreTime.TryParse(token.Value, DateTimeOffset.UnixEpoch, out _))
        {
            result.AddError($"--at: '{token.Value}' is not {RestoreTime.Forms}");
        }

        if (result.GetResult(At) is { Implicit: false } && result.GetResult(Point) is { Implicit: false })
        {
            result.AddError("--at and --point cannot be used together");
        }
    }

    protected override async Task<int> RunAsync(Invocation call, BackupApi backups, CancellationToken cancellationToken)
    {
        ParseResult flags = call.Flags;
        if (flags.GetValue(Abandon))
        {
            await backups.AbandonRestoresAsync(cancellationToken);
            call.Say("the unfinished restores are forgotten; the data stays as it is");
            return ExitStatus.Done;
        }

        var what = new RestoreBody(
            flags.GetValue(Cluster), Exactly(TimeOf(flags, call.Host.Clock)), flags.GetValue(KeyPrefix), flags.GetValue(Into),
            Encoding: null, flags.GetValue(Replace), flags.GetValue(WithUsers), flags.GetValue(Point),
            flags.GetValue(Keyspace), flags.GetValue(NoEtcd) ? false : null,
            flags.GetValue(Database), flags.GetValue(Pattern), flags.GetValue(Missing) ? true : null,
            flags.GetValue(Resume) ? true : null);
        bool isDryRun = flags.GetValue(DryRun);
        if (!isDryRun && (what.Replace || what.Users || what.Resume == true) && !flags.GetValue(Yes) && call.Host.Terminal is { } terminal)
        {
            RestoredBody preview = await ShowAsync(call, show => backups.RestoreAsync(what, isDryRun: true, show, cancellationToken));
            Print(call, preview);
            await call.Host.Out.FlushAsync(cancellationToken);
            if (!terminal.Confirm("Restore?"))
            {
                throw new CommandFailedException("nothing was restored");
            }

            // Newer backups may have been written while the operator was reading.
            string? at = preview.Point is null ? what.At ?? Exactly(preview.Time) : null;
            what = what.Resume == true ? what : what with { Cluster = preview.Cluster, Point = preview.Point, At = at };
        }

        RestoredBody done = await ShowAsync(call, show => backups.RestoreAsync(what, isDryRun, show, cancellationToken));
        if (call.Json)
        {
            call.Say(JsonSerializer.Serialize(done, BackupJson.Default.RestoredBody));
        }
        else
        {
            Print(call, done);
        }

        Losses losses = call.NewLosses();
        foreach (string setting in done is { DryRun: false, LostSettings: { } lost } ? lost : [])
        {
            losses.Add(InventoryItem.Settings, $"the setting {setting}");
        }

        AcceptLoss.Check(call, losses, "restore");
        return ExitStatus.Done;
    }

    private static string? Exactly(DateTimeOffset? time) =>
        time?.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz", CultureInfo.InvariantCulture);

    private static void RefuseTogether(CommandResult result, Option<bool> flag, Option[] others)
    {
        if (result.GetValue(flag) && Array.Find(others, other => result.GetResult(other) is { Implicit: false }) is { } given)
        {
            result.AddError($"{flag.Name} and {given.Name} cannot be used together");
        }
    }

    private static void Print(Invocation call, RestoredBody result)
    {
        string users = result.Users > 0 ? $", with {Plural.Of(result.Users, "user")}" : "";
        call.Say(
            $"{(result.DryRun ? "would restore" : "restored")} the data of cluster {result.Cluster} as of {TextOf(result.Time)}{users}");
        if (result.Point is { } point)
        {
            call.Say($"restore point: {point}");
        }

        string be = result.DryRun ? "would be " : "";
        if (result is { Keys: { } missing, Kept: { } kept })
        {
            call.Say($"{Plural.Of(missing, "missing key")} {be}restored, {Plural.Of(kept, "existing key")} {be}left unchanged");
        }
        else if (result is { Keys: { } keys, Deleted: { } deleted })
        {
            string overwritten = result.Overwritten is { } count ? $" ({Plural.Of(count, "existing key")} overwritten)" : "";
            call.Say($"{Plural.Of(deleted, "key")} {be}deleted, {Plural.Of(keys, "key")} {be}restored{overwritten}");
        }

        if (result.Evicted is { } evicted)
        {
            call.Say($"the cluster reached its memory limit and evicted {Plural.Of(evicted, "key")}; each restored key is whole");
        }

        if (result.Keyspaces is { } keyspaces)
        {
            call.Say($"etcd keyspaces {(result.DryRun ? "that would be " : "")}restored: {string.Join(", ", keyspaces)}");
        }

        if (result.UserNames is { Count: > 0 } names)
        {
            call.Say($"users: {string.Join(", ", names)}");
        }

        if (result.UndoPoint is { } undo)
        {
            call.Say($"the previous state is saved as restore point {undo}");
        }

        string?[] warnings =
        [
            result is { Keys: 0, Deleted: > 0, Evicted: null }
                ? "the backup has no matching keys at the chosen restore point; 'holdfast backup list' shows other restore points" : null,
            result is { Keys: 0, Kept: not null }
                ? "no key of that backup is missing now; to undo a deletion, choose a time before it with --at or --point" : null,
            result is { Exact: false, Point: not null }
                ? "this restore point is incomplete: the writes made just before the keys were deleted are missing" : null,
            result is { Exact: false, Point: null }
                ? "part of the backup is missing, so the restore includes only the changes made before that gap" : null,
            result.UndoProblem is { } problem ? $"the previous state could not be saved as a restore point: {problem}" : null,
            .. (result.KeptSettings ?? (result.DryRun ? result.LostSettings : null) ?? []).Select(static text => $"the setting {text}"),
        ];
        foreach (string warning in warnings.OfType<string>())
        {
            call.Host.Error.WriteLine($"warning: {warning}");
        }
    }
}
