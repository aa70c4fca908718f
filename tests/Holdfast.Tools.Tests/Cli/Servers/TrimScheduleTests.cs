using Holdfast.Server.Hosting;

namespace Holdfast.Cli.Tests.Servers;

public sealed class TrimScheduleTests
{
    private readonly TrimSchedule _schedule = new();
    private int _second;
    private TimeSpan _cpuTime;

    [Fact]
    public void A_busy_process_is_not_trimmed_until_it_has_been_idle_for_a_while()
    {
        Assert.Empty(Run(seconds: 100, cpuShare: 0.15));
        Assert.Equal([115], Run(seconds: 20, cpuShare: 0.05));
    }

    [Fact]
    public void Trims_become_rarer_while_the_process_stays_idle_even_if_they_take_much_CPU_time() =>
        Assert.Equal([15, 80, 210, 470, 990, 2030, 4110, 7710, 11310], Run(seconds: 12_000, cpuShare: 0, trimSeconds: 0.5));

    [Fact]
    public void A_burst_after_a_long_pause_is_followed_by_a_trim_but_frequent_bursts_are_not()
    {
        Assert.Equal(990, Run(seconds: 1_100, cpuShare: 0)[^1]);
        Run(seconds: 1, cpuShare: 1);
        Assert.Equal([1_116], Run(seconds: 40, cpuShare: 0));
        Run(seconds: 1, cpuShare: 1);
        Assert.Equal([1_181], Run(seconds: 60, cpuShare: 0));
    }

    [Theory]
    [InlineData(0.25, true)]
    [InlineData(0.5, false)]
    public void Only_CPU_time_beyond_the_allowance_counts_as_load(double cpuSeconds, bool isIdle)
    {
        Run(seconds: 16, cpuShare: 0);
        _schedule.Advance(TimeSpan.FromSeconds(17), TimeSpan.FromSeconds(cpuSeconds), allowance: TimeSpan.FromSeconds(0.2));
        Assert.Equal(isIdle, _schedule.IsIdle);
    }

    private List<int> Run(int seconds, double cpuShare, double trimSeconds = 0)
    {
        List<int> trims = [];
        for (int i = 0; i < seconds; i++)
        {
            _cpuTime += TimeSpan.FromSeconds(cpuShare);
            _schedule.Advance(TimeSpan.FromSeconds(++_second), _cpuTime);
            if (_schedule.TryStartTrim())
            {
                trims.Add(_second);
                _cpuTime += TimeSpan.FromSeconds(trimSeconds);
            }
        }

        return trims;
    }
}
