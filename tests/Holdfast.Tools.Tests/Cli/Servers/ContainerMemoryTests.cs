using Holdfast.Cli.Tests.Support;
using Holdfast.Server.Hosting;

namespace Holdfast.Cli.Tests.Servers;

/// <summary>What limits the memory of a process, as Linux tells it in files.</summary>
public sealed class ContainerMemoryTests : IDisposable
{
    private const long GiB = 1L << 30;

    private readonly TemporaryDirectory _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public void A_container_has_the_limit_at_the_top_of_what_it_sees()
    {
        Write("proc/self/cgroup", "0::/\n");
        Write("sys/fs/cgroup/memory.max", $"{4 * GiB}\n");
        Assert.Equal(4 * GiB, ContainerMemory.FindLimit(_root.PathOf(""))?.Bytes);
    }

    [Fact]
    public void Of_a_service_and_the_groups_above_it_the_lowest_limit_counts()
    {
        Write("proc/self/cgroup", "0::/system.slice/holdfast.service\n");
        Write("sys/fs/cgroup/system.slice/holdfast.service/memory.max", $"{3 * GiB}\n");
        Write("sys/fs/cgroup/system.slice/memory.max", $"{2 * GiB}\n");
        Assert.Equal(2 * GiB, ContainerMemory.FindLimit(_root.PathOf(""))?.Bytes);
    }

    [Fact]
    public void The_first_version_of_cgroups_is_read_too_where_the_path_is_that_of_the_host()
    {
        Write("proc/self/cgroup", "12:cpu,cpuacct:/docker/abc\n7:memory:/docker/abc\n1:name=systemd:/docker/abc\n");
        Write("sys/fs/cgroup/memory/memory.limit_in_bytes", $"{GiB}\n");
        Write("sys/fs/cgroup/cpu,cpuacct/memory.limit_in_bytes", "5\n");
        Assert.Equal(GiB, ContainerMemory.FindLimit(_root.PathOf(""))?.Bytes);
    }

    [Fact]
    public void The_limit_of_a_hidden_group_above_the_container_counts()
    {
        Write("proc/self/cgroup", "4:memory:/ecs/task/container\n");
        Write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
        Write("sys/fs/cgroup/memory/memory.stat", $"cache 7\nhierarchical_memory_limit {GiB}\nhierarchical_memsw_limit 5\n");
        Assert.Equal(new MemoryLimit(GiB, _root.PathOf("sys/fs/cgroup/memory/memory.stat")), ContainerMemory.FindLimit(_root.PathOf("")));
    }

    [Fact]
    public void The_size_at_which_a_service_is_throttled_counts()
    {
        Write("proc/self/cgroup", "0::/holdfast.service\n");
        Write("sys/fs/cgroup/holdfast.service/memory.max", "max\n");
        Write("sys/fs/cgroup/holdfast.service/memory.high", $"{GiB}\n");
        Assert.Equal(GiB, ContainerMemory.FindLimit(_root.PathOf(""))?.Bytes);
    }

    [Theory]
    [InlineData("0::/\n", "sys/fs/cgroup/memory.max", "max\n")]
    [InlineData("7:memory:/\n", "sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n")]
    [InlineData("", "sys/fs/cgroup/memory.max", "5\n")]
    public void Without_a_limit_there_is_none(string groups, string file, string limit)
    {
        Write("proc/self/cgroup", groups);
        Write(file, limit);
        Assert.Null(ContainerMemory.FindLimit(_root.PathOf("")));
    }

    private void Write(string name, string text)
    {
        string file = _root.PathOf(name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
    }
}
