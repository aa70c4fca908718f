using Holdfast.Api;
using Holdfast.Verify;
using Holdfast.Workbench.Verify.Clients;
using Holdfast.Workbench.Verify.Consistency;

namespace Holdfast.Workbench.Tests.Verify;

public sealed class ConsistencySummaryTests
{
    [Fact]
    public void A_run_with_too_few_replies_is_inconclusive()
    {
        string? reason = SummaryOf(replies: 10).WhyInconclusive();
        Assert.Contains("the result is inconclusive: the cluster answered only 10 operations", reason, StringComparison.Ordinal);
        Assert.Null(SummaryOf(replies: 500).WhyInconclusive());
    }

    [Fact]
    public void Faults_that_were_not_injected_are_listed_as_not_tested()
    {
        using var output = new StringWriter();
        SummaryOf(replies: 500).Print(output);
        Assert.Contains("500 operations: 500 answered", output.ToString(), StringComparison.Ordinal);
        Assert.Contains("not tested    power, ", output.ToString(), StringComparison.Ordinal);
    }

    private static ConsistencySummary SummaryOf(int replies)
    {
        var stats = new OperationStats(TimeProvider.System);
        for (int i = 0; i < replies; i++)
        {
            stats.Note(new ClientOperation { Invoked = i, Key = "a", Operation = Operation.Get, Outcome = OperationOutcome.Done });
        }

        return new ConsistencySummary(stats, new HashSet<string> { "kill" });
    }
}
