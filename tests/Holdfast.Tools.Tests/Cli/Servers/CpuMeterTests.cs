using Holdfast.Server.Hosting;

namespace Holdfast.Cli.Tests.Servers;

public sealed class CpuMeterTests
{
    [Theory]
    [InlineData(2, 1_200, 1_600, 60)]
    [InlineData(16, 1_900, 2_400, 95)]
    [InlineData(0.5, 700, 1_000, 100)]
    public void CPU_use_is_that_of_the_thread_or_of_the_process_whichever_is_closer_to_its_limit(
        double cores, int threadMs, int processMs, uint expected)
    {
        var meter = new CpuMeter(cores);
        Assert.Equal(0u, meter.Add(ReadingOf(5_000, 3_000, 4_000)));
        Assert.Equal(expected, meter.Add(ReadingOf(7_000, 3_000 + threadMs, 4_000 + processMs)));
    }

    private static CpuMeter.Reading ReadingOf(int timeMs, int threadMs, int processMs) =>
        new(TimeSpan.FromMilliseconds(timeMs), TimeSpan.FromMilliseconds(threadMs), TimeSpan.FromMilliseconds(processMs));
}
