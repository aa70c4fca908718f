using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Commands;

[Trait("Tier", "Extended")]
public sealed class RecoverCommandTests
{
    private readonly CliRun _cli = new();

    [Fact]
    public async Task It_works_on_directories_and_changes_nothing_unless_told_to()
    {
        Assert.Equal(0, await _cli.RunAsync("recover", "--data", "a", "--data", "b,c", "--report", "r", "--lost", "1,3"));
        Assert.Equal(["a", "b,c"], _cli.Recover!.Data);
        Assert.Equal(["r"], _cli.Recover.Reports);
        Assert.Equal([1U, 3U], _cli.Recover.Lost.Order());
        Assert.False(_cli.Recover.Yes);
        Assert.Empty(_cli.Connected);

        Assert.Equal(0, await _cli.RunAsync("recover", "--data", "a", "--lost", "1", "--yes"));
        Assert.True(_cli.Recover.Yes);
    }
}
