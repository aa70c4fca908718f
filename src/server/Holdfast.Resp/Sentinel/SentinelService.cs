using System.Collections.Immutable;
using System.Text;
using Holdfast.Api;
using Holdfast.Resp.Cluster;
using Holdfast.Resp.Monitoring;
using Holdfast.Resp.PubSub;

namespace Holdfast.Resp.Sentinel;

/// <summary>
/// Decides which node Sentinel clients get as their master, and notifies them of changes. Every node serves every command, so any
/// healthy node would do. The leader of group 0 is chosen because all nodes agree on it, it reaches a majority, and it rarely changes.
/// </summary>
public sealed class SentinelService
{
    private const int MaxRequestedNames = 32;
    private const int MaxNameLength = 256;

    private readonly RespServer _server;
    private readonly HashSet<Subscriptions> _subscribers = [];
    private ImmutableHashSet<string> _requestedNames = [];
    private volatile RedisNode _lastMaster;
    private volatile RedisNode? _failedMaster;
    private SentinelInstance? _guess;
    private SentinelView? _announced;

    internal SentinelService(RespServer server)
    {
        _server = server;

        // Until the cluster is formed, this process knows no address but its own.
        _lastMaster = new RedisNode(server.Identity.RunId, new NodeView
        {
            Id = uint.MaxValue,
            Address = server.Identity.Address,
            State = NodeState.Joining,
            Weight = 1,
            Leaders = 0,
            Replicas = 0,
            MemoryBytes = 0,
            Disk = new DiskView(DiskState.Ok, 0, 0),
        });
    }

    /// <summary>The master names that SENTINEL MASTERS lists.</summary>
    internal IReadOnlyList<string> Names => _server.Identity.MasterNames;

    /// <summary>Publishes the changes since the last call to this node's subscribers. For the first engine.</summary>
    public void Poll()
    {
        if (_announced is null && Volatile.Read(ref _guess) is null)
        {
            return;
        }

        SentinelView after = BuildView();
        SentinelInstance? guess = null;
        if (after.HasQuorum)
        {
            _lastMaster = after.MasterNode;
            guess = Interlocked.Exchange(ref _guess, null);
        }

        if (_announced is not { } before || (before.Nodes == after.Nodes && guess is null))
        {
            return;
        }

        // Some clients subscribe at all sentinels, so a node without a majority must not announce a master.
        _announced = after = after.HasQuorum ? after : after with { MasterNode = before.MasterNode };

        // A delivery can run the client's next commands, which may change the set of subscribers.
        foreach (IGrouping<bool, Subscriptions> group in _subscribers.ToLookup(static subscriber => subscriber.IsOnSentinelPort))
        {
            foreach (string name in Names.Union(_requestedNames))
            {
                foreach ((string channel, string text) in SentinelEvents.Between(before, after, guess, name, group.Key))
                {
                    Publish(group, Encoding.ASCII.GetBytes(channel), Encoding.UTF8.GetBytes(text));
                }
            }
        }
    }

    /// <summary>The cluster as a client is to see it. Thread-safe.</summary>
    internal SentinelView Describe()
    {
        SentinelView view = BuildView();
        _lastMaster = view.MasterNode;
        if (!view.HasQuorum)
        {
            Volatile.Write(ref _guess, view.Master);
        }

        return view;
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
        if (subscriber.SentinelNames > 0)
        {
            _subscribers.Add(subscriber);
            _announced ??= BuildView();
        }
        else if (_subscribers.Remove(subscriber) && _subscribers.Count == 0)
        {
            _announced = null;
        }
    }

    /// <summary>INFO on the Sentinel port. It needs no login, so it shows nothing about the data.</summary>
    internal string Info()
    {
        SentinelView view = Describe();
        IEnumerable<string> masters = Names.Select((name, i) =>
            $"master{i}:name={name},status={(view.HasQuorum ? "ok" : "sdown")},address={view.MasterNode.Host}:{view.Master.Port},"
            + $"slaves={view.Replicas.Count},sentinels={view.OtherSentinels(onSentinelPort: true).Count + 1}");
        string[] lines =
        [
            "# Server", $"redis_version:{ServerInfo.RedisVersion}", "redis_mode:sentinel", $"run_id:{_server.Identity.RunId}", "",
            "# Sentinel", $"sentinel_masters:{Names.Count}", "sentinel_tilt:0", .. masters, "",
        ];
        return string.Join("\r\n", lines);
    }

    private static void Publish(IEnumerable<Subscriptions> subscribers, byte[] channel, byte[] text)
    {
        foreach (Subscriptions subscriber in subscribers)
        {
            subscriber.OnSentinelEvent(channel, text);
        }
    }

    private SentinelView BuildView()
    {
        RedisNode last = _lastMaster;
        var view = SentinelView.Of(_server.Nodes, last);
        RedisNode? former = view.HasQuorum && view.MasterNode.View.Id != last.View.Id ? last : _failedMaster;
        return view with { FailedMaster = _failedMaster = former is not null && view.IsSilent(former) ? former : null };
    }
}
