using System.Collections.Immutable;
using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Server;

namespace Holdfast.Resp.Sentinel;

/// <summary>
/// Decides which node Sentinel clients get as their master, and notifies them when it changes. Every node serves every command, so any
/// healthy node would do. The leader of group 0 is chosen because all nodes agree on it, it reaches a majority, and it rarely changes.
/// </summary>
public sealed class SentinelService
{
    private const int MaxRequestedNames = 32;
    private const int MaxNameLength = 256;

    private readonly RespServer _server;
    private readonly HashSet<Subscriptions> _subscribers = [];
    private ImmutableHashSet<string> _requestedNames = [];
    private volatile RedisNode? _lastMaster;
    private RedisNode? _announced;

    internal SentinelService(RespServer server) => _server = server;

    /// <summary>The master names that SENTINEL MASTERS lists.</summary>
    internal IReadOnlyList<string> Names => _server.Identity.MasterNames;

    private static ReadOnlySpan<byte> SwitchChannel => "+switch-master"u8;

    /// <summary>Publishes <c>+switch-master</c> to this node's subscribers if the master has changed. For the first engine.</summary>
    public void Poll()
    {
        if (_subscribers.Count == 0 || Describe() is not { HasQuorum: true, Master: var master })
        {
            return;
        }

        RedisNode? previous = _announced;
        _announced = master;
        if (previous is null || (previous.Host, previous.ClientPort) == (master.Host, master.ClientPort))
        {
            return;
        }

        foreach (string name in Names.Union(_requestedNames))
        {
            byte[] text = Encoding.UTF8.GetBytes($"{name} {previous.Host} {previous.ClientPort} {master.Host} {master.ClientPort}");
            foreach (Subscriptions subscriber in _subscribers.ToArray())
            {
                subscriber.OnSentinelEvent(SwitchChannel, text);
            }
        }
    }

    /// <summary>The cluster as Sentinel describes it; null until a leader was seen. Thread-safe.</summary>
    internal SentinelView? Describe()
    {
        RedisNodes nodes = _server.Nodes;
        RedisNode? leader = nodes.View.System.Leader is { } id && nodes.Find(id) is { View.State: not NodeState.Down } up ? up : null;
        RedisNode? master = leader ?? _lastMaster;
        _lastMaster = master;
        return master is null ? null : new SentinelView(nodes, master, HasQuorum: leader is not null);
    }

    /// <summary>Includes a name that a client has used in later announcements. Thread-safe.</summary>
    internal void RememberName(string name)
    {
        // Clients split an announcement at spaces, so a name that has one could forge the addresses.
        if (name.Length <= MaxNameLength && !name.Any(static letter => char.IsWhiteSpace(letter) || char.IsControl(letter)))
        {
            ImmutableInterlocked.Update(ref _requestedNames, names => names.Count < MaxRequestedNames ? names.Add(name) : names);
        }
    }

    /// <summary>Adds or removes a subscriber after its channels have changed.</summary>
    internal void Update(Subscriptions subscriber)
    {
        if (subscriber.SwitchNames == 0)
        {
            _subscribers.Remove(subscriber);
        }
        else if (_subscribers.Add(subscriber) && _subscribers.Count == 1)
        {
            _announced = Describe()?.Master;
        }
    }

    /// <summary>INFO on the Sentinel port. It needs no login, so it shows nothing about the data.</summary>
    internal string Info()
    {
        SentinelView? view = Describe();
        IEnumerable<string> masters = view is null ? [] : Names.Select((name, i) =>
            $"master{i}:name={name},status={(view.HasQuorum ? "ok" : "sdown")},address={view.Master.Host}:{view.Master.ClientPort},"
            + $"slaves={view.Replicas.Count},sentinels={view.OtherSentinels(onSentinelPort: true).Count + 1}");
        string[] lines =
        [
            "# Server", $"redis_version:{ServerInfo.RedisVersion}", "redis_mode:sentinel", $"run_id:{_server.Identity.RunId}", "",
            "# Sentinel", $"sentinel_masters:{(view is null ? 0 : Names.Count)}", "sentinel_tilt:0", .. masters, "",
        ];
        return string.Join("\r\n", lines);
    }

    /// <summary>Whether a subscription receives <c>+switch-master</c>. Patterns do so only on the Sentinel port.</summary>
    internal static bool MatchesSwitch(ChannelKind kind, ReadOnlySpan<byte> name, bool isOnSentinelPort) => kind == ChannelKind.Pattern
        ? isOnSentinelPort && GlobPattern.Matches(name, SwitchChannel)
        : kind == ChannelKind.Channel && name.SequenceEqual(SwitchChannel);
}
