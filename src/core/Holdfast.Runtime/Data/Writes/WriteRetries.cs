using Holdfast.Primitives;
using Holdfast.Runtime.Data.Reads;
using Holdfast.Runtime.Data.Requests;

namespace Holdfast.Runtime.Data.Writes;

/// <summary>
/// Collects the writes of a deposed leader's own clients that the next leader dropped, so that they are retried in order (docs/adr/0049).
/// Until the log shows which writes were dropped, the later requests of those clients wait here. Other clients are not delayed.
/// </summary>
internal sealed class WriteRetries(WriteQueue writes, ReadQueue reads)
{
    private readonly HashSet<EngineSession> _clients = [];
    private readonly List<(LogIndex Index, PendingRequest Request)> _dropped = [];
    private readonly List<PendingRequest> _later = [];

    public int Count => _dropped.Count + _later.Count;

    /// <summary>Whether clients are held, and none of their writes can still commit.</summary>
    public bool IsReady => _clients.Count > 0 && !writes.Clients.Any(_clients.Contains);

    /// <summary>Holds the clients that have writes in flight. Called when the leadership has ended.</summary>
    public void HoldClients() => _clients.UnionWith(writes.Clients);

    public bool Holds(EngineSession session) => _clients.Count > 0 && _clients.Contains(session);

    public void AddDropped(LogIndex index, in PendingRequest write)
    {
        _clients.Add(write.Session);
        _dropped.Add((index, write));
    }

    /// <summary>Queues a request of a client that it <see cref="Holds"/>.</summary>
    public void AddLater(in PendingRequest request) => _later.Add(request);

    /// <summary>If it <see cref="IsReady"/>, takes each client's requests in order, with the stranded reads between its writes.</summary>
    public void TakeReady(List<PendingRequest> taken)
    {
        if (!IsReady)
        {
            return;
        }

        foreach ((LogIndex index, PendingRequest write) in _dropped.OrderBy(static dropped => dropped.Index))
        {
            reads.TakeStrandedBefore(index, taken);
            taken.Add(write);
        }

        taken.AddRange(_later);
        _clients.Clear();
        _dropped.Clear();
        _later.Clear();
    }

    /// <summary>Takes all requests whose deadline has passed.</summary>
    public void TakeLate(long nowMicros, List<PendingRequest> late)
    {
        if (Count > 0)
        {
            RemoveLate(nowMicros, late);
        }
    }

    // Separate from its caller, which would otherwise allocate the closure on every tick.
    private void RemoveLate(long nowMicros, List<PendingRequest> late)
    {
        bool IsLate(PendingRequest request) => request.DeadlineMicros <= nowMicros;

        late.AddRange(_dropped.Select(static dropped => dropped.Request).Concat(_later).Where(IsLate));
        _dropped.RemoveAll(dropped => IsLate(dropped.Request));
        _later.RemoveAll(IsLate);
    }
}
