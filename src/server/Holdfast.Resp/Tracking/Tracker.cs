using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Changes;

namespace Holdfast.Resp.Tracking;

/// <summary>Matches the cluster's changes to the clients of this node that cache keys (docs/adr/0045). Used on the first engine's thread; any may read its counts.</summary>
internal sealed class Tracker(ChangeFeed feed, long maxBytes, Func<SharedSettings> shared) : IChangeReader
{
    private readonly HashSet<TrackingClient> _clients = [];
    private readonly List<TrackingClient> _found = [];
    private readonly HashSet<TrackingClient> _toWake = [];
    private TransactionId _lastFlush;

    /// <summary>The keys that clients have read.</summary>
    public KeyTable Keys { get; } = new();

    /// <summary>The prefixes that clients track.</summary>
    public PrefixTable Prefixes { get; } = new();

    /// <summary>The changes that scripts in flight may have missed.</summary>
    public RecentChanges Recent { get; } = new();

    /// <summary>How many clients track.</summary>
    public int Clients => _clients.Count;

    /// <summary>The most keys in the table; zero is no bound. The default is that of Redis.</summary>
    public long MaxKeys { get => shared().Number(SharedSettings.MaxTrackedKeys) ?? field; set; } = 1_000_000;

    private bool IsFull => (MaxKeys > 0 && Keys.Count > MaxKeys) || Keys.Bytes > maxBytes;

    /// <summary>Whether these further prefixes fit into the memory for tracking.</summary>
    public bool HasRoomFor(List<byte[]> prefixes) =>
        Prefixes.Bytes + prefixes.Sum(static prefix => PubSub.SubscriptionMemory.BytesOf(prefix)) <= maxBytes;

    /// <summary>A client begins to track.</summary>
    public void Add(TrackingClient client)
    {
        if (_clients.Add(client) && _clients.Count == 1)
        {
            feed.Add(this);
        }
    }

    /// <summary>A client has stopped.</summary>
    public void Remove(TrackingClient client)
    {
        _toWake.Remove(client);
        if (_clients.Remove(client) && _clients.Count == 0)
        {
            feed.Remove(this);
            Keys.Clear();
        }
    }

    /// <summary>Has a client woken the next time that the feed has news.</summary>
    public void WakeLater(TrackingClient client) => _toWake.Add(client);

    /// <summary>Invalidates the oldest keys while there are too many.</summary>
    public void Trim()
    {
        if (!IsFull)
        {
            return;
        }

        while (IsFull)
        {
            TrackedKey key = Keys.Oldest;
            foreach (TrackingClient client in key.Readers)
            {
                client.OnEvicted(key);
            }
        }

        OnPause();
    }

    /// <inheritdoc/>
    public void OnChange(in ChangeItem change)
    {
        if (change.Kind == ChangeKind.Events)
        {
            return;
        }

        if (change.Kind == ChangeKind.Flush)
        {
            // Once one partition has applied a flush of all, reads of the others wait for it: one invalidation covers them.
            if (change.Transaction.IsNone || change.Transaction != _lastFlush)
            {
                _lastFlush = change.Transaction;
                Clear(isUrgent: false);
            }

            return;
        }

        Recent.Add(change.Key, change.Revision);
        ReadOnlySpan<byte> name = KeyDatabase.NameOf(change.Key);
        _found.AddRange(Keys.Find(name)?.Readers ?? []);
        Prefixes.Find(name, _found);
        byte[]? key = null;
        foreach (TrackingClient client in _found)
        {
            client.OnChanged(key ??= change.Key.ToArray(), change.Revision);
        }

        _found.Clear();
    }

    /// <inheritdoc/>
    public void OnGap() => Clear(isUrgent: true);

    /// <inheritdoc/>
    public void OnLate() => Clear(isUrgent: true);

    /// <inheritdoc/>
    public void OnPause()
    {
        // A client that is written to may be cut off, or go on with its commands.
        TrackingClient[] clients = [.. _toWake];
        _toWake.Clear();
        foreach (TrackingClient client in clients)
        {
            client.Wake();
        }
    }

    private void Clear(bool isUrgent)
    {
        Keys.Clear();
        foreach (TrackingClient client in _clients)
        {
            client.OnCleared(isUrgent);
        }
    }
}
