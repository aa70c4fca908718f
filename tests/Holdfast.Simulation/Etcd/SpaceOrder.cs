using Holdfast.Api;
using static Holdfast.Simulation.SpaceHistory;

namespace Holdfast.Simulation;

/// <summary>Checks the clients' transactions against a model, which runs each one on the keys of the revision before it.</summary>
internal sealed class SpaceOrder(World world, SpaceHistory history, SpaceArchive archive)
{
    public const string UniqueRule = "each revision has one cause";
    public const string RealTimeRule = "revisions are in real-time order";
    public const string ResultRule = "transactions agree with the revisions";

    /// <summary>Checks all calls, and returns the revisions that no transaction explains.</summary>
    public List<long> Check()
    {
        HashSet<long> explained = [];
        foreach (SpaceAttempt attempt in history.Attempts)
        {
            bool isInvented = attempt.Error == SpaceError.FutureRevision ? !attempt.IsStale : attempt.Error == SpaceError.Compacted
                && attempt.Txn?.Success is [SpaceRange range] && range.Revision >= history.MaxCompacted;
            world.Expect(ResultRule, isInvented ? $"{attempt} failed with {attempt.Error}" : null);
            if (attempt.Header is { } header && header.Revision <= archive.Revision)
            {
                CheckDone(attempt, header, explained);
            }
        }

        // Values are unique, so an unknown put is used up by its revision. Deletions can't be told apart.
        List<SpaceAttempt> unknown = history.Attempts.FindAll(static attempt => attempt is { IsUnknown: true, Txn: not null });
        List<long> left = [];
        for (long revision = 2; revision <= archive.Revision; revision++)
        {
            int cause = explained.Contains(revision) ? -1
                : unknown.FindIndex(attempt => attempt.Floor < revision && Run(attempt.Txn!, revision - 1).Events == EventsOf(revision));
            if (cause >= 0 && unknown[cause].Txn!.Has<SpacePut>())
            {
                unknown.RemoveAt(cause);
            }
            else if (cause < 0 && !explained.Contains(revision))
            {
                left.Add(revision);
            }
        }

        return left;
    }

    private static string Describe(SpaceResult result) => result switch
    {
        SpaceRangeResult range => $"{range.Count} [{string.Join(' ', range.Items.Select(Text))}]",
        SpacePutResult put => Text(put.Previous),
        _ => $"{((SpaceDeleteResult)result).Deleted}",
    };

    private void CheckDone(SpaceAttempt attempt, SpaceHeader header, HashSet<long> explained)
    {
        bool isChange = attempt.Result?.Results.Any(static one => one is SpacePutResult or SpaceDeleteResult { Deleted: > 0 }) == true;
        long before = header.Revision - (isChange ? 1 : 0);
        world.Expect(RealTimeRule, attempt.IsStale || before >= attempt.Floor ? null : $"{attempt} ran on revision {before}");
        world.Expect(UniqueRule, !isChange || explained.Add(header.Revision) ? null : $"{attempt} shares its revision");
        if (attempt is { Txn: { } txn, Result: { } done })
        {
            (string, string) actual =
                ($"{done.Succeeded} {string.Join("; ", done.Results.Select(Describe))}", isChange ? EventsOf(header.Revision) : "");
            (string, string) expected = Run(txn, before);
            world.Expect(ResultRule, actual == expected ? null : $"{attempt} gave\n  {actual}\ninstead of\n  {expected}");
            bool isGone = txn.Success is [SpaceRange { Revision: > 0 } range] && range.Revision < header.Compacted;
            world.Expect(ResultRule, isGone ? $"{attempt} read a compacted revision" : null);
        }
    }

    private string EventsOf(long revision) => string.Join(' ', archive.EventsOf(revision).Select(Text));

    /// <summary>The clients compare only the last change of one key, and a transaction touches no key twice.</summary>
    private (string Results, string Events) Run(SpaceTxn txn, long before)
    {
        SpaceKeyValue? Find(ReadOnlyMemory<byte> key) => archive.KeysAt(before).GetValueOrDefault(Text(key));
        SpaceKeyValue[] Select(SpaceKeys keys, long at) => [.. archive.KeysAt(at).Values.Where(item => keys.Contains(item.Key.Span))];

        bool holds = txn.Compares.All(compare => (Find(compare.Keys.Key)?.ModRevision ?? 0) == compare.Number);
        List<SpaceResult> results = [];
        List<SpaceEvent> events = [];
        foreach (SpaceOperation operation in holds ? txn.Success : txn.Failure)
        {
            if (operation is SpaceRange range)
            {
                SpaceKeyValue[] items = Select(range.Keys, range.Revision > 0 ? Math.Min(range.Revision, before) : before);
                results.Add(new SpaceRangeResult(0, range.Limit > 0 ? [.. items.Take((int)range.Limit)] : items, false, items.Length));
            }
            else if (operation is SpacePut put)
            {
                SpaceKeyValue? old = Find(put.Key);
                results.Add(new SpacePutResult(0, put.ReturnsPrevious ? old : null));
                (long created, long version) = old is null ? (before + 1, 1) : (old.CreateRevision, old.Version + 1);
                events.Add(new SpaceEvent(new SpaceKeyValue(put.Key, put.Value, created, before + 1, version, put.Lease), old));
            }
            else
            {
                SpaceKeyValue[] items = Select(((SpaceDelete)operation).Keys, before);
                results.Add(new SpaceDeleteResult(0, items.Length, []));
                events.AddRange(items.Select(item => new SpaceEvent(new SpaceKeyValue(item.Key, default, 0, before + 1, 0, 0), item)));
            }
        }

        return ($"{holds} {string.Join("; ", results.Select(Describe))}", string.Join(' ', events.Select(Text)));
    }
}
