using System.Buffers;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Primitives;
using Holdfast.Resp.PubSub;
using Holdfast.Resp.Replies;

namespace Holdfast.Resp.Scripts;

/// <summary>The way of a script's commands to the copies of its keys: they are answered at once, and given out by <see cref="Deliver"/>.</summary>
internal sealed class CopiesGate(IRequestGate store) : IRequestGate, IRequestSession
{
    private static readonly SlotLayout OnePartition = new(1);

    private ChunkedBuffer _replies = new();
    private ChunkedBuffer _delivered = new();
    private IReplySink? _sink;

    /// <summary>The copies of the present run; null between runs.</summary>
    public IKeyCopies? Copies { get; set; }

    /// <summary>The script that is running; null between runs.</summary>
    public ScriptRun? Run { get; set; }

    /// <summary>The budget of the present run; null between runs.</summary>
    public ScriptBudget? Budget { get; set; }

    /// <inheritdoc/>
    public int PartitionCount => 1;

    /// <inheritdoc/>
    public SlotLayout? Layout => OnePartition;

    /// <inheritdoc/>
    public int MaxValueBytes => store.MaxValueBytes;

    /// <inheritdoc/>
    public IRequestSession Open(IReplySink sink)
    {
        _sink = sink;
        return this;
    }

    /// <summary>The messages of the present run, as requests: nobody gets them before its changes are made.</summary>
    public IBufferWriter<byte>? Messages { get; set; }

    /// <inheritdoc cref="ScriptReport.Misses"/>
    public KeyMissBatch? Misses { get; set; }

    /// <summary>The bytes of the messages since this was last reset.</summary>
    public long MessageBytes { get; set; }

    /// <summary>Whether the script can see the result of the current command, so that PUBLISH must count the subscribers.</summary>
    public bool IsResultUsed { get; set; }

    /// <inheritdoc cref="ScriptRun.IsQueuedCommand"/>
    public bool IsQueuedCommand { get; set; }

    /// <summary>The seed that the last command of the present run drew by.</summary>
    public long Seed { get; set; }

    /// <inheritdoc/>
    public void Submit(ReadOnlySpan<byte> requests)
    {
        while (Copies is not null && Request.TryRead(requests, out Request request, out int consumed) == OperationStatus.Done)
        {
            if (request.Operation == Operation.Publish)
            {
                ulong id = request.Id;
                request.Id = RequestId.Unheard;
                request.Write(Messages!);
                MessageBytes += consumed;
                long count = IsResultUsed ? SubscriberCount.Of(Copies, (ChannelKind)request.Argument, request.Key) : 0;
                new Reply { Id = id, Outcome = Outcome.Done, Number = count }.Write(_replies);
            }
            else
            {
                Budget?.BeforeCopy(consumed);
                long repliedBytes = _replies.Length;
                Copies.CarryOut(requests[..consumed], _replies);
                Budget?.BeforeCopy(_replies.Length - repliedBytes);
                AllowPause(_replies);
            }

            requests = requests[consumed..];
        }
    }

    /// <summary>Gives out all replies, and those to what is asked meanwhile.</summary>
    public void Deliver()
    {
        while (_replies.Length > 0)
        {
            (_replies, _delivered) = (_delivered, _replies);
            for (int i = 0; i < _delivered.Count; i++)
            {
                _sink!.OnReplies(_delivered[i].Span);
                AllowPause(_delivered);
            }

            _delivered.Clear();
        }
    }

    /// <summary>Whether a read of streams may be as large as a whole reply. If so, the budget records it.</summary>
    public bool TryReadWholeStreams()
    {
        if (Run is not { HalvesStreamReads: false } run || Budget is null)
        {
            return false;
        }

        run.HasReadWholeStreams = true;
        Budget.AddStreamReader(run);
        return true;
    }

    /// <summary>Forgets the replies that were not delivered.</summary>
    public void DropReplies() => (_replies, _delivered) = (new(), new());

    /// <inheritdoc/>
    public void Dispose() => _sink = null;

    // A command such as MGET has a reply for each key, and together they can be huge. Their cost is charged when the command ends.
    private void AllowPause(ChunkedBuffer replies)
    {
        if (replies.Count > 1)
        {
            Budget?.Charge(0);
        }
    }
}
