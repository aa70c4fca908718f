using System.Buffers;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Access;

/// <summary>
/// Follows the change history of all partitions for a front end, with one long poll per partition, which any replica may serve. Its owner
/// decides when to poll again. Requests are made by one thread, and replies arrive on the engine's thread.
/// </summary>
public sealed class ChangeTail : IReplySink, IDisposable
{
    // A request's id is its partition, its kind and the generation, from the lowest bits up.
    private const int KindShift = 16;
    private const int GenerationShift = 32;

    // No history reaches it, so a request for the changes after it returns none.
    private static readonly Revision Never = new(long.MaxValue);

    private readonly ArrayBufferWriter<byte> _requests = new();
    private readonly ChangeTailOptions _options;
    private readonly Action<ChangeTail, ReadOnlySpan<byte>> _receive;
    private readonly IRequestSession _session;
    private uint _generation;

    /// <summary>Opens a session. The replies that <paramref name="receive"/> gets are valid during the call.</summary>
    public ChangeTail(IRequestGate gate, ChangeTailOptions options, Action<ChangeTail, ReadOnlySpan<byte>> receive)
    {
        (_options, _receive) = (options, receive);
        _session = gate.Open(this);
    }

    /// <summary>Takes the next of some replies, and skips those from before <see cref="Reset"/>. Returns false if none is left.</summary>
    public bool TryTakeReply(scoped ref ReadOnlySpan<byte> replies, out Reply reply, out int partition, out TailRequest kind)
    {
        while (!replies.IsEmpty)
        {
            OperationStatus status = Reply.TryRead(replies, out reply, out int consumed);
            Invariant.Require(status == OperationStatus.Done, "a gate returns whole replies");
            replies = replies[consumed..];
            if (reply.Id >> GenerationShift == _generation)
            {
                (partition, kind) = ((ushort)reply.Id, (TailRequest)(ushort)(reply.Id >> KindShift));
                return true;
            }
        }

        reply = default;
        (partition, kind) = (0, default);
        return false;
    }

    /// <summary>Abandons all requests that were added so far.</summary>
    public void Reset() => _generation++;

    /// <summary>Adds a request for a partition's changes after a revision.</summary>
    public void Poll(int partition, Revision after) => (NewRequest(TailRequest.Poll, partition) with
    {
        Revision = after,
        Argument = _options.WaitMs,
        Value = _options.Query.Span,
        Collections = _options.KnowsDocuments ? CollectionsAsked.TypesOnly : null,
    }).Write(_requests);

    /// <summary>Adds a request for the revision to start from, which is the reply's number. All partitions need the same layout.</summary>
    public void Start(int partition, SlotLayout layout, bool needsLeader = false) => (NewRequest(TailRequest.Start, partition) with
    {
        Flags = needsLeader ? RequestFlags.FromNow : RequestFlags.Stale | RequestFlags.FromNow,
        SlotVersion = layout.VersionOf(new PartitionId((uint)partition)),
    }).Write(_requests);

    /// <summary>Adds a request for the last revision of a partition's leader, which shows how far the polls are behind.</summary>
    public void ReadEnd(int partition, uint timeoutMs) =>
        (NewRequest(TailRequest.End, partition) with { Flags = RequestFlags.None, TimeoutMs = timeoutMs }).Write(_requests);

    /// <summary>Adds a request that returns nothing after the wait of a poll, for an owner that has no timers.</summary>
    public void Pause(int partition) => (NewRequest(TailRequest.Pause, partition) with { Argument = _options.WaitMs }).Write(_requests);

    /// <summary>Sends the requests that were added.</summary>
    public void Submit()
    {
        if (_requests.WrittenCount > 0)
        {
            _session.Submit(_requests.WrittenSpan);
            _requests.ResetWrittenCount();
        }
    }

    /// <inheritdoc/>
    public void OnReplies(ReadOnlySpan<byte> replies) => _receive(this, replies);

    /// <inheritdoc/>
    public void Dispose() => _session.Dispose();

    private Request NewRequest(TailRequest kind, int partition) => new()
    {
        Operation = Operation.Changes,
        Flags = RequestFlags.Stale,
        Id = (uint)partition | ((ulong)kind << KindShift) | ((ulong)_generation << GenerationShift),
        TimeoutMs = _options.TimeoutMs,
        Partition = new PartitionId((uint)partition),
        Revision = kind == TailRequest.Start ? Revision.None : Never,
        SlotVersion = HistoryCursor.AnySlotVersion,
    };
}

/// <summary>The requests of a <see cref="ChangeTail"/>.</summary>
public enum TailRequest
{
    /// <summary><see cref="ChangeTail.Poll"/>.</summary>
    Poll,

    /// <summary><see cref="ChangeTail.Start"/>.</summary>
    Start,

    /// <summary><see cref="ChangeTail.ReadEnd"/>. The result is <see cref="Reply.Revision"/>.</summary>
    End,

    /// <summary><see cref="ChangeTail.Pause"/>.</summary>
    Pause,
}

/// <summary>How a <see cref="ChangeTail"/> polls.</summary>
/// <param name="Query">What the changes include (see <see cref="ChangeItem"/>).</param>
/// <param name="WaitMs">How long a replica waits for a change before it returns an empty page.</param>
/// <param name="TimeoutMs">The timeout of a poll, including the wait.</param>
public sealed record ChangeTailOptions(ReadOnlyMemory<byte> Query, int WaitMs, uint TimeoutMs)
{
    /// <summary>Whether brief edits of JSON documents need their type (see <see cref="CollectionsAsked.KnowsDocuments"/>).</summary>
    public bool KnowsDocuments { get; init; }
}
