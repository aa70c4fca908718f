using Google.Protobuf;
using Grpc.Core;
using Holdfast.Api;
using Holdfast.Buffers;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Etcd;

/// <summary>Serves the methods as JSON over HTTP, like etcd's gRPC gateway. Thread-safe.</summary>
internal sealed class JsonGateway : IMethodBinder
{
    /// <summary>The largest request in base64, with room for the JSON around its operations.</summary>
    private const int MaxBodyBytes = SpaceLimits.MaxRequestBytes / 2 * 3;

    /// <summary>A response is several times as large in memory while it is converted to JSON.</summary>
    private const long MaxResponseBytes = 256L * 1024 * 1024;

    /// <summary>The results of the engine, the encoded message, and the JSON of a large value or a streamed response.</summary>
    private const int ResponseCopies = 4;

    private const int FirstBodyBytes = 4096;

    private readonly Dictionary<string, Route> _routes = new(StringComparer.Ordinal);
    private readonly Admission _admission;

    public JsonGateway(IReadOnlyList<EtcdMethod> methods, Admission admission)
    {
        _admission = admission;
        foreach (EtcdMethod method in methods)
        {
            method.BindTo(this);
        }
    }

    /// <summary>The rest of a path after the API's version; null if the path is not the gateway's.</summary>
    public static string? RouteOf(string path) =>
        path.StartsWith("/v3/", StringComparison.Ordinal) ? path["/v3/".Length..]
        : path.StartsWith("/v3beta/", StringComparison.Ordinal) ? path["/v3beta/".Length..]
        : null;

    /// <summary>The space and the route in <c>/v1/etcd/NAME/v3/ROUTE</c>, where the console reads; null for other paths.</summary>
    public static (SpaceName Space, string Route)? NamedRouteOf(string path) =>
        path.StartsWith("/v1/etcd/", StringComparison.Ordinal)
        && path.Split('/', 6) is [_, _, _, var name, "v3", "kv/range" or "lease/leases" or "lease/timetolive"] parts
        && SpaceName.TryParse(name, out SpaceName? space)
            ? (space, parts[^1])
            : null;

    public static Task ReplyAsync(HttpContext http, int status, ReadOnlyMemory<byte> json)
    {
        (http.Response.StatusCode, http.Response.ContentType, http.Response.ContentLength) = (status, "application/json", json.Length);
        return http.Response.Body.WriteAsync(json, CancellationToken.None).AsTask();
    }

    public async Task ServeAsync(HttpContext http, string path, EtcdSpace? named = null)
    {
        Route? route = _routes.GetValueOrDefault(path);
        if (route is not null && !HttpMethods.IsPost(http.Request.Method))
        {
            http.Response.Headers.Allow = HttpMethods.Post;
            await ReplyAsync(http, 405, JsonResponses.Of(new Status(StatusCode.Unimplemented, "Method Not Allowed")));
            return;
        }

        try
        {
            await RunAsync(http, route ?? throw EtcdErrors.Unimplemented(path), named);
        }
        catch (RpcException error)
        {
            ReadOnlyMemory<byte> json = route is { IsStream: true } ? JsonResponses.OfStream(error.Status) : JsonResponses.Of(error.Status);
            await (http.Response.HasStarted
                ? http.Response.Body.WriteAsync(json, CancellationToken.None).AsTask()
                : ReplyAsync(http, JsonResponses.HttpStatusOf(error.Status), json));
        }
    }

    void IMethodBinder.Bind<TRequest, TResponse>(UnaryMethod<TRequest, TResponse> method) =>
        Add(new Route(method, IsStream: false, call => ServeUnaryAsync(method, call)));

    void IMethodBinder.Bind<TRequest, TResponse>(StreamMethod<TRequest, TResponse> method) =>
        Add(new Route(method, IsStream: true, call => method.RunAsync(call, new JsonStream<TRequest, TResponse>(call.Http))));

    private static async Task ServeUnaryAsync<TRequest, TResponse>(UnaryMethod<TRequest, TResponse> method, EtcdCall call)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage
    {
        TRequest request = await ReadBodyAsync<TRequest>(call);
        HttpResponse response = call.Http.Response;
        foreach ((ReadOnlyMemory<byte> piece, bool isLast) in JsonResponses.Of(await method.RunAsync(call, request)))
        {
            if (!response.HasStarted)
            {
                (response.ContentType, response.ContentLength) = ("application/json", isLast ? piece.Length : null);
            }

            await response.Body.WriteAsync(piece, CancellationToken.None);
            if (call.Memory.IsAborted)
            {
                // Kestrel would silently discard the rest.
                return;
            }
        }
    }

    private static async Task<T> ReadBodyAsync<T>(EtcdCall call)
        where T : class, IMessage<T>, new()
    {
        HttpRequest request = call.Http.Request;
        var body = new PooledBuffer(FirstBodyBytes, keptBytes: 0);
        try
        {
            for (long known; (known = Math.Max(request.ContentLength ?? 0, body.Written.Length)) <= MaxBodyBytes;)
            {
                await call.ReserveRequestAsync(known, isText: true);
                int read = await request.Body.ReadAsync(body.GetMemory((int)known + 1 - body.Written.Length), call.Http.RequestAborted);
                if (read == 0)
                {
                    return JsonRequests.Parse<T>(body.Written);
                }

                body.Advance(read);
            }
        }
        catch (Exception broken) when (broken is IOException or OperationCanceledException)
        {
            throw EtcdErrors.Invalid($"the request could not be read: {broken.Message}");
        }
        finally
        {
            call.Memory.EndBody();
            body.Clear();
        }

        throw EtcdErrors.RequestTooLarge;
    }

    private async Task RunAsync(HttpContext http, Route route, EtcdSpace? named)
    {
        (CountedCall counted, StatusCode code) = (_admission.Count(http, route.Method, named), StatusCode.Cancelled);
        try
        {
            using EtcdCall call = await _admission.AdmitAsync(http, route.Method, named);
            call.Begin(timeout: null, MaxResponseBytes, ResponseCopies, http.RequestAborted);
            await route.Serve(call);
            code = StatusCode.OK;
        }
        catch (RpcException error)
        {
            code = error.StatusCode;
            throw;
        }
        finally
        {
            counted.End(code);
        }
    }

    private void Add(Route route)
    {
        foreach (string path in route.Method.Routes)
        {
            _routes.Add(path, route);
        }
    }

    private sealed record Route(EtcdMethod Method, bool IsStream, Func<EtcdCall, Task> Serve);
}
