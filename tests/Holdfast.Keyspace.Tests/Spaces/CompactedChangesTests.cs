using Holdfast.Api;
using static Holdfast.Keyspace.Tests.Spaces.SpaceKeyspace;

namespace Holdfast.Keyspace.Tests.Spaces;

public sealed class CompactedChangesTests : IDisposable
{
    private readonly SpaceKeyspace _space = new(level: OldLevels.SpaceNotes);

    public void Dispose() => _space.Dispose();

    [Fact]
    public void Constant_deletions_take_bounded_memory_and_leave_other_prefixes_exact()
    {
        var random = new Random(1);
        _space.Run(Txn(Put("/a/kept"), Put("/m/gone"), Put("/z/gone")));
        _space.Run(Txn(new SpaceDelete(Prefix("/m/"))));
        _space.Run(Txn(new SpaceDelete(Prefix("/z/"))));
        for (int round = 0; round < 40; round++)
        {
            _space.Run(Txn([.. Enumerable.Range(0, 250).Select(_ => Put($"/events/{random.NextInt64():x}"))]));
            _space.Run(Txn([.. Enumerable.Range(0, 250).Select(i => Put($"/n/{(round * 250) + i:d8}"))]));
            _space.Run(Txn(new SpaceDelete(Prefix("/events/")), new SpaceDelete(Prefix("/n/"))));
            _space.Run(Txn(Put("/heartbeat")));
            _space.NowMs += 10_000;
            _space.Advance(historyMs: 1_000);
        }

        _space.Reload();
        long compacted = _space.Header.Compacted;
        Assert.InRange(_space.Items.Count, 500, 1_040);
        Assert.Equal(
            [3, 4, 5, 0, compacted, compacted],
            UnchangedFrom(Prefix("/a/"), Prefix("/m/"), Prefix("/z/"), Prefix("/never/"), Prefix("/events/"), Prefix("/n/")));
    }

    [Theory]
    [InlineData(1, false, 1)]
    [InlineData(2, true, 1)]
    [InlineData(3, false, 3_000)]
    [InlineData(4, true, 3_000)]
    public void No_event_is_ever_skipped(int seed, bool isMemoryShort, int variants)
    {
        var random = new Random(seed);
        List<SpaceKeyValue> events = [];
        (long clientCompacted, int skippable) = (0, 0);
        string Key() => $"{random.Next(10)}{(random.Next(9) == 0 ? new string('\0', 140) : "")}{random.Next(10)}/{random.Next(variants)}";
        for (int step = 0; step < 600; step++)
        {
            long from = _space.Header.Revision + 1;
            IEnumerable<string> keys = Enumerable.Range(0, 1 + random.Next(1 + (variants / 100))).Select(_ => Key());
            _space.Run(Txn([.. keys.Distinct(StringComparer.Ordinal).Select(static key => Put(key))]));
            _space.Run(Txn(new SpaceDelete(Prefix($"{random.Next(10)}{random.Next(10)}"))));
            events.AddRange(_space.Run(SpaceCalls.Changes(Name, new(from), SpaceKeys.All, false)).Result.Events.Select(one => one.Item));
            _space.NowMs += random.Next(1_000);
            _space.Advance(historyMs: random.Next(1_000, 9_000), isMemoryShort: isMemoryShort && random.Next(2) == 0);
            if (step == 100)
            {
                _space.Run(SpaceCalls.Compact(Name, clientCompacted = _space.Header.Revision));
            }

            string first = Key();
            SpaceKeys watched = step % 3 == 0 ? Prefix(first[..^1]) : new(Bytes(first), Bytes(step % 3 == 1 ? "" : Key()));
            long compacted = _space.Header.Compacted;
            long last = events.FindLast(item => item.ModRevision < compacted && watched.Contains(item.Key.Span))?.ModRevision ?? -1;
            long unchangedFrom = UnchangedFrom(watched)[0];
            Assert.InRange(unchangedFrom, Math.Max(last + 1, clientCompacted), compacted);
            skippable += unchangedFrom < compacted ? 1 : 0;
        }

        Assert.InRange(skippable, 200, 600);
        _space.Reload();
    }

    private static SpaceKeys Prefix(string text) => new(Bytes(text), Bytes(text[..^1] + (char)(text[^1] + 1)));

    private long[] UnchangedFrom(params SpaceKeys[] ranges) =>
        [.. _space.Run(SpaceCalls.Unchanged(Name, ranges)).Result.Select(static revision => Math.Max(revision, 0))];
}
