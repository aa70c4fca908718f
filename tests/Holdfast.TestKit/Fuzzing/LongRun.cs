namespace Holdfast.TestKit;

/// <summary>With HOLDFAST_LONG=1, which <c>./test.sh --long</c> sets, randomized tests try more seeds and inputs.</summary>
public static class LongRun
{
    public static bool IsOn { get; } = Environment.GetEnvironmentVariable("HOLDFAST_LONG") == "1";

    /// <summary>The number of seeds or inputs for this run.</summary>
    public static int Count(int usual, int inLongRun) => IsOn ? inLongRun : usual;
}
