using System.CommandLine;
using System.Globalization;
using Holdfast.Cli.Bundles;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Client;
using Holdfast.Disk;

namespace Holdfast.Cli.Commands;

/// <summary><c>debug bundle</c></summary>
internal sealed class DebugBundleCommand : Command
{
    private readonly CliHost _host;
    private readonly Argument<string?> _file = new("file")
    {
        Description = "The ZIP file to write [default: holdfast-debug-DATE-TIME.zip]",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public DebugBundleCommand(CliHost host)
        : base("bundle", "Save the status, settings, events, slow requests and metrics of all nodes, without keys, values or secrets")
    {
        _host = host;
        Arguments.Add(_file);
        foreach (Setting setting in ClientSettings.Common)
        {
            Options.Add(setting.CreateFlag());
        }

        SetAction(InvokeAsync);
    }

    private async Task<int> InvokeAsync(ParseResult flags, CancellationToken cancellationToken)
    {
        SettingSources sources = await SettingSources.OfAsync(flags, _host.Variable, cancellationToken);
        HoldfastClientOptions options = ClientSettings.Options(sources, patient: false);
        DateTimeOffset now = _host.Clock.GetUtcNow();
        string path = flags.GetValue(_file) ?? string.Create(CultureInfo.InvariantCulture, $"holdfast-debug-{now:yyyyMMdd-HHmmss}.zip");
        if (path is "" or "-")
        {
            throw new UsageException("the bundle needs the name of a file, such as incident.zip");
        }

        await using AtomicFile file = AtomicFile.Create(path);
        DebugBundle bundle = await DebugBundle.CollectAsync(options, cancellationToken);
        foreach (NodeDiagnostics report in bundle.Reports)
        {
            await ListMissingAsync(report);
        }

        int answered = bundle.Reports.Count(static report => report.HasContent);
        if (answered == 0)
        {
            throw new CommandFailedException(
                "nothing could be collected; check the login, or list more nodes in --endpoint", ExitStatus.Refused);
        }

        bundle.Write(file.Stream, now);
        file.Commit();
        int complete = bundle.Reports.Count(static report => report.Missing.Count == 0);
        await _host.Error.WriteLineAsync(
            $"wrote {path}; nodes: {complete} complete, {answered - complete} incomplete, {bundle.Reports.Count - answered} missing",
            CancellationToken.None);
        return ExitStatus.Done;
    }

    private async Task ListMissingAsync(NodeDiagnostics report)
    {
        string name = report.Node is { } id ? $"node {id} ({report.Address})" : report.Address.ToString();
        foreach (IGrouping<string, string> gap in report.Missing.GroupBy(static gap => gap.Value, static gap => gap.Key.File))
        {
            string files = gap.Count() == BundlePart.All.Count ? "all files" : string.Join(", ", gap);
            await _host.Error.WriteLineAsync($"{name}: missing {files}: {gap.Key}");
        }
    }
}
