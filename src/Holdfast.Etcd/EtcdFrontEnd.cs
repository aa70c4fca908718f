using Holdfast.Api;
using Holdfast.EtcdWatch;
using Holdfast.Rest.Metrics;

namespace Holdfast.Etcd;

/// <summary>Connects the methods of the etcd API to both transports. Thread-safe.</summary>
internal sealed class EtcdFrontEnd
{
    private readonly SpaceDirectory _spaces;
    private readonly IReadOnlyList<EtcdMethod> _methods = EtcdMethods.Create();
    private readonly Lazy<GrpcTransport> _grpc;
    private readonly Lazy<JsonGateway> _gateway;

    public EtcdFrontEnd(IReadOnlyDictionary<int, SpaceName> ports, NodeServices node)
    {
        _spaces = new SpaceDirectory(ports, node);
        var admission = new Admission(_spaces, node);
        _grpc = new(() => new GrpcTransport(_methods, admission, node));
        _gateway = new(() => new JsonGateway(_methods, admission));
        Probes = new GatewayProbes(_spaces);
    }

    public GrpcTransport Grpc => _grpc.Value;

    public JsonGateway Gateway => _gateway.Value;

    public GatewayProbes Probes { get; }

    public EtcdActivity ReadActivity()
    {
        WatchCounts[] watches = [.. _spaces.All.Select(static space => space.Watches.Counts)];
        return new EtcdActivity(
            [.. _methods.Select(static method => (method.Name, method.Calls, method.Failures))],
            watches.Sum(static counts => counts.Streams),
            watches.Sum(static counts => counts.Watchers),
            watches.Sum(static counts => counts.LaggingWatchers),
            watches.Sum(static counts => counts.BacklogBytes),
            watches.Sum(static counts => counts.EventsSent));
    }
}
