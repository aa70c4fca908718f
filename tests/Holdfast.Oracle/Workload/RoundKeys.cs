namespace Holdfast.Oracle.Workload;

/// <summary>The names of a round's keys: three for each family, and two counters for the requests that publish.</summary>
/// <param name="Prefix">Starts every name. If it has a hash tag, all keys are in one partition.</param>
/// <param name="Families">One or two data types.</param>
internal sealed record RoundKeys(string Prefix, KeyFamily[] Families)
{
    public string Channel => $"{Prefix}news";

    public string[] Counters => [$"{Prefix}n0", $"{Prefix}n1"];

    public string[] All => [.. Families.SelectMany(Of), .. Counters];

    public string[] Of(KeyFamily family) => [.. Enumerable.Range(0, 3).Select(number => $"{Prefix}{family.Letter}{number}")];
}
