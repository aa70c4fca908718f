using Holdfast.Api;

namespace Holdfast.Runtime.Control.Metrics;

/// <summary>When something is full that goes on filling up as it did in the last hour.</summary>
internal static class Forecast
{
    /// <summary>The span whose points are looked at: some minutes apart.</summary>
    private const string Span = "6h";

    private const int MostPoints = 20;
    private const int LeastPoints = 10;

    /// <summary>What is emptier than that leaves time to look again.</summary>
    private const double LeastShare = 0.5;

    private static readonly TimeSpan Horizon = TimeSpan.FromDays(1);

    /// <summary>The time until the memory for keys and values is full; null when that isn't within a day, as far as is known.</summary>
    public static TimeSpan? OfMemory(IReadOnlyList<LoadSpan> load) => UntilFull(load, static point => (double)point.MemoryBytes / point.MaxMemoryBytes);

    /// <summary>The same for the nodes' disks.</summary>
    public static TimeSpan? OfDisks(IReadOnlyList<LoadSpan> load) => UntilFull(load, static point => (double)point.DiskUsedBytes / point.DiskTotalBytes);

    private static TimeSpan? UntilFull(IReadOnlyList<LoadSpan> load, Func<LoadPoint, double> share)
    {
        if (load.FirstOrDefault(static span => span.Name == Span) is not { } span)
        {
            return null;
        }

        // Without a bound the share is no number.
        (int Step, double Share)[] known =
        [
            .. span.Points.Select((point, step) => (step, point is null ? double.NaN : share(point))).TakeLast(MostPoints).Where(static point => double.IsFinite(point.Item2)),
        ];
        if (known.Length < LeastPoints || known[^1].Share < LeastShare)
        {
            return null;
        }

        double steps = SlopeOf(known) is > 0 and var slope ? Math.Max(0, 1 - known[^1].Share) / slope : double.PositiveInfinity;
        return steps * span.StepMs <= Horizon.TotalMilliseconds ? TimeSpan.FromMilliseconds(steps * span.StepMs) : null;
    }

    /// <summary>By how much the share grows in a step: that of the line which fits best.</summary>
    private static double SlopeOf((int Step, double Share)[] points)
    {
        double middle = points.Average(static point => point.Step);
        double level = points.Average(static point => point.Share);
        return points.Sum(point => (point.Step - middle) * (point.Share - level)) / points.Sum(point => (point.Step - middle) * (point.Step - middle));
    }
}
