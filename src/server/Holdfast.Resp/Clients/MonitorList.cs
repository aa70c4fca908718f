using System.Globalization;
using Holdfast.Api;

namespace Holdfast.Resp.Clients;

/// <summary>Whose commands a connection monitors.</summary>
internal enum MonitorScope : byte
{
    /// <summary>It is no monitor.</summary>
    None,

    /// <summary>Those of its node, because a cluster-aware client monitors each node separately.</summary>
    Node,

    /// <summary>Those of all nodes and proxies.</summary>
    Cluster,
}

/// <summary>
/// The monitors of a node, and whether other nodes have any. A node announces its monitors every second, so a node that starts later
/// learns of them, and no node keeps sending lines for one that died (docs/adr/0064). Thread-safe.
/// </summary>
/// <param name="broadcasts">Reaches the other nodes.</param>
/// <param name="clock">The time.</param>
internal sealed class MonitorList(BroadcastQueue broadcasts, IRespClock clock)
{
    private const string Repeated = "repeated";
    private const long AnnounceMs = 1_000;
    private const long LeaseMs = 5_000;

    private readonly Lock _lock = new();

    // The monitors that this node has heard of since it began to send lines. Kept only while an older one may still be unknown.
    private readonly HashSet<string> _announced = [];
    private volatile RespClient[] _local = [];
    private volatile bool _hasRemote;
    private volatile bool _isOn;
    private volatile bool _hasUnsentCommands;
    private long _remoteUntilMs;
    private long _checkUntilMs;
    private long _announceAtMs;
    private long _postedBytes;

    /// <summary>Whether any node has a monitor.</summary>
    public bool IsOn => _isOn;

    private RespClient? OldestClusterMonitor => Array.Find(_local, static client => client.Monitor == MonitorScope.Cluster);

    /// <summary>Names a monitor in announcements.</summary>
    public static string IdOf(RespClient monitor) => monitor.Id.ToString(CultureInfo.InvariantCulture);

    /// <summary>Adds a monitor.</summary>
    public void Add(RespClient client, MonitorScope scope)
    {
        lock (_lock)
        {
            // MONITOR makes the first announcement itself, and a repeated one must not overtake it.
            _announceAtMs = OldestClusterMonitor is not null ? _announceAtMs : clock.MonotonicMs + AnnounceMs;
            client.Monitor = scope;
            (_local, _isOn) = ([.. _local, client], true);
        }
    }

    /// <summary>Removes a client, if it is a monitor.</summary>
    public void Remove(RespClient client)
    {
        if (client.Monitor == MonitorScope.None)
        {
            return;
        }

        lock (_lock)
        {
            client.Monitor = MonitorScope.None;
            _local = [.. _local.Where(other => other != client)];
            _isOn = _hasRemote || _local.Length > 0;
        }
    }

    /// <summary>Called for each command of this node's clients.</summary>
    public void OnCommand()
    {
        if (!_hasUnsentCommands && !_hasRemote)
        {
            _hasUnsentCommands = true;
        }
    }

    /// <summary>Records that another node has a monitor. One whose first announcement this node missed has missed its commands.</summary>
    /// <param name="announcement">The monitor's ID, and whether it was announced before. Empty from nodes before 0.5.0.</param>
    public void RenewRemote(IReadOnlyList<string> announcement)
    {
        lock (_lock)
        {
            if (!_hasRemote)
            {
                _announced.Clear();
                _checkUntilMs = _hasUnsentCommands ? clock.MonotonicMs + LeaseMs : long.MinValue;
            }

            if (clock.MonotonicMs < _checkUntilMs && announcement is [var id, ..] && _announced.Add(id) && announcement is [_, Repeated])
            {
                broadcasts.RecordDrop(NodeRequestKind.MonitorLines);
            }

            (_remoteUntilMs, _hasRemote, _isOn, _hasUnsentCommands) = (clock.MonotonicMs + LeaseMs, true, true, false);
        }
    }

    /// <summary>Disconnects the monitors of the whole cluster, because a proxy is gone and may not have sent its last lines.</summary>
    public void OnProxyGone()
    {
        PostLoss(isRemote: true);
        if (_hasRemote)
        {
            broadcasts.RecordDrop(NodeRequestKind.MonitorLines);
        }
    }

    /// <summary>Announces this node's monitors, and forgets those that other nodes no longer announce.</summary>
    public void Tick()
    {
        if (!_isOn)
        {
            return;
        }

        long nowMs = clock.MonotonicMs;
        lock (_lock)
        {
            _hasRemote = nowMs < _remoteUntilMs;
            _isOn = _hasRemote || _local.Length > 0;
        }

        if (nowMs >= _announceAtMs && OldestClusterMonitor is { } oldest)
        {
            _announceAtMs = nowMs + AnnounceMs;
            broadcasts.Send(NodeRequest.Encode(NodeRequestKind.Monitoring, IdOf(oldest), Repeated));
        }
    }

    /// <summary>Gives lines to this node's monitors. The node's own lines also go to other nodes, if those have monitors.</summary>
    public void Deliver(ReadOnlySpan<byte> lines, bool isRemote)
    {
        if (Interlocked.Read(ref _postedBytes) >= BroadcastQueue.MaxQueuedBytes)
        {
            PostLoss(isRemote);
        }
        else if (_local.Length > 0)
        {
            byte[] copy = lines.ToArray();
            Post(isRemote, copy.Length, session => session.WriteMonitorLines(copy));
        }

        if (!isRemote && _hasRemote)
        {
            broadcasts.SendEvents(NodeRequestKind.MonitorLines, lines);
        }
    }

    /// <summary>Disconnects the monitors that may have missed lines of this node, or of another one.</summary>
    public void PostLoss(bool isRemote) => Post(isRemote, bytes: 0, static session =>
    {
        if (session.Context.IsOpen)
        {
            ((IPushHost)session).Abort(DisconnectReason.MessagesLost);
        }
    });

    // All monitors are served by the first engine, so one post serves them all.
    private void Post(bool isRemote, int bytes, Action<RespSession> work)
    {
        if (_local is not { Length: > 0 } monitors)
        {
            return;
        }

        Interlocked.Add(ref _postedBytes, bytes);
        monitors[0].Post(() =>
        {
            Interlocked.Add(ref _postedBytes, -bytes);
            foreach (RespClient client in monitors)
            {
                if (client.Monitor == MonitorScope.Cluster || (client.Monitor == MonitorScope.Node && !isRemote))
                {
                    work(client.Session!);
                }
            }
        });
    }
}
