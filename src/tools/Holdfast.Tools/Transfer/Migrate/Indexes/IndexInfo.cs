using Holdfast.Redis;
using Holdfast.Search;
using static Holdfast.Transfer.Replay.CommandWords;

namespace Holdfast.Transfer.Migrate.Indexes;

/// <summary>The definition of an index, rebuilt from the RESP2 reply to <c>FT.INFO</c>.</summary>
internal sealed class IndexInfo
{
    private readonly List<byte[]> _arguments = [];
    private readonly List<(string? Name, byte[][] Words)> _fields = [];
    private readonly RedisReply _info;

    public IndexInfo(byte[] name, RedisReply info)
    {
        (Name, _info) = (name, info);
        try
        {
            AddOptions(Require(info.OrThrow(), "index_definition"));
            _arguments.Add(Word("SCHEMA"));
            foreach (RedisReply attribute in Require(info, "attributes").Items)
            {
                int start = _arguments.Count;
                AddField(attribute);
                _fields.Add((Find(attribute, "attribute")?.Text, [.. _arguments[start..]]));
            }

            _ = new IndexDefinition([.. _arguments]);
        }
        catch (Exception refusal) when (refusal is SearchException or RedisErrorException)
        {
            Problem = refusal.Message;
        }
    }

    public byte[] Name { get; }

    /// <summary>Why Holdfast can't create it; null if it can.</summary>
    public string? Problem { get; }

    /// <summary>The reply to <c>FT.ALIASLIST</c>, which Redis has since 8.10. Holdfast reports aliases in <c>FT.INFO</c>.</summary>
    public RedisReply? AliasList { get; init; }

    /// <summary>The commands that create it and its aliases.</summary>
    public IReadOnlyList<byte[][]> Commands =>
    [
        [Word("FT.CREATE"), Name, .. _arguments],
        .. WordsOf(Find(_info, "aliases") ?? AliasList).Select(alias => (byte[][])[Word("FT.ALIASUPDATE"), alias, Name]),
    ];

    /// <summary>The commands that give another server's index of this name the fields that it lacks, and the aliases.</summary>
    public IEnumerable<byte[][]> Extend(RedisReply otherInfo)
    {
        string?[] known = [.. (Find(otherInfo, "attributes")?.Items ?? []).Select(static field => Find(field, "attribute")?.Text)];
        return _fields.Where(field => !known.Contains(field.Name))
            .Select(field => (byte[][])[Word("FT.ALTER"), Name, Word("SCHEMA"), Word("ADD"), .. field.Words])
            .Concat(Commands.Skip(1));
    }

    private static RedisReply? Find(RedisReply map, string name) =>
        map.Items.Chunk(2).FirstOrDefault(pair => pair.Length == 2 && pair[0].Text == name)?[1];

    private static RedisReply Require(RedisReply map, string name) =>
        Find(map, name) ?? throw new SearchException($"the server's FT.INFO does not report '{name}'");

    private static byte[][] WordsOf(RedisReply? list) => [.. (list?.Items ?? []).Select(static item => item.Bytes ?? [])];

    private static byte[][] Option(string keyword, RedisReply? value) => value?.Bytes is [_, ..] bytes ? [Word(keyword), bytes] : [];

    /// <summary>Redis takes these options last, in this order. It reads any other word after them as the name of the next field.</summary>
    private static int PlaceOf(byte[] option) => Upper(option) switch { "SORTABLE" => 1, "UNF" => 2, "NOINDEX" => 3, _ => 0 };

    private void AddList(byte[] keyword, byte[][] words) => _arguments.AddRange([keyword, Word(words.Length), .. words]);

    private void AddOptions(RedisReply definition)
    {
        RedisReply? Unless(string name, string preset) => Find(definition, name) is { } value && value.Text != preset ? value : null;

        _arguments.AddRange(Option("ON", Require(definition, "key_type")));
        AddList(Word("PREFIX"), WordsOf(Require(definition, "prefixes")));

        // Older versions report the default names of the language and payload fields.
        _arguments.AddRange(
        [
            .. Option("FILTER", Find(definition, "filter")),
            .. Option("LANGUAGE", Find(definition, "default_language")),
            .. Option("LANGUAGE_FIELD", Unless("language_field", "__language")),
            .. Option("SCORE", Find(definition, "default_score")),
            .. Option("SCORE_FIELD", Find(definition, "score_field")),
            .. Option("PAYLOAD_FIELD", Unless("payload_field", "__payload")),
            .. WordsOf(Find(_info, "index_options")),
        ]);
        if (Find(_info, "stopwords_list") is { } stopWords)
        {
            AddList(Word("STOPWORDS"), WordsOf(stopWords));
        }
    }

    private void AddField(RedisReply attribute)
    {
        const int NameAndTypeWords = 6;
        byte[] type = Require(attribute, "type").Bytes ?? [];
        _arguments.AddRange([Require(attribute, "identifier").Bytes ?? [], .. Option("AS", Require(attribute, "attribute")), type]);
        byte[][] options = WordsOf(attribute)[NameAndTypeWords..];
        if (!Is(type, "VECTOR"))
        {
            // The options have the syntax of FT.CREATE, except that a tag without a separator reports an empty one.
            options = options is [var first, [] or [0], .. var rest] && Is(first, "SEPARATOR") ? rest : options;
            _arguments.AddRange(options.OrderBy(PlaceOf));
            return;
        }

        AddList(
            Require(attribute, "algorithm").Bytes ?? [],
            [
                .. Option("TYPE", Require(attribute, "data_type")),
                .. Option("DIM", Require(attribute, "dim")),
                .. Option("DISTANCE_METRIC", Require(attribute, "distance_metric")),
                .. Option("M", Find(attribute, "M")),
                .. Option("EF_CONSTRUCTION", Find(attribute, "ef_construction")),
                .. Option("EF_RUNTIME", Find(attribute, "ef_runtime")),
            ]);
        _arguments.AddRange(options.Where(static word => Array.Exists(Enum.GetNames<FieldOptions>(), flag => Is(word, flag)))
            .OrderBy(PlaceOf));
    }
}
