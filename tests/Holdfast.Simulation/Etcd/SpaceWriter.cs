using Holdfast.Api;
using Holdfast.Primitives;
using static Holdfast.Simulation.SpaceHistory;

namespace Holdfast.Simulation;

/// <summary>A client that writes, compares and swaps, reads the present and the past, and compacts. Its values are unique.</summary>
internal sealed class SpaceWriter(World world, SpaceHistory history, SpaceArchive archive, int number, SeededRandom random)
{
    private const int Keys = 10;

    private int _values;

    public bool IsStopped { get; set; }

    /// <summary>One of the writers' keys, or a range of them.</summary>
    public static SpaceKeys DrawKeys(SeededRandom random, double single) =>
        random.Chance(single) ? new(Bytes($"k{random.Next(Keys)}")) : new(Bytes($"k{random.Next(5)}"), Bytes($"k{random.Next(5, Keys)}~"));

    public void Next()
    {
        if (IsStopped)
        {
            return;
        }

        var range = new SpaceRange(DrawKeys(random, single: 0.3)) { Limit = random.Next(4) };
        switch (random.Next(100))
        {
            case < 25:
                Run([Put(random.Next(Keys))]);
                break;
            case < 35:
                Run([.. Enumerable.Range(0, Keys).Where(_ => random.Chance(0.5)).Select(Put)]);
                break;
            case < 43:
                Run([new SpaceDelete(DrawKeys(random, single: 0.7))]);
                break;
            case < 65:
                Swap(Put(random.Next(Keys)));
                break;
            case < 82:
                Run([range], isStale: random.Chance(0.2));
                break;
            case < 99:
                Run([range with { Revision = Math.Max(1, history.Seen - random.Spread(1, 8)) }], isStale: random.Chance(0.2));
                break;
            default:
                long revision = Math.Max(1, archive.Revision - random.Spread(1, 8));
                history.MaxCompacted = Math.Max(history.MaxCompacted, revision);
                history.Call(SpaceCalls.Compact(SpaceName.Default, revision), (attempt, _) => Pause(attempt));
                break;
        }
    }

    private SpacePut Put(int key) => new(Bytes($"k{key}"), Bytes($"{number}.{_values++}")) { ReturnsPrevious = random.Chance(0.5) };

    // The archive lags a little, so some compares fail.
    private void Swap(SpacePut put)
    {
        var compare = new SpaceCompare(new SpaceKeys(put.Key), SpaceCompareField.ModRevision, SpaceRelation.Equal)
        {
            Number = archive.KeysAt(archive.Revision).GetValueOrDefault(Text(put.Key))?.ModRevision ?? 0,
        };
        history.Run(new SpaceTxn([compare], [put], [new SpaceRange(compare.Keys)]), Pause);
    }

    private void Run(SpaceOperation[] operations, bool isStale = false) => history.Run(new SpaceTxn([], operations, []), Pause, isStale);

    private void Pause(SpaceAttempt attempt) =>
        world.After(random.Next(attempt.Header is not null && random.Chance(0.6) ? 2_000 : 150_000), Next);
}
