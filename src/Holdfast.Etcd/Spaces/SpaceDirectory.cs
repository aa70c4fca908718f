using Holdfast.Api;
using Microsoft.AspNetCore.Http;

namespace Holdfast.Etcd;

/// <summary>The spaces that this node serves. etcd's clients send no path, so only the port can choose one. Thread-safe.</summary>
internal sealed class SpaceDirectory
{
    private readonly Dictionary<int, EtcdSpace> _byPort;
    private readonly EtcdSpace _default;

    public SpaceDirectory(IReadOnlyDictionary<int, SpaceName> ports, NodeServices node)
    {
        Dictionary<SpaceName, EtcdSpace> byName = ports.Values.Append(SpaceName.Default).Distinct().ToDictionary(
            static name => name, name => new EtcdSpace(name, ports.FirstOrDefault(port => port.Value.Equals(name)).Key, node));
        _byPort = ports.ToDictionary(static port => port.Key, port => byName[port.Value]);
        _default = byName[SpaceName.Default];
        All = byName.Values;
    }

    public IReadOnlyCollection<EtcdSpace> All { get; }

    public EtcdSpace Of(HttpContext http) => _byPort.Count == 0 ? _default : _byPort.GetValueOrDefault(http.Connection.LocalPort, _default);
}
