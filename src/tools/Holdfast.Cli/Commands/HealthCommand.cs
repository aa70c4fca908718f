using System.CommandLine;
using System.Globalization;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Settings;
using Holdfast.Client;
using Holdfast.Client.Cluster;
using Holdfast.Server;

namespace Holdfast.Cli.Commands;

/// <summary><c>health</c>: asks one node as a probe does, for containers, which have no other program for it.</summary>
internal sealed class HealthCommand : Command
{
    private static readonly Option<bool> Ready = new("--ready")
    {
        Description = "Also check that the node is ready to serve requests",
    };

    private static readonly Option<bool> Serving = new("--serving")
    {
        Description = "Like --ready, but also succeed if memory or disk is full, or if some partitions are lost",
    };

    private readonly CliHost _host;

    public HealthCommand(CliHost host)
        : base("health", "Check whether a node is up. Exits with 0 if it is and 1 if it is not.")
    {
        _host = host;
        foreach (Setting setting in ClientSettings.Common)
        {
            Options.Add(setting.CreateFlag());
        }

        Options.Add(Ready);
        Options.Add(Serving);
        SetAction(InvokeAsync);
    }

    private static HoldfastClientOptions ForOwnServer(HoldfastClientOptions options, SettingSources sources) =>
        ServerSettings.EndpointDirectory(sources) is { } directory && LocalEndpoint.Read(directory) is { } own
            ? options with
            {
                Endpoints = [own.Address],
                UseTls = own.RequiresTls,
                AuthorityFile = null,
                ClientCertificates = own.CertificateFile is { } file
                    ? options.ClientCertificates ?? ClientTls.Read(file, own.KeyFile)
                    : null,
            }
            : options with { Endpoints = [ServerSettings.OwnEndpoint(sources)] };

    private async Task<int> InvokeAsync(ParseResult flags, CancellationToken cancellationToken)
    {
        SettingSources sources = await SettingSources.OfAsync(flags, _host.Variable, cancellationToken);

        // A probe logs in nowhere and believes no more than a status, so a certificate for another name will do.
        HoldfastClientOptions options = ClientSettings.Options(sources, patient: false) with { User = null, Secret = null, CertificateValidation = static (_, certificate, _, _) => certificate is not null };
        options = sources.Find(ClientSettings.Endpoint) is null ? ForOwnServer(options, sources) : options;
        Endpoint node = options.Endpoints[0];
        using HttpClient http = NodeHttp.Open(options);
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        late.CancelAfter(options.Timeout);
        (string state, string probe) = flags.GetValue(Ready) ? ("ready", "ready")
            : flags.GetValue(Serving) ? ("serving", "ready?writes=false&partial=true")
            : ("live", "live");
        string why;
        try
        {
            using HttpResponseMessage answer = await http.GetAsync(new Uri($"http://{node}/health/{probe}"), late.Token);
            if (answer.IsSuccessStatusCode)
            {
                await _host.Out.WriteLineAsync($"{node} is {state}", CancellationToken.None);
                return ExitStatus.Done;
            }

            Fault fault = await NodeHttp.FaultOfAsync(answer, late.Token);
            why = fault.Detail.TrimEnd('.');
        }
        catch (Exception failure) when (failure is HttpRequestException or HoldfastException)
        {
            why = failure.Message.TrimEnd('.');
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            why = string.Create(CultureInfo.InvariantCulture, $"no response within {options.Timeout.TotalSeconds:0.###} s");
        }

        throw new CommandFailedException($"{node} is not {state}: {why}");
    }
}
