using System.Buffers;
using Google.Protobuf;
using Grpc.Core;
using Holdfast.Api;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Etcd;

/// <summary>Serves the methods as JSON over HTTP, like etcd's gRPC gateway. Thread-safe.</summary>
internal sealed class JsonGateway : IMethodBinder
{
    /// <summary>The largest request in base64, with room for the JSON around its operations.</summary>
    private const int MaxBodyBytes = SpaceLimits.MaxRequestBytes / 2 * 3;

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

    public static Task ReplyAsync(HttpContext http, int status, ReadOnlyMemory<byte> json)
    {
        (http.Response.StatusCode, http.Response.ContentType, http.Response.ContentLength) = (status, "application/json", json.Length);
        return http.Response.Body.WriteAsync(json, CancellationToken.None).AsTask();
    }

    public async Task ServeAsync(HttpContext http, string path)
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
            EtcdCall call = await _admission.AdmitAsync(http, route?.Method ?? throw EtcdErrors.Unimplemented(path));
            call.Begin(timeout: null, http.RequestAborted);
            await route.Serve(call);
        }
        catch (RpcException error)
        {
            ReadOnlyMemory<byte> json = route is { IsStream: true } ? JsonResponses.OfStream(error.Status) : JsonResponses.Of(error.Status);
            await (http.Response.HasStarted
                ? http.Response.Body.WriteAsync(json, CancellationToken.None).AsTask()
                : ReplyAsync(http, JsonResponses.HttpStatusOf(error.Status), json));
        }
    }

    void IMethodBinder.Bind<TRequest, TResponse>(UnaryMethod<TRequest, TResponse> method) => Add(new Route(method, IsStream: false, async call =>
    {
        TResponse response = await method.RunAsync(call, await ReadBodyAsync<TRequest>(call.Http.Request));
        await ReplyAsync(call.Http, StatusCodes.Status200OK, JsonResponses.Of(response));
    }));

    void IMethodBinder.Bind<TRequest, TResponse>(StreamMethod<TRequest, TResponse> method) =>
        Add(new Route(method, IsStream: true, call => method.RunAsync(call, new JsonStream<TRequest, TResponse>(call.Http))));

    private static async Task<T> ReadBodyAsync<T>(HttpRequest request)
        where T : class, IMessage, new()
    {
        var body = new ArrayBufferWriter<byte>();
        try
        {
            while (Math.Max(request.ContentLength ?? 0, body.WrittenCount) <= MaxBodyBytes)
            {
                int read = await request.Body.ReadAsync(body.GetMemory(), request.HttpContext.RequestAborted);
                if (read == 0)
                {
                    return JsonRequests.Parse<T>(body.WrittenSpan);
                }

                body.Advance(read);
            }
        }
        catch (Exception broken) when (broken is IOException or OperationCanceledException)
        {
            throw EtcdErrors.Invalid($"the request could not be read: {broken.Message}");
        }

        throw EtcdErrors.RequestTooLarge;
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
