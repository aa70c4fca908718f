using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>Further clients that work with streams, and the rules that hold of these.</summary>
/// <param name="world">Where they work.</param>
/// <param name="repetitions">By what nodes know writes again.</param>
internal sealed class StreamTraffic(World world, IReadOnlyList<Repetition> repetitions) : ISideWork
{
    private const int Clients = 5;
    private const int Waiting = 3;
    private const int PageOfEnd = 100;

    /// <summary>Longer than turns last that others have left unused, and shorter than a wait.</summary>
    private const long WokenMicros = 2_500 * VirtualTime.Millisecond;
    private const long WaitMs = 3_500;

    private readonly SideClients _clients = new(world);

    private IEnumerable<StreamCall> Calls => _clients.Operations.SelectMany(StreamCall.Of);

    /// <inheritdoc/>
    public void Start()
    {
        for (int i = 0; i < Clients; i++)
        {
            _clients.Add(number => new StreamWorkload(number, repetitions, world.Random.Fork()));
        }
    }

    /// <inheritdoc/>
    public void End()
    {
        const string rule = "streams can be read in calm";
        _clients.Stop(rule);
        _clients.Await(rule, 20 * VirtualTime.Second, _clients.Play(TakeAll));

        _clients.Play(WaitAndLeave);
        world.Run(world.Now + (100 * VirtualTime.Millisecond));
        SimClient[] waiting = [.. Enumerable.Range(0, 2 * Waiting).Select(i => _clients.Play(script => WaitForOne(script, i < Waiting ? StreamAsks.Groups[0] : null)))];
        world.Run(world.Now + (200 * VirtualTime.Millisecond));
        _clients.Await(rule, 10 * VirtualTime.Second, _clients.Play(AddLast));
        _clients.Await("who waits for an entry is woken in calm", WokenMicros, waiting);
        _clients.Await(rule, 20 * VirtualTime.Second, _clients.Play(ReadAll));
    }

    /// <inheritdoc/>
    public void Check(IReadOnlyList<WatchedPartition> watches)
    {
        foreach (IGrouping<string, StreamCall> calls in Calls.GroupBy(call => call.Key))
        {
            var stream = new StreamOrder([.. calls]);
            world.Expect("an entry is added once", stream.FindDoubled());
            world.Expect("IDs only rise", stream.FindIdThatFell());
            world.Expect("a read shows the entries that there are", stream.FindWrongRead());
            foreach (string group in StreamAsks.Groups)
            {
                world.Expect("an entry goes to one consumer", new GroupDeliveries(stream, [.. calls.Where(call => call.Group == group)]).Check());
            }

            if (world.KeepsAllHistory)
            {
                world.Expect("watches are told each entry", stream.FindWrongTold(EntriesIn(watches, calls.Key)));
            }
        }
    }

    /// <inheritdoc/>
    public void Count(WorkCounts work)
    {
        foreach (StreamCall call in Calls.Where(call => call.IsDone))
        {
            work.Add(WorkKind.EntryAdded, call.Function == Function.XAdd ? 1 : 0);
            work.Add(WorkKind.EntryDelivered, call.AsksForNew ? call.Entries.Count : 0);
            work.Add(WorkKind.EntryClaimed, call.Function == Function.XAutoClaim ? call.Entries.Count : 0);
            work.Add(WorkKind.SpreadDelivery, call is { Whole.IsOfOneKey: false, AsksForNew: true } ? call.Entries.Count : 0);
            work.Add(WorkKind.StreamTrimmed, call is { Function: Function.XTrim, Result: not "0" } ? 1 : 0);
        }

        work.Add(WorkKind.SideOperation, _clients.Operations.Count);
        work.Add(WorkKind.ReaderWoken, _clients.Operations.Count(o => o is { Operation: Operation.Await, Found: true, Client: < SideClients.FirstNumber + Clients }));
    }

    private static List<StreamEntry> EntriesIn(IReadOnlyList<WatchedPartition> watches, string key)
    {
        List<StreamEntry> entries = [];
        foreach (WatchedChange change in KeyChanges.InOrder(watches).Where(change => change.Key == key && change.Kind == ChangeKind.Edit))
        {
            var steps = new EditReader(Encoding.Latin1.GetBytes(change.Value));
            while (steps.TryRead(out EditItem step))
            {
                if (step.Step == EditStep.Add && StreamItem.TryRead(step, out StreamItem item) && item.Part == StreamPart.Entry)
                {
                    entries.Add(new StreamEntry(item.Id, TagOf(item.Fields)));
                }
            }
        }

        return entries;
    }

    private static string TagOf(ReadOnlySpan<byte> fields)
    {
        var reader = new StreamFields(fields);
        return reader.TryRead(out _) && reader.TryRead(out ReadOnlySpan<byte> tag) ? Encoding.Latin1.GetString(tag) : "";
    }

    /// <summary>Has the groups take all that is left.</summary>
    private static IEnumerable<Ask> TakeAll(Script script)
    {
        foreach ((string key, string group) in StreamAsks.Keys.SelectMany(_ => StreamAsks.Groups, (key, group) => (key, group)))
        {
            do
            {
                yield return moment => StreamAsks.Create(moment, key, group);
            }
            while (script.Last is { Outcome: not OperationOutcome.Done, Fault: not FaultCode.InvalidArgument });

            do
            {
                yield return moment => StreamAsks.Consume(moment, [key], group, PageOfEnd);
            }
            while (StreamCall.Of(script.Last).Single() is not { IsDone: true, ReachesEnd: true });
        }
    }

    /// <summary>Gets a turn and doesn't use it, so the last of the other clients is woken only if that turn expires.</summary>
    private static IEnumerable<Ask> WaitAndLeave(Script script) =>
        [moment => StreamAsks.Await(moment, StreamAsks.Kept, WaitMs, StreamAsks.WaitOf(moment, StreamAsks.Groups[0], default, count: 1))];

    private IEnumerable<Ask> WaitForOne(Script script, string? group)
    {
        StreamId after = Calls.Where(call => call.Key == StreamAsks.Kept).SelectMany(call => call.Entries).Select(entry => entry.Id).DefaultIfEmpty().Max();
        ElementWait? wait = null;
        do
        {
            yield return moment => StreamAsks.Await(moment, StreamAsks.Kept, WaitMs, wait ??= StreamAsks.WaitOf(moment, group, after, count: 1));
            wait = wait!.Value with { HasWaited = true };
            if (script.Last.Found)
            {
                yield return moment => group is null ? StreamAsks.Read(moment, StreamAsks.Kept, after, count: 1) : StreamAsks.Consume(moment, [StreamAsks.Kept], group, count: 1);
            }
        }
        while (!StreamCall.Of(script.Last).Any(call => call.Entries.Count > 0 || call.Whole.Outcome == OperationOutcome.Unknown));
    }

    // All at once, so that one change has to wake them all.
    private static IEnumerable<Ask> AddLast(Script script)
    {
        do
        {
            yield return moment => StreamAsks.Together(moment, [.. Enumerable.Range(0, Waiting).Select(i => StreamAsks.Add(moment, StreamAsks.Kept, $"last:{moment.Invoked}:{i}"))]);
        }
        while (script.Last.Outcome != OperationOutcome.Done);
    }

    private static IEnumerable<Ask> ReadAll(Script script) => StreamAsks.Keys
        .SelectMany(key => StreamAsks.Groups.Select(group => (Ask)(moment => StreamAsks.ListPending(moment, key, group))).Prepend(moment => StreamAsks.Read(moment, key, default, int.MaxValue)))
        .SelectMany(script.UntilDone);
}
