using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Holdfast.Api;
using Holdfast.Buffers;
using Holdfast.Placement;
using Holdfast.Primitives;
using Holdfast.Runtime.Data.Ordering;
using Holdfast.Runtime.Data.Requests;
using Holdfast.TestKit.Nodes;

namespace Holdfast.Resp.Tests.Fakes;

/// <summary>In which order a fake gate gives its replies.</summary>
public enum ReplyOrder
{
    /// <summary>As the requests came.</summary>
    AsSent,

    /// <summary>The last first.</summary>
    Reversed,

    /// <summary>Shuffled by a seeded generator.</summary>
    Shuffled,
}

/// <summary>A gate to the real store: requests take effect when submitted, replies wait until they are delivered.</summary>
public sealed class FakeGate(int partitions = 4) : IRequestGate
{
    private readonly SeededRandom _random = new(7);
    private readonly List<FakeSession> _sessions = [];
    private readonly int _partitions = Math.Max(partitions, 1);
    private MemoryStore? _store;

    /// <summary>Puts another program in the place of one.</summary>
    public Func<IKeyProgram, IKeyProgram>? ChangeProgram { get; set; }

    /// <summary>Is called when requests are handed over, before they are read.</summary>
    public Action? OnSubmit { get; set; }

    public int PartitionCount { get; set; } = partitions;

    /// <summary>The layout that the front end knows. A test can set an older one than the store has.</summary>
    public SlotLayout? Layout { get => PartitionCount == 0 ? null : field ??= new SlotLayout(_partitions); set; }

    public int MaxValueBytes { get; set; } = Limits.DefaultMaxValueBytes;

    /// <summary>The longest reply of the store; to be set before the first request.</summary>
    public int MaxReplyBytes { get; set; } = Limits.MaxReplyBytes;

    /// <summary>The buffer budget of the store; to be set before the first request.</summary>
    public long BudgetBytes { get; set; } = BufferBudget.AmpleBytes;

    /// <summary>The feature level of the store; to be set before the first request.</summary>
    public uint Level { get; set; } = FeatureLevels.Newest;

    /// <summary>Makes requests fail: given the operation and the key, or the partition's number as text.</summary>
    public Func<Operation, string, Fault?> Fails { get; set; } = (_, _) => null;

    public ReplyOrder Order { get; set; }

    /// <summary>The time that keys expire by, in ms since the Unix epoch.</summary>
    public Func<long> NowMs { get; set; } = () => 0;

    /// <summary>The operations submitted so far, each with its key or its partition's number.</summary>
    public List<string> Log { get; } = [];

    /// <summary>How many requests there were, including those to wait.</summary>
    public int Requests { get; private set; }

    /// <summary>How many hand-overs there were.</summary>
    public int Submits { get; private set; }

    /// <summary>The flags of the last request.</summary>
    public RequestFlags LastFlags { get; private set; }

    /// <summary>The value of the last request.</summary>
    public byte[] LastValue { get; private set; } = [];

    /// <summary>The bytes of all pages that scans have returned.</summary>
    public long ScannedBytes { get; private set; }

    public SharedSettings Settings { get; set; } = SharedSettings.None;

    /// <summary>The libraries of functions.</summary>
    public FunctionLibraries Libraries => _store?.Libraries ?? FunctionLibraries.None;

    /// <summary>Whether the replica that answers polls for changes is behind: it has none.</summary>
    public bool IsBehind { get; set; }

    /// <summary>Whether the changes that are asked for are not kept any more.</summary>
    public bool HasGap { get; set; }

    /// <summary>Whether the replies to all but requests for changes stay where they are.</summary>
    public bool HoldsReplies { get; set; }

    public int OpenSessions => _sessions.Count;

    /// <summary>Where the time of every request went.</summary>
    public SlowRequest? Slow { get; set; }

    /// <summary>Who listens to what.</summary>
    internal FakeChannels Channels { get; } = new();

    /// <summary>The other nodes, which get broadcasts.</summary>
    public List<INodeService> Others { get; } = [];

    /// <summary>Whether a node doesn't reply to broadcasts.</summary>
    public bool HasSlowNode { get; set; }

    public int Broadcasts { get; private set; }

    /// <summary>How many keys a page of a listing holds.</summary>
    public int PageKeys { get; set; } = 3;

    /// <summary>Who waits for elements.</summary>
    internal FakeWaiters Waiters => field ??= new FakeWaiters(Measure, NowMs);

    public IRequestSession Open(IReplySink sink)
    {
        FakeSession session = new(this, sink);
        _sessions.Add(session);
        return !sink.IsPipelined ? session : new PipelinedSession(sink, ordered =>
        {
            session.ReplySink = ordered;
            return session;
        });
    }

    /// <summary>Resizes the store, and returns its layout. The front end doesn't know that before <see cref="Layout"/> is set.</summary>
    public SlotLayout Resize(int count, int maxMoves = int.MaxValue)
    {
        _store ??= NewStore();
        _store.Resize(count, maxMoves);
        return _store.Layout;
    }

    /// <summary>Sets the <see cref="Layout"/>, and lets the sessions route their held requests by it.</summary>
    public void Announce(SlotLayout layout)
    {
        Layout = layout;
        _sessions.ForEach(static session => (session.ReplySink as PipelinedSession)?.FollowLayout());
    }

    /// <summary>Replies that wait to be delivered.</summary>
    public int Waiting => _sessions.Sum(session => session.Replies.Count);

    /// <summary>Delivers the replies that wait, and those that follow from them, in the chosen order.</summary>
    public void DeliverAll()
    {
        while (Deliver(int.MaxValue) > 0)
        {
        }
    }

    /// <summary>Answers all who wait for changes, as when their time is over.</summary>
    public void EndPolls() => _sessions.ForEach(session => session.AnswerPolls(evenOfNothing: true));

    /// <summary>Delivers at most so many of the replies that wait; returns how many.</summary>
    public int Deliver(int max)
    {
        int delivered = 0;
        Waiters.Serve();
        Channels.Deliver();
        foreach (FakeSession session in _sessions.ToArray())
        {
            session.AnswerPolls();
            List<byte[]> replies = session.Replies;
            Arrange(replies);
            byte[][] batch = [.. replies.Take(HoldsReplies && session.Sink is RespSession ? 0 : max)];
            replies.RemoveRange(0, batch.Length);
            delivered += batch.Length;
            if (batch.Length > 0)
            {
                session.ReplySink.OnReplies([.. batch.SelectMany(reply => reply)]);
            }
        }

        return delivered;
    }

    private (KeyType Type, long Length) Measure(string key)
    {
        _store ??= NewStore();
        Reply.TryRead(_store.Carry(new Request { Operation = Operation.Measure, Key = Encoding.Latin1.GetBytes(key) }), out Reply reply, out _);
        return (reply.Payload.IsEmpty ? KeyType.String : (KeyType)reply.Payload[0], (reply.Flags & ReplyFlags.Found) == ReplyFlags.None ? 0 : reply.Number);
    }

    private MemoryStore NewStore() => new(_partitions, NowMs, options => options with
    {
        MaxValueBytes = MaxValueBytes,
        MaxReplyBytes = MaxReplyBytes,
        MaxFeatureLevel = Level,
        Budget = new BufferBudget(BudgetBytes),
    });

    private byte[] Broadcast(in Request request)
    {
        Broadcasts++;
        if (HasSlowNode && request.Argument == INodeService.RequiresAll)
        {
            return Encode(new Reply { Id = request.Id, Fault = FaultCode.Timeout, Outcome = Outcome.Unknown, Payload = "slow:1"u8 });
        }

        ArrayBufferWriter<byte> replies = new();
        foreach (INodeService other in Others)
        {
            other.Handle(request.Value, replies);
        }

        return Encode(new Reply { Id = request.Id, Outcome = Outcome.Done, Payload = replies.WrittenSpan });
    }

    private void Arrange(List<byte[]> replies)
    {
        if (Order == ReplyOrder.Reversed)
        {
            replies.Reverse();
        }

        for (int i = replies.Count - 1; Order == ReplyOrder.Shuffled && i > 0; i--)
        {
            int j = _random.Next(i + 1);
            (replies[i], replies[j]) = (replies[j], replies[i]);
        }
    }

    private byte[] Carry(Request request)
    {
        LastFlags = request.Flags;
        LastValue = request.Value.ToArray();
        bool hasKey = request.Operation.HasKey();
        string subject = hasKey ? Encoding.Latin1.GetString(request.Key) : $"{request.Partition}";
        Log.Add(request.Operation == Operation.Batch ? FakeBatch.Describe(request) : $"{request.Operation} {subject}");
        if (Fails(request.Operation, subject) is { } fault)
        {
            return Encode(new Reply { Id = request.Id, Fault = fault.Code, Outcome = fault.Outcome, Payload = Encoding.UTF8.GetBytes(fault.Detail) });
        }

        if (GuardedPop.IsGuarded(request) && !Waiters.IsFree(subject))
        {
            return Encode(GuardedPop.Declined with { Id = request.Id });
        }

        if (request.Operation == Operation.SetSetting)
        {
            (string name, string value) = (Encoding.UTF8.GetString(request.Key), Encoding.UTF8.GetString(request.Value));
            Settings = Settings.With(name, value);
        }

        if (request.Operation is Operation.SetUser or Operation.SetSetting)
        {
            return Encode(new Reply { Id = request.Id, Outcome = Outcome.Done });
        }

        _store ??= NewStore();
        if (request.Operation == Operation.List)
        {
            request.Argument = PageKeys;
        }

        byte[] reply = _store.Carry(request);
        ScannedBytes += request.Operation == Operation.Scan ? reply.Length : 0;
        if (!request.Messages.IsEmpty && Reply.TryRead(reply, out Reply done, out _) == OperationStatus.Done
            && done.Fault == FaultCode.None)
        {
            byte[] items = [.. done.Payload, .. Channels.PublishAll(request.Messages)];
            return Encode(done with { Payload = items });
        }

        if (HasGap && request.Operation == Operation.Changes && Reply.TryRead(reply, out Reply page, out _) == OperationStatus.Done && !page.Payload.IsEmpty)
        {
            return Encode(page with { Flags = ReplyFlags.Gap, Payload = default });
        }

        return reply;
    }

    private static byte[] Encode(in Reply reply)
    {
        ArrayBufferWriter<byte> output = new();
        reply.Write(output);
        return output.WrittenSpan.ToArray();
    }

    private sealed class FakeSession(FakeGate gate, IReplySink sink) : IPipelineTarget
    {
        public IReplySink Sink { get; } = sink;

        public IReplySink ReplySink { get; set; } = sink;

        public RequestBuffers Buffers { get; } = new();

        public PlantedBugs Bugs => PlantedBugs.None;

        public uint FeatureLevel => FeatureLevels.Newest;

        private readonly List<(ulong Id, PartitionId Partition, Revision After, RequestFlags Flags, byte[] Value)> _polls = [];

        public List<byte[]> Replies { get; } = [];

        public bool IsWithdrawing { get; set; }

        public byte[][] TakeDelayed() => [];

        public void Submit(ReadOnlySpan<byte> requests)
        {
            gate.Submits++;
            gate.OnSubmit?.Invoke();
            while (!requests.IsEmpty)
            {
                Assert.Equal(OperationStatus.Done, Request.TryRead(requests, out Request request, out int consumed));
                requests = requests[consumed..];
                gate.Requests++;
                if (request.Operation == Operation.Changes && request.Flags.HasFlag(RequestFlags.Stale))
                {
                    _polls.Add((request.Id, request.Partition, request.Revision, request.Flags, request.Value.ToArray()));
                    AnswerPolls();
                }
                else if (request.Operation == Operation.Broadcast)
                {
                    Replies.Add(gate.Broadcast(request));
                }
                else if (request.Operation == Operation.Await)
                {
                    gate.Waiters.Carry(request, Replies);
                }
                else
                {
                    Replies.Add(request.Operation.Row().IsOfChannels ? gate.Channels.Carry(Sink, request) : gate.Carry(request));
                }
            }
        }

        /// <summary>Answers those who wait for changes of which there are some.</summary>
        public void AnswerPolls(bool evenOfNothing = false) => _polls.RemoveAll(poll =>
        {
            bool isFirst = poll.Flags.HasFlag(RequestFlags.FromNow);
            byte[] encoded = gate.IsBehind && !isFirst ? Encode(new Reply { Id = poll.Id, Number = (long)poll.After.Value }) : gate.Carry(new Request
            {
                Operation = Operation.Changes,
                Id = poll.Id,
                Partition = poll.Partition,
                Revision = poll.After,
                Flags = poll.Flags,
                Value = poll.Value,
            });
            Reply.TryRead(encoded, out Reply reply, out _);
            bool isAnswered = !reply.Payload.IsEmpty || reply.Flags.HasFlag(ReplyFlags.Gap) || isFirst || evenOfNothing;
            if (isAnswered)
            {
                Replies.Add(encoded);
            }

            return isAnswered;
        });

        public bool TryRun(ulong id, IKeyProgram program, IReadOnlyList<byte[]> keys, uint timeoutMs)
        {
            gate._store ??= gate.NewStore();
            Replies.Add(gate._store.Run(id, new RelayedProgram(gate.ChangeProgram?.Invoke(program) ?? program, gate.Channels), keys));
            return true;
        }

        public SlotLayout? Layout => gate.Layout;

        public PartitionBy PartitionBy => PartitionBy.Key;

        public long? Admit(in Request request, long heldBytes) => long.MaxValue;

        public uint? TimeoutOf(in Request request, Route route, long deadlineMicros) => request.TimeoutMs;

        public SlowRequest? FindSlow(ulong id) => gate.Slow;

        public void Dispose() => gate._sessions.Remove(this);
    }
}
