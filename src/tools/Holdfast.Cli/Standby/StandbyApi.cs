using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Serialization;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Cli.Http;
using Holdfast.Client;
using Holdfast.Client.Calls;
using Holdfast.Client.Cluster;
using Holdfast.Rest.Standby;
using Holdfast.Server;

namespace Holdfast.Cli.Standby;

/// <summary>Reads and changes the role of a cluster, over HTTP.</summary>
internal sealed class StandbyApi(HoldfastClientOptions options) : IDisposable
{
    private const string Path = "/v1/standby";

    /// <summary>The node gives up sooner, even after it has tried several endpoints of the other site.</summary>
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(2);

    private readonly HttpClient _http = NodeHttp.Open(options);

    public Task<SiteBody> ReadAsync(CancellationToken cancellationToken) => CallAsync(HttpMethod.Get, "", [], cancellationToken);

    public Task<SiteBody> FollowAsync(FollowBody link, CancellationToken cancellationToken) =>
        CallAsync(HttpMethod.Put, "", JsonSerializer.SerializeToUtf8Bytes(link, StandbyJson.Default.FollowBody), cancellationToken);

    public Task<SiteBody> SwitchOverAsync(CancellationToken cancellationToken) =>
        CallAsync(HttpMethod.Post, "/switchover", [], cancellationToken);

    public Task<SiteBody> PromoteAsync(PromoteBody how, CancellationToken cancellationToken) => CallAsync(
        HttpMethod.Post, "/promote", JsonSerializer.SerializeToUtf8Bytes(how, StandbyJson.Default.PromoteBody), cancellationToken);

    public void Dispose() => _http.Dispose();

    private static CommandFailedException UnknownOutcome(string cause) => new(
        $"{cause.TrimEnd('.')}; the command may still take effect, so check '{ProgramName.Typed} standby status'", ExitStatus.Refused);

    private async Task<SiteBody> CallAsync(HttpMethod method, string path, byte[] body, CancellationToken cancellationToken)
    {
        bool isRead = method == HttpMethod.Get;

        // The search for a node has its own timeout, which says more than this one.
        using var timeout = new CancellationTokenSource(isRead ? options.ConnectTimeout + options.Timeout : CommandTimeout, options.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            using HttpResponseMessage response = await FirstNode.CallAsync(_http, options, method, Path + path, body, either.Token);
            return (await response.Content.ReadFromJsonAsync(StandbyJson.Default.SiteBody, either.Token))!;
        }
        catch (HoldfastException refused) when (refused.Code == FaultCode.NotFound)
        {
            throw new HoldfastException(new Fault(FaultCode.Unsupported, Outcome.NotApplied, "a standby needs version 0.5 or later"));
        }
        catch (HoldfastException failed) when (failed.Outcome == Outcome.Unknown)
        {
            // The usual advice is for a write of one key.
            throw isRead ? new HoldfastException(failed.Fault with { Outcome = Outcome.NotApplied })
                : failed.Fault.Detail.Contains("; check '", StringComparison.Ordinal)
                    ? new CommandFailedException(failed.Fault.Detail, ExitStatus.Refused)
                    : UnknownOutcome(failed.Fault.Detail);
        }
        catch (HoldfastException refused)
            when (refused.Code is FaultCode.ConditionFailed or FaultCode.AlreadyExists or FaultCode.BadRequest)
        {
            throw new CommandFailedException(refused.Fault.Detail);
        }
        catch (Exception cut) when (cut is IOException or HttpRequestException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            string cause = cut is OperationCanceledException ? "the node did not reply" : "lost the connection to the node";
            throw isRead ? new HoldfastException(new Fault(FaultCode.Timeout, Outcome.NotApplied, cause)) : UnknownOutcome(cause);
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(FollowBody))]
[JsonSerializable(typeof(PromoteBody))]
[JsonSerializable(typeof(SiteBody))]
internal sealed partial class StandbyJson : JsonSerializerContext;
