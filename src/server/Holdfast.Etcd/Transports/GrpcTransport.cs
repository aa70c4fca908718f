using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Frozen;
using System.Globalization;
using System.IO.Pipelines;
using Google.Protobuf;
using Grpc.AspNetCore.Server;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Holdfast.Api;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Holdfast.Etcd;

/// <summary>
/// Serves the methods over gRPC. The library has a service container of its own and no routing middleware, so that a node without
/// etcd clients never loads it. Thread-safe.
/// </summary>
internal sealed class GrpcTransport
{
    /// <summary>As in etcd, a request just over the limit gets etcd's error, and the library refuses a larger one unread.</summary>
    private const int MaxMessageBytes = SpaceLimits.MaxRequestBytes + (512 * 1024);

    /// <summary>A protobuf message can't have 2 GiB.</summary>
    private const long MaxResponseBytes = 1536L * 1024 * 1024;

    /// <summary>The results of the engine, and the encoded message.</summary>
    private const int ResponseCopies = 2;

    /// <summary>A flag for compression, and the message's length.</summary>
    private const int PrefixBytes = 5;

    private readonly FrozenDictionary<string, (EtcdMethod Method, RequestDelegate Serve)> _byPath;
    private readonly IServiceProvider _services;
    private readonly Admission _admission;
    private readonly NodeServices _node;

    public GrpcTransport(IReadOnlyList<EtcdMethod> methods, Admission admission, NodeServices node)
    {
        (_admission, _node) = (admission, node);
        var service = new Service(methods);
        IServiceCollection services = new ServiceCollection().AddLogging().AddSingleton(service);
        services.AddSingleton<IServiceMethodProvider<Service>>(service);
        services.AddGrpc(grpc => grpc.MaxReceiveMessageSize = (int)Math.Min(MaxMessageBytes, node.Budget.Node.MaxRequestBytes));
        _services = services.BuildServiceProvider();

        var routes = new Routes(_services);
        routes.MapGrpcService<Service>();
        ILookup<string?, RouteEndpoint> endpoints = routes.DataSources.SelectMany(static source => source.Endpoints)
            .OfType<RouteEndpoint>().ToLookup(static endpoint => endpoint.RoutePattern.RawText, StringComparer.Ordinal);
        _byPath = methods.ToFrozenDictionary(
            PathOf, method => (method, endpoints[PathOf(method)].Single().RequestDelegate!), StringComparer.Ordinal);
    }

    public async Task ServeAsync(HttpContext http)
    {
        if (_node.Stopping.IsCancellationRequested)
        {
            // The client moves its later calls to other nodes, and this one still gets its reply.
            http.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        }

        (CountedCall counted, StatusCode code) = (default, StatusCode.Cancelled);
        try
        {
            string path = http.Request.Path.Value ?? "";
            (EtcdMethod method, RequestDelegate serve) =
                _byPath.TryGetValue(path, out var found) ? found : throw EtcdErrors.Unimplemented(path);
            counted = _admission.Count(http, method);
            using EtcdCall call = await _admission.AdmitAsync(http, method);
            if (method.IsUnary && await PeekLengthAsync(http) is var length and <= MaxMessageBytes)
            {
                await call.ReserveRequestAsync(length, isText: false);
            }

            http.Features.Set(call);
            http.RequestServices = _services;

            // The library starts a response before it encodes it, which can take seconds.
            call.Memory.EndResponse();
            await serve(http);
            call.Memory.BeginResponse();
            code = http.Features.GetRequiredFeature<IServerCallContextFeature>().ServerCallContext.Status.StatusCode;
            if (code == StatusCode.OK && call.HoldsReplies)
            {
                // The library leaves a single response in the server's buffer. It must stay in the budget until the client has read it.
                await http.Response.BodyWriter.FlushAsync(CancellationToken.None);
            }
        }
        catch (RpcException refusal)
        {
            code = refusal.StatusCode;
            http.Response.ContentType = "application/grpc";
            http.Response.Headers.GrpcStatus = ((int)refusal.StatusCode).ToString(CultureInfo.InvariantCulture);
            http.Response.Headers.GrpcMessage = refusal.Status.Detail;
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException)
        {
            http.Abort();
        }
        finally
        {
            counted.End(code);
        }
    }

    /// <summary>The length of the request's message, which stays unread; zero if there is none. The library buffers all of it.</summary>
    private static async ValueTask<long> PeekLengthAsync(HttpContext http)
    {
        PipeReader body = http.Request.BodyReader;
        ReadResult read = await body.ReadAtLeastAsync(PrefixBytes, CancellationToken.None);
        long length = read.Buffer.Length < PrefixBytes ? 0 : LengthOf(read.Buffer.Slice(0, PrefixBytes));
        body.AdvanceTo(read.Buffer.Start);
        return length;

        static uint LengthOf(ReadOnlySequence<byte> bytes)
        {
            Span<byte> prefix = stackalloc byte[PrefixBytes];
            bytes.CopyTo(prefix);
            return BinaryPrimitives.ReadUInt32BigEndian(prefix[1..]);
        }
    }

    private static string PathOf(EtcdMethod method) => $"/{method.Service}/{method.Name}";

    private sealed class Service(IReadOnlyList<EtcdMethod> methods) : IServiceMethodProvider<Service>
    {
        public void OnServiceMethodDiscovery(ServiceMethodProviderContext<Service> context)
        {
            foreach (EtcdMethod method in methods)
            {
                method.BindTo(new Binder(context));
            }
        }
    }

    private sealed class Binder(ServiceMethodProviderContext<Service> provider) : IMethodBinder
    {
        public void Bind<TRequest, TResponse>(UnaryMethod<TRequest, TResponse> method)
            where TRequest : class, IMessage<TRequest>, new()
            where TResponse : class, IMessage => provider.AddUnaryMethod(
                Describe<TRequest, TResponse>(method, MethodType.Unary),
                [],
                (_, request, grpc) => method.RunAsync(Begin(grpc), request));

        // On the wire, a call with one request is a stream of one.
        public void Bind<TRequest, TResponse>(StreamMethod<TRequest, TResponse> method)
            where TRequest : class, IMessage<TRequest>, new()
            where TResponse : class, IMessage => provider.AddDuplexStreamingMethod(
                Describe<TRequest, TResponse>(method, MethodType.DuplexStreaming),
                [],
                (_, requests, responses, grpc) =>
                    method.RunAsync(Begin(grpc), new Messages<TRequest, TResponse>(requests, responses)));

        private static EtcdCall Begin(ServerCallContext grpc)
        {
            EtcdCall call = grpc.GetHttpContext().Features.Get<EtcdCall>()!;
            TimeSpan? timeout = grpc.Deadline == DateTime.MaxValue ? null : grpc.Deadline - DateTime.UtcNow;
            call.Memory.EndBody();
            call.Begin(timeout, MaxResponseBytes, ResponseCopies, grpc.CancellationToken);
            return call;
        }

        private static Method<TRequest, TResponse> Describe<TRequest, TResponse>(EtcdMethod method, MethodType type)
            where TRequest : class, IMessage<TRequest>, new()
            where TResponse : class, IMessage => new(
                type,
                method.Service,
                method.Name,
                new Marshaller<TRequest>(Write, Read<TRequest>),
                new Marshaller<TResponse>(Write, static _ => throw new NotSupportedException("A server reads no responses.")));

        private static T Read<T>(DeserializationContext input)
            where T : class, IMessage<T>, new()
        {
            ReadOnlySequence<byte> bytes = input.PayloadAsReadOnlySequence();
            return RequestParser.Parse<T>(bytes.IsSingleSegment ? bytes.FirstSpan : bytes.ToArray());
        }

        private static void Write(IMessage message, SerializationContext output)
        {
            output.SetPayloadLength(message.CalculateSize());
            message.WriteTo(output.GetBufferWriter());
            output.Complete();
        }
    }

    private sealed class Messages<TRequest, TResponse>(IAsyncStreamReader<TRequest> requests, IServerStreamWriter<TResponse> responses)
        : IMessageStream<TRequest, TResponse>
        where TRequest : class
    {
        public async ValueTask<TRequest?> ReadAsync(CancellationToken cancellation) =>
            await requests.MoveNext(cancellation) ? requests.Current : null;

        public Task WriteAsync(TResponse response) => responses.WriteAsync(response);
    }

    private sealed class Routes(IServiceProvider services) : IEndpointRouteBuilder
    {
        public IServiceProvider ServiceProvider => services;

        public ICollection<EndpointDataSource> DataSources { get; } = [];

        public IApplicationBuilder CreateApplicationBuilder() => new ApplicationBuilder(services);
    }
}
