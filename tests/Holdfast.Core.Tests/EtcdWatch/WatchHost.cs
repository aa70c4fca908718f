using System.Buffers;
using System.Text;
using Holdfast.Api;
using Holdfast.Keyspace;
using Holdfast.Primitives;

namespace Holdfast.EtcdWatch.Tests;

/// <summary>Drives a hub against the real state machine.</summary>
internal sealed class WatchHost : IDisposable
{
    private readonly KeyspaceArena _arena = new();
    private readonly KeyspaceState _state;
    private readonly List<WatchCall> _calls = [];
    private long _nowMs = 1_000_000;

    public WatchHost(WatchOptions? options = null)
    {
        Hub = new WatchHub(SpaceName.Default, options ?? new WatchOptions());
        _state = new KeyspaceState(_arena, new KeyspaceOptions { HashSeed = 42 });
        ApplyResult result = default;
        _state.Apply(Command.Level(FeatureLevels.Newest), ref result);
    }

    public WatchHub Hub { get; }

    public FaultCode Outage { get; set; }

    public int Calls { get; private set; }

    /// <summary>The revisions that all reads of events have gone through.</summary>
    public long ScannedRevisions { get; private set; }

    /// <summary>The most events of a page, so that small revisions are split too.</summary>
    public int PageEvents { get; set; } = int.MaxValue;

    public long Revision => Run(SpaceCalls.Size(SpaceName.Default)).Header.Revision;

    public static SpaceKeys Keys(string key, string end = "") => new(Encoding.Latin1.GetBytes(key), Encoding.Latin1.GetBytes(end));

    public static string Text(SpaceKeyValue item, SpaceKeyValue? previous) =>
        $"{(item.Version == 0 ? "-" : "")}{Encoding.Latin1.GetString(item.Key.Span)}{item.ModRevision}"
        + (previous is null ? "" : $"<{previous.ModRevision}");

    public WatchStream Open(bool requiresLeader = false) => Hub.Open(requiresLeader, static () => { });

    public void Put(params string[] keys) => Write([.. keys.Select(static key => new SpacePut(Keys(key).Key, new byte[100]))]);

    public void Write(params SpaceOperation[] operations) => Run(SpaceCalls.Txn(SpaceName.Default, new SpaceTxn([], operations, [])));

    public SpaceReply<T> Run<T>(SpaceCall<T> call)
    {
        ReadOnlySpan<byte> body = call.ToRequest().Value;
        if (call.IsWrite)
        {
            var command = new ArrayBufferWriter<byte>();
            CommandCodec.Encode(Command.Call(body, new byte[2]) with { StampMs = (ulong)_nowMs }, command);
            return call.Read(Apply(command.WrittenSpan));
        }

        if (_state.Calls.TryQuery(body, new byte[2], (ulong)_nowMs, out _, out ReadOnlySpan<byte> result))
        {
            return call.Read(result.ToArray());
        }

        using LongCall query = _state.Calls.BeginQuery(body, new byte[2], (ulong)_nowMs);
        for (int slices = 0; !query.Step(); slices++)
        {
            Assert.InRange(slices, 0, 10_000);
        }

        return call.Read(query.Result.ToArray());
    }

    /// <summary>Frees all compacted history. With a limit for the history, it first compacts automatically.</summary>
    public void Sweep(long historyMs = 0)
    {
        var advance = new SpaceAdvance(_nowMs += 6000, ServingSinceMs: 0, historyMs, IsMemoryShort: false);
        while (SpaceAdvance.FindDue(_state, (_, _) => advance, out _, out Slot slot, out ReadOnlySpan<byte> key) <= _nowMs)
        {
            var command = new ArrayBufferWriter<byte>();
            advance.Encode(slot, key, command);
            Apply(command.WrittenSpan);
        }
    }

    /// <summary>Answers one call that is due, by default the oldest. Returns false if there is none.</summary>
    public bool Step(SeededRandom? random = null)
    {
        Hub.Advance(_nowMs);
        for (; Hub.TryTakeCall(out WatchCall? sent); Calls++)
        {
            _calls.Add(sent);
        }

        long revision = Revision;
        List<WatchCall> due = _calls.FindAll(call =>
            Outage != FaultCode.None || call.From.Revision <= revision || _nowMs >= call.SentMs + call.WaitMs);
        if (due.Count > 0)
        {
            Answer(due[random?.Next(due.Count) ?? 0]);
        }

        return due.Count > 0;
    }

    /// <summary>Lets time pass, and answers all calls.</summary>
    public void Settle(int ms = 0)
    {
        long endMs = _nowMs + ms;
        for (bool wasBusy = Step(); wasBusy || _nowMs < endMs; wasBusy = Step())
        {
            _nowMs += wasBusy ? 0 : 50;
        }
    }

    /// <summary>Takes responses until no more come, not even for the watchers that wait for their turn.</summary>
    public List<WatchResponse> Drain(WatchStream stream)
    {
        List<WatchResponse> all = [];
        for (int empty = 0; empty < 3;)
        {
            Settle(Hub.Counts.LaggingWatchers > 0 ? 100 : 0);
            IReadOnlyList<WatchResponse> taken = stream.Take();
            all.AddRange(taken);
            empty = taken.Count == 0 ? empty + 1 : 0;
        }

        return all;
    }

    public string Read(WatchStream stream) => string.Join("; ", Drain(stream).Select(Describe));

    public static string Describe(WatchResponse response) => $"{response.WatchId}: " + response switch
    {
        { IsCreated: true, IsCanceled: true } => response.CancelReason,
        { IsCreated: true } => $"created {response.Revision}",
        { IsCanceled: true } => $"canceled {response.CompactRevision}",
        { Events.Count: 0 } => $"progress {response.Revision}",
        _ => string.Join(' ', response.Events.Select(static item => Text(item.Item, item.Previous))) + (response.IsFragment ? " ..." : ""),
    };

    public void Dispose()
    {
        _state.Dispose();
        _arena.Dispose();
    }

    private byte[] Apply(ReadOnlySpan<byte> command)
    {
        ApplyResult result = default;
        _state.Apply(command, ref result);
        Assert.Equal(ApplyStatus.Applied, result.Status);
        return result.Payload.ToArray();
    }

    private void Answer(WatchCall call)
    {
        _calls.Remove(call);
        if (Outage != FaultCode.None)
        {
            Hub.Fail(call, new Fault(Outage, Outcome.NotApplied, "outage"), _nowMs);
        }
        else if (call.Unchanged is not null)
        {
            Hub.CompleteCheck(Run(call.Unchanged));
        }
        else if (call.Changes is null)
        {
            Hub.CompleteHeader(Run(call.Header!).Header, _nowMs);
        }
        else
        {
            SpaceReply<SpaceChanges> reply = Run(call.Changes);
            ScannedRevisions += reply.Result.Next.Revision - call.From.Revision;
            Hub.CompleteChanges(call, PageEvents == int.MaxValue ? reply : reply with { Result = Shorten(call, reply.Result) }, 0, _nowMs);
        }
    }

    private SpaceChanges Shorten(WatchCall call, SpaceChanges page)
    {
        IReadOnlyList<SpaceEvent> all = Run(SpaceCalls.Changes(SpaceName.Default, call.From, SpaceKeys.All, false)).Result.Events;
        if (all.Count <= PageEvents)
        {
            return page;
        }

        SpaceEvent[] kept = [.. all.Take(PageEvents)];
        long next = all[PageEvents].Item.ModRevision;
        long index = kept.Count(item => item.Item.ModRevision == next) + (next == call.From.Revision ? call.From.Index : 0);
        return new SpaceChanges([.. page.Events.Take(kept.Count(item => call.Keys.Contains(item.Item.Key.Span)))], new(next, index));
    }
}
