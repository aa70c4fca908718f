using System.Text;
using Holdfast.Transfer.Replay;

namespace Holdfast.Transfer.Tests.Replay;

public sealed class FunctionPlanningTests
{
    [Theory]
    [InlineData(0, 2)]
    [InlineData(2, 0)]
    [InlineData(3, 1)]
    public async Task A_function_command_runs_outside_the_transaction_that_stores_the_position(int start, int expected)
    {
        List<ReplayCommand> steps = [Step("SET a 1"), Step("SET b 2"), Step("FUNCTION DELETE lib"), Step("SET c 3")];

        // None of these steps makes the planner query its target.
        Assert.Equal(expected, await new TransactionPlanner(null!).CountAsync(steps, start, CancellationToken.None));
    }

    private static ReplayCommand Step(string command) => new([.. command.Split(' ').Select(Encoding.ASCII.GetBytes)], 0);
}
