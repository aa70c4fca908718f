using Xunit.Sdk;

namespace Holdfast.EndToEnd.Upgrades.Workloads;

public sealed class WriteLedgerTests
{
    private readonly WriteLedger _writes = new("test");

    public WriteLedgerTests()
    {
        _writes.Record("done", WriteOutcome.Acknowledged);
        _writes.Record("refused", WriteOutcome.NotApplied);
        _writes.Record("open", WriteOutcome.Unknown);
    }

    [Theory]
    [InlineData("done", null)]
    [InlineData("done open", null)]
    [InlineData("open", "are lost: done")]
    [InlineData("done done", "more than once: done")]
    [InlineData("done open open", "more than once: open")]
    [InlineData("done refused", "refused or never sent: refused")]
    [InlineData("done other", "refused or never sent: other")]
    public void The_check_finds_lost_repeated_and_invented_writes(string applied, string? problem)
    {
        Exception? failure = Record.Exception(() => _writes.Check(applied.Split(' ')));

        if (problem is null)
        {
            Assert.Null(failure);
        }
        else
        {
            Assert.Contains(problem, Assert.IsType<TrueException>(failure).Message, StringComparison.Ordinal);
        }
    }
}
