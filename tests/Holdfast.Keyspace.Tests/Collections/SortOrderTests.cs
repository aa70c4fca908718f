using System.Globalization;
using System.Text;
using Holdfast.Api;

namespace Holdfast.Keyspace.Tests.Collections;

/// <summary>The order of SORT is replicated by STORE, so it must not change, even for ties.</summary>
public sealed class SortOrderTests
{
    private const int Count = 10_001;

    private static readonly string[] Numbers = ["0", "-0", "0.0", "", "1", "1.0", "-1", "-1.5", "1e300", "-1e300", "5e-324", "-Infinity"];
    private static readonly string[] Words = ["", "\0", "\0\0", "a", "a\0", "\u00ff", "abcdefgh", "abcdefgh\0", "abcdefghi", "abcdefgi"];

    [Theory]
    [InlineData("ASC")]
    [InlineData("DESC")]
    [InlineData("ALPHA")]
    [InlineData("ALPHA DESC")]
    [InlineData("BY *")]
    [InlineData("BY * DESC")]
    [InlineData("BY * ALPHA")]
    [InlineData("BY * ALPHA DESC")]
    public void Elements_are_ordered_by_value_then_by_text_and_then_as_they_were(string arguments)
    {
        SortOptions options = SortOptions.Read([.. arguments.Split(' ').Select(Encoding.Latin1.GetBytes)], mayStore: false, out _)!;
        var random = new Random(1);
        string[] texts = random.GetItems(options.IsAlphabetic ? Words : Numbers, Count);
        string?[] weights = options.By is null ? texts : random.GetItems<string?>([null, .. options.IsAlphabetic ? Words : Numbers], Count);
        var elements = new SortedElements();
        Array.ForEach(texts, text => elements.Add(Encoding.Latin1.GetBytes(text)));
        foreach (string? weight in options.By is null ? [] : weights)
        {
            elements.AddWeight(weight is not null, Encoding.Latin1.GetBytes(weight ?? ""));
        }

        int Compare(int x, int y) => options.IsAlphabetic ? string.CompareOrdinal(weights[x], weights[y])
            : Parse(weights[x]).CompareTo(Parse(weights[y])) is var order and not 0 ? order
            : string.CompareOrdinal(texts[x], texts[y]);
        long steps = 0;

        int[]? sorted = elements.Sort(options, isSet: false, static text => Parse(Encoding.Latin1.GetString(text)), more => steps += more);

        var comparer = Comparer<int>.Create((x, y) => options.IsReversed ? Compare(y, x) : Compare(x, y));
        Assert.Equal(Enumerable.Range(0, Count).Order(comparer), sorted);
        Assert.InRange(steps, Count, Count * (int.Log2(Count) + 2));
    }

    private static double Parse(string? text) => string.IsNullOrEmpty(text) ? 0 : double.Parse(text, CultureInfo.InvariantCulture);
}
