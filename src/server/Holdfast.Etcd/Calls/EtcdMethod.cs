using Google.Protobuf;
using Grpc.Core;

namespace Holdfast.Etcd;

/// <summary>The requests and responses of a streaming call. One read and one write may be in flight at a time.</summary>
internal interface IMessageStream<TRequest, in TResponse>
    where TRequest : class
{
    /// <summary>Returns null after the client's last request.</summary>
    ValueTask<TRequest?> ReadAsync(CancellationToken cancellation);

    Task WriteAsync(TResponse response);
}

/// <summary>A transport, which needs the message types of each method.</summary>
internal interface IMethodBinder
{
    void Bind<TRequest, TResponse>(UnaryMethod<TRequest, TResponse> method)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage;

    void Bind<TRequest, TResponse>(StreamMethod<TRequest, TResponse> method)
        where TRequest : class, IMessage<TRequest>, new()
        where TResponse : class, IMessage;
}

/// <summary>A method of the etcd API, apart from any transport. It fails only with an <see cref="RpcException"/>. Thread-safe.</summary>
internal abstract class EtcdMethod(string service, string name, string[] routes)
{
    public string Service => service;

    public string Name => name;

    /// <summary>Its paths in the JSON gateway, without the version.</summary>
    public IReadOnlyList<string> Routes => routes;

    public bool NeedsLogin { get; init; } = true;

    /// <summary>Whether the client also sends a stream.</summary>
    public bool IsBidirectional { get; init; }

    /// <summary>Whether it is about the cluster or its users, and so doesn't learn its header from a current read of the space.</summary>
    protected bool NeedsHeaderRefresh { get; } = service is "etcdserverpb.Cluster" or "etcdserverpb.Maintenance" or "etcdserverpb.Auth";

    /// <summary>Whether a call has one request and one response.</summary>
    public virtual bool IsUnary => false;

    public abstract void BindTo(IMethodBinder transport);

    /// <summary>The error to report for any exception of a handler.</summary>
    protected static RpcException ErrorOf(Exception failure, EtcdCall call)
    {
        // A client that resets its stream can fail a read before the call's token is canceled.
        if (call.Aborted.IsCancellationRequested
            || failure is IOException or OperationCanceledException or RpcException { StatusCode: StatusCode.Cancelled })
        {
            return new RpcException(new Status(StatusCode.Cancelled, "context canceled"));
        }

        if (failure is RpcException error)
        {
            return error;
        }

        call.Node.Incidents.InternalError("an etcd request", failure);
        return EtcdErrors.Of(StatusCode.Internal, "internal error; see the node's log");
    }
}

/// <summary>A method with one request and one response.</summary>
internal sealed class UnaryMethod<TRequest, TResponse>(
    string service, string name, Func<EtcdCall, TRequest, ValueTask<TResponse>> handler, params string[] routes)
    : EtcdMethod(service, name, routes)
    where TRequest : class, IMessage<TRequest>, new()
    where TResponse : class, IMessage
{
    public override bool IsUnary => true;

    public override void BindTo(IMethodBinder transport) => transport.Bind(this);

    public async Task<TResponse> RunAsync(EtcdCall call, TRequest request)
    {
        try
        {
            if (NeedsHeaderRefresh)
            {
                await call.Space.RefreshHeadersAsync(call.Cancellation);
            }

            return await handler(call, request);
        }
        catch (Exception failure)
        {
            throw ErrorOf(failure, call);
        }
    }
}

/// <summary>A method with a stream of responses, and one request or a stream of them.</summary>
internal sealed class StreamMethod<TRequest, TResponse>(
    string service, string name, Func<StreamCall<TRequest, TResponse>, Task> handler, params string[] routes)
    : EtcdMethod(service, name, routes)
    where TRequest : class, IMessage<TRequest>, new()
    where TResponse : class, IMessage
{
    public override void BindTo(IMethodBinder transport) => transport.Bind(this);

    public async Task RunAsync(EtcdCall call, IMessageStream<TRequest, TResponse> messages)
    {
        try
        {
            await call.RunUntilStoppedAsync(() => handler(new StreamCall<TRequest, TResponse>(call, messages)));
        }
        catch (Exception failure)
        {
            throw ErrorOf(failure, call);
        }
    }
}
