using Holdfast.Api;
using static Holdfast.Keyspace.Tests.Spaces.SpaceKeyspace;

namespace Holdfast.Keyspace.Tests.Spaces;

public sealed class SpaceTxnEffortTests
{
    [Fact]
    public void The_estimate_from_the_encoding_equals_that_from_the_decoded_transaction()
    {
        var draw = new RandomSpaceOperations(new Random(5), new SpaceModel());
        using var space = new SpaceKeyspace();
        space.Run(Txn(Put("first")));
        CallScope scope = space.State.Scope;
        for (int step = 0; step < 2_000; step++)
        {
            SpaceTxn txn = draw.Txn();
            SpaceCall<SpaceTxnResult> call = SpaceCalls.Txn(Name, txn);
            var context = new CallContext(scope, CallBody.Read(call.ToRequest().Value), new byte[sizeof(ushort)], scope.Frame.Result);
            long estimate = SpaceTxnEffort.Effort.Elements(context);
            scope.EndEdits(ApplyStatus.Applied);

            Assert.Equal(EffortOf(SpaceView.Of(space.State.FindSpace(default, Name.Key.Span)), txn), estimate);
            _ = space.ErrorOf(call);
        }
    }

    private static long EffortOf(SpaceView view, SpaceOperation operation) => operation switch
    {
        SpaceTxn txn => txn.Compares.Sum(compare => 2 * CountOf(view, SpacePart.Key, compare.Keys))
            + Math.Max(txn.Success.Sum(step => EffortOf(view, step)), txn.Failure.Sum(step => EffortOf(view, step))),
        SpaceRange range =>
            4 * (CountOf(view, SpacePart.Key, range.Keys) + (range.Revision > 0 ? CountOf(view, SpacePart.Past, range.Keys) : 0)),
        SpacePut { KeepsValue: true } put when view.TryGet(put.Key.Span, out SpaceEntry entry) =>
            SpaceFunction.WriteCost + (view.VersionOf(entry).Value.Length / 1024),
        SpaceDelete delete => SpaceFunction.WriteCost * CountOf(view, SpacePart.Key, delete.Keys),
        _ => SpaceFunction.WriteCost,
    };

    private static long CountOf(SpaceView view, SpacePart part, SpaceKeys keys) => keys.IsSingle ? 1 : view.RangeOf(part, keys).Count;
}
