using Holdfast.Api;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Etcd;

/// <summary>The spaces that this node serves. etcd's clients send no path, so only the port can choose one. Thread-safe.</summary>
internal sealed class SpaceDirectory
{
    private readonly Dictionary<int, EtcdSpace> _byPort;
    private readonly EtcdSpace _default;

    public SpaceDirectory(IReadOnlyDictionary<int, SpaceName> ports, IReadOnlyDictionary<int, SpaceName> metricsPorts, NodeServices node)
    {
        SpaceName[] names = [.. ports.Values, .. metricsPorts.Values, SpaceName.Default];
        Dictionary<SpaceName, EtcdSpace> byName = names.Distinct().ToDictionary(
            static name => name, name => new EtcdSpace(name, ports.FirstOrDefault(port => port.Value.Equals(name)).Key, node));
        _byPort = ports.Concat(metricsPorts).ToDictionary(static port => port.Key, port => byName[port.Value]);
        _default = byName[SpaceName.Default];
        All = byName.Values;
    }

    public IReadOnlyCollection<EtcdSpace> All { get; }

    /// <summary>A space by name. One without a port is not kept, so it must serve only calls with one response.</summary>
    public EtcdSpace Named(SpaceName name) =>
        All.FirstOrDefault(space => space.Name.Equals(name)) ?? new EtcdSpace(name, port: 0, _default.Node);

    public EtcdSpace Of(HttpContext http) => _byPort.Count == 0 ? _default : _byPort.GetValueOrDefault(http.Connection.LocalPort, _default);
}
