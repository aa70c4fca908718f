using Holdfast.Api;
using Holdfast.Primitives;
using Holdfast.Runtime.Tests.Fakes;

namespace Holdfast.Runtime.Tests.Data.Writes;

public sealed class BriefCopyTests
{
    private const int Elements = 100;

    [Theory]
    [InlineData(FeatureLevels.BriefCopies, false, 4)]
    [InlineData(FeatureLevels.BriefCopies, true, Elements)]
    [InlineData(FeatureLevels.BriefCopies - 1, false, Elements)]
    public void The_history_has_all_elements_of_a_renamed_list_only_for_backups_or_older_nodes(uint level, bool hasBackups, int recorded)
    {
        using var cluster = TestCluster.Formed(3, 1, options => options with { MaxFeatureLevel = level, HasBackups = hasBackups });
        var client = new BatchClient(cluster);
        byte[] push = Fakes.Requests.Call(100, Function.RPush, ["list", .. Enumerable.Repeat(new string('e', 1_000), Elements)]);
        ulong pushed = client.Exchange(0, push).Revision;

        Assert.Equal(FaultCode.None, client.Add(Operation.Rename, "list", "moved").Send(0, "list").Fault);

        var changes = new Request { Id = 9, Operation = Operation.Changes, Revision = new(pushed), Value = ChangeItem.AskForEdits };
        BatchSink sink = client.Begin(0, Fakes.Requests.Encode(changes));
        client.Wait(sink);
        ReadOnlySpan<byte> page = sink.Payload;
        Assert.True(ChangeItem.TryRead(ref page, out ChangeItem change));
        Assert.Equal("moved"u8, change.Key);
        int inserts = 0;
        for (var log = new EditReader(change.Value); log.TryRead(out EditItem item);)
        {
            inserts += item.Step == EditStep.Insert ? 1 : 0;
        }

        Assert.Equal(recorded, inserts);
    }
}
