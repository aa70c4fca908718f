using System.Globalization;

namespace Holdfast.Transfer.Redis;

/// <summary>How many keys a database has.</summary>
/// <param name="Database">Its number.</param>
/// <param name="Keys">All of them.</param>
/// <param name="Expiring">Those that have a deadline; of some it may have passed.</param>
internal sealed record DatabaseSize(int Database, long Keys, long Expiring);

/// <summary>What a server says of itself with INFO. Of what it doesn't say there is nothing.</summary>
internal sealed class RedisInfo
{
    private const string CommandPrefix = "cmdstat_";

    private readonly Dictionary<string, string> _fields = new(StringComparer.Ordinal);

    /// <param name="text">The reply, or several.</param>
    public RedisInfo(string text)
    {
        foreach (string line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            int colon = line.IndexOf(':', StringComparison.Ordinal);
            if (line[0] != '#' && colon > 0)
            {
                Take(line[..colon], line[(colon + 1)..]);
            }
        }
    }

    /// <summary>The databases that have keys.</summary>
    public List<DatabaseSize> Databases { get; } = [];

    /// <summary>How often each command was given, by names such as <c>get</c> and <c>client|id</c>.</summary>
    public Dictionary<string, long> Calls { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The <see cref="Calls"/> that didn't fail. Before Redis 6.2, all of them.</summary>
    public Dictionary<string, long> Successes { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The names of the modules.</summary>
    public SortedSet<string> Modules { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>A field's text; null when there is none.</summary>
    public string? Text(string field) => _fields.GetValueOrDefault(field);

    /// <summary>A field's number; zero when there is none.</summary>
    public long Number(string field) => long.TryParse(Text(field), NumberStyles.Integer, CultureInfo.InvariantCulture, out long number) ? number : 0;

    private static Dictionary<string, string> PartsOf(string value) =>
        value.Split(',').Select(part => part.Split('=', 2)).Where(part => part.Length == 2).DistinctBy(part => part[0]).ToDictionary(part => part[0], part => part[1]);

    private static long NumberIn(Dictionary<string, string> parts, string name) =>
        long.TryParse(parts.GetValueOrDefault(name), NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : 0;

    private void Take(string field, string value)
    {
        if (field.StartsWith(CommandPrefix, StringComparison.Ordinal))
        {
            (string name, Dictionary<string, string> counts) = (field[CommandPrefix.Length..], PartsOf(value));
            Calls[name] = NumberIn(counts, "calls");
            Successes[name] = Calls[name] - NumberIn(counts, "failed_calls");
        }
        else if (field == "module")
        {
            Modules.Add(PartsOf(value).GetValueOrDefault("name", value));
        }
        else if (field.StartsWith("db", StringComparison.Ordinal) && int.TryParse(field.AsSpan(2), NumberStyles.None, CultureInfo.InvariantCulture, out int database))
        {
            Dictionary<string, string> parts = PartsOf(value);
            Databases.Add(new DatabaseSize(database, NumberIn(parts, "keys"), NumberIn(parts, "expires")));
        }
        else
        {
            _fields[field] = value;
        }
    }
}
