namespace Holdfast.Keyspace.Tests.Time;

public sealed class RecentExpiriesTests
{
    private const ulong StartMs = 1_000_000;

    [Theory]
    [InlineData(1, RecentExpiries.KeptKeys)]
    [InlineData(700, RecentExpiries.KeptMs)]
    public void No_deadline_is_reported_too_early_and_recent_ones_affect_no_other_key(ulong gapMs, ulong exactMs)
    {
        var recent = new RecentExpiries(default, StartMs);

        for (ulong key = 1; key < 10_000; key++)
        {
            ulong nowMs = StartMs + (key * gapMs);
            recent.Add(BitConverter.GetBytes(key), nowMs);

            Assert.Equal(nowMs, recent.LatestOf(BitConverter.GetBytes(key)));
            Assert.InRange(recent.LatestOf(BitConverter.GetBytes(key / 2)), StartMs + (key / 2 * gapMs), nowMs);
            Assert.InRange(recent.LatestOf("other"u8), StartMs, Math.Max(StartMs, nowMs - exactMs));
        }
    }
}
