using System.Text;

namespace Holdfast.Search;

/// <summary>The options of a command that change how its query is read.</summary>
internal sealed class QueryOptions
{
    private const int MaxDialect = 4;
    private const int MaxTanhFactor = 10_000;

    private Dictionary<string, byte[]>? _parameters;

    /// <summary>The size of the parameters at all places where the query uses them.</summary>
    public long SubstitutedBytes { get; private set; }

    public int Dialect { get; private set; } = 1;

    /// <summary>Whether words match without stemming.</summary>
    public bool IsVerbatim { get; private set; }

    /// <summary>Null for that of the index.</summary>
    public Language? Language { get; private set; }

    public Scorer Scorer { get; private set; } = new();

    public bool KeepsStopWords { get; private set; }

    public int? Slop { get; private set; }

    public bool IsInOrder { get; private set; }

    /// <summary>The fields of words without a field name; null for all.</summary>
    public IndexField[]? Fields { get; private set; }

    public bool HasParameter(ReadOnlySpan<byte> name) => _parameters?.ContainsKey(Encoding.UTF8.GetString(name)) == true;

    public byte[] UseParameter(string name)
    {
        byte[] value = _parameters?.GetValueOrDefault(name) ?? throw new SearchException($"No such parameter `{name}`");
        return (SubstitutedBytes += value.Length) <= SearchQuery.MaxBytes
            ? value
            : throw SearchException.OverLimit("the query with its parameters", SearchQuery.MaxBytes, "bytes");
    }

    /// <summary>Reads the arguments of an option; false if it is none of these.</summary>
    public bool TryRead(string option, ArgumentCursor arguments, IndexDefinition definition)
    {
        switch (option)
        {
            case "DIALECT":
                Dialect = arguments.TakeInteger(option, 1, MaxDialect);
                break;
            case "VERBATIM":
                IsVerbatim = true;
                break;
            case "NOSTOPWORDS":
                KeepsStopWords = true;
                break;
            case "SLOP":
                Slop = arguments.TakeInteger(option, min: -1) is >= 0 and var slop ? slop : null;
                break;
            case "INORDER":
                IsInOrder = true;
                break;
            case "INFIELDS":
                Fields = arguments.TakeList(option) is { Count: > 0 } names
                    ? [.. names.Select(name => definition.Find(Encoding.UTF8.GetString(name))).OfType<IndexField>().Distinct()]
                    : null;
                break;
            case "PARAMS":
                ReadParameters(new ArgumentCursor(arguments.TakeList(option)));
                break;
            case "LANGUAGE":
                Language = Language.Named(arguments.TakeKeyword(option));
                break;
            case "SCORER":
                Scorer = Scorer with { Kind = Scorer.KindOf(arguments.TakeKeyword(option)) };
                break;
            case "BM25STD_TANH_FACTOR":
                Scorer = Scorer with { TanhFactor = arguments.TakeInteger(option, 1, MaxTanhFactor) };
                break;
            case "FORMAT":
                return arguments.TryTake("STRING") ? true : throw SearchException.Unsupported($"{option} {arguments.TakeKeyword(option)}");
            case "TIMEOUT":
                // In Redis it only allows a partial result, and a complete one is always valid.
                _ = arguments.TakeInteger(option);
                break;
            default:
                return false;
        }

        return true;
    }

    private void ReadParameters(ArgumentCursor pairs)
    {
        while (pairs.HasMore)
        {
            string name = pairs.TakeText("PARAMS");
            if (!(_parameters ??= []).TryAdd(name, pairs.Take("PARAMS")))
            {
                throw new SearchException($"Duplicate parameter `{name}`");
            }
        }
    }
}
