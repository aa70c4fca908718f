using System.CommandLine;
using System.Globalization;
using System.Text;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Http;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Client;
using Holdfast.Primitives;
using Holdfast.Redis;
using Holdfast.Transfer.Files;
using Holdfast.Transfer.Files.Commands;
using Holdfast.Transfer.Input;
using Holdfast.Transfer.Inventory;
using Holdfast.Transfer.Replay;

namespace Holdfast.Cli.Commands;

/// <summary><c>import FILE</c></summary>
internal sealed class ImportCommand : ClientCommand
{
    private static readonly Argument<string> Source = new("file")
    {
        Description =
            "Input file, or - for standard input. Accepts JSON Lines of {\"key\",\"value\"}, a JSON array or object, CSV with a "
            + "key,value header, the output of 'consul kv export' or 'etcdctl get -w json', a Redis RDB file, a Redis append-only file "
            + "or folder, or Redis commands.",
    };

    private static readonly Option<string?> Format = new("--format")
    {
        Description = "Input format: json, csv, consul, etcd, redis or aof [default: detected]",
        HelpName = "name",
    };

    private static readonly Option<ulong?> FromLine = Switches.Number<ulong>("--from-line",
        "Start at this line and skip the earlier ones", "a positive integer");

    private static readonly Option<string?> Columns = new("--columns")
    {
        Description = "Names of the columns, for a CSV file without a 'key,value' header. Example: key,value,ttl",
        HelpName = "names",
        CustomParser = result =>
        {
            string names = result.Tokens[0].Value;
            RecordField[] fields = [.. Names(names).Select(name => RecordFields.Of(name).Field)];
            if (!fields.Contains(RecordField.Key) || !fields.Contains(RecordField.Value))
            {
                result.AddError($"--columns: '{names}' must include \"key\" and \"value\"; use - to skip a column, as in key,-,value");
            }

            return names;
        },
    };

    private static readonly Option<Encoding?> TextEncoding = new("--encoding")
    {
        Description = "Text encoding of the file, such as windows-1252 [default: from the byte order mark, or UTF-8]",
        HelpName = "name",
        CustomParser = result =>
        {
            string name = result.Tokens[0].Value;
            Encoding? encoding = StrictEncoding.Find(name);
            if (encoding is null)
            {
                result.AddError($"--encoding: '{name}' is not a known encoding; use a name such as utf-8, utf-16 or windows-1252");
            }

            return encoding;
        },
    };

    static ImportCommand() => Format.OneOf("json", "csv", "consul", "etcd", "redis", "aof");

    public ImportCommand(CliHost host)
        : base(host, "import", "Import keys and values from a file, retrying when nodes fail", patient: true)
    {
        Arguments.Add(Source);
        Options.Add(Format);
        Options.Add(Columns);
        Options.Add(TextEncoding);
        Options.Add(FromLine);
        Options.Add(AcceptLoss.Flag);
        Options.Add(ClientSettings.RetryFor.CreateFlag());
    }

    protected override async Task<int> RunAsync(Invocation call, CancellationToken cancellationToken)
    {
        string path = call.Flags.GetRequiredValue(Source);
        string name = path == "-" ? "standard input" : path;
        var progress = new ProgressLine(call.Host.Error, call.Host.ErrorIsTerminal, call.Host.Clock, "pairs");
        void Warn(string line)
        {
            progress.Clear();
            call.Host.Error.WriteLine($"holdfast: {line}");
        }

        (Stream? opened, AppendOnlyRole role) = path == "-" ? default : Open(path);
        await using Stream? file = opened;
        var source = new ImportSource
        {
            Form = call.Flags.GetValue(Format) is { } form ? Enum.Parse<FileFormat>(form, ignoreCase: true) : null,
            Columns = call.Flags.GetValue(Columns) is { } names ? Names(names) : null,
            Encoding = call.Flags.GetValue(TextEncoding),
            FromLine = (long)Math.Min(call.Flags.GetValue(FromLine) ?? 1, long.MaxValue),
            Role = role,
            SkipReport = new SkipReport(Warn),
        };
        TimeSpan retryFor = ClientSettings.RetryFor.In(call.Settings);
        HoldfastClientOptions options =
            await SecretOwner.AddToAsync(ClientSettings.Options(call.Settings, patient: true), cancellationToken);
        await using var target = new ImportTarget(options, retryFor, call.Host.Clock)
        {
            HasStartLine = call.Flags.GetValue(FromLine) is not null,
        };
        await using ClusterInventory cluster = ClusterHttp.OpenInventory(call.Client, options with { Timeout = retryFor });
        Losses losses = call.NewLosses();
        var import = new FileImport(cluster, target, retryFor, source, losses, progress.Show, progress.Show);
        try
        {
            await import.RunAsync(file ?? call.Host.Input, cancellationToken);
        }
        catch (Exception exception) when (exception is BadLineException or HoldfastException or FormatException or ImportStoppedException
            or RdbFormatException or InvalidDataException or InvalidTextException or OperationCanceledException)
        {
            bool isKnown = exception is BadLineException or ImportStoppedException { IsInDoubt: false };
            throw Describe(exception, import.Records, isKnown ? import.Commands?.SoFar : import.Commands?.SoFarAtLeast, name);
        }
        finally
        {
            progress.Clear();
            if (import.Evictions.Summary is { } evicted)
            {
                Warn(evicted);
            }

            if (import.HasPostponedDeadlines)
            {
                Warn("the imported keys will not expire until you import the rest of the append-only file");
            }
        }

        foreach (string line in Warnings(import, target, source.SkipReport, name))
        {
            Warn(line);
        }

        string seconds = progress.Elapsed.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture);
        long records = import.Records.Acknowledged;
        call.Say(import.Commands is { } commands
            ? $"{(records > 0 ? $"{records} imported, " : "")}{Plural.Of(commands.Done, "command")} executed, "
                + $"{target.Retries} retried, {seconds} s"
            : $"{records} imported, {call.Client.Retries} retried, {seconds} s");
        AcceptLoss.Check(call, losses, "import");
        return import.CutOffLine is not null && !losses.Accepts(InventoryItem.Keys) ? ExitStatus.Failed : ExitStatus.Done;
    }

    private static (Stream Input, AppendOnlyRole Role) Open(string path)
    {
        try
        {
            return AppendOnlyFiles.Open(path);
        }
        catch (Exception wrong) when (wrong is FormatException or BadLineException)
        {
            throw new CommandFailedException($"{path}: {wrong.Message}");
        }
    }

    private static IEnumerable<string> Warnings(FileImport import, ImportTarget target, SkipReport skipReport, string name)
    {
        if (!import.Unknown.IsEmpty)
        {
            yield return $"ignored unknown fields or commands: {import.Unknown}";
        }

        foreach (string line in skipReport.Lines)
        {
            yield return line;
        }

        if (target.Unanswered > 0)
        {
            yield return "a connection was lost before the replies arrived: "
                + $"{Plural.Of(target.Unanswered, "command was", "commands were")} executed, but errors may have gone unreported";
        }

        if (import.CutOffLine is { } cut)
        {
            yield return $"{name}, line {cut}: the file ends in the middle of a command or transaction, possibly after a crash; "
                + "everything before that command or transaction was imported";
        }
    }

    private static string[] Names(string columns) => columns.Split(',', StringSplitOptions.TrimEntries);

    /// <summary>What went wrong, where, and how to go on.</summary>
    private static CommandFailedException Describe(Exception exception, Importer importer, string? commands, string name)
    {
        string imported = $"{Plural.Of(importer.Acknowledged, "key was", "keys were")} imported";
        string soFar = commands ?? (importer.Acknowledged == 0
            ? "nothing was imported"
            : $"{imported}, including everything before line {importer.Reached}: resume with --from-line {importer.Reached}");
        return exception switch
        {
            RdbFormatException damaged => new(
                $"{name}, at byte {damaged.Offset}: {damaged.Message}; {(importer.Acknowledged == 0 ? "nothing was imported" : imported)}"),
            ImportStoppedException stopped => new($"{stopped.Message}; {soFar}", ExitStatus.Of(stopped.Failure)),
            HoldfastException refusal when commands is not null =>
                new($"{name}: {FailureText.Of(refusal)}; {soFar}", ExitStatus.Of(refusal)),
            HoldfastException refusal when importer.Reached == 0 => new(
                $"{name}: {FailureText.Of(refusal)}; {imported}: run the command again to finish",
                ExitStatus.Of(refusal)),
            BadLineException bad => new($"{name}, line {bad.Line}: {bad.Message}; {soFar}"),
            HoldfastException refusal => new(
                $"{name}, line {importer.Reached}: {FailureText.Of(refusal)}; {soFar}", ExitStatus.Of(refusal)),
            InvalidTextException invalid => new($"{name}, {invalid.MessageWithFlag}; {soFar}"),
            FormatException => new($"{name}: {exception.Message}"),
            OperationCanceledException => new($"interrupted; {soFar}"),
            _ => new($"{name}: the file is corrupt: {exception.Message}; {soFar}"),
        };
    }
}
