using Holdfast.Primitives;

namespace Holdfast.Placement.Tests.Controller;

public class SystemVotersTests
{
    // Nodes are given as their number, with a zone, "-" where they leave and "!" where they are dead.
    [Theory]
    [InlineData("0", "0", "0")]
    [InlineData("0 1", "0", "0")]
    [InlineData("0 1 2", "0", "0 1 2")]
    [InlineData("0 1 2 3", "0 1 2", "0 1 2")]
    [InlineData("0 1 2 3 4", "0 1 2", "0 1 2 3 4")]
    [InlineData("0 1 2 3 4 5 6", "0 1 2 3 4", "0 1 2 3 4")]
    [InlineData("0 1", "0 1", "0 1")]
    [InlineData("0 1 2", "0 1", "0 1 2")]
    [InlineData("0 1 2 3", "0 1 2 3", "0 1 2 3")]
    [InlineData("0 1 2 3 4 5 6", "0 1 2 3 4 5 6", "0 1 2 3 4")]
    [InlineData("0a 1a 2a 3b 4b 5c 6c", "0 1 2 3 4 5 6", "0 1 3 4 5")]
    [InlineData("0- 1 2 3", "0 1 2", "1 2 3")]
    [InlineData("0! 1 2 3", "0 1 2", "1 2 3")]
    [InlineData("0- 1- 2- 3 4 5", "0 1 2", "3 4 5")]
    [InlineData("0- 1 2", "0 1 2", "1 2")]
    [InlineData("0! 1 2", "0 1 2", "0 1 2")]
    [InlineData("1 2 3", "0 1 2", "1 2 3")]
    [InlineData("0- 1- 2 3 4 5", "0 1 2 3 4", "2 3 4")]
    [InlineData("0- 1-", "0 1", "0 1")]
    [InlineData("0a 1a 2a 3b 4c", "0", "0 1 2 3 4")]
    [InlineData("0a 1a 2a 3b", "0", "0 1 3")]
    [InlineData("0a 1b 2c- 3a 4b 5c", "0 1 2 3 4", "0 1 3 4 5")]
    public void Each_change_of_the_nodes_gives_the_system_group_its_voters(string nodes, string before, string after)
    {
        IReadOnlyList<NodeId> voters = SystemVoters.Of([.. nodes.Split(' ').Select(Node)], Ids(before));
        Assert.Equal(Ids(after), voters);
        Assert.Equal(voters, SystemVoters.Of([.. nodes.Split(' ').Select(Node)], voters));
    }

    private static NodeId[] Ids(string nodes) => [.. nodes.Split(' ').Select(node => Node(node).Id)];

    private static PlacementNode Node(string text) => new(
        new NodeId((uint)(text[0] - '0')),
        text.Length > 1 && char.IsLetter(text[1]) ? text[1..2] : null,
        Leaving: text.EndsWith('-'),
        Dead: text.EndsWith('!'));
}
