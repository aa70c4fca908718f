using Holdfast.Api;
using static Holdfast.Keyspace.Tests.Spaces.SpaceKeyspace;

namespace Holdfast.Keyspace.Tests.Spaces;

public sealed class SpaceTests : IDisposable
{
    private readonly SpaceKeyspace _space = new();

    public void Dispose() => _space.Dispose();

    [Fact]
    public void Keys_can_be_read_at_past_revisions_until_they_are_compacted()
    {
        Assert.Equal((new SpaceHeader(1, 0, 0), false), (_space.Header, _space.Size.Exists));
        _space.Run(SpaceCalls.Grant(Name, 7, 60));
        _space.Run(Txn(Put("a", "1"), Put("b", "1", lease: 7), new SpaceRange(SpaceKeys.All)));
        _space.Run(Txn(Put("a", "2")));
        _space.Run(SpaceCalls.Revoke(Name, 7));
        _space.Reload();

        SpaceRangeResult past = _space.Range(new(SpaceKeys.All) { Revision = 2 });
        Assert.Equal((4, 2), (past.Revision, past.Count));
        Assert.All(past.Items, item => Assert.Equal(Bytes("1"), item.Value.ToArray()));
        Assert.Equal(4, _space.Run(SpaceCalls.Changes(Name, new(1), SpaceKeys.All, withPrevious: true)).Result.Events.Count);

        _space.Run(SpaceCalls.Compact(Name, 4));
        Assert.Equal(SpaceError.Compacted, _space.ErrorOf(Txn(new SpaceRange(SpaceKeys.All) { Revision = 3 })));
        _space.NowMs += 5_000;
        Assert.Equal((1, 3), (_space.Advance(), _space.Size.Versions));
        Assert.Equal(Bytes("2"), Assert.Single(_space.Range(new(SpaceKeys.All)).Items).Value.ToArray());
    }
}
