using Holdfast.Cli.Tests.Support;

namespace Holdfast.Cli.Tests.Commands;

public sealed class FailureAdviceTests(ServedNode node) : IClassFixture<ServedNode>
{
    [Fact]
    public async Task A_key_of_another_type_gets_the_advice_to_use_a_Redis_command()
    {
        var cli = new CliRun { HasNodes = true };
        await node.AskAsync("RPUSH list a");

        Assert.Equal(3, await cli.RunAsync(["append", "list", "x", .. node.Flags]));
        Assert.StartsWith("holdfast: wrong-type: ", cli.Error, StringComparison.Ordinal);
        Assert.EndsWith("; use a Redis command for this key, for example in 'holdfast shell'\n", cli.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("get", "k")]
    [InlineData("status")]
    [InlineData("backup", "list")]
    public async Task A_failed_TLS_handshake_points_to_the_TLS_page(params string[] command)
    {
        var cli = new CliRun { HasNodes = true };

        Assert.Equal(3, await cli.RunAsync([.. command, "--tls", .. node.Flags]));
        Assert.EndsWith("; see docs/operations/tls.md\n", cli.Error, StringComparison.Ordinal);
    }
}
