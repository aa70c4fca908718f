using System.Collections.Concurrent;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Clients;

/// <summary>The open sessions of a node, on all its engines. Thread-safe.</summary>
internal sealed class ClientList(long idBase)
{
    private const long IdleCheckMs = 1_000;

    private readonly ConcurrentDictionary<long, RespClient> _clients = new();
    private long _lastId = idBase;
    private long _uncounted = idBase;
    private long _expectedReplyBytes;
    private long _nextIdleCheckMs;

    /// <summary>The <c>timeout</c> that this process was configured with.</summary>
    public long OwnIdleTimeoutSeconds { get; set; }

    /// <summary>How many there are.</summary>
    public int Count => _clients.Count;

    /// <summary>How many connections were opened since the start, or since <see cref="ResetReceived"/>.</summary>
    public long Received => Interlocked.Read(ref _lastId) - Interlocked.Read(ref _uncounted);

    /// <summary>Their unread replies, and those that are expected for their pending commands.</summary>
    public long ExpectedReplyBytes => Volatile.Read(ref _expectedReplyBytes);

    /// <summary>All of them, by number.</summary>
    public IEnumerable<RespClient> All => _clients.Values.OrderBy(client => client.Id);

    /// <summary>All of them in any order, which needs no locks and no copy.</summary>
    public IEnumerable<RespClient> Unordered => _clients.Select(static pair => pair.Value);

    /// <summary>The one of a number; null when there is none.</summary>
    public RespClient? Find(long id) => _clients.GetValueOrDefault(id);

    /// <summary>Takes a new session in. One for a call is no connection that INFO counts.</summary>
    public RespClient Add(string remoteAddress, string localAddress, IRespOutput output, UnreadReplies unread, bool isCall, long nowMs)
    {
        if (isCall)
        {
            Interlocked.Increment(ref _uncounted);
        }

        RespClient client = new(Interlocked.Increment(ref _lastId), remoteAddress, localAddress, output, unread, nowMs);
        _clients[client.Id] = client;
        return client;
    }

    /// <summary>Lets a session go.</summary>
    public void Remove(RespClient client) => _clients.TryRemove(client.Id, out _);

    /// <summary>Counts connections anew.</summary>
    public void ResetReceived() => Interlocked.Exchange(ref _uncounted, Interlocked.Read(ref _lastId));

    /// <summary>Changes <see cref="ExpectedReplyBytes"/>.</summary>
    public void AddExpectedReplyBytes(long bytes) => Interlocked.Add(ref _expectedReplyBytes, bytes);

    /// <summary>Disconnects the clients that have been idle for too long. Only one thread may call this.</summary>
    public void CloseIdle(IRespClock clock, long seconds)
    {
        if (seconds == 0 || clock.MonotonicMs < _nextIdleCheckMs)
        {
            return;
        }

        long nowMs = clock.MonotonicMs;
        _nextIdleCheckMs = nowMs + IdleCheckMs;
        foreach ((_, RespClient client) in _clients)
        {
            client.CloseIfIdleSince(nowMs - (seconds * 1000));
        }
    }
}
