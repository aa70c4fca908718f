using System.Globalization;
using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// A Redis client with a numbered database of its own. It writes some keys, counts, lists and scans them through any node, and flushes
/// them. No other client writes there, so it knows each result.
/// </summary>
internal sealed class Census(World world) : ISideWork
{
    public const string Rule = "counts, listings and flushes neither miss nor double a key";

    private const int Keys = 12;
    private const int Databases = 15;
    private const long TimeoutMicros = 7 * VirtualTime.Second;
    private const long PollMicros = 2 * VirtualTime.Millisecond;

    private readonly SeededRandom _random = world.Random.Fork();
    private readonly RespFrontEnds _frontEnds = new();
    private readonly WorkCounts _work = new();
    private PipelinedCommand _last = new();
    private int _database = 1;
    private bool _isStopping;
    private bool _hasStopped;

    /// <inheritdoc/>
    public void Start() => world.After(VirtualTime.Second, () => SendNext(Script().GetEnumerator()));

    /// <inheritdoc/>
    public void End()
    {
        _isStopping = true;
        world.RunUntil(() => _hasStopped, world.Now + (2 * TimeoutMicros));
    }

    /// <inheritdoc/>
    public void Check(IReadOnlyList<WatchedPartition> watches)
    {
        // Each reply was checked when it arrived.
    }

    /// <inheritdoc/>
    public void Count(WorkCounts work) => work.Add(_work);

    private IEnumerable<PipelinedCommand[]> Script()
    {
        string[] stored = [];
        while (_database <= Databases)
        {
            string[] keys = stored.Length > 0 ? [] : [.. Enumerable.Range(0, Keys).Select(_ => $"census:{_random.NextUInt64():x}")];
            yield return [keys.Length > 0 ? new(["MSET", .. keys.SelectMany(key => (string[])[key, "1"])]) : new("FLUSHDB")];
            if (_last.Outcome == CommandOutcome.Unknown)
            {
                // The write can still take effect at any time.
                (_database, stored) = (_database + 1, []);
                continue;
            }

            if (_last.Outcome == CommandOutcome.Done)
            {
                stored = keys;
                _work.Add(WorkKind.CensusFlush, keys.Length == 0 ? 1 : 0);
            }

            for (int reads = stored.Length == 0 ? _random.Next(2) : _random.Next(1, 12); reads > 0; reads--)
            {
                foreach (PipelinedCommand[] pipeline in _random.Chance(0.2) ? Scan(stored) : CountOrList(stored))
                {
                    yield return pipeline;
                }
            }
        }
    }

    private IEnumerable<PipelinedCommand[]> CountOrList(string[] stored)
    {
        bool lists = _random.Chance(0.5);
        PipelinedCommand read = lists ? new("KEYS", "*") : new("DBSIZE");
        yield return _random.Chance(0.3) ? [new("MULTI"), read, new("EXEC")] : [read];
        if (_last.Outcome == CommandOutcome.Done)
        {
            Expect(lists ? stored : [stored.Length.ToString(CultureInfo.InvariantCulture)], ReplyWords());
        }
    }

    private IEnumerable<PipelinedCommand[]> Scan(string[] stored)
    {
        List<string> found = [];
        string cursor = "0";
        do
        {
            yield return [new("SCAN", cursor, "COUNT", "4")];
            if (_last.Outcome != CommandOutcome.Done)
            {
                yield break;
            }

            cursor = ReplyWords()[0];
            found.AddRange(ReplyWords()[1..]);
        }
        while (cursor != "0");
        Expect(stored, found);
    }

    private string[] ReplyWords() => (_last.Reply ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private void Expect(string[] expected, IEnumerable<string> found)
    {
        _work.Add(WorkKind.Census, 1);
        bool isRight = expected.Order(StringComparer.Ordinal).SequenceEqual(found.Order(StringComparer.Ordinal));
        world.Expect(Rule, isRight ? null : $"expected [{string.Join(' ', expected)}], but found [{string.Join(' ', found)}] with {_last}");
    }

    private void SendNext(IEnumerator<PipelinedCommand[]> script) => world.After(_random.Next(100_000), () =>
    {
        SimHost[] up = [.. world.Hosts.Where(host => host is { Node: not null, IsKnown: true, IsReturning: false, HasLeft: false })];
        if (!_isStopping && up.Length == 0)
        {
            SendNext(script);
        }
        else if (!_isStopping && script.MoveNext())
        {
            var connection = new RespPipeline(world, _random.Pick(up), _random.Fork(), _frontEnds);
            connection.Send([new("SELECT", _database.ToString(CultureInfo.InvariantCulture))]);
            _last = script.Current[^1];
            AwaitReplies(connection, () =>
            {
                // In another database, the commands would disturb the other clients.
                if (connection.Sent[0].Outcome == CommandOutcome.Done)
                {
                    connection.Send(script.Current);
                }
                else
                {
                    _last.Outcome = CommandOutcome.NotApplied;
                }

                AwaitReplies(connection, () =>
                {
                    connection.Close();
                    SendNext(script);
                });
            });
        }
        else
        {
            _hasStopped = true;
        }
    });

    private void AwaitReplies(PipelineConnection connection, Action then) => world.After(PollMicros, () =>
    {
        if (connection is { IsOpen: true, Unanswered: > 0 } && world.Now - connection.Sent[^1].SentAt < TimeoutMicros)
        {
            AwaitReplies(connection, then);
        }
        else
        {
            then();
        }
    });
}
