namespace Holdfast.Keyspace.Tests.Time;

public sealed class RecentExpiriesTests
{
    private const ulong StartMs = 1_000_000;

    [Fact]
    public void No_deadline_is_reported_too_early_and_recent_ones_affect_no_other_key()
    {
        var recent = new RecentExpiries(new(1, 2), StartMs);
        Assert.Equal(StartMs, recent.LatestOf("other"u8));

        for (ulong key = 1; key < 10_000; key++)
        {
            ulong nowMs = StartMs + key;
            recent.Add(BitConverter.GetBytes(key), nowMs);

            Assert.Equal(nowMs, recent.LatestOf(BitConverter.GetBytes(key)));
            Assert.InRange(recent.LatestOf(BitConverter.GetBytes(key / 2)), StartMs + (key / 2), nowMs);
            Assert.Equal(Math.Max(StartMs, nowMs - RecentExpiries.KeptKeys), recent.LatestOf("other"u8));
        }

        recent.Close();
    }
}
