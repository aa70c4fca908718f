using Holdfast.Runtime.Control.Membership;

namespace Holdfast.Runtime.Tests.Control.Membership;

public sealed class CopySpeedTests
{
    private const long Megabyte = 1_000_000;
    private const long MaxLogBytes = 256 * Megabyte;
    private const long LookMicros = 100_000;

    private readonly CopySpeed _speed = new();
    private long _now;

    [Theory]
    [InlineData(1_000, 100)]
    [InlineData(1_000, 1)]
    [InlineData(60_000, 50)]
    public void Writers_that_take_all_they_may_never_exceed_the_limit_and_the_copy_ends(long partitionMegabytes, long megabytesASecond)
    {
        long eachLook = megabytesASecond * Megabyte / 10;
        double kept = 0;
        bool isLimited = false;
        for (long copied = 0; copied < partitionMegabytes * Megabyte; copied += eachLook)
        {
            Write(new CopyStep(CopyStage.Sending, copied, 1, (partitionMegabytes * Megabyte) - copied, (long)kept));
        }

        for (long confirmed = 0; kept > Megabyte; confirmed += eachLook)
        {
            Write(new CopyStep(CopyStage.Following, confirmed, 1, (long)kept, (long)kept));
            kept -= eachLook;
            Assert.True(confirmed < 10 * MaxLogBytes, "it catches up");
        }

        void Write(CopyStep step)
        {
            double? left = Look(step, isLimited);
            isLimited = left is not null;
            kept += (left ?? (500 * Megabyte)) / 10;
            Assert.InRange(kept, 0, MaxLogBytes);
        }
    }

    [Fact]
    public void A_copy_that_goes_on_too_slowly_or_not_at_all_is_not_waited_for()
    {
        var step = new CopyStep(CopyStage.Sending, 0, 1, 2_000 * Megabyte, MaxLogBytes / 2);
        Assert.NotNull(Look(step));
        Assert.NotNull(Look(step with { Done = Megabyte }));
        _now += 3_000_000;
        Assert.Null(Look(step with { Done = Megabyte }));
        _now += 10_000_000;
        Assert.Null(Look(step with { Done = Megabyte + 1 }));
    }

    [Fact]
    public void A_copy_that_keeps_restarting_throttles_no_writers_for_two_minutes()
    {
        var step = new CopyStep(CopyStage.Sending, Megabyte, 1, 100 * Megabyte, MaxLogBytes / 2);
        for (int i = 0; i < 4; i++)
        {
            Assert.NotNull(Look(step));
            Look(null);
        }

        Assert.Null(Look(step));
        _now += 120_000_000;
        Look(null);
        Assert.NotNull(Look(step));
    }

    [Fact]
    public void A_copy_that_restarted_after_a_stall_may_pause_twice_as_long()
    {
        var step = new CopyStep(CopyStage.Sending, Megabyte, 1, 0, MaxLogBytes / 2);
        Look(step);
        _now += 5_000_000;
        Assert.Null(Look(step));

        Look(null);
        Look(step);
        _now += 5_000_000;
        Assert.NotNull(Look(step));
        _now += 1_000_000;
        Assert.Null(Look(step));
    }

    private double? Look(CopyStep? step, bool isLimited = false)
    {
        _now += LookMicros;
        _speed.See(step, _now);
        return _speed.LeftToWriters(MaxLogBytes, isLimited, _now);
    }
}
