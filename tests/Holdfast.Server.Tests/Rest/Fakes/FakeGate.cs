using System.Buffers;
using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Resp.Tests.Fakes;
using Holdfast.TestKit.Nodes;

namespace Holdfast.Rest.Tests.Fakes;

/// <summary>
/// A gate to the real store, with replies on a thread of its own, as a node gives them. The store begins with the first request: until
/// then its size may be chosen.
/// </summary>
public sealed class FakeGate : IRequestGate, IRouteMap, IDisposable
{
    private const long UnixMs = 1_700_000_000_000;

    private readonly BlockingCollection<Action> _work = [];
    private readonly Thread _engine;
    private readonly ConcurrentQueue<Action> _held = new();
    private readonly Lock _lock = new();
    private readonly Lazy<MemoryStore> _store;
    private readonly FakeChannels _channels = new();
    private int _openSessions;

    public FakeGate()
    {
        _store = new Lazy<MemoryStore>(
            () => new MemoryStore(PartitionCount, () => UnixMs, options => options with { MaxValueBytes = MaxValueBytes }));
        Changes = new FakeChanges(_work.Add);
        _engine = new Thread(Run) { IsBackground = true };
        _engine.Start();
    }

    public int PartitionCount { get; set; } = 16;

    public SlotLayout? Layout => PartitionCount > 0 ? new SlotLayout(PartitionCount) : null;

    /// <summary>The partitions' histories, which are apart from their contents.</summary>
    public FakeChanges Changes { get; }

    public int MaxValueBytes { get; set; } = 1024 * 1024;

    /// <summary>The most keys of a page or of a step of a deletion, so that small data has many.</summary>
    public int PageKeys { get; set; } = int.MaxValue;

    /// <summary>Whether the store is of a version that shows values whole in each listing, and of a part of a value no revision.</summary>
    public bool IsOlder { get; set; }

    /// <summary>How many keys each partition has.</summary>
    public long[] KeyCounts => [.. Enumerable.Range(0, PartitionCount).Select(i =>
        Ask(new Request { Operation = Operation.Count, Partition = new PartitionId((uint)i) }).Number)];

    /// <summary>Decides which requests fail and how; null: none.</summary>
    public Func<SeenRequest, Fault?>? Fails { get; set; }

    /// <summary>Decides which requests wait for <see cref="Release"/>; null: none.</summary>
    public Func<SeenRequest, bool>? Holds { get; set; }

    /// <summary>The requests so far, in the order sent.</summary>
    public ConcurrentQueue<SeenRequest> Seen { get; } = new();

    /// <summary>The operations of the batches among them.</summary>
    public ConcurrentQueue<SeenRequest> SeenInBatches { get; } = new();

    /// <summary>The changes of nodes and moves that were asked for. Each is carried out as operation 17.</summary>
    public ConcurrentQueue<PlacementChange> Placed { get; } = new();

    /// <summary>Carries out changes of users, or says why not.</summary>
    public Func<UserChange, Fault?>? ChangesUser { get; set; }

    public NodeId Self => Routes.Self;

    public int OpenSessions => Volatile.Read(ref _openSessions);

    public int HeldCount => _held.Count;

    private IRouteMap Routes => _store.Value.Routes;

    /// <summary>Stores a pair as another client would.</summary>
    public void Seed(byte[] key, byte[] value, long timeToLiveMs = 0) => Assert.Equal(FaultCode.None, Ask(new Request
    {
        Operation = Operation.Put,
        Key = key,
        Value = value,
        Expiry = timeToLiveMs == 0 ? Expiry.Never : Expiry.After(timeToLiveMs),
    }).Fault);

    public int SlotOf(ReadOnlySpan<byte> key) => Routes.SlotOf(key);

    public PartitionId PartitionOf(int slot) => Routes.PartitionOf(slot);

    public NodeId? LeaderOf(PartitionId partition) => Routes.LeaderOf(partition);

    public bool HasLedLately(PartitionId partition) => Routes.HasLedLately(partition);

    public bool HasReplica(PartitionId partition) => Routes.HasReplica(partition);

    public void Release()
    {
        Holds = null;
        while (_held.TryDequeue(out Action? work))
        {
            _work.Add(work);
        }
    }

    /// <summary>Lets the request go on that has waited longest.</summary>
    public void ReleaseOne()
    {
        Assert.True(_held.TryDequeue(out Action? work));
        _work.Add(work);
    }

    /// <summary>Runs work on the thread that gives the replies.</summary>
    public void Post(Action work) => _work.Add(work);

    public IRequestSession Open(IReplySink sink)
    {
        Interlocked.Increment(ref _openSessions);
        return new Session(this, sink);
    }

    /// <summary>Gives a key a list of two elements.</summary>
    public void SeedList(byte[] key, byte[] first, byte[] second)
    {
        byte[] call = new byte[CallBody.HeaderBytes + CallBodyWriter.SizeOf(key) + CallBodyWriter.SizeOf(first) + CallBodyWriter.SizeOf(second)];
        var writer = new CallBodyWriter(call, Function.RPush, keys: 1, arguments: 3);
        writer.Add(key);
        writer.Add(first);
        writer.Add(second);
        Assert.Equal(FaultCode.None, Ask(new Request { Operation = Operation.Call, Key = key, Value = call }).Fault);
    }

    public void Dispose()
    {
        _work.CompleteAdding();
        _engine.Join();
        _work.Dispose();
        if (_store.IsValueCreated)
        {
            _store.Value.Dispose();
        }
    }

    private Reply Ask(in Request request)
    {
        Assert.Equal(OperationStatus.Done, Reply.TryRead(Carry(request), out Reply reply, out _));
        return reply;
    }

    private byte[] Carry(in Request request)
    {
        // Tests seed and count on threads of their own.
        lock (_lock)
        {
            return _store.Value.Carry(request);
        }
    }

    private void NoteBatch(in Request request, int partition)
    {
        ReadOnlySpan<byte> rest = request.Operation == Operation.Batch ? request.Value : [];
        while (!rest.IsEmpty)
        {
            Assert.Equal(OperationStatus.Done, Request.TryRead(rest, out Request operation, out int consumed));
            SeenInBatches.Enqueue(SeenRequest.Of(operation, partition));
            rest = rest[consumed..];
        }
    }

    private void Run()
    {
        foreach (Action work in _work.GetConsumingEnumerable())
        {
            work();
        }
    }

    private void Answer(byte[] bytes, SeenRequest seen, Session session)
    {
        Request.TryRead(bytes, out Request request, out _);
        if (Fails?.Invoke(seen) is { } fault)
        {
            session.Reply(Refuse(request, fault));
        }
        else if (request.Operation == Operation.Changes)
        {
            Changes.Take(bytes, seen, session.Reply);
        }
        else if (request.Operation is Operation.Subscribe or Operation.Unsubscribe or Operation.Publish or Operation.Listeners)
        {
            session.Reply(_channels.Carry(session.Sink, request));
            _channels.Deliver();
        }
        else if (request.Operation == Operation.Broadcast)
        {
            // There are no other nodes to reply.
            session.Reply(Refuse(request, new Fault(FaultCode.None, Outcome.Done, "")));
        }
        else if (request.Operation == Operation.AwaitAbsence)
        {
            session.Reply(AwaitAbsence(request));
        }
        else if (request.Operation == Operation.Place)
        {
            session.Reply(Place(request));
        }
        else if (request.Operation == Operation.SetUser)
        {
            UserChange change = JsonSerializer.Deserialize(request.Value, UserJson.Default.UserChange)!;
            session.Reply(Refuse(request, ChangesUser!(change) ?? new Fault(FaultCode.None, Outcome.Done, "")));
        }
        else
        {
            if (request.Operation is Operation.List or Operation.Clear)
            {
                request.Argument = Math.Min(request.Argument, PageKeys);
                request.Revision = IsOlder ? Revision.None : request.Revision;
            }

            byte[] reply = Carry(request);
            if (IsOlder && request.Operation == Operation.Query)
            {
                reply.AsSpan(16, 24).Clear();
            }

            session.Reply(reply);
        }
    }

    /// <summary>Whoever waits is told at once, since no time passes in the store.</summary>
    private byte[] AwaitAbsence(in Request request)
    {
        bool isThere = (Ask(new Request { Operation = Operation.Measure, Key = request.Key }).Flags & ReplyFlags.Found) != ReplyFlags.None;
        var output = new ArrayBufferWriter<byte>();
        new Reply { Id = request.Id, Number = 1, Flags = isThere ? ReplyFlags.None : ReplyFlags.Found }.Write(output);
        return output.WrittenSpan.ToArray();
    }

    private byte[] Place(in Request request)
    {
        PlacementChange change = JsonSerializer.Deserialize(request.Value, PlacementJson.Default.PlacementChange)!;
        Placed.Enqueue(change);
        var operation = new OperationView
        {
            Id = change.IsDryRun ? "0" : "17",
            Kind = JsonNamingPolicy.KebabCaseLower.ConvertName(change.Kind.ToString()),
            Node = change.Node,
            State = OperationState.Pending,
            Total = 1,
            Plan = [new MoveView(3, change.Node, 4, "drain", "waiting for room")],
            Started = DateTimeOffset.FromUnixTimeMilliseconds(UnixMs),
        };
        var output = new ArrayBufferWriter<byte>();
        new Reply { Id = request.Id, Payload = JsonSerializer.SerializeToUtf8Bytes(operation, PlacementJson.Default.OperationView) }.Write(output);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>A refusal, which does not always say from which partition it is.</summary>
    private static byte[] Refuse(in Request request, Fault fault)
    {
        var output = new ArrayBufferWriter<byte>();
        new Reply
        {
            Id = request.Id,
            Fault = fault.Code,
            Outcome = fault.Outcome,
            Revision = fault.Revision,
            RetryAfterMs = fault.RetryAfterMs,
            Payload = Encoding.UTF8.GetBytes(fault.Detail),
        }.Write(output);
        return output.WrittenSpan.ToArray();
    }

    private sealed class Session(FakeGate gate, IReplySink sink) : IRequestSession
    {
        private int _disposed;

        public IReplySink Sink => sink;

        public void Reply(ReadOnlySpan<byte> replies)
        {
            if (Volatile.Read(ref _disposed) == 0)
            {
                sink.OnReplies(replies);
            }
        }

        public void Submit(ReadOnlySpan<byte> requests)
        {
            while (!requests.IsEmpty)
            {
                Assert.Equal(OperationStatus.Done, Request.TryRead(requests, out Request request, out int consumed));
                int partition = (int)(request.Operation.HasKey() ? gate.PartitionOf(gate.SlotOf(request.Key)) : request.Partition).Value;
                SeenRequest seen = SeenRequest.Of(request, partition);
                gate.Seen.Enqueue(seen);
                gate.NoteBatch(request, partition);
                byte[] copy = requests[..consumed].ToArray();
                Action work = () => gate.Answer(copy, seen, this);
                if (gate.Holds?.Invoke(seen) == true)
                {
                    gate._held.Enqueue(work);
                }
                else
                {
                    gate._work.Add(work);
                }

                requests = requests[consumed..];
            }
        }

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _disposed, 1) == 0)
            {
                Interlocked.Decrement(ref gate._openSessions);
                if (!gate._work.IsAddingCompleted)
                {
                    gate._work.Add(() => gate.Changes.Drop(Reply));
                }
            }
        }
    }
}

/// <summary>A request as the gate saw it.</summary>
public sealed record SeenRequest(
    Operation Operation, RequestFlags Flags, int Partition, byte[] Key, int ValueLength, uint TimeoutMs, Revision Revision, long Argument, Expiry Expiry)
{
    public string Token { get; init; } = "";

    public ulong Fingerprint { get; init; }

    public uint? MaxStalenessMs { get; init; }

    public static SeenRequest Of(in Request request, int partition) => new(
        request.Operation,
        request.Flags,
        partition,
        request.Key.ToArray(),
        request.Value.Length,
        request.TimeoutMs,
        request.Revision,
        request.Argument,
        request.Expiry)
    {
        Token = Encoding.Latin1.GetString(request.Token),
        Fingerprint = request.Fingerprint,
        MaxStalenessMs = request.MaxStalenessMs,
    };
}
