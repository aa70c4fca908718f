using System.Globalization;
using System.Text;

namespace Holdfast.Resp.Monitoring;

/// <summary>Draws the samples of an event with letters, as Redis does: a column for each, with its age below.</summary>
internal static class LatencyGraph
{
    private const int Columns = 80;
    private const int Rows = 4;

    /// <summary>The shape of a column's top by how far it reaches into its row.</summary>
    private const string Tops = "_o#";

    /// <summary>The drawing, under a line with the extremes.</summary>
    public static string Draw(string name, LatencySample[] samples, long highest, long nowSeconds)
    {
        samples = samples[Math.Max(0, samples.Length - Columns)..];
        long most = samples.Max(static sample => sample.Ms);
        long least = samples.Min(static sample => sample.Ms);
        var text = new StringBuilder();
        text.Append(CultureInfo.InvariantCulture, $"{name} - high {most} ms, low {least} ms (all time high {highest} ms)\n").Append('-', Columns).Append('\n');
        int steps = Rows * Tops.Length;
        int[] heights = [.. samples.Select(sample => most == least ? 0 : (int)((sample.Ms - least) * (steps - 1) / (most - least)))];
        for (int row = Rows - 1; row >= 0; row--)
        {
            foreach (int height in heights)
            {
                int within = height - (row * Tops.Length);
                text.Append(within < 0 ? ' ' : within < Tops.Length ? Tops[within] : '|');
            }

            text.Append('\n');
        }

        string[] ages = [.. samples.Select(sample => AgeOf(Math.Max(0, nowSeconds - sample.UnixSeconds)))];
        text.Append('\n');
        for (int line = 0; line < ages.Max(static age => age.Length); line++)
        {
            text.Append(string.Concat(ages.Select(age => line < age.Length ? age[line] : ' '))).Append('\n');
        }

        return text.ToString();
    }

    private static string AgeOf(long seconds) => seconds switch
    {
        < 60 => $"{seconds}s",
        < 3_600 => $"{seconds / 60}m",
        < 86_400 => $"{seconds / 3_600}h",
        _ => $"{seconds / 86_400}d",
    };
}
