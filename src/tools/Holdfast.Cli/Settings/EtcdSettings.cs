using System.Collections.ObjectModel;
using Holdfast.Api;
using Holdfast.Cli.Hosting;
using Holdfast.Server;

namespace Holdfast.Cli.Settings;

/// <summary>The settings of <c>server</c> and <c>proxy</c> that exist for etcd clients.</summary>
internal static class EtcdSettings
{
    private static readonly Setting<IReadOnlyDictionary<int, SpaceName>> Ports = new(
        "etcd-port",
        new(Subject.Network, "ports", "More ports for etcd clients, one per keyspace: [NAME=]PORT[,...], such as 2379,events=2381"),
        ReadOnlyDictionary<int, SpaceName>.Empty, TryParsePorts,
        $"a list of [NAME=]PORT in which no name or port repeats, such as 2379,events=2381; {SpaceName.Rule}");

    private static readonly Setting<IReadOnlyDictionary<int, SpaceName>> MetricsPorts = new(
        "etcd-metrics-port",
        new(Subject.Network, "ports", "Ports for etcd's probes and metrics, without TLS or a login: [NAME=]PORT[,...], such as 2381"),
        ReadOnlyDictionary<int, SpaceName>.Empty, TryParsePorts,
        $"a list of [NAME=]PORT in which no name or port repeats, such as 2381,events=2481; {SpaceName.Rule}");

    private static readonly Setting<TimeSpan?> History = new(
        "etcd-history",
        new(Subject.Memory, "time", "How long etcd keyspaces keep old revisions, or off to keep them until a client compacts", "1h"),
        ServerOptions.DefaultEtcdHistory, TryParseHistory, "a duration from 1s to 24d, such as 30m, or off");

    private static readonly Setting<IReadOnlyDictionary<string, long>> Quotas = new(
        "etcd-quota",
        new(Subject.Memory, "sizes", "Size at which an etcd keyspace refuses puts: [NAME=]SIZE[,...], such as 2GiB,events=512MiB"),
        ReadOnlyDictionary<string, long>.Empty, TryParseQuotas,
        $"a list of [NAME=]SIZE in which no name repeats, such as 2GiB,events=512MiB; {SpaceName.Rule}");

    public static IReadOnlyList<Setting> OfProxy { get; } = [Ports, MetricsPorts];

    public static IReadOnlyList<Setting> OfServer { get; } = [Ports, MetricsPorts, History, Quotas];

    /// <exception cref="UsageException">A setting can't be read.</exception>
    public static ProxyOptions AddTo(ProxyOptions options, SettingSources sources) =>
        options with { EtcdPorts = Ports.In(sources), EtcdMetricsPorts = MetricsPorts.In(sources) };

    /// <exception cref="UsageException">A setting can't be read.</exception>
    public static ServerOptions AddTo(ServerOptions options, SettingSources sources) => options with
    {
        EtcdPorts = Ports.In(sources),
        EtcdMetricsPorts = MetricsPorts.In(sources),
        EtcdHistory = History.In(sources),
        EtcdQuotas = Quotas.In(sources),
    };

    private static bool TryParsePorts(string text, out IReadOnlyDictionary<int, SpaceName> value)
    {
        Dictionary<int, SpaceName> ports = [];
        value = ports;
        return Parsers.Words(text, out IReadOnlyList<string> items) && items.All(item =>
        {
            string[] parts = item.Split('=', 2, StringSplitOptions.TrimEntries);
            SpaceName? name = SpaceName.Default;
            return (parts.Length == 1 || SpaceName.TryParse(parts[0], out name)) && Parsers.Port(parts[^1], out int port)
                && !ports.ContainsValue(name) && ports.TryAdd(port, name);
        });
    }

    private static bool TryParseQuotas(string text, out IReadOnlyDictionary<string, long> value)
    {
        Dictionary<string, long> quotas = new(StringComparer.Ordinal);
        value = quotas;
        return Parsers.Words(text, out IReadOnlyList<string> items) && items.All(item =>
        {
            string[] parts = item.Split('=', 2, StringSplitOptions.TrimEntries);
            return (parts.Length == 1 || SpaceName.TryParse(parts[0], out _)) && Parsers.Bytes(parts[^1], out long bytes)
                && quotas.TryAdd(parts.Length == 1 ? "" : parts[0], bytes);
        });
    }

    private static bool TryParseHistory(string text, out TimeSpan? value)
    {
        if (Parsers.Word(text, out value, ("off", null)))
        {
            return true;
        }

        bool isValid = Parsers.Duration(text, out TimeSpan time) && time >= TimeSpan.FromSeconds(1);
        value = time;
        return isValid;
    }
}
