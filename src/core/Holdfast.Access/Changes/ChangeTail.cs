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
    // A request's id is its partition, with this bit if it reads the end.
    private const ulong EndBit = 1UL << 32;

    private readonly ArrayBufferWriter<byte> _requests = new();
    private readonly ChangeTailOptions _options;
    private readonly Action<ChangeTail, ReadOnlySpan<byte>> _receive;
    private readonly IRequestSession _session;

    /// <summary>Opens a session. The replies that <paramref name="receive"/> gets are valid during the call.</summary>
    public ChangeTail(IRequestGate gate, ChangeTailOptions options, Action<ChangeTail, ReadOnlySpan<byte>> receive)
    {
        (_options, _receive) = (options, receive);
        _session = gate.Open(this);
    }

    /// <summary>Takes the first of some replies, which is for <see cref="ReadEnd"/> or else for <see cref="Poll"/>.</summary>
    public static Reply TakeReply(scoped ref ReadOnlySpan<byte> replies, out int partition, out bool isEnd)
    {
        OperationStatus status = Reply.TryRead(replies, out Reply reply, out int consumed);
        Invariant.Require(status == OperationStatus.Done, "a gate returns whole replies");
        replies = replies[consumed..];
        (partition, isEnd) = ((int)(reply.Id & ~EndBit), reply.Id >= EndBit);
        return reply;
    }

    /// <summary>Adds a request for a partition's changes after a revision or, without one, from now on.</summary>
    public void Poll(int partition, Revision? after) => new Request
    {
        Operation = Operation.Changes,
        Flags = after is null ? RequestFlags.Stale | RequestFlags.FromNow : RequestFlags.Stale,
        Id = (ulong)partition,
        TimeoutMs = _options.TimeoutMs,
        Partition = new PartitionId((uint)partition),
        Revision = after ?? Revision.None,
        Argument = _options.WaitMs,
        Value = _options.Query.Span,
        Collections = _options.KnowsDocuments ? CollectionsAsked.TypesOnly : null,
    }.Write(_requests);

    /// <summary>Adds a request for the last revision of a partition's leader, which shows how far the polls are behind.</summary>
    public void ReadEnd(int partition, uint timeoutMs) => new Request
    {
        Operation = Operation.Changes,
        Flags = RequestFlags.FromNow,
        Id = (uint)partition | EndBit,
        TimeoutMs = timeoutMs,
        Partition = new PartitionId((uint)partition),
    }.Write(_requests);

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
