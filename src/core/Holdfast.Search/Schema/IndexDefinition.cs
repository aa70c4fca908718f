using System.Text;
using Holdfast.Api;
using Holdfast.Primitives;

namespace Holdfast.Search;

/// <summary>
/// The parsed arguments of <c>FT.CREATE</c>. Immutable. Catalogs store the arguments, so those that a release accepts must stay valid.
/// </summary>
public sealed class IndexDefinition
{
    private const int MaxFields = 256;
    private const int MaxPrefixes = 256;

    private static readonly WordSet DefaultStopWords = new(
        "a an and are as at be but by for if in into is it no not of on or such that the their then there these they this to was will with"
            .Split(' ').Select(Encoding.ASCII.GetBytes));

    private readonly Dictionary<string, IndexField> _byName = [];
    private readonly List<string> _storageHints = [];
    private readonly WordSet _stopWords;
    private byte[]? _scoreField;
    private byte[]? _payloadField;

    /// <param name="definition">The arguments after the name of the index.</param>
    /// <exception cref="SearchException">They are invalid.</exception>
    public IndexDefinition(byte[][] definition)
    {
        var arguments = new ArgumentCursor(definition);
        while (!arguments.TryTake("SCHEMA"))
        {
            Read(arguments.HasMore ? arguments.TakeKeyword() : throw new SearchException("No schema found"), arguments);
        }

        List<IndexField> fields = [];
        while (arguments.HasMore)
        {
            byte number = fields.Count < MaxFields
                ? (byte)fields.Count
                : throw SearchException.OverLimit("the schema", MaxFields, "fields");
            var added = new IndexField(arguments, number, KeyType);
            fields.Add(_byName.TryAdd(added.Name, added) ? added : throw new SearchException($"Duplicate field in schema - {added.Name}"));
        }

        Fields = fields.Count > 0 ? [.. fields] : throw new SearchException("Fields arguments are missing");
        ScoreField = _scoreField is null ? null : FieldSource.Parse(_scoreField, KeyType);
        PayloadField = _payloadField is null ? null
            : KeyType == KeyType.Hash ? FieldSource.Parse(_payloadField, KeyType)
            : throw SearchException.Unsupported("PAYLOAD_FIELD with ON JSON");
        CommonPrefix = Prefixes.Aggregate(static (common, next) => common[..common.AsSpan().CommonPrefixLength(next)]);
        _stopWords = StopWords is null ? DefaultStopWords : new WordSet(StopWords);
    }

    public KeyType KeyType { get; private set; } = KeyType.Hash;

    public byte[][] Prefixes { get; private set; } = [[]];

    /// <summary>The longest prefix of all indexed keys.</summary>
    public byte[] CommonPrefix { get; }

    public IndexField[] Fields { get; }

    /// <summary>The factor for a key's scores, unless it has a <see cref="ScoreField"/>.</summary>
    public double Score { get; private set; } = 1;

    public FieldSource? ScoreField { get; }

    /// <summary>The hash field that <c>WITHPAYLOADS</c> returns. It is among a hit's fields only if requested by name.</summary>
    public FieldSource? PayloadField { get; }

    public Language Language { get; private set; } = Language.English;

    /// <summary>A part of it that nodes below <see cref="FeatureLevels.SearchOptions"/> can't parse; null if there is none.</summary>
    public string? NewerOption => Language != Language.English ? $"LANGUAGE {Language.Name}"
        : Array.Find(Fields, static one => one.Vector is { IsNewType: true })?.Vector is { } vector ? $"TYPE {vector.TypeName}"
        : null;

    /// <summary>Null for the default ones.</summary>
    public byte[][]? StopWords { get; private set; }

    /// <summary>The options with which Redis trades features for memory. The features stay available here.</summary>
    public IReadOnlyList<string> StorageHints => _storageHints;

    /// <summary>Everything in a key that its row depends on.</summary>
    internal FieldSource[] IndexedSources => field ??=
    [
        .. Fields.Where(static one => !one.Has(FieldOptions.NoIndex)).Select(static one => one.Source).Append(ScoreField)
            .OfType<FieldSource>(),
    ];

    public IndexField? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>Whether a stored key is in database 0, and has one of the prefixes.</summary>
    public bool Covers(ReadOnlySpan<byte> key)
    {
        foreach (byte[] prefix in Prefixes)
        {
            if (key.StartsWith(prefix))
            {
                return !key.StartsWith(KeyDatabase.Others);
            }
        }

        return false;
    }

    internal bool IsStopWord(ReadOnlySpan<byte> word) => _stopWords.Contains(word);

    private void Read(string option, ArgumentCursor arguments)
    {
        switch (option)
        {
            case "ON":
                KeyType = arguments.TryTake("JSON") ? KeyType.Json
                    : arguments.TryTake("HASH") ? KeyType.Hash
                    : throw ArgumentCursor.Invalid(option, "Expected HASH or JSON");
                break;
            case "PREFIX":
                ArraySegment<byte[]> prefixes = arguments.TakeList(option);
                Prefixes = prefixes.Count > MaxPrefixes ? throw SearchException.OverLimit(option, MaxPrefixes, "prefixes")
                    : prefixes.Any(static prefix => prefix.Length > Limits.MaxKeyBytes)
                        ? throw SearchException.OverLimit("a prefix", Limits.MaxKeyBytes, "bytes")
                    : prefixes.Count > 0 ? [.. prefixes]
                    : Prefixes;
                break;
            case "SCORE":
                Score = arguments.TakeNumber(option) is >= 0 and <= 1 and var score ? score : throw new SearchException("Invalid score");
                break;
            case "SCORE_FIELD":
                _scoreField = arguments.Take(option);
                break;
            case "PAYLOAD_FIELD":
                _payloadField = arguments.Take(option);
                break;
            case "STOPWORDS":
                StopWords = [.. arguments.TakeList(option).Select(static word => Tokenizer.Normalize(word))];
                break;
            case "LANGUAGE":
                Language = Language.Named(arguments.TakeKeyword(option));
                break;
            case "NOOFFSETS" or "NOHL" or "NOFIELDS" or "NOFREQS" or "MAXTEXTFIELDS":
                _storageHints.Add(option);
                break;
            case "FILTER" or "LANGUAGE_FIELD" or "TEMPORARY" or "SKIPINITIALSCAN" or "INDEXALL":
                throw SearchException.Unsupported($"{option} in FT.CREATE");
            default:
                throw ArgumentCursor.Unknown(option);
        }
    }
}
