namespace Holdfast.Runtime.Tests.EngineLife;

public sealed class TickAlignmentTests
{
    [Theory]
    [InlineData(7_000_000, 7_000_000)]
    [InlineData(7_000_001, 8_000_000)]
    [InlineData(7_654_321, 8_000_000)]
    public void Ticks_move_to_the_next_whole_second_in_small_steps_and_stay_there(long startMicros, long alignedMicros)
    {
        var clock = new EngineClock(startMicros);
        for (int i = 0; i < 120; i++)
        {
            long tick = clock.Raft.Ticks + EngineClock.MaxSleepTicks;
            long before = clock.MicrosOf(tick);
            clock.Align();
            Assert.InRange(clock.MicrosOf(tick) - before, 0, EngineOptions.TickMicros);
            clock.Advance(clock.MicrosOf(tick));
            Assert.Equal(tick, clock.Raft.Ticks);
        }

        Assert.Equal(alignedMicros + (clock.Raft.Ticks * EngineOptions.TickMicros), clock.Raft.Micros);
    }
}
