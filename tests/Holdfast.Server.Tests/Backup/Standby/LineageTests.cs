using Holdfast.Backup.Standby.Following;
using Holdfast.Backup.Standby.Link;
using Holdfast.Backup.Standby.State;

namespace Holdfast.Server.Tests.Backup.Standby;

public sealed class LineageTests
{
    private static readonly DefinitionDigests Sent = new("users", "libraries", "settings", 1);
    private static readonly SiteRecord Notified = new() { IsStandby = true, Epoch = 1 };
    private static readonly SiteFork Promotion = new(1, [900], DateTimeOffset.UnixEpoch) { Positions = [10, 20], Definitions = Sent };

    [Fact]
    public void A_former_primary_without_later_changes_can_follow() =>
        Assert.Null(Lineage.FindDivergence(Notified, [10, 20], Sent, Promotion));

    [Theory]
    [InlineData(new ulong[] { 12, 21 }, "it has 3 changes")]
    [InlineData(new ulong[] { 10, 20, 1 }, "it has 1 change ")]
    [InlineData(new ulong[] { 9, 21 }, "it has 1 change ")]
    [InlineData(new ulong[] { 9, 20 }, "it has lost changes")]
    public void Other_positions_than_those_that_were_sent_are_a_divergence(ulong[] positions, string cause) =>
        Assert.StartsWith(cause, Lineage.FindDivergence(Notified, positions, Sent, Promotion), StringComparison.Ordinal);

    [Fact]
    public void A_changed_definition_is_a_divergence() =>
        Assert.NotNull(Lineage.FindDivergence(Notified, [10, 20], Sent with { Users = "others" }, Promotion));

    [Fact]
    public void A_promotion_without_a_complete_copy_is_a_divergence() =>
        Assert.NotNull(Lineage.FindDivergence(Notified, [10, 20], Sent, Promotion with { Positions = null }));

    [Fact]
    public void Later_revisions_are_harmless_only_after_the_final_step_of_the_same_switchover()
    {
        SiteRecord yielded = Notified with { HasYielded = true };
        SiteFork switchover = Promotion with { IsFinal = true };

        Assert.Null(Lineage.FindDivergence(yielded, [11, 20], Sent, switchover));
        Assert.NotNull(Lineage.FindDivergence(yielded, [11, 20], Sent, Promotion));
        Assert.NotNull(Lineage.FindDivergence(Notified, [11, 20], Sent, switchover));
        Assert.NotNull(Lineage.FindDivergence(yielded with { Epoch = 3 }, [11, 20], Sent, switchover));
    }
}
