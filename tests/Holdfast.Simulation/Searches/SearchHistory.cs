using System.Globalization;

namespace Holdfast.Simulation;

/// <summary>Sets a key or an index to a version, or to null for absent. An EXISTS that returns 0 counts as a delete.</summary>
internal sealed record VersionWrite(PipelinedCommand Command, int? Version, bool Expires = false)
{
    public bool HasNoEffect => Command is { SentAt: 0 } or { Outcome: CommandOutcome.NotApplied }
        or { Outcome: CommandOutcome.Done, Reply: null } or { Words: ["EXISTS", _], Reply: not "0" };

    /// <summary>A write with an unknown outcome may take effect at any later time.</summary>
    public long EndsAt => Command.Outcome == CommandOutcome.Done ? Command.RepliedAt : long.MaxValue;
}

/// <summary>An FT.SEARCH that returns the version of each hit, with the keys and versions that it can match.</summary>
internal sealed record VersionQuery(PipelinedCommand Command, string[] Keys, Predicate<int> Matches)
{
    public string Index => Command.Words[1];

    /// <summary>Whether other keys may fill the places that its keys leave, as in a KNN query.</summary>
    public bool AddsOtherKeys { get; init; }

    public bool FindsNoIndex => Command.Reply?.EndsWith("no such index", StringComparison.Ordinal) == true;
}

/// <summary>Checks queries against writes. It judges each key alone; <see cref="InstantWorkload"/> checks atomicity.</summary>
internal sealed class SearchHistory
{
    public const string Rule = "a query sees every acknowledged write";

    private readonly Dictionary<string, List<VersionWrite>> _writes = [];

    public void Add(string name, VersionWrite write)
    {
        _writes.TryAdd(name, []);
        _writes[name].Add(write);
    }

    /// <summary>Describes how a reply breaks the rule; null if it doesn't.</summary>
    public string? FindViolation(VersionQuery query)
    {
        if (query.Command.Outcome != CommandOutcome.Done && !query.FindsNoIndex)
        {
            return null;
        }

        return !PossibleVersions(query.Index, query).Any(version => version.HasValue != query.FindsNoIndex)
            ? Explain(query, query.Index, query.FindsNoIndex ? "exists" : "does not exist")
            : query.FindsNoIndex ? null
            : FindWrongHit(query);
    }

    private string? FindWrongHit(VersionQuery query)
    {
        string[] words = query.Command.Reply!.Split(' ');
        Dictionary<string, int> hits = [];
        foreach (string[] hit in words.Skip(1).Chunk(3))
        {
            if (hit is not [var key, "n", var text] || !int.TryParse(text, CultureInfo.InvariantCulture, out int version)
                || !(query.AddsOtherKeys || query.Keys.Contains(key)) || !query.Matches(version) || !hits.TryAdd(key, version))
            {
                return Explain(query, hit[0], "is repeated, or its content doesn't match the query");
            }

            if (!PossibleVersions(key, query).Contains(version))
            {
                return Explain(query, key, "did not have this version during the query");
            }
        }

        string? missing = query.Keys.Except(hits.Keys)
            .FirstOrDefault(key => PossibleVersions(key, query).All(version => version is { } number && query.Matches(number)));
        return missing is not null ? Explain(query, missing, "is missing")
            : words[0] != $"{hits.Count}" ? $"the total is wrong: {query.Command}"
            : null;
    }

    private IEnumerable<int?> PossibleVersions(string name, VersionQuery query)
    {
        VersionWrite[] writes = [.. WritesBefore(name, query).Where(static write => !write.HasNoEffect)];
        long overwrittenAt =
            writes.Where(write => write.EndsAt < query.Command.SentAt).Max(static write => (long?)write.Command.SentAt) ?? 0;
        VersionWrite[] current = Array.FindAll(writes, write => write.EndsAt >= overwrittenAt);
        IEnumerable<int?> versions = current.Select(static write => write.Version);
        return overwrittenAt == 0 || Array.Exists(current, static write => write.Expires) ? versions.Append(null) : versions;
    }

    private IEnumerable<VersionWrite> WritesBefore(string name, VersionQuery query) =>
        _writes.GetValueOrDefault(name, []).Where(write => write.Command.SentAt <= query.Command.RepliedAt);

    private string Explain(VersionQuery query, string name, string problem) => $"{name} {problem}: {query.Command}"
        + string.Concat(WritesBefore(name, query).TakeLast(8).Select(static write => $"\n  version {write.Version}: {write.Command}"));
}
