namespace Holdfast.Bench.Micro.Tests;

/// <summary>Limits the bytes that an operation allocates. Unlike its time, they don't depend on the machine's load.</summary>
internal static class AllocationBudget
{
    private const int WarmUps = 16_000;
    private const int Rounds = 8;
    private const int Operations = 8_000;

    public static void Require(int bytesPerOperation, Func<long> run, int operationsPerRun = 1)
    {
        Repeat(run, WarmUps / operationsPerRun);

        // The best round counts, because occasional allocations, such as a new cluster view or log segment, are not an operation's cost.
        double each = Enumerable.Range(0, Rounds).Min(_ => Measure(run, Operations / operationsPerRun)) / (double)Operations;
        Assert.True(each < bytesPerOperation + 1, $"an operation allocates {each:0.00} bytes; its budget is {bytesPerOperation}");
    }

    private static long Measure(Func<long> run, int times)
    {
        var managed = ManagedBytes.Begin();
        Repeat(run, times);
        return managed.Allocated;
    }

    private static void Repeat(Func<long> run, int times)
    {
        for (int i = 0; i < times; i++)
        {
            run();
        }
    }
}
