using Holdfast.Cli.Tests.Support;
using Holdfast.Server.Hosting;

namespace Holdfast.Cli.Tests.Servers;

public sealed class CpuQuotaTests : IDisposable
{
    private readonly TemporaryDirectory _root = new();

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData("max 100000\n", "max 100000\n", null, true)]
    [InlineData("150000 100000\n", "max 100000\n", 1.5, false)]
    [InlineData("800000 100000\n", "100000 50000\n", 2.0, false)]
    [InlineData("300000 100000\n", "", 3.0, true)]
    public void The_lowest_quota_of_a_group_and_those_above_it_decides_on_polling(string own, string above, double? cores, bool polls)
    {
        Write("proc/self/cgroup", "0::/system.slice/holdfast.service\n");
        Write("sys/fs/cgroup/system.slice/holdfast.service/cpu.max", own);
        Write("sys/fs/cgroup/system.slice/cpu.max", above);
        Assert.Equal(cores, CpuQuota.Find(_root.PathOf("")));
        Assert.Equal(polls, CpuQuota.AllowsPolling(cores));
    }

    [Theory]
    [InlineData("-1\n", null)]
    [InlineData("20000\n", 0.2)]
    public void Version_1_of_cgroups_is_read_too(string quota, double? cores)
    {
        Write("proc/self/cgroup", "12:cpu,cpuacct:/docker/abc\n7:memory:/docker/abc\n");
        Write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", quota);
        Write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n");
        Assert.Equal(cores, CpuQuota.Find(_root.PathOf("")));
    }

    private void Write(string name, string text)
    {
        string file = _root.PathOf(name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
    }
}
