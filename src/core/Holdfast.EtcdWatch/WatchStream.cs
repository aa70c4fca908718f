using Holdfast.Api;

namespace Holdfast.EtcdWatch;

/// <summary>One client's stream. Its requests are answered in order. Call <see cref="WatchHub.Advance"/> after using it.</summary>
public sealed class WatchStream
{
    private const int MaxOpenRequests = 256;

    private readonly WatchHub _hub;
    private long _nextId;
    private long? _highestStart;

    internal WatchStream(WatchHub hub, WatchMemory memory, bool requiresLeader, Action notify) =>
        (_hub, Notify, RequiresLeader, Outbox) = (hub, notify, requiresLeader, new Outbox(memory, notify));

    /// <summary>Why the hub ended the stream; null if it did not. The host must report it to the client.</summary>
    public Fault? Failure { get; private set; }

    /// <summary>Whether the host should read more requests. It bounds the unanswered requests and the unsent answers.</summary>
    public bool AcceptsRequests => Requests.Count + Outbox.Notices < MaxOpenRequests;

    internal Action Notify { get; }

    internal bool RequiresLeader { get; }

    internal bool IsClosed { get; private set; }

    internal Outbox Outbox { get; }

    internal Queue<StreamRequest> Requests { get; } = new();

    internal Dictionary<long, Watcher> Watchers { get; } = [];

    /// <summary>The watchers that read the history alone, in the order of their turns.</summary>
    internal LinkedList<Watcher> Lagging { get; } = new();

    /// <summary>How many of its watchers are in the feed.</summary>
    internal int LiveCount { get; set; }

    /// <summary>The number of a group's last event that one of its watchers took.</summary>
    internal long LastEventNumber { get; set; }

    /// <summary>The highest revision at which a watcher asked to start.</summary>
    internal long HighestStart => _highestStart ??= Watchers.Values.Max(static watcher => (long?)watcher.Spec.StartRevision) ?? 0;

    /// <summary>Creates a watcher. The keys are copied.</summary>
    public void Create(WatchSpec spec)
    {
        if (!spec.Keys.IsWithinLimits)
        {
            Refuse($"the key is too long: keys have at most {SpaceLimits.MaxKeyBytes} bytes");
            return;
        }

        byte[] key = spec.Keys.Key.IsEmpty ? [0] : spec.Keys.Key.ToArray();
        _hub.Submit(this, new StreamRequest.Create(spec with { Keys = new SpaceKeys(key, spec.Keys.End.ToArray()) }));
    }

    /// <summary>Answers a request to create a watcher with a refusal, after the earlier requests.</summary>
    public void Refuse(string reason) => _hub.Submit(this, new StreamRequest.Refuse(reason));

    /// <summary>Cancels a watcher. An unknown ID gets no response.</summary>
    public void Cancel(long id) => _hub.Submit(this, new StreamRequest.Cancel(id));

    /// <summary>Requests the progress of all watchers. Requests that wait for watchers to catch up share one response.</summary>
    public void RequestProgress() => _hub.Submit(this, new StreamRequest.Progress());

    /// <summary>
    /// Returns the next responses, which count as backlog until the next call. So call it again once they are written, until it returns
    /// none. Only then does the stream notify the host of further responses.
    /// </summary>
    public IReadOnlyList<WatchResponse> Take() => _hub.Take(this);

    /// <summary>Ends all watchers and drops all responses.</summary>
    public void Close() => _hub.Close(this, failure: null);

    internal long NextFreeId()
    {
        while (Watchers.ContainsKey(_nextId))
        {
            _nextId++;
        }

        return _nextId++;
    }

    internal void Add(Watcher watcher)
    {
        Watchers.Add(watcher.Spec.Id, watcher);
        _highestStart = watcher.Spec.StartRevision > _highestStart ? watcher.Spec.StartRevision : _highestStart;
    }

    internal void Remove(Watcher watcher)
    {
        Watchers.Remove(watcher.Spec.Id);
        _highestStart = _highestStart > 0 && watcher.Spec.StartRevision == _highestStart ? null : _highestStart;
    }

    internal void End(Fault? failure)
    {
        (IsClosed, Failure) = (true, failure);
        Requests.Clear();
        Outbox.Clear();
        Notify();
    }
}
