using System.Globalization;
using System.Numerics;
using System.Text.RegularExpressions;
using Holdfast.Rest.Calls;

namespace Holdfast.Rest.Tests.Calls;

public sealed partial class DurationPropertyTests
{
    private static readonly string[] Units = ["ms", "s", "m", "h", "d", "", "S", " s", "w", "sm", "\0"];

    [Fact]
    public void A_duration_is_read_as_its_slow_twin_does() => Seeds.Each(20_000, random =>
    {
        string sign = random.Chance(0.9) ? string.Empty : "-+ .٣"[random.Next(5)].ToString();
        string text = sign + (random.NextUInt64() >> random.Next(64)) + (random.Chance(0.1) ? "000000" : string.Empty) + Units[random.Next(Units.Length)];

        bool isRead = Durations.TryRead(text, out long milliseconds);
        BigInteger? expected = Slowly(text);
        Assert.Equal(expected is not null, isRead);
        Assert.Equal(expected ?? 0, milliseconds);
    });

    private static BigInteger? Slowly(string text)
    {
        if (Form().Match(text) is not { Success: true } match)
        {
            return null;
        }

        var unit = match.Groups["unit"].Value switch
        {
            "ms" => TimeSpan.FromMilliseconds(1),
            "s" => TimeSpan.FromSeconds(1),
            "m" => TimeSpan.FromMinutes(1),
            "h" => TimeSpan.FromHours(1),
            _ => TimeSpan.FromDays(1),
        };
        BigInteger milliseconds = BigInteger.Parse(match.Groups["number"].ValueSpan, CultureInfo.InvariantCulture) * (long)unit.TotalMilliseconds;
        return milliseconds <= (long)TimeSpan.FromDays(36_500).TotalMilliseconds ? milliseconds : null;
    }

    [GeneratedRegex(@"\A(?<number>[0-9]+)(?<unit>ms|s|m|h|d)\z", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Form();
}
