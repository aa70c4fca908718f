namespace Holdfast.Primitives.Tests;

public sealed class SharedStepsTests
{
    [Fact]
    public void The_steps_of_a_share_are_taken_once_and_in_their_order()
    {
        List<int> taken = [];
        var steps = new SharedSteps<int>(new SeededWorkers(count: 2, seed: 1), taken.Add);
        for (int step = 0; step < 100; step++)
        {
            steps.Add(step % 5, step);
            if (step % 20 == 19)
            {
                steps.Run();
            }
        }

        Assert.Equal(Enumerable.Range(0, 100).OrderBy(step => step % 5), taken.OrderBy(step => step % 5));
    }

    [Fact]
    public void The_earliest_failure_is_thrown_whichever_share_runs_first_and_a_share_ends_at_its_own()
    {
        for (ulong seed = 0; seed < 20; seed++)
        {
            List<int> taken = [];
            var steps = new SharedSteps<int>(new SeededWorkers(count: 2, seed), step => taken.Add(step is 5 or 6 or 7 ? throw new DiskException(DiskFault.Failed, $"step {step}") : step));
            for (int step = 0; step < 12; step++)
            {
                steps.Add(step % 3, step);
            }

            Assert.Equal("step 5", Assert.Throws<DiskException>(steps.Run).Message);
            Assert.Equal([0, 1, 2, 3, 4], taken.Order());
        }
    }
}
