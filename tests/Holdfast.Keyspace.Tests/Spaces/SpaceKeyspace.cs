using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Collections;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;

namespace Holdfast.Keyspace.Tests.Spaces;

/// <summary>A keyspace that takes calls on the default space, and checks its checksum and memory when it is disposed.</summary>
internal sealed class SpaceKeyspace : IDisposable
{
    public static readonly SpaceName Name = SpaceName.Default;

    public static readonly SpaceDraft Draft = new(Name, 1);

    private static readonly byte[] Slots = [0, 0];

    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceOptions _options;

    public SpaceKeyspace(KeyspaceOptions? options = null, uint level = FeatureLevels.Spaces)
    {
        _options = options ?? Collect.Options;
        State = new KeyspaceState(_arena, _options);
        ApplyResult result = default;
        State.Apply(Command.Level(level), ref result);
    }

    public KeyspaceState State { get; private set; }

    /// <summary>The stamp of writes, and the clock of reads.</summary>
    public long NowMs { get; set; } = 1_000_000;

    /// <summary>How many slices long writes have taken.</summary>
    public int Slices { get; private set; }

    public SpaceSize Size => Run(SpaceCalls.Size(Name)).Result;

    public SpaceHeader Header => Run(SpaceCalls.Size(Name)).Header;

    /// <summary>All items, including the derived ones.</summary>
    public List<string> Items
    {
        get
        {
            List<string> items = [];
            for (ItemCursor cursor = Stored.IsNone ? default : CollectionItems.Of(Stored); cursor.MoveNext();)
            {
                items.Add(Convert.ToHexString(cursor.Current));
            }

            return items;
        }
    }

    // The space, or else the draft that logs were loaded into.
    private Record Stored =>
        State.FindSpace(default, Name.Key.Span) is { IsNone: false } space ? space : State.FindSpace(default, Draft.Key.Span);

    public static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);

    public static SpaceCall<SpaceTxnResult> Txn(params SpaceOperation[] operations) => SpaceCalls.Txn(Name, new([], operations, []));

    public static SpacePut Put(string key, string value = "v", long lease = 0) => new(Bytes(key), Bytes(value)) { Lease = lease };

    public SpaceReply<T> Run<T>(SpaceCall<T> call)
    {
        Assert.Equal(SpaceError.None, TryRun(call, out SpaceReply<T> reply));
        return reply;
    }

    public SpaceError ErrorOf<T>(SpaceCall<T> call) => TryRun(call, out _);

    public SpaceError TryRun<T>(SpaceCall<T> call, out SpaceReply<T> reply)
    {
        SpaceError error = ErrorOf(Send(call.ToRequest().Value, out byte[] payload), payload);
        reply = error == SpaceError.None ? call.Read(payload) : default;
        return error;
    }

    public SpaceError Call(Function function, byte[] key, byte[] argument) =>
        ErrorOf(Send(CollectionWorld.Call(function, keys: 1, [key, argument]).Value, out byte[] payload), payload);

    public SpaceRangeResult Range(SpaceRange range) => (SpaceRangeResult)Run(Txn(range)).Result.Results[0];

    /// <summary>Applies a log to the draft, as a restore does.</summary>
    public ApplyStatus Edit(byte[] log) => StatusOf(SpaceAdminCalls.Load(Draft, State.FindSpace(default, Draft.Key.Span).IsNone, log));

    public ApplyStatus StatusOf<T>(SpaceCall<T> call) => Send(call.ToRequest().Value, out _);

    /// <summary>Applies the leader's entries while they are due, and returns their number.</summary>
    public int Advance(long servingSinceMs = 0, long historyMs = 0, bool isMemoryShort = false, long keptHistoryBytes = long.MaxValue)
    {
        SpaceAdvance Plan(ReadOnlySpan<byte> key, SpaceUsage usage) =>
            new(NowMs, servingSinceMs, historyMs, isMemoryShort) { FreeBytes = Math.Max(0, usage.HistoryBytes - keptHistoryBytes) };
        int entries = 0;
        for (; SpaceAdvance.FindDue(State, Plan, out SpaceAdvance advance, out Slot slot, out ReadOnlySpan<byte> key) <= NowMs; entries++)
        {
            Assert.InRange(entries, 0, 10_000);
            var command = new ArrayBufferWriter<byte>();
            advance.Encode(slot, key, command);
            Assert.Equal(ApplyStatus.Applied, Apply(command.WrittenSpan, out _));
        }

        return entries;
    }

    /// <summary>Lets time pass under a leader that runs without a break. Returns the number of ticks of the lease clock.</summary>
    public int Serve(long ms)
    {
        List<byte[]> ticks = [];
        for (long endMs = NowMs + ms; NowMs < endMs;)
        {
            NowMs += 10;
            Advance();
            int applied = ticks.Count;
            LeaseClock.FindDue(State, NowMs, ticks);
            ticks.Skip(applied).ToList().ForEach(tick => Assert.Equal(ApplyStatus.Applied, Apply(tick, out _)));
        }

        return ticks.Count;
    }

    /// <summary>The logs of the edits after a revision of the partition.</summary>
    public List<byte[]> LogsAfter(Revision revision)
    {
        var logs = new LogList([]);
        State.ReadChanges(new ChangeQuery { After = revision, MaxBytes = long.MaxValue, MaxScannedBytes = long.MaxValue }, ref logs);
        return logs.All;
    }

    /// <summary>The logs that build the space, as a backup reads them.</summary>
    public List<byte[]> Describe(int partBytes)
    {
        List<byte[]> parts = [];
        for (long from = 0; (from > 0 || parts.Count == 0) && !Stored.IsNone;)
        {
            var log = new ArrayBufferWriter<byte>();
            from = CollectionItems.DescribePart(Stored, timeMs: 0, from, partBytes, log);
            parts.Add(log.WrittenSpan.ToArray());
        }

        return parts;
    }

    /// <summary>Replaces the keyspace by its snapshot.</summary>
    public void Reload()
    {
        (byte[] snapshot, ulong checksum) = (State.SnapshotAll(), State.Checksum);
        SpaceUsage usage = State.SpaceUsageOf(default, Name.Key.Span);
        State.Dispose();
        State = Collect.Load(_arena, snapshot, _options);
        Assert.Equal((checksum, checksum), (State.Checksum, State.RecomputeChecksum()));
        Assert.Equal(usage, State.SpaceUsageOf(default, Name.Key.Span));
    }

    public void Dispose()
    {
        Assert.Equal(State.RecomputeChecksum(), State.Checksum);
        State.Dispose();
        Assert.Equal(0, State.MemoryBytes);
        _arena.Dispose();
    }

    private static SpaceError ErrorOf(ApplyStatus status, byte[] payload)
    {
        SpaceError error = SpaceErrors.Of(new Reply { Fault = FaultCode.InvalidArgument, Payload = payload });
        Assert.Equal(error == SpaceError.None ? ApplyStatus.Applied : ApplyStatus.InvalidArgument, status);
        return error;
    }

    private ApplyStatus Send(ReadOnlySpan<byte> body, out byte[] payload)
    {
        if (CallBody.FunctionOf(body).Row().IsWrite)
        {
            var command = new ArrayBufferWriter<byte>();
            byte[] slots = new byte[sizeof(ushort) * CallBody.KeyCountOf(body)];
            CommandCodec.Encode(Command.Call(body, slots) with { StampMs = (ulong)NowMs }, command);
            return Apply(command.WrittenSpan, out payload);
        }

        if (State.Calls.TryQuery(body, Slots, (ulong)NowMs, out ApplyStatus status, out ReadOnlySpan<byte> result))
        {
            payload = result.ToArray();
            return status;
        }

        using LongCall query = State.Calls.BeginQuery(body, Slots, (ulong)NowMs);
        while (!query.Step())
        {
            Slices++;
        }

        payload = query.Result.ToArray();
        return query.Status;
    }

    private ApplyStatus Apply(ReadOnlySpan<byte> command, out byte[] payload)
    {
        for (bool hasWork = State.Lookahead.Begin(command); hasWork && !State.Lookahead.Step();)
        {
            Slices++;
        }

        ApplyResult result = default;
        State.Apply(command, ref result);
        payload = result.Payload.ToArray();
        return result.Status;
    }

    private readonly record struct LogList(List<byte[]> All) : IChangeVisitor
    {
        public void Visit(ChangeView change) => All.Add(change.Value.ToArray());
    }
}
