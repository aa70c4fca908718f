using System.CommandLine;
using System.IO.Pipelines;
using System.Net;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Output;
using Holdfast.Cli.Settings;
using Holdfast.Cli.Spaces;
using Holdfast.Client;
using Holdfast.Client.Cluster;
using Holdfast.Primitives;
using Holdfast.Rest.Spaces;
using Holdfast.Transfer;
using Holdfast.Transfer.Etcd;
using Holdfast.Transfer.Input;

namespace Holdfast.Cli.Commands;

/// <summary><c>etcd import --from SOURCE</c></summary>
internal sealed class EtcdImportCommand : EtcdCommand
{
    /// <summary>The variable that etcdctl takes a password from.</summary>
    private const string PasswordVariable = "ETCDCTL_PASSWORD";

    private static readonly TimeSpan SourceTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan DefaultLeaseTtl = TimeSpan.FromMinutes(1);

    private static readonly Option<string> From = new("--from")
    {
        Description = "The URL of a running etcd, a snapshot file, or a file with the output of 'etcdctl get \"\" --prefix -w json' "
            + "(- for standard input)",
        HelpName = "source",
        Required = true,
    };

    private static readonly Option<string?> Target = new("--keyspace")
    {
        Description = "The etcd keyspace to import into [default: default]",
        HelpName = "name",
    };

    private static readonly Option<bool> Replace = new("--replace")
    {
        Description = "Replace the keyspace's keys and leases once the import is complete. Otherwise it must be empty.",
    };

    private static readonly Option<string?> SourceUser = new("--source-user")
    {
        Description = $"The user to log in to etcd as. Set {PasswordVariable} to the password.",
        HelpName = "name",
    };

    private static readonly Option<TimeSpan?> LeaseTtl =
        Switches.Time("--lease-ttl", "TTL of the leases in a JSON file, which doesn't contain their TTLs [default: 1m]");

    public EtcdImportCommand(CliHost host)
        : base(host, "import", "Copy the keys and leases of an etcd into an etcd keyspace, with their revisions")
    {
        IEnumerable<Option> tls = ClientTls.OfSource.Select(static setting => setting.CreateFlag());
        foreach (Option option in (Option[])[From, Target, Replace, Yes, SourceUser, LeaseTtl, .. tls, Switches.Json])
        {
            Options.Add(option);
        }
    }

    protected override async Task RunAsync(Invocation call, KeyspaceApi keyspaces, CancellationToken cancellationToken)
    {
        SpaceName space = Parse(call.Flags.GetValue(Target) ?? SpaceName.Default.ToString());
        string from = call.Flags.GetRequiredValue(From);
        if (call.Flags.GetValue(Replace))
        {
            ConfirmDeletion(call, space);
        }

        try
        {
            Print(call, await (from.Contains("://", StringComparison.Ordinal)
                ? FromServerAsync(call, keyspaces, space, from, cancellationToken)
                : FromFileAsync(call, keyspaces, space, from, cancellationToken)));
        }
        catch (BadLineException bad)
        {
            throw new CommandFailedException(
                $"{from} is not a snapshot, and not a complete JSON response of etcd: {bad.Message}; nothing was imported");
        }
        catch (InvalidTextException invalid)
        {
            throw new CommandFailedException(
                $"{from} is not a snapshot or a JSON response of etcd: {invalid.Message}; nothing was imported");
        }
        catch (InvalidDataException)
        {
            throw new CommandFailedException($"{from} is a damaged or truncated gzip file; nothing was imported");
        }
    }

    private static async Task<ImportReport> FromFileAsync(
        Invocation call, KeyspaceApi keyspaces, SpaceName space, string path, CancellationToken cancellationToken)
    {
        await using FileStream? file = path is "-" ? null : InputFile.Open(path);
        Stream input = file ?? call.Host.Input;
        (PipeReader content, byte[] start) = await TextInput.UnpackAsync(input, cancellationToken);
        if (await EtcdSnapshotSource.IsSnapshotAsync(content, cancellationToken))
        {
            await using Stream seekable = await EtcdSnapshotSource.MakeSeekableAsync(input, content, cancellationToken);
            var snapshot = EtcdSnapshotSource.Open(path is "-" ? "standard input" : path, seekable, cancellationToken);
            ImportReport report = await ImportAsync(call, keyspaces, space, snapshot, cancellationToken);
            foreach (string warning in snapshot.Warnings)
            {
                await call.Host.Error.WriteLineAsync($"warning: {warning}", CancellationToken.None);
            }

            return report;
        }

        PipeReader text = await OpenTextAsync(path, content, start, cancellationToken);
        long seconds = (long)(call.Flags.GetValue(LeaseTtl) ?? DefaultLeaseTtl).TotalSeconds;
        return await ImportAsync(call, keyspaces, space, new EtcdDump(text, seconds), cancellationToken);
    }

    private static async Task<PipeReader> OpenTextAsync(string path, PipeReader content, byte[] start, CancellationToken cancellationToken)
    {
        try
        {
            return await TextInput.OpenAsync(content, start, declared: null, cancellationToken);
        }
        catch (FormatException foreign)
        {
            throw new CommandFailedException($"{path} is not a snapshot or a JSON response of etcd: {foreign.Message}");
        }
    }

    private static async Task<ImportReport> FromServerAsync(
        Invocation call, KeyspaceApi keyspaces, SpaceName space, string url, CancellationToken cancellationToken)
    {
        using HttpClient http = Connect(call, url);
        NetworkCredential? login = call.Flags.GetValue(SourceUser) is not { } user ? null
            : new(user, call.Host.Variable(PasswordVariable) ?? throw new UsageException($"--source-user needs {PasswordVariable}"));
        var gateway = new EtcdGateway(http, login);
        ImportReport report = await ImportAsync(call, keyspaces, space, gateway, cancellationToken);
        try
        {
            return report with { SourceChanged = await gateway.ReadRevisionAsync(cancellationToken) != report.SourceRevision };
        }
        catch (TransferException failure)
        {
            await call.Host.Error.WriteLineAsync(
                $"warning: it is not known whether etcd changed during the import: {failure.Message}", CancellationToken.None);
            return report;
        }
    }

    private static HttpClient Connect(Invocation call, string url)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out Uri? uri)
            || uri is not { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/" })
        {
            throw new UsageException("the URL of --from must be http://HOST:PORT or https://HOST:PORT; give a user with --source-user");
        }

        // The connection does the TLS, as for Holdfast's nodes. It gets none of their credentials.
        var (authorities, certificates) = uri.Scheme is "https" ? ClientTls.ForSource(call.Settings) : default;
        HttpClient http = NodeHttp.Open(
            new HoldfastClientOptions { UseTls = uri.Scheme is "https", AuthorityFile = authorities, ClientCertificates = certificates });
        (http.BaseAddress, http.Timeout) = (new Uri($"http://{uri.Host}:{uri.Port}"), SourceTimeout);
        return http;
    }

    private static async Task<ImportReport> ImportAsync(
        Invocation call, KeyspaceApi keyspaces, SpaceName space, IEtcdSource source, CancellationToken cancellationToken)
    {
        ImportStateBody? state = null;
        bool isPrivate = await source.NeedsLoginAsync(cancellationToken);
        async Task SendAsync(IReadOnlyList<SpaceLease> leases, IReadOnlyList<SpaceKeyValue> keys, long? revision)
        {
            ImportPartBody part = KeyspaceApi.PartOf(leases, keys) with
            {
                Id = state?.Id,
                Revision = revision,
                Replace = call.Flags.GetValue(Replace),
                Private = isPrivate,
            };
            state = await keyspaces.ImportAsync(space, part, cancellationToken);
        }

        var progress = new ProgressLine(call.Host.Error, call.Host.ErrorIsTerminal, call.Host.Clock);
        var import = new EtcdImport(source, SendAsync, progress.Show);
        try
        {
            await import.RunAsync(cancellationToken);
            return new ImportReport(
                space.ToString(), import.Keys, import.Leases, source.Revision, state!.Revision!.Value, SourceChanged: false, isPrivate);
        }
        finally
        {
            progress.Clear();
        }
    }

    private static void Print(Invocation call, ImportReport report)
    {
        call.Say(call.Json
            ? JsonSerializer.Serialize(report, KeyspaceJson.Default.ImportReport)
            : $"imported {Plural.Of(report.Keys, "key")} and {Plural.Of(report.Leases, "lease")} as of revision {report.SourceRevision}; "
                + $"the etcd keyspace '{report.Keyspace}' continues at revision {report.Revision}"
                + (report.Private ? ", and is private because the source needs a login" : ""));
        if (report.SourceChanged)
        {
            call.Host.Error.WriteLine(
                $"warning: etcd changed during the import, and its writes after revision {report.SourceRevision} are missing. "
                + "To include them, stop its clients, and import again with --replace");
        }
    }
}
