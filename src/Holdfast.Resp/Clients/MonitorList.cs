using System.Buffers;
using Holdfast.Api;
using Holdfast.Resp.Server;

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
/// <param name="gate">The first engine's gate.</param>
/// <param name="clock">The time.</param>
internal sealed class MonitorList(IRequestGate gate, IRespClock clock) : IReplySink, IMessageSink
{
    private const long AnnounceMs = 1_000;
    private const long LeaseMs = 5_000;

    // Bounds the memory for lines when other engines produce them faster than the first one can pass them on.
    private const long MaxQueuedBytes = 64 << 20;

    private readonly Lock _lock = new();
    private volatile RespClient[] _local = [];
    private volatile bool _hasRemote;
    private volatile bool _isOn;
    private long _remoteUntilMs;
    private long _announceAtMs;
    private long _postedBytes;
    private long _sentBytes;
    private ulong _lastRequest;
    private IRequestSession? _session;

    /// <summary>Whether any node has a monitor.</summary>
    public bool IsOn => _isOn;

    /// <summary>Adds a monitor.</summary>
    public void Add(RespClient client, MonitorScope scope)
    {
        lock (_lock)
        {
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

    /// <summary>Records that another node has a monitor.</summary>
    public void RenewRemote()
    {
        lock (_lock)
        {
            (_remoteUntilMs, _hasRemote, _isOn) = (clock.MonotonicMs + LeaseMs, true, true);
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

        if (nowMs >= _announceAtMs && _local.Any(static client => client.Monitor == MonitorScope.Cluster))
        {
            _announceAtMs = nowMs + AnnounceMs;
            Broadcast(NodeRequest.Encode(NodeRequestKind.Monitoring));
        }
    }

    /// <summary>Gives lines to this node's monitors. The node's own lines also go to other nodes, if those have monitors.</summary>
    public void Deliver(ReadOnlySpan<byte> lines, bool isRemote)
    {
        if (_local is { Length: > 0 } monitors && Interlocked.Read(ref _postedBytes) < MaxQueuedBytes)
        {
            Post(monitors, lines.ToArray(), isRemote);
        }

        if (!isRemote && _hasRemote && Interlocked.Read(ref _sentBytes) < MaxQueuedBytes)
        {
            Broadcast([(byte)NodeRequestKind.MonitorLines, .. lines]);
        }
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies)
    {
        for (; Reply.TryRead(replies, out Reply reply, out int used) == OperationStatus.Done; replies = replies[used..])
        {
            Interlocked.Add(ref _sentBytes, -(long)(uint)reply.Id);
        }
    }

    /// <inheritdoc/>
    public void OnMessage(in PublishedMessage message)
    {
        // Only a message sink may broadcast, but this one subscribes to nothing.
    }

    /// <inheritdoc/>
    public void OnUsersChanged()
    {
        // Each monitor's permissions are checked when it gets lines.
    }

    // All monitors are served by the first engine, so one post serves them all.
    private void Post(RespClient[] monitors, byte[] lines, bool isRemote)
    {
        Interlocked.Add(ref _postedBytes, lines.Length);
        monitors[0].Post(() =>
        {
            Interlocked.Add(ref _postedBytes, -lines.Length);
            foreach (RespClient client in monitors)
            {
                if (client.Monitor == MonitorScope.Cluster || (client.Monitor == MonitorScope.Node && !isRemote))
                {
                    client.Session!.WriteMonitorLines(lines);
                }
            }
        });
    }

    // The low half of the request's ID is its size, so that the reply shows how much is no longer queued.
    private void Broadcast(byte[] value)
    {
        var request = new Request { Operation = Operation.Broadcast, Value = value };
        var encoded = new ArrayBufferWriter<byte>(request.EncodedBytes);
        request.Id = (Interlocked.Increment(ref _lastRequest) << 32) | (uint)value.Length;
        request.Write(encoded);
        Interlocked.Add(ref _sentBytes, value.Length);
        lock (_lock)
        {
            (_session ??= gate.Open(this)).Submit(encoded.WrittenSpan);
        }
    }
}
