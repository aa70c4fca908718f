using Holdfast.Primitives;
using Filter = (string Text, System.Predicate<Holdfast.Keyspace.Tests.Indexes.ModelKey> Matches);
using Row = System.Collections.Generic.KeyValuePair<string, Holdfast.Keyspace.Tests.Indexes.ModelKey>;

namespace Holdfast.Keyspace.Tests.Indexes;

/// <summary>The arguments of a query, and a scan that gives its reply as <see cref="IndexedPartitions"/> shows it.</summary>
internal sealed record ModelQuery(string[] Arguments, Func<IEnumerable<Row>, string> Scan);

/// <summary>Generates field values, and queries that often match them.</summary>
internal sealed class RandomQueries(SeededRandom random, int keys, bool isJson)
{
    private const double EarthRadiusKm = 6372.797560856;

    private static readonly string[] Tags = ["red", "Red", "reddish", "dark red", "a-b", "blue", "green", "grey", "tan", "pink", ""];
    private static readonly string[] Words = ["walk", "walks", "walking", "talk", "talked", "wall", "king", "fox", "box", "ox", "x1"];
    private static readonly string[] Returned = ["n", "text"];

    private bool _hasWords;
    private string _point = "";

    public string NextValue(string name) => name switch
    {
        "tag" => string.Join(',', Enumerable.Range(0, random.Next(1, 3)).Select(_ => Pick(Tags))),
        "n" => random.Chance(0.03) ? ModelKey.NotANumber : $"{NextNumber()}",
        "text" or "plain" => string.Concat(Enumerable.Range(0, random.Next(1, 5))
            .Select(_ => (random.Chance(0.2) ? Pick(Words).ToUpperInvariant() : Pick(Words)) + Pick(" ", ". ", " the "))),
        "geo" => $"{Pick(-179, -170, 0, 5, 175, 180)},{random.Next(-8, 9) * 10}",
        _ => $"{random.Next(500)}",
    };

    public ModelQuery Next()
    {
        (_hasWords, _point) = (false, NextValue("l2"));
        Filter filter = random.Chance(0.2) ? ("*", static _ => true) : NextFilter(depth: 2);
        (int? neighbors, string metric) = (random.Chance(0.25) ? random.Next(keys / 2) : null, Pick("l2", "ip"));

        // The model has no scores.
        string? sortBy = (_hasWords && neighbors is null) || random.Chance(0.4) ? Pick("n", "text", "plain") : null;
        (bool isDescending, double[] point) = (random.Chance(0.5), ModelKey.Vector(_point));
        (int offset, int limit) = (Pick(0, 0, random.Next(5), random.Next(keys * 2 / 3)), Pick(0, 1, 10, keys / 4, keys));
        string sort = sortBy is null ? "" : $" SORTBY {sortBy} {(isDescending ? "DESC" : "ASC")}";
        string[] arguments =
        [
            neighbors is null ? filter.Text : $"({filter.Text})=>[KNN {neighbors} @{metric} ${metric} AS d]",
            .. $"DIALECT 2 RETURN 3 n text d LIMIT {offset} {limit}{sort}".Split(' '),
            "PARAMS", "4", "l2", ModelKey.ToHashValue("l2", _point), "ip", ModelKey.ToHashValue("ip", _point),
        ];
        return new ModelQuery(arguments, all =>
        {
            IEnumerable<Row> rows = all.Where(row => filter.Matches(row.Value));
            if (neighbors is { } count)
            {
                rows = rows.Where(row => row.Value[metric] is not null).OrderBy(row => row.Value.Distance(metric, point)).Take(count);
            }

            Row[] sorted = [.. sortBy is null ? rows : Sort(rows, sortBy, isDescending)];
            IEnumerable<string> lines = sorted.Skip(offset).Take(limit).Select(row => row.Key
                + string.Concat(Returned.Select(name => row.Value[name] is { } value ? $" {name}={value}" : ""))
                + (neighbors is null ? "" : $" d={row.Value.Distance(metric, point)}"));
            return string.Join('\n', lines.Prepend($"{sorted.Length}"));
        });
    }

    private IEnumerable<Row> Sort(IEnumerable<Row> rows, string name, bool isDescending)
    {
        StringComparison comparison = name == "text" && !isJson ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        var order = Comparer<ModelKey>.Create((x, y) => (isDescending ? -1 : 1) * (name == "n"
            ? Nullable.Compare(x.Number, y.Number)
            : string.Compare(x[name], y[name], comparison)));
        return rows.OrderBy(row => row.Value[name] is null)
            .ThenBy(static row => row.Value, order).ThenBy(static row => row.Key, StringComparer.Ordinal);
    }

    private static string Stem(string word) => word.Length > 4 ? word[..4] : word;

    private static bool IsOneEditApart(string x, string y) =>
        x.Length == y.Length ? x.Zip(y).Count(static two => two.First != two.Second) < 2
        : x.Length < y.Length ? IsOneEditApart(y, x)
        : Enumerable.Range(0, x.Length).Any(at => x.Remove(at, 1) == y);

    // The law of cosines, which the product doesn't use.
    private static double KilometersBetween(string one, string other)
    {
        double[] a = [.. $"{one},{other}".Split(',').Select(static degrees => double.DegreesToRadians(ModelKey.Parse(degrees)))];
        double cosine = (Math.Sin(a[1]) * Math.Sin(a[3])) + (Math.Cos(a[1]) * Math.Cos(a[3]) * Math.Cos(a[0] - a[2]));
        return EarthRadiusKm * Math.Acos(Math.Clamp(cosine, -1, 1));
    }

    private T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];

    private double NextNumber() => random.Next(-20, 20) / 2.0;

    private Filter NextFilter(int depth)
    {
        if (depth == 0 || random.Chance(0.55))
        {
            return Pick(TagFilter, NumberFilter, TextFilter, TextFilter, OtherFilter)();
        }

        (Filter x, Filter y) = (NextFilter(depth - 1), NextFilter(depth - 1));
        return Pick<Filter>(
            ($"({x.Text} {y.Text})", key => x.Matches(key) && y.Matches(key)),
            ($"({x.Text} | {y.Text})", key => x.Matches(key) || y.Matches(key)),
            ($"({x.Text} ~{y.Text})", x.Matches),
            ($"-{x.Text}", key => !x.Matches(key)));
    }

    private (string Text, Predicate<string> Matches) Pattern(string part) => Pick<(string, Predicate<string>)>(
        ($"{part}*", term => term.StartsWith(part, StringComparison.Ordinal)),
        ($"*{part}", term => term.EndsWith(part, StringComparison.Ordinal)),
        ($"*{part}*", term => term.Contains(part, StringComparison.Ordinal)),
        ($"w'?{part}*'", term => term.Length > 0 && term[1..].StartsWith(part, StringComparison.Ordinal)));

    private Filter TagFilter()
    {
        string[] tags = [.. Enumerable.Range(0, random.Next(1, 3)).Select(_ => Pick(Tags))];
        (string text, Predicate<string> matches) = random.Chance(0.4) ? Pattern(Pick("re", "red", "gre")) : (
            string.Join(" | ", tags.Select(tag => tag == "" || random.Chance(0.3) ? $"\"{tag}\"" : tag.Replace("-", "\\-"))),
            tag => tags.Contains(tag, StringComparer.OrdinalIgnoreCase));
        return ($"@tag:{{{text}}}", key => Array.Exists(key["tag"]?.ToLowerInvariant().Split(',') ?? [], matches));
    }

    private Filter NumberFilter()
    {
        double low = NextNumber();
        double high = low + random.Next(-1, 8);
        return Pick<Filter>(
            ($"@n:[{low} {high}]", key => key.Number >= low && key.Number <= high),
            ($"@n:[({low} ({high}]", key => key.Number > low && key.Number < high),
            ($"@n:[-inf {high}]", key => key.Number <= high),
            ($"@n>{low}", key => key.Number > low),
            ($"@n<={low}", key => key.Number <= low),
            ($"@n=={low}", key => low.Equals(key.Number)),
            ($"@n!={low}", key => !low.Equals(key.Number)));
    }

    private Filter TextFilter()
    {
        (string word, string next, string? only, _hasWords) = (Pick(Words), Pick(Words), Pick("text", "plain", null), true);
        (string pattern, Predicate<string> fits) = Pattern(Pick("wal", "alk", "king", "ox"));
        bool Follows(string[] words, int distance) => words.Zip(words.Skip(distance)).Contains((word, next));
        (string text, Func<string, string[], bool> matches) = Pick<(string, Func<string, string[], bool>)>(
            (word, (name, words) => name == "text" ? words.Select(Stem).Contains(Stem(word)) : words.Contains(word)),
            ($"\"{word}\"", (_, words) => words.Contains(word)),
            ($"\"{word} {next}\"", (_, words) => Follows(words, 1)),
            ($"(\"{word}\" \"{next}\")=>{{$slop:1; $inorder:true}}", (_, words) => Follows(words, 1) || Follows(words, 2)),
            ($"%{word}%", (_, words) => words.Any(other => IsOneEditApart(word, other))),
            (pattern, (_, words) => Array.Exists(words, fits)));
        string[] names = only is null ? ["text", "plain"] : [only];
        return (only is null ? text : $"@{only}:{text}", key => names.Any(name => matches(name, key.Words(name))) || Across(key));

        // As in Redis, a phrase can continue in the next field.
        bool Across(ModelKey key) => only is null && matches("plain", [.. names.SelectMany(key.Words)]);
    }

    private Filter OtherFilter()
    {
        (string name, string center, double[] point) = (Pick("tag", "n", "text", "geo"), NextValue("geo"), ModelKey.Vector(_point));
        (int kilometers, int radius) = (Pick(1, 1200, 3000, 15000), random.Next(80, 160));
        return Pick<Filter>(
            ($"ismissing(@{name})", key => key[name] is null),
            ($"@geo:[{center} {kilometers} km]", key => key["geo"] is { } place && KilometersBetween(center, place) <= kilometers),
            ($"@l2:[VECTOR_RANGE {radius} $l2]", key => key.Distance("l2", point) <= radius));
    }
}
