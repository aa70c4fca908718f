namespace Holdfast.Workbench.Verify;

/// <summary>Prints a line for each event, with the clients' statistics since the previous line. Thread-safe.</summary>
/// <param name="output">Where to.</param>
/// <param name="clock">The time.</param>
/// <param name="takeStatistics">What clients saw in the time that passed since it was last asked.</param>
internal sealed class Timeline(TextWriter output, TimeProvider clock, Func<TimeSpan, string> takeStatistics)
{
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private TimeSpan _last;

    /// <summary>When it began.</summary>
    public long Began { get; } = clock.GetTimestamp();

    public void Note(string what)
    {
        lock (_lock)
        {
            TimeSpan now = clock.GetElapsedTime(Began);
            Array.ForEach($"{now.TotalSeconds,6:0.0} s  {what,-48}  {SinceLast(now)}".TrimEnd().Split('\n'), output.WriteLine);
            output.Flush();
        }
    }

    /// <summary>Empty after a moment that is too short for a rate: the next line includes it.</summary>
    private string SinceLast(TimeSpan now)
    {
        TimeSpan passed = now - _last;
        if (passed < Shortest)
        {
            return "";
        }

        _last = now;
        return takeStatistics(passed);
    }
}
