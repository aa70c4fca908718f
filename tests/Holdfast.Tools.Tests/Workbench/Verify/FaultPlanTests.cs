using Holdfast.Primitives;
using Holdfast.Workbench.Verify.Faults;

namespace Holdfast.Workbench.Tests.Verify;

public sealed class FaultPlanTests
{
    private static readonly string[] Names = ["kill", "pause", "partition", "full-disk"];

    [Fact]
    public void A_seed_plans_the_same_again()
    {
        Assert.Equal(PlanOf(seed: 7), PlanOf(seed: 7));
        Assert.NotEqual(PlanOf(seed: 7), PlanOf(seed: 8));
    }

    [Fact]
    public void Each_fault_comes_before_any_comes_again()
    {
        var plan = new FaultPlan(Names, new Named(), new SeededRandom(3));
        string[] drawn = [.. Enumerable.Range(0, 40).SelectMany(_ => plan.Next().Faults).Select(fault => fault.Begins.Split(' ')[0])];
        Assert.All(drawn.Chunk(Names.Length).SkipLast(1), deal => Assert.Equal(Names.Order(), deal.Order()));
    }

    private static string PlanOf(ulong seed)
    {
        var plan = new FaultPlan(Names, new Named(), new SeededRandom(seed));
        return string.Join('\n', Enumerable.Range(0, 20).Select(_ => plan.Next()).Select(next => $"{next.Wait} {next.Lasts} {string.Join(", ", next.Faults.Select(fault => fault.Begins))}"));
    }

    private sealed class Named : IFaults
    {
        public Fault Draw(string name, SeededRandom random) => new($"{name} {random.Next(100)}", null, () => Task.CompletedTask, () => Task.CompletedTask);
    }
}
