using System.Text;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Tests.Replay;

public sealed class CommandRewriterTests
{
    [Theory]
    [InlineData("DELIFEQ k v", "DEL k")]
    [InlineData("DELEX k IFEQ v", "DEL k")]
    [InlineData("SET k v IFEQ old", "SET k v")]
    [InlineData("SET k v NX", "SET k v")]
    public void A_condition_is_dropped_only_if_a_server_has_already_evaluated_it(string command, string unconditional)
    {
        Assert.Equal(unconditional, Rewrite(command, isPropagated: true));
        Assert.Equal(command, Rewrite(command, isPropagated: false));
    }

    private static string Rewrite(string command, bool isPropagated)
    {
        var rewriter = new CommandRewriter(PostponedDeadlines.OfImport, isPropagated, TimeProvider.System);
        byte[][] words = [.. command.Split(' ').Select(word => Encoding.UTF8.GetBytes(word))];
        ReplayCommand rewritten = Assert.Single(rewriter.Rewrite(new ReplayCommand(words, Database: 0)));
        return string.Join(' ', rewritten.Words.Select(word => Encoding.UTF8.GetString(word)));
    }
}
