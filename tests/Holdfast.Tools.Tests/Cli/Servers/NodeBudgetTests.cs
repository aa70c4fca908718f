using Holdfast.Server.Hosting;

namespace Holdfast.Cli.Tests.Servers;

public sealed class NodeBudgetTests
{
    [Theory]
    [InlineData(256, 102, 128, 1, 21)]
    [InlineData(1024, 409, 512, 1, 128)]
    [InlineData(2048, 819, 1024, 1, 271)]
    [InlineData(2048, 819, 1700, 1, 142)]
    [InlineData(8192, 8192, 0, 1, 2016)]
    [InlineData(8192, 8192, 0, 3, 672)]
    [InlineData(128, 51, 64, 1, 16)]
    public void The_budget_fits_beside_the_keys_and_into_the_heap(long processMiB, long heapMiB, long keysMiB, int nodes, long budgetMiB) =>
        Assert.Equal(budgetMiB << 20, NodeBudget.Derive(processMiB << 20, heapMiB << 20, keysMiB << 20, nodes));

    [Theory]
    [InlineData(16, 21, 1, 1)]
    [InlineData(256, 21, 1, 1)]
    [InlineData(64, 128, 4, 2)]
    [InlineData(2, 2016, 1, 2)]
    [InlineData(16, 2016, 4, 16)]
    public void Engines_and_startup_threads_are_limited_by_the_budget(int cores, long budgetMiB, int engines, int threads)
    {
        Assert.Equal(engines, NodeSettings.DefaultEnginesOf(cores, budgetMiB << 20));
        Assert.Equal(threads, NodeSettings.RecoveryThreadsOf(cores, budgetMiB << 20, engines));
    }

    [Fact]
    public void The_error_for_a_log_that_does_not_fit_names_enough_memory() => Assert.EndsWith(
        "a heap of up to 343 MiB to start, so give it 858 MiB of memory",
        NodeBudget.DescribeOutOfMemory(logBytes: 100 << 20, heapBytes: 102 << 20),
        StringComparison.Ordinal);

    [Theory]
    [InlineData(128, 16)]
    [InlineData(256, 58)]
    [InlineData(512, 194)]
    [InlineData(1024, 467)]
    [InlineData(2048, 1014)]
    [InlineData(4096, 2048)]
    public void The_automatic_limit_for_keys_leaves_room_for_the_heap_and_the_program(long containerMiB, long keysMiB) =>
        Assert.Equal(keysMiB << 20, NodeBudget.KeyBytesOf(containerMiB << 20));
}
