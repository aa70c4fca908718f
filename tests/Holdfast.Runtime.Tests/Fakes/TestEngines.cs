using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Durability.Recovery;

namespace Holdfast.Runtime.Tests.Fakes;

/// <summary>The engines of a test node. Messages between them, and the disk work of all but the first, take one step.</summary>
internal sealed class TestEngines : IEngineChannel
{
    private readonly Queue<Action> _inputs = new();

    public TestEngines(TestNode node, EngineOptions options, RecoveredNode recovered, SeededRandom random, long nowMicros)
    {
        var counts = new RequestCounts();
        All =
        [
            new Engine(options, recovered, node, node, random, nowMicros, recovered.Others.Count > 0 ? new(this, counts) : null),
            .. recovered.Others.Select(other => new Engine(
                options, other, node, new Lanes(this, node, other.EngineIndex.Number), random.Fork(), nowMicros,
                new(this, counts.AddPart()))),
        ];
    }

    public Engine[] All { get; }

    public void Send(int engine, EngineMessage message) => _inputs.Enqueue(() => All[engine].Receive(message));

    /// <summary>Delivers the inputs, and runs all engines but the first.</summary>
    public void StepOthers(long nowMicros, long unixMs)
    {
        for (int remaining = _inputs.Count; remaining > 0; remaining--)
        {
            _inputs.Dequeue()();
        }

        foreach (Engine engine in All.AsSpan(1))
        {
            engine.SetTime(nowMicros);
            engine.SetWallClock(unixMs);
            engine.Tick(nowMicros);
            do
            {
                engine.Flush();
            }
            while (engine.HasWork);

            engine.SubmitLog();
        }
    }

    private sealed class Lanes(TestEngines engines, TestNode node, int number) : IDiskLanes
    {
        public void Submit(DiskLane lane, DiskWork work) => engines._inputs.Enqueue(() =>
        {
            work.Execute(node.Disk);
            engines.All[number].Complete(work);
        });
    }
}
