using Holdfast.Primitives;

namespace Holdfast.Runtime.Peers.InterEngine;

/// <summary>Sends to the node's other engines: one batch to each per loop iteration, and control messages immediately.</summary>
internal sealed class EngineOutbox(EngineIndex sender, IEngineChannel channel)
{
    private readonly Outbox[] _outboxes = [.. Enumerable.Range(0, sender.Count).Select(static _ => new Outbox())];

    /// <summary>The engine that owns this outbox.</summary>
    public EngineIndex Sender => sender;

    /// <summary>Whether something waits for <see cref="Flush()"/>.</summary>
    public bool HasUnsent { get; private set; }

    /// <summary>How many bytes an engine has not read yet, as of the last <see cref="Flush()"/>.</summary>
    public long UnreadBy(int engine) => _outboxes[engine].UnreadBytes;

    /// <summary>Whether a number names another engine. A reply to an earlier process may name one that no longer exists.</summary>
    public bool IsOtherEngine(int engine) => engine != sender.Number && engine < sender.Count;

    /// <summary>Passes another node's reply on to the engine that forwarded the request, if that is another engine.</summary>
    public void AddForwardedReply(int engine, ReadOnlySpan<byte> reply)
    {
        if (IsOtherEngine(engine))
        {
            Add(engine, new ItemHead(ItemKind.ForwardedReply), reply);
        }
    }

    /// <summary>Adds an item to the next batch for an engine.</summary>
    public void Add(int engine, ItemHead head, ReadOnlySpan<byte> bytes)
    {
        Outbox outbox = _outboxes[engine];
        if (outbox.Open?.Fits(bytes.Length) == false)
        {
            Flush(engine);
        }

        (outbox.Open ??= outbox.TakeEmpty()).Add(head, bytes);
        HasUnsent = true;
    }

    /// <summary>Sends a message, after what was added before.</summary>
    public void Send(int engine, EngineMessage message)
    {
        Flush(engine);
        message.From = sender.Number;
        channel.Send(engine, message);
    }

    /// <summary>Sends a message to all other engines.</summary>
    public void SendAll(EngineMessage message)
    {
        for (int engine = 0; engine < sender.Count; engine++)
        {
            if (engine != sender.Number)
            {
                Send(engine, message);
            }
        }
    }

    /// <summary>Sends the open batches.</summary>
    public void Flush()
    {
        for (int engine = 0; engine < sender.Count; engine++)
        {
            Flush(engine);
        }

        HasUnsent = false;
    }

    private void Flush(int engine)
    {
        Outbox outbox = _outboxes[engine];
        outbox.RecycleRead();
        if (outbox.Close() is { } batch)
        {
            batch.From = sender.Number;
            channel.Send(engine, batch);
        }
    }

    private sealed class Outbox
    {
        private const int MaxSpare = 8;

        private readonly Queue<MessageBatch> _sent = new();
        private readonly Stack<MessageBatch> _spare = new();

        public MessageBatch? Open { get; set; }

        public long UnreadBytes { get; private set; }

        public MessageBatch TakeEmpty() => _spare.TryPop(out MessageBatch? spare) ? spare : new MessageBatch();

        public MessageBatch? Close()
        {
            MessageBatch? batch = Open;
            if (batch is not null)
            {
                Open = null;
                _sent.Enqueue(batch);
                UnreadBytes += SizeOf(batch);
            }

            return batch;
        }

        public void RecycleRead()
        {
            while (_sent.TryPeek(out MessageBatch? batch) && batch.IsRead)
            {
                UnreadBytes -= SizeOf(_sent.Dequeue());
                batch.Clear();
                if (_spare.Count < MaxSpare)
                {
                    _spare.Push(batch);
                }
            }
        }

        private static int SizeOf(MessageBatch batch) => Math.Max(batch.Length, MessageBatch.CapacityBytes);
    }
}
