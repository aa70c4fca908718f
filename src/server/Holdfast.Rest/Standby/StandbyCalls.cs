using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Backup.Cluster;
using Holdfast.Backup.Standby;
using Holdfast.Backup.Standby.Link;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Json;
using Holdfast.Rest.Problems;
using Endpoint = Holdfast.Client.Endpoint;

namespace Holdfast.Rest.Standby;

/// <summary>Serves the operator's commands on a standby, and the requests of the other site. Thread-safe.</summary>
internal sealed class StandbyCalls(StandbyService standby, AccessControl access, CancellationToken isStopping)
{
    /// <summary>The link is stored in one request of the system group, with both sites' addresses.</summary>
    private const int MaxCaLength = 12 << 10;

    private const int MaxEndpoints = 16;

    /// <summary><c>GET /v1/standby</c>.</summary>
    public async ValueTask<Problem?> ShowAsync(RestCall call) =>
        call.Query.Check() ?? await RunAsync(call, deed: null, () => ReplyAsync(call));

    /// <summary><c>PUT /v1/standby</c>.</summary>
    public async ValueTask<Problem?> FollowAsync(RestCall call)
    {
        (Problem? malformed, FollowBody? body) = await JsonBody.ReadAsync(call, RestJson.Default.FollowBody);
        if ((malformed ?? call.Query.Check() ?? CheckDataRights(call, KeyAccess.Both) ?? Check(body!.Primary, "primary")
            ?? (body!.Self is null ? null : Check(body.Self, "self")) ?? CheckCa(body.Ca)) is { } refusal)
        {
            return refusal;
        }

        bool usesTls = body!.Tls ?? (body.Ca is not null || !body.Primary!.All(IsLoopback));
        var address = new SiteAddress(Normalize(body.Primary!), usesTls, usesTls ? body.Ca : null);
        var options = new FollowOptions(new SitePeer(address, body.User, body.Secret))
        {
            SelfEndpoints = body.Self is null ? null : Normalize(body.Self),
            Replaces = body.Replace ?? false,
            CopiesUsers = body.Users ?? true,
        };
        return await CommandAsync(
            call, new Deed("standby", $"follow {address}", $"The cluster was made a standby of {address}"),
            () => standby.Commands.FollowAsync(options, call.Aborted));
    }

    /// <summary><c>POST /v1/standby/switchover</c>.</summary>
    public async ValueTask<Problem?> SwitchOverAsync(RestCall call) => call.Query.Check() ?? await CommandAsync(
        call, new Deed("standby", "switchover", "The standby took over in a switchover"),
        () => standby.Commands.SwitchOverAsync(call.Aborted));

    /// <summary><c>POST /v1/standby/promote</c>.</summary>
    public async ValueTask<Problem?> PromoteAsync(RestCall call)
    {
        (Problem? malformed, PromoteBody? body) = await JsonBody.ReadAsync(call, RestJson.Default.PromoteBody);
        return malformed ?? call.Query.Check() ?? await CommandAsync(
            call, new Deed("standby", "promote", "The standby was promoted"),
            () => standby.Commands.PromoteAsync(body!.Detach ?? false, body.AcceptIncomplete ?? false, call.Aborted));
    }

    /// <summary><c>GET /v1/standby/link</c>.</summary>
    public async ValueTask<Problem?> DescribeAsync(RestCall call) => CheckDataRights(call, KeyAccess.Read) ?? await RunAsync(
        call, deed: null,
        async () => await call.Response.WriteJsonAsync(200, await standby.DescribeAsync(call.Aborted), SiteJson.Default.SiteInfo));

    /// <summary><c>POST /v1/standby/link/changes</c>.</summary>
    public async ValueTask<Problem?> ReadAsync(RestCall call)
    {
        (Problem? malformed, FeedRequest? request) = await JsonBody.ReadAsync(call, SiteJson.Default.FeedRequest);
        if ((malformed ?? CheckDataRights(call, KeyAccess.Read)) is { } refusal)
        {
            return refusal;
        }

        if (request!.From is null)
        {
            access.Note(new Deed("standby", "copy", "A standby began a full copy of the cluster"), call.Login, AccessEvent.IsDone);
        }

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(call.Aborted, isStopping);
        call.Response.ContentType = "application/octet-stream";
        using var frames = new FeedWriter(call.Response.Body, TimeProvider.System);
        try
        {
            await frames.CompleteAsync(standby.ReadAsync(request, frames, ending.Token), ending.Token);
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
            // The standby repeats the request at another node.
            call.Http.Abort();
        }

        return null;
    }

    /// <summary><c>POST /v1/standby/link/yield</c>.</summary>
    public async ValueTask<Problem?> YieldAsync(RestCall call)
    {
        (Problem? malformed, YieldRequest? request) = await JsonBody.ReadAsync(call, SiteJson.Default.YieldRequest);
        return malformed ?? CheckDataRights(call, KeyAccess.Read) ?? Check(request!.Peer.Address.Endpoints, "peer")
            ?? CheckCa(request!.Peer.Address.Ca)
            ?? await RunAsync(
                call, new Deed("standby", $"yield {request.Peer}", $"The cluster became a standby of {request.Peer}, which took over"),
                async () =>
                {
                    await standby.YieldAsync(request, call.Aborted);
                    call.Response.StatusCode = 204;
                });
    }

    private static string[] Normalize(IEnumerable<string> endpoints) =>
        [.. endpoints.Select(static one => Endpoint.Parse(one).ToString())];

    private static bool IsLoopback(string endpoint) => Endpoint.Parse(endpoint).Host is var host
        && (host == "localhost" || (IPAddress.TryParse(host, out IPAddress? ip) && IPAddress.IsLoopback(ip)));

    private static Problem? Check(IReadOnlyList<string>? endpoints, string name) => endpoints is { Count: > 0 and <= MaxEndpoints }
        && endpoints.All(static one => one is not null && Endpoint.TryParse(one, out Endpoint? read)
            && Uri.CheckHostName(read.Host) != UriHostNameType.Unknown)
            ? null
            : Problem.Of(FaultCode.BadRequest, $"'{name}' must list 1 to {MaxEndpoints} endpoints as HOST:PORT.");

    private static Problem? CheckCa(string? pem)
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(pem);
        }
        catch (CryptographicException malformed)
        {
            return Problem.Of(FaultCode.BadRequest, $"'ca' is malformed: {malformed.Message}");
        }

        return pem is null || (certificates.Count > 0 && pem.Length <= MaxCaLength)
            ? null
            : Problem.Of(FaultCode.BadRequest, $"'ca' must hold certificates in PEM, at most {MaxCaLength >> 10} KiB.");
    }

    // A standby has all keys, also those of private etcd keyspaces.
    private Problem? CheckDataRights(RestCall call, KeyAccess needed) => call.Login.User switch
    {
        { IsAnonymous: true } when access.Users.Spaces.Any(static space => space.IsPrivate) =>
            Problem.Of(FaultCode.Forbidden, "The cluster has a private etcd keyspace, so this needs a login."),
        var user when !user.Permissions.All.Any(selector => selector.Keys.AllowsRange([], [], needed)) =>
            Problem.Of(FaultCode.Forbidden, $"User '{user.Name}' is limited to some keys, but a standby has all keys."),
        _ => null,
    };

    private ValueTask<Problem?> CommandAsync(RestCall call, Deed deed, Func<Task> command) => RunAsync(call, deed, async () =>
    {
        await command();
        await ReplyAsync(call);
    });

    private async ValueTask<Problem?> RunAsync(RestCall call, Deed? deed, Func<Task> work)
    {
        Problem? problem = null;
        try
        {
            await work();
        }
        catch (BackupRefusedException refused)
        {
            problem = Problem.Of(refused.Fault);
        }

        if (deed is { } done)
        {
            access.Note(done, call.Login, problem?.Code ?? AccessEvent.IsDone);
        }

        return problem;
    }

    private async Task ReplyAsync(RestCall call)
    {
        SiteStatus status = await standby.Commands.ReadStatusAsync(call.Aborted);
        bool isStandby = status.Standby is not null;
        var body = new SiteBody(
            isStandby ? "standby" : "primary", status.Standby, status.PrimaryId, isStandby ? status.IsLoading : null,
            isStandby ? status.Writes : null,
            status.TookOver is { } fork ? new TakeoverBody(fork.Time, fork.Former, fork.IsFinal, fork.DataUntil) : null, status.Unnotified)
        {
            Users = isStandby ? status.CopiesUsers : !status.TookOver?.KeptUsers,
            Time = status.Time,
        };
        await call.Response.WriteJsonAsync(200, body, RestJson.Default.SiteBody);
    }
}
