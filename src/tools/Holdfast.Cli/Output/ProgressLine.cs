using Holdfast.Primitives;

namespace Holdfast.Cli.Output;

/// <summary>One line on a terminal that shows the progress of long work. Used by one thread.</summary>
internal sealed class ProgressLine(TextWriter output, bool isTerminal, TimeProvider clock, string unit = "")
{
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(200);

    private readonly long _began = clock.GetTimestamp();
    private TimeSpan _last;
    private bool _shown;

    /// <summary>How often it prints a whole line if the output isn't a terminal; null for never.</summary>
    public TimeSpan? LogPeriod { get; init; }

    /// <summary>The time since the work began.</summary>
    public TimeSpan Elapsed => clock.GetElapsedTime(_began);

    /// <summary>Shows the count, at most five times a second.</summary>
    public void Show(long count)
    {
        if (IsDue())
        {
            Write($"{count:N0} {unit}, {count / _last.TotalSeconds:N0} per second");
        }
    }

    /// <summary>Shows a text of its own, as often.</summary>
    public void Show(string text)
    {
        if (IsDue())
        {
            Write(text);
        }
    }

    /// <summary>Removes the line.</summary>
    public void Clear()
    {
        if (_shown)
        {
            SafeWriter.Unwrap(output).Write("\r\u001b[K");
            output.Flush();
            _shown = false;
        }
    }

    private bool IsDue()
    {
        TimeSpan? period = isTerminal ? Pace : LogPeriod;
        TimeSpan now = period is null ? TimeSpan.Zero : Elapsed;
        bool isDue = now - _last >= period;
        _last = isDue ? now : _last;
        return isDue;
    }

    private void Write(string text)
    {
        _shown = isTerminal;
        SafeWriter.Unwrap(output).Write(isTerminal ? $"\r{SafeText.Escape(text)}\u001b[K" : $"{SafeText.Escape(text)}\n");
        output.Flush();
    }
}
