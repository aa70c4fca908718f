using Holdfast.Access;
using Holdfast.Api;
using Holdfast.Backup;
using Holdfast.Backup.Standby;
using Holdfast.Primitives;
using Holdfast.Rest.Backups;
using Holdfast.Rest.Batches;
using Holdfast.Rest.Browser;
using Holdfast.Rest.Bulk;
using Holdfast.Rest.Calls;
using Holdfast.Rest.Clearing;
using Holdfast.Rest.Cluster;
using Holdfast.Rest.Commands;
using Holdfast.Rest.Diagnostics;
using Holdfast.Rest.Gate;
using Holdfast.Rest.KeyValue;
using Holdfast.Rest.Listing;
using Holdfast.Rest.Locks;
using Holdfast.Rest.Logins;
using Holdfast.Rest.Metrics;
using Holdfast.Rest.OpenApi;
using Holdfast.Rest.Problems;
using Holdfast.Rest.Routing;
using Holdfast.Rest.Sessions;
using Holdfast.Rest.Spaces;
using Holdfast.Rest.Standby;
using Holdfast.Rest.Streaming;
using Holdfast.Rest.Target;
using Holdfast.Rest.Users;
using Holdfast.Rest.Watching;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Hosting;

namespace Holdfast.Rest;

/// <summary>Takes each HTTP call to its handler and renders what the handler refuses. Thread-safe.</summary>
internal sealed class RestFrontEnd : IDisposable
{
    private readonly GateCallPool _calls;
    private readonly WatchCalls _watches;
    private readonly CancellationToken _isStopping;
    private readonly CancellationTokenRegistration _stopping;
    private readonly BrowserRules _browserRules;
    private readonly NodePages _nodePages;
    private readonly Admission _admission;
    private readonly Incidents _incidents;

    public RestFrontEnd(
        IRequestGate gate, AccessControl access, IClusterViewSource cluster, IRouteMap routes, RequestCounts requests, LoginLinks links, BackupService backups, RestOptions options,
        StandbyService standby, IHostApplicationLifetime lifetime)
    {
        _calls = new GateCallPool(gate, routes, access, options.Traffic);
        Budget = new HttpBudget(options.Budget, requests.Incidents);
        var sessions = new BrowserSessions(access);
        var passwords = new PasswordWork();
        _admission = new Admission(gate, access, sessions);
        Logins = new TokenLogins(access, sessions);
        _incidents = requests.Incidents;
        var watchCounts = new WatchCounts();
        _watches = new WatchCalls(gate, cluster, _calls, options.Watch, watchCounts, _incidents);

        // A server that stops waits for its answers to end, which watches don't by themselves.
        _isStopping = lifetime.ApplicationStopping;
        _stopping = _isStopping.Register(_watches.Stop);
        _browserRules = new BrowserRules(options);
        _nodePages = new NodePages(cluster);
        var changes = new PlacementChanges(_calls);
        var described = new ClusterCalls(cluster, options.Joining, backups.Place, _isStopping);
        Metrics = new NodeMetrics(cluster, requests, watchCounts, options);
        Routes = new ResourceTable(
            gate,
            new KeyReads(_calls),
            new KeyWrites(gate, _calls),
            new ListingCalls(gate, _calls),
            new CountCalls(gate, _calls),
            new ClearCalls(gate, _calls, backups.Deletions),
            new LockCalls(_calls, _isStopping),
            new BatchCalls(gate, _calls),
            new SetCalls(gate, routes, _calls),
            new BulkReads(_calls),
            new CommandCalls(options.Commands),
            new StreamCalls(options, _isStopping),
            described,
            new ClusterUpdateCalls(cluster, changes, described),
            new EventCalls(cluster),
            new SettingsCalls(options.Settings),
            new LoadCalls(cluster),
            new SlowCalls(cluster, requests),
            new TrafficCalls(cluster, routes, access, requests, options, _isStopping),
            new MemoryCalls(gate, routes, cluster, _calls, _isStopping),
            new MetricsCalls(Metrics, options),
            new PlacementCalls(gate, _calls),
            new NodeCalls(changes),
            new OperationCalls(cluster, changes),
            new UserCalls(access, _calls, passwords),
            new SessionCalls(access, sessions, passwords, links, _calls),
            new BackupCalls(backups, changes, access),
            new StandbyCalls(standby, access, _isStopping),
            new KeyspaceAccessCalls(_calls),
            new KeyspaceCalls(cluster, _calls),
            _watches,
            new OpenApiCalls(cluster));
    }

    /// <summary>What there is to call.</summary>
    public ResourceTable Routes { get; }

    /// <summary>The calls to the engine, which other front ends on the same server share.</summary>
    public GateCallPool Calls => _calls;

    /// <summary>The budget of all requests on the same server.</summary>
    public HttpBudget Budget { get; }

    /// <summary>The logins of those front ends.</summary>
    public TokenLogins Logins { get; }

    /// <summary>What monitoring reads.</summary>
    public NodeMetrics Metrics { get; }

    /// <summary>Answers a call, or passes it on when its path is none of this front end's.</summary>
    public async Task InvokeAsync(HttpContext http, RequestDelegate next)
    {
        RequestTarget target = RequestTarget.Parse(http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
        Resource? resource = Routes.Find(Paths.Resolve(http.Request.Method, target.Path));
        Verb? verb = resource?.Find(http.Request.Method);
        ICallLoop? loop = http.Features.Get<ICallLoop>();
        bool isBrief = BriefCalls.Includes(verb, http.Request);
        bool isOnLoop = loop is not null && loop.TryStay(isBrief);
        if (!isOnLoop && loop is { IsCurrent: true })
        {
            await Task.Yield();
        }

        if (resource is not null)
        {
            Answers.SetCommonHeaders(http.Response);
        }

        bool isOfNode = _nodePages.IsCaller(http.Request);
        if (isOfNode)
        {
            NodePages.Admit(http);
        }

        CloseIfStopping(http);
        Problem? problem = _browserRules.Check(http.Request, isOfNode);
        if (problem is null && isOfNode && NodePages.TryAnswer(http))
        {
            return;
        }

        if (problem is null && resource is null)
        {
            await next(http);
            problem = IsUnanswered(http.Response) ? Problem.Nowhere : null;
        }
        else if (problem is null)
        {
            problem = verb is null ? Problem.MethodNotAllowed(resource!.Allow) : await AnswerAsync(http, target, verb, isOnLoop ? loop : null);
        }

        if (problem is not null)
        {
            problem = verb is { TellsError: true } ? problem with { Error = problem.Detail } : problem;
            await RefusedBody.DiscardAsync(http.Request);

            // A method that a path does not have meant to change something, if methods of its name do.
            await http.Response.WriteProblemAsync(problem, verb?.IsWrite ?? !BrowserRules.IsSafe(http.Request.Method));
        }

        CloseIfStopping(http);
        if (isBrief)
        {
            loop?.ExpectBriefCall();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _stopping.Dispose();
        _watches.Dispose();
        _calls.Dispose();
    }

    /// <summary>A stopping node serves a request, and tells the client to send no more on its connection, which is about to close.</summary>
    private void CloseIfStopping(HttpContext http)
    {
        if (!_isStopping.IsCancellationRequested)
        {
            return;
        }

        if (HttpProtocol.IsHttp2(http.Request.Protocol))
        {
            http.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        }
        else if (!http.Response.HasStarted)
        {
            http.Response.Headers.Connection = "close";
        }
    }

    private async ValueTask<Problem?> AnswerAsync(HttpContext http, RequestTarget target, Verb verb, ICallLoop? loop)
    {
        using CallMemory memory = Budget.Begin(http);
        try
        {
            if (_admission.CheckPassword(http.Request) is { IsCompleted: false } check)
            {
                // The call continues on the thread pool.
                loop = null;
                await check;
            }

            return _admission.Check(http, verb.Needs, out Login login)
                ?? QueryParameters.Parse(target.Query, out QueryParameters query)
                ?? await verb.Handler(new RestCall(http, target, query, login, loop, memory));
        }
        catch (BadHttpRequestException malformed) when (!http.Response.HasStarted && !http.RequestAborted.IsCancellationRequested)
        {
            return Problem.Of(FaultCode.BadRequest, malformed.Message) with { Status = malformed.StatusCode };
        }
        catch (Exception gone) when (gone is ConnectionResetException
            || (memory.IsAborted && gone is OperationCanceledException or IOException))
        {
            // The client went away: there is nobody to answer.
            http.Abort();
            return null;
        }
        catch (Exception failure) when (failure is not BadHttpRequestException)
        {
            _incidents.InternalError("an HTTP request", failure);
            if (http.Response.HasStarted)
            {
                http.Abort();
                return null;
            }

            http.Response.Clear();
            Answers.SetCommonHeaders(http.Response);
            return Problem.InternalError;
        }
    }

    private static bool IsUnanswered(HttpResponse response) =>
        response is { HasStarted: false, StatusCode: StatusCodes.Status404NotFound, ContentLength: null, ContentType: null };
}
