using Holdfast.Api;
using static Holdfast.Keyspace.Tests.Spaces.SpaceKeyspace;

namespace Holdfast.Keyspace.Tests.Spaces;

public sealed class SpaceAlarmTests : IDisposable
{
    private readonly SpaceKeyspace _space = new(level: OldLevels.ActivatedAlarms);

    public void Dispose() => _space.Dispose();

    [Fact]
    public void A_space_refuses_puts_and_new_leases_until_all_its_alarms_are_disarmed()
    {
        _space.Run(Txn(Put("a"), Put("b")));
        Assert.Equal([false, false, true], [Set(0, true), Set(3, true), Set(0, true)]);

        Assert.Equal(SpaceError.NoSpace, _space.ErrorOf(Txn(Put("c"))));
        Assert.Equal(SpaceError.NoSpace, _space.ErrorOf(SpaceCalls.Grant(Name, 7, 30)));
        _space.Run(Txn(new SpaceDelete(new SpaceKeys(Bytes("a")))));
        _space.Run(SpaceCalls.Compact(Name, 3));
        _space.Reload();
        Assert.Equal([0, 3], _space.Run(SpaceCalls.Alarms(Name)).Result);

        Assert.Equal([true, false], [Set(0, false), Set(0, false)]);
        Assert.Equal(SpaceError.NoSpace, _space.ErrorOf(Txn(Put("c"))));
        Assert.True(Set(3, false));
        Assert.Equal(4, _space.Run(Txn(Put("c"))).Header.Revision);
    }

    [Fact]
    public void An_empty_space_is_listed_while_it_has_an_alarm()
    {
        Set(1, true);
        Assert.True(Assert.Single(_space.State.TallySpaces()).HasAlarm);
        Set(1, false);
        Assert.Empty(_space.State.TallySpaces());
    }

    [Fact]
    public void Backups_have_no_alarms()
    {
        _space.Run(Txn(Put("a")));
        List<string> withoutAlarm = _space.Items;
        Set(1, true);

        foreach (List<byte[]> logs in new[] { _space.Describe(partBytes: 4096), _space.LogsAfter(default) })
        {
            using var restored = new SpaceKeyspace();
            Assert.All(logs, log => Assert.Equal(ApplyStatus.Applied, restored.Edit(log)));
            Assert.Equal(withoutAlarm, restored.Items);
        }
    }

    private bool Set(long member, bool isActive) => _space.Run(SpaceCalls.SetAlarm(Name, member, isActive)).Result;
}
