using Grpc.Core;
using static Holdfast.Etcd.HealthCheckResponse.Types;

namespace Holdfast.Etcd;

/// <summary>gRPC's health service. As in etcd, it knows only the empty service name, and doesn't depend on a leader.</summary>
internal static class HealthService
{
    public static ValueTask<HealthCheckResponse> CheckAsync(EtcdCall call, HealthCheckRequest request) => request.Service.Length == 0
        ? ValueTask.FromResult(StatusOf(call))
        : throw new RpcException(new Status(StatusCode.NotFound, "unknown service"));

    /// <summary>The status changes only when the node stops, and that ends the stream with <c>Unavailable</c>.</summary>
    public static async Task WatchAsync(StreamCall<HealthCheckRequest, HealthCheckResponse> stream)
    {
        HealthCheckRequest request = await stream.ReadOnlyRequestAsync();
        await stream.WriteAsync(request.Service.Length == 0 ? StatusOf(stream.Call) : new() { Status = ServingStatus.ServiceUnknown });
        await Task.Delay(Timeout.Infinite, stream.Call.Cancellation);
    }

    private static HealthCheckResponse StatusOf(EtcdCall call) =>
        new() { Status = call.Node.Stopping.IsCancellationRequested ? ServingStatus.NotServing : ServingStatus.Serving };
}
