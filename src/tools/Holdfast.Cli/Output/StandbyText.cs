using System.Text.Json;
using Holdfast.Api;
using Holdfast.Rest.Standby;
using Holdfast.Transfer.Formatting;

namespace Holdfast.Cli.Output;

/// <summary>Describes the role of a cluster.</summary>
internal static class StandbyText
{
    /// <summary>The line of a standby in both status commands.</summary>
    public static string Summarize(string? primary, string? state, long? lagMs) =>
        $"standby of {primary}: {state}" + (lagMs is { } lag ? $", lag {Age(lag)}" : state == "diverged" ? "" : ", no complete copy");

    /// <summary>Up to which time a standby has the primary's data.</summary>
    public static string DescribeData(SiteBody site) => site switch
    {
        { Loading: true, Standby.DataUntil: { } until } =>
            $"it is loading changes, and until that ends, keys that have changed since {until.UtcDateTime:u} may be missing or incomplete",
        { Standby: { DataUntil: { } until } standby } =>
            $"it has all writes that the primary acknowledged before {until.UtcDateTime:u} ({Age(standby.LagMs ?? 0)} ago)",
        _ => "it has no complete copy of the primary's data",
    };

    /// <summary>What a primary had when it took over.</summary>
    public static string DescribeData(TakeoverBody takeover) => takeover switch
    {
        { Lossless: true } => "with all writes of the former primary",
        { DataUntil: { } until } => $"with all writes that the former primary acknowledged before {until.UtcDateTime:u}",
        _ => "without a complete copy of the former primary's data",
    };

    /// <summary>The lines of <c>standby status</c>.</summary>
    public static IEnumerable<string> Describe(SiteBody site)
    {
        string?[] lines = site.Standby is { } standby
            ?
            [
                Summarize(standby.Primary, JsonNamingPolicy.KebabCaseLower.ConvertName(standby.State.ToString()), standby.LagMs),
                standby.DataUntil is null ? null : DescribeData(site),
                site.Loading == true ? "it refuses reads until its data is complete" : null,
                standby.Problem is { } problem ? $"problem: {problem}" : null,
            ]
            :
            [
                "primary: this cluster accepts writes",
                site.TookOver is { } takeover ? $"it took over at {takeover.Time.UtcDateTime:u}, {DescribeData(takeover)}" : null,
                site is { Unnotified: { } former, TookOver.Lossless: false }
                    ? $"the former primary at {former} has not learned of that yet, and accepts writes if it is running"
                    : null,
            ];
        return lines.OfType<string>();
    }

    private static string Age(long ms) => ms < 1_000 ? $"{ms} ms" : Units.Duration(TimeSpan.FromMilliseconds(ms));
}
