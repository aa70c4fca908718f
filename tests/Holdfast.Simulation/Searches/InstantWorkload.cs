using Holdfast.Primitives;

namespace Holdfast.Simulation;

/// <summary>
/// Writes and queries that show whether a query is atomic. Transactions give several hashes the same version, and scripts create a hash
/// only if their query finds none. They use negative groups of the <see cref="SearchWorkload.HashIndex"/>.
/// </summary>
internal sealed class InstantWorkload(SeededRandom random)
{
    public const string Rule = "a query sees one instant";

    private const int Copies = 4;
    private const int CopiesGroup = -1;
    private const int ClaimsPerGroup = 6;
    private const string CallArguments = "return redis.call(unpack(ARGV))";
    private const string Claim = "if redis.call('FT.SEARCH', ARGV[1], ARGV[2], 'LIMIT', 0, 0)[1] == 0 then "
        + "return redis.call('HSET', KEYS[1], unpack(ARGV, 3)) end return 0";
    private const string ListAndClaim = "redis.call('KEYS', 'ft:guard:*') " + Claim;

    private readonly List<(PipelinedCommand Command, bool ReadsCopies)> _queries = [];
    private int _version;
    private int _claims;

    /// <summary>All keys that may have been written.</summary>
    public IEnumerable<string> Keys => Enumerable.Range(0, Copies).Select(CopyKey).Concat(Enumerable.Range(0, _claims).Select(ClaimKey));

    /// <summary>Pipelines that are to be sent at about the same time.</summary>
    public PipelinedCommand[][] Next()
    {
        if (random.Chance(0.7))
        {
            return [WriteCopies(), Query(CopiesGroup), Query(CopiesGroup)];
        }

        PipelinedCommand[][] claims = [[NextClaim()], [NextClaim()]];
        return [.. claims, Query(GroupOfClaim(_claims - 1))];
    }

    /// <summary>Describes a reply that no single state could give; null if there is none.</summary>
    public string? FindViolation() => _queries.Find(static query => !IsPossible(query.Command, query.ReadsCopies)).Command?.ToString();

    private static bool IsPossible(PipelinedCommand query, bool readsCopies)
    {
        if (query is not { Outcome: CommandOutcome.Done, Reply: [>= '1' and <= '9', ..] })
        {
            return true;
        }

        string[] versions = [.. query.Reply.Split(' ').Skip(1).Chunk(3).Select(static hit => hit[^1])];
        return versions.Length == (readsCopies ? Copies : 1) && versions.Distinct().Count() == 1;
    }

    private static string CopyKey(int number) => $"{SearchWorkload.HashPrefix}copy:{number}";

    private static string ClaimKey(int number) => $"{SearchWorkload.HashPrefix}claim:{number}";

    private static int GroupOfClaim(int number) => CopiesGroup - 1 - (number / ClaimsPerGroup);

    private static string Filter(int group) => $"@g:[{group} {group}]";

    private static string[] Fields(int group, int version) =>
        ["g", $"{group}", "n", $"{version}", "t", $"t{version % SearchWorkload.Tags}"];

    // Each key needs a version of its own in the check of the replicas, which sorts by it. So the copies share only a text.
    private PipelinedCommand[] WriteCopies()
    {
        string text = $"v{NextVersion()}";
        IEnumerable<PipelinedCommand> writes = Enumerable.Range(0, Copies)
            .Select(copy => new PipelinedCommand(["HSET", CopyKey(copy), "w", text, .. Fields(CopiesGroup, NextVersion())]));
        return [new("MULTI"), .. writes, new("EXEC")];
    }

    private PipelinedCommand NextClaim()
    {
        (string key, int group) = (ClaimKey(_claims), GroupOfClaim(_claims++));
        string script = _claims % ClaimsPerGroup == 2 ? ListAndClaim : Claim;
        return new(["EVAL", script, "1", key, SearchWorkload.HashIndex, Filter(group), "w", "claim", .. Fields(group, NextVersion())]);
    }

    private PipelinedCommand[] Query(int group)
    {
        string[] words = ["FT.SEARCH", SearchWorkload.HashIndex, Filter(group), "RETURN", "1", "w"];
        PipelinedCommand[] pipeline = random.Next(4) switch
        {
            0 => [new("MULTI"), new(words), new("EXEC")],
            1 => [new(["EVAL", CallArguments, "0", .. words])],
            _ => [new(words)],
        };
        _queries.Add((pipeline[^1], group == CopiesGroup));
        return pipeline;
    }

    // Far above those of the other workload.
    private int NextVersion() => 1_000_000 + ++_version;
}
