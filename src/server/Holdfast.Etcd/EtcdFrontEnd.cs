using Holdfast.Api;
using Holdfast.EtcdWatch;
using Holdfast.Rest.Metrics;

namespace Holdfast.Etcd;

/// <summary>Connects the methods of the etcd API to both transports. Thread-safe.</summary>
internal sealed class EtcdFrontEnd
{
    private readonly IReadOnlyList<EtcdMethod> _methods = EtcdMethods.Create();
    private readonly Lazy<GrpcTransport> _grpc;
    private readonly Lazy<JsonGateway> _gateway;

    public EtcdFrontEnd(SpaceDirectory spaces, NodeServices node)
    {
        Spaces = spaces;
        var admission = new Admission(spaces, node);
        _grpc = new(() => new GrpcTransport(_methods, admission, node));
        _gateway = new(() => new JsonGateway(_methods, admission));
    }

    public GrpcTransport Grpc => _grpc.Value;

    public JsonGateway Gateway => _gateway.Value;

    public SpaceDirectory Spaces { get; }

    public EtcdActivity ReadActivity()
    {
        WatchCounts[] watches = [.. Spaces.All.Select(static space => space.Watches.Counts)];
        ILookup<EtcdMethod, MethodCounts> calls =
            Spaces.All.SelectMany(static space => space.Counts.Methods).ToLookup(static pair => pair.Key, static pair => pair.Value);

        // gRPC's health service is no part of the etcd API, and also has a method named Watch.
        IEnumerable<EtcdMethod> methods = _methods.Where(static method => method.Service != EtcdMethods.Health);
        return new EtcdActivity(
            [.. methods.Select(one => (one.Name, calls[one].Sum(static c => c.Started), calls[one].Sum(static c => c.Failures)))],
            watches.Sum(static counts => counts.Streams),
            watches.Sum(static counts => counts.Watchers),
            watches.Sum(static counts => counts.LaggingWatchers),
            watches.Sum(static counts => counts.BacklogBytes),
            watches.Sum(static counts => counts.EventsSent));
    }
}
