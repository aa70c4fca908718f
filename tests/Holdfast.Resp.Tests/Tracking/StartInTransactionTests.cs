namespace Holdfast.Resp.Tests.Tracking;

public sealed class StartInTransactionTests : TrackingRig
{
    private const string Queued = "+QUEUED\r\n";

    [Fact]
    public void The_reply_is_complete_and_the_keys_read_after_the_start_are_invalidated()
    {
        Assert.Equal(
            $"{Ok}{Queued}{Queued}{Queued}*3\r\n{Absent}{Ok}{Absent}{Invalidation("b")}", Ask("MULTI;GET a;CLIENT TRACKING ON;GET b;EXEC"));

        Ask("GET a");
        Assert.Equal(Invalidation("a"), Write("SET a 1"));
    }

    [Fact]
    public void A_script_after_the_start_invalidates_all_keys() =>
        Assert.EndsWith($"*2\r\n{Ok}:1\r\n{All}", Ask("MULTI;CLIENT TRACKING ON;EVAL \"return 1\" 0;EXEC"), StringComparison.Ordinal);

    [Fact]
    public void Client_caching_after_the_start_does_not_outlast_the_transaction()
    {
        Assert.EndsWith($"*2\r\n{Ok}{Ok}", Ask("MULTI;CLIENT TRACKING ON OPTOUT;CLIENT CACHING NO;EXEC"), StringComparison.Ordinal);

        Ask("GET a");
        Assert.Equal(Invalidation("a"), Write("SET a 1"));
    }
}
