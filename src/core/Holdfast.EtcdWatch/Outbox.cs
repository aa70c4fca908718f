namespace Holdfast.EtcdWatch;

/// <summary>The responses of one stream, from when they are created until the host has written them.</summary>
internal sealed class Outbox(WatchMemory memory, Action notify)
{
    private const int ResponseOverhead = 128;
    private const int SlowestBytesPerMs = 4096;

    private readonly Queue<WatchResponse> _ready = new();

    // etcd's Go client loses data if anything comes between the fragments of a revision, so other responses wait here.
    private readonly Queue<WatchResponse> _deferred = new();
    private long? _fragmentedWatcher;
    private List<WatchResponse> _taken = [];
    private long _takenBytes;
    private long? _stalledSinceMs;

    /// <summary>The backlog, including the events that watchers have gathered for later responses.</summary>
    public long Bytes { get; private set; }

    /// <summary>The number of responses without events.</summary>
    public int Notices { get; private set; }

    /// <summary>The highest revision in a header. Progress is never below it.</summary>
    public long HighestRevision { get; set; }

    /// <summary>Whether the host has written all that it can.</summary>
    public bool IsDrained => _ready.Count == 0 && _taken.Count == 0;

    public void Hold(WatchEvent item, int charge)
    {
        memory.Hold(item);
        Bytes += charge;
    }

    public void Release(WatchEvent item, int charge)
    {
        memory.Release(item);
        Bytes -= charge;
    }

    /// <summary>Adds a response, which takes over the holds on its events.</summary>
    public void Add(WatchResponse response)
    {
        memory.Add(ResponseOverhead);
        Bytes += ResponseOverhead;
        Notices += response.Events.Count == 0 ? 1 : 0;
        HighestRevision = Math.Max(HighestRevision, response.Revision);
        if (_fragmentedWatcher is { } id && id != response.WatchId)
        {
            _deferred.Enqueue(response);
            return;
        }

        bool wasDrained = IsDrained;
        _ready.Enqueue(response);
        _fragmentedWatcher = response.IsFragment ? response.WatchId : null;
        while (!response.IsFragment && _deferred.TryDequeue(out WatchResponse? deferred))
        {
            _ready.Enqueue(deferred);
        }

        if (wasDrained)
        {
            notify();
        }
    }

    /// <summary>Frees the previous batch and returns the next one.</summary>
    public IReadOnlyList<WatchResponse> Take(int maxBytes)
    {
        _taken.ForEach(Free);
        (_taken, _takenBytes, _stalledSinceMs) = ([], 0, null);
        while (_takenBytes < maxBytes && _ready.TryDequeue(out WatchResponse? response))
        {
            _taken.Add(response);
            _takenBytes += ResponseOverhead + response.Charge;
        }

        if (_ready.Count == 0 && _ready.Capacity > 1024)
        {
            _ready.TrimExcess();
        }

        return _taken;
    }

    /// <summary>For how long repeated calls have seen no progress, less the time that a slow connection needs for the batch.</summary>
    public long MeasureStall(long nowMs)
    {
        _stalledSinceMs = IsDrained ? null : _stalledSinceMs ?? nowMs;
        return nowMs - (_stalledSinceMs ?? nowMs) - (_takenBytes / SlowestBytesPerMs);
    }

    public void Clear()
    {
        foreach (WatchResponse response in _taken.Concat(_ready).Concat(_deferred))
        {
            Free(response);
        }

        _taken = [];
        _ready.Clear();
        _deferred.Clear();
    }

    private void Free(WatchResponse response)
    {
        for (int i = 0; i < response.Events.Count; i++)
        {
            memory.Release(response.Events[i]);
        }

        memory.Add(-ResponseOverhead);
        Bytes -= ResponseOverhead + response.Charge;
        Notices -= response.Events.Count == 0 ? 1 : 0;
    }
}
