using System.Buffers;
using Holdfast.Api;
using Holdfast.Keyspace.Tests.Support;
using Holdfast.Primitives;
using static Holdfast.Keyspace.Tests.Spaces.SpaceKeyspace;

namespace Holdfast.Keyspace.Tests.Spaces;

public sealed class RandomSpaceTests
{
    private static readonly byte[] Key = Name.Key.ToArray();

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(3, true)]
    [Trait("Tier", "Extended")]
    public void Random_calls_match_a_model_across_snapshots_and_backups(int seed, bool inSlices)
    {
        var random = new Random(seed);
        var model = new SpaceModel();
        var draw = new RandomSpaceOperations(random, model);
        using var space = new SpaceKeyspace(inSlices ? Collect.Options with { SliceSteps = 256 } : null);
        using var backup = new SpaceKeyspace();
        for (int step = 0; step < 3_000; step++)
        {
            Revision before = space.State.Revision;
            space.NowMs += random.Next(400);
            Step(space, model, draw, random.Next(40));
            Assert.Equal((model.Revision, Math.Max(model.Compacted, 0)), (space.Header.Revision, space.Header.Compacted));
            space.LogsAfter(before).ForEach(log => Assert.Equal(ApplyStatus.Applied, backup.Edit(log)));
            if (random.Next(150) == 0)
            {
                space.Reload();
                using var full = new SpaceKeyspace();
                space.Describe(partBytes: 2_000).ForEach(log => Assert.Equal(ApplyStatus.Applied, full.Edit(log)));
                Assert.Equal(space.Items, backup.Items);
                Assert.Equal(space.Items, full.Items);
            }
        }

        // Once all history is swept, only the current versions are left.
        space.Run(Txn(Put("last")));
        space.Run(SpaceCalls.Compact(Name, space.Header.Revision));
        model.Leases.Keys.ToList().ForEach(id => space.Run(SpaceCalls.Revoke(Name, id)));
        space.Run(Txn(Put("last")));
        space.Run(SpaceCalls.Compact(Name, space.Header.Revision));
        space.NowMs += 5_000;
        space.Advance(isMemoryShort: true);
        Assert.Equal((space.Size.Keys, 1 + (2 * space.Size.Keys)), (space.Size.Versions, space.Items.Count));
        Assert.True(!inSlices || space.Slices > 0);
    }

    [Fact]
    [Trait("Tier", "Extended")]
    public void Damaged_arguments_are_refused_or_applied_alike_by_all_replicas()
    {
        var random = new Random(4);
        var draw = new RandomSpaceOperations(random, new SpaceModel());
        using var space = new SpaceKeyspace();
        using var replica = new SpaceKeyspace(Collect.Options with { SliceSteps = 256 });
        Function[] functions = [.. Enum.GetValues<Function>().Where(static call => call is >= Function.SpaceRead and < Function.SpaceLoad)];
        int applied = 0;
        for (int step = 0; step < 10_000; step++)
        {
            Function function = random.Next(2) == 0 ? Function.SpaceTxn : functions[random.Next(functions.Length)];
            var buffer = new ArrayBufferWriter<byte>();
            var fields = new SpaceEncoder(buffer);
            if (function <= Function.SpaceDelete)
            {
                SpaceTxnCodec.Write(draw.Txn(), fields);
            }

            for (int left = function <= Function.SpaceDelete ? 0 : random.Next(6); left > 0; left--)
            {
                fields.Number(random.Next(2) == 0 ? draw.Lease() : random.Next(3));
            }

            byte[] argument = buffer.WrittenSpan.ToArray();
            for (int left = argument.Length == 0 ? 0 : random.Next(3); left > 0; left--)
            {
                argument[random.Next(argument.Length)] = (byte)random.Next(random.Next(2) == 0 ? 8 : 256);
            }

            ulong checksum = space.State.Checksum;
            replica.NowMs = space.NowMs;
            SpaceError error = space.Call(function, Key, argument);
            Assert.Equal(error, replica.Call(function, Key, argument));
            Assert.Equal(space.State.Checksum, replica.State.Checksum);
            Assert.True(error == SpaceError.None || applied == 0 || space.State.Checksum == checksum, $"step {step} failed halfway");
            applied += error == SpaceError.None && function == Function.SpaceTxn ? 1 : 0;
        }

        Assert.InRange(applied, 500, 5_000);
        space.Reload();
    }

    private static void Step(SpaceKeyspace space, SpaceModel model, RandomSpaceOperations draw, int choice)
    {
        (long id, long revision) = (draw.Lease(), draw.Revision());
        bool exists = model.Leases.TryGetValue(id, out (long Seconds, long DeadlineMs) lease);
        switch (choice)
        {
            case < 4:
                long seconds = 5 + (20 * choice);
                Assert.Equal(exists ? SpaceError.LeaseExists : SpaceError.None, space.ErrorOf(SpaceCalls.Grant(Name, id, seconds)));
                model.Leases.TryAdd(id, (seconds, space.NowMs + (seconds * 1000)));
                break;
            case 4:
                Assert.Equal(new SpaceLease(id, lease.Seconds), Assert.Single(space.Run(SpaceCalls.Renew(Name, [id])).Result));
                if (exists)
                {
                    model.Leases[id] = (lease.Seconds, space.NowMs + (lease.Seconds * 1000));
                }

                break;
            case 5:
                Assert.Equal(
                    model.KeysOf(id).Select(static item => SpaceModel.Text(item.Key)),
                    space.Run(SpaceCalls.Lease(Name, id, withKeys: true)).Result.Keys.Select(SpaceModel.Text),
                    StringComparer.Ordinal);
                Assert.Equal(model.Revoke(id), space.ErrorOf(SpaceCalls.Revoke(Name, id)));
                break;
            case 6:
                Assert.Equal(model.Compact(revision), space.ErrorOf(SpaceCalls.Compact(Name, revision)));
                break;
            case 7 or 8:
                space.Advance();
                model.Leases.Where(due => due.Value.DeadlineMs <= space.NowMs)
                    .OrderBy(static due => (due.Value.DeadlineMs, (ulong)due.Key)).ToList().ForEach(due => model.Revoke(due.Key));
                break;
            case 9 or 10:
                CheckEvents(space, model, draw.Keys(), Math.Max(revision, model.Compacted));
                break;
            default:
                SpaceTxn txn = draw.Txn();
                SpaceError error = space.TryRun(SpaceCalls.Txn(Name, txn), out SpaceReply<SpaceTxnResult> reply);
                Assert.Equal((model.Run(txn, out SpaceResult? expected), Show(expected)), (error, Show(reply.Result)));
                break;
        }
    }

    private static void CheckEvents(SpaceKeyspace space, SpaceModel model, SpaceKeys keys, long from)
    {
        List<SpaceEvent> events = [];
        for (var next = new SpacePosition(from); next.Revision <= model.Revision;)
        {
            SpaceChanges page = space.Run(SpaceCalls.Changes(Name, next, keys, withPrevious: true)).Result;
            Assert.NotEqual(next, page.Next);
            events.AddRange(page.Events);
            next = page.Next;
        }

        Assert.Equal(Show(model.Events.Where(one => one.Item.ModRevision >= from && keys.Contains(one.Item.Key.Span))), Show(events));
    }

    private static string Show(object? value) => value switch
    {
        SpaceKeyValue item => $"{Convert.ToHexString(item.Key.Span)}={SpaceModel.Text(item.Value)} "
            + $"{item.CreateRevision} {item.ModRevision} {item.Version} {item.Lease}",
        SpaceEvent change => $"{Show(change.Item)} after {Show(change.Previous)}",
        SpaceRangeResult range => $"range {range.Revision} {range.Count} {range.More} {Show(range.Items)}",
        SpacePutResult put => $"put {put.Revision} {Show(put.Previous)}",
        SpaceDeleteResult delete => $"delete {delete.Revision} {delete.Deleted} {Show(delete.Previous)}",
        SpaceTxnResult txn => $"txn {txn.Revision} {txn.Succeeded} {Show(txn.Results)}",
        IEnumerable<object> items => $"[{string.Join(", ", items.Select(Show))}]",
        _ => "none",
    };
}
