using Holdfast.Workbench.Processes;

namespace Holdfast.Workbench.Tests.Processes;

public sealed class ProcessClusterTests : IDisposable
{
    private static readonly ProcessCommand Server = new("sleep", ["600"]);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("holdfast-processes-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_that_exits_by_itself_is_reported_with_its_status_and_output(bool logsToFiles)
    {
        await using var cluster = new ProcessCluster(2, 11_000, _folder.FullName) { LogsToFiles = logsToFiles };
        cluster.Start(0, Server);
        ServerProcess failing = cluster.Start(1, new ProcessCommand("sh", ["-c", "echo starting >&2; echo no space >&2; exit 3"]));

        Assert.Equal(3, await failing.WaitForExitAsync(CancellationToken.None));
        Assert.Equal((1, failing), cluster.FindExited());
        Assert.Equal("no space", failing.LastLines(1));
        Assert.Equal(logsToFiles, File.Exists(Path.Combine(_folder.FullName, "node-1.log")));
    }

    [Fact]
    public async Task Removing_a_member_or_disposing_the_cluster_leaves_no_process()
    {
        int[] processes;
        await using (var cluster = new ProcessCluster(2, 11_000, _folder.FullName))
        {
            processes = [cluster.Start(0, Server).Id, cluster.Start(1, Server).Id, cluster.Start(1, Server).Id];
            await cluster.RemoveAsync(0);

            Assert.Null(cluster.FindExited());
            Assert.Equal([false, true, true], processes.Select(IsRunning));
        }

        Assert.DoesNotContain(processes, IsRunning);
    }

    private static bool IsRunning(int process) => Directory.Exists($"/proc/{process}");
}
