namespace Holdfast.Search;

/// <summary>
/// Parses the structure of a query. From dialect 2 on, a space binds tighter than <c>|</c>, and a field or a minus applies to one term.
/// In dialect 1, a run of plain words is one term, <c>|</c> binds tighter than a space, and a minus extends to the right.
/// A part that has only bare stop words gives null, and is left out.
/// </summary>
internal sealed class QueryParser
{
    private const int MaxDepth = 128;
    private const double MaxWeight = 1e9;

    private readonly QueryScanner _scanner;
    private readonly QueryOptions _options;
    private readonly TermParser _terms;
    private readonly FieldParser _fields;
    private int _depth;

    public QueryParser(byte[] text, IndexDefinition definition, QueryOptions options)
    {
        (_scanner, _options) = (new QueryScanner(text, options), options);
        (_terms, _fields) = (new TermParser(_scanner, definition, options), new FieldParser(_scanner, definition, options));
    }

    public List<WordClause> Words => _terms.Words;

    public List<VectorClause> Vectors => _fields.Vectors;

    public int TermCount => _terms.Count;

    private bool IsLegacy => _options.Dialect == 1;

    private bool IsAtTerm => _scanner.PeekToken() is not (QueryScanner.End or ')' or '|' or '=');

    public (Clause Filter, Neighbors? Neighbors) Parse()
    {
        Clause? filter = IsAtTerm ? ParseGroup(_options.Fields) : new OrClause([]);
        Neighbors? neighbors = !IsLegacy && _scanner.Position > 0 && _scanner.TryTakeArrow("["u8) ? _fields.ParseNeighbors() : null;
        ParseAttributes(neighbors?.Vector);
        _scanner.Require(_scanner.PeekToken() == QueryScanner.End);
        return (filter ?? (neighbors is null ? new OrClause([]) : new AllClause()), neighbors);
    }

    private static List<Clause> ParseList(Func<Clause?> parse, Func<bool> continues)
    {
        List<Clause> parts = [];
        do
        {
            if (parse() is { } part)
            {
                parts.Add(part);
            }
        }
        while (continues());
        return parts;
    }

    private static void SetAttribute(Clause? clause, string name, ArgumentCursor value)
    {
        switch (name)
        {
            case "WEIGHT" when value.TakeNumber(name) is >= 0 and <= MaxWeight and var weight:
                clause?.Weight = weight;
                break;
            case "SLOP" when value.TakeInteger(name, min: -1) is var slop:
                (clause as AndClause)?.Slop = slop < 0 ? null : slop;
                break;
            case "INORDER" when value.TakeKeyword() is ("TRUE" or "FALSE") and var flag:
                (clause as AndClause)?.IsInOrder = flag == "TRUE";
                break;
            case "PHONETIC":
                _ = value.TryTake("false") ? name : throw SearchException.Unsupported("$phonetic");
                break;
            default:
                FieldParser.SetOption(clause as VectorClause ?? throw new SearchException($"Invalid attribute {name}"), name, value);
                break;
        }
    }

    private Clause? ParseGroup(IndexField[]? fields) => IsLegacy
        ? ParseAll(() => ParseAny(() => ParseTerm(fields)), () => IsAtTerm)
        : ParseAny(() => ParseAll(() => ParseTerm(fields), () => IsAtTerm));

    private Clause? ParseAll(Func<Clause?> parse, Func<bool> continues) => ParseList(parse, continues) is var parts && parts.Count < 2
        ? parts.FirstOrDefault()
        : new AndClause(parts) { Slop = _options.Slop, IsInOrder = _options.IsInOrder };

    private Clause? ParseAny(Func<Clause?> parse)
    {
        List<Clause> parts = ParseList(parse, () => _scanner.PeekToken() == '|' && _scanner.TryTake("|"u8));
        return parts.Count < 2 ? parts.FirstOrDefault() : new OrClause(parts);
    }

    private Clause? ParseTerm(IndexField[]? fields)
    {
        _terms.CountTerm();
        _depth = _depth < MaxDepth ? _depth + 1 : throw SearchException.OverLimit("the nesting of the query", MaxDepth, "levels");
        Clause? clause = ParseBareTerm(fields);
        ParseAttributes(clause);
        _depth--;
        return clause;
    }

    private Clause? ParseBareTerm(IndexField[]? fields)
    {
        int token = _scanner.PeekToken();
        int after = _scanner.Rest is [_, var next, ..] ? next : QueryScanner.End;
        bool isStar = token == '*' && !Tokenizer.IsWordByte(after) && after is not ('\\' or '$' or '"' or '\'');
        bool isBeforeDigit = after is >= '0' and <= '9';

        // A minus before a digit is a sign, or a hyphen as in covid-19.
        bool isSign = token == '-' && isBeforeDigit && !_scanner.IsAfterWord;
        _scanner.Position += (token is '(' or '@' or '-' or '~' && !isSign) || isStar ? 1 : 0;
        switch (token)
        {
            case '(':
                Clause? group = ParseGroup(fields);
                _scanner.Expect(")"u8);
                return group;
            case '@':
                return ParseField();
            case '-' when !isBeforeDigit:
                return ParseOperand(fields) is { } excluded ? new NotClause(excluded) : null;
            case '~':
                return ParseOperand(fields) is { } optional ? new OptionalClause(optional) : null;
            default:
                return isStar ? new AllClause()
                    : IsLegacy && _terms.IsAtPlainWord ? ParseAll(() => _terms.ParseText(fields), () => _terms.IsAtPlainWord)
                    : !IsLegacy && _scanner.TryTakeAdjacent("ismissing("u8) ? _fields.ParseMissing()
                    : _terms.ParseText(fields);
        }
    }

    private Clause? ParseOperand(IndexField[]? fields) => IsLegacy
        ? ParseAll(() => ParseAny(() => ParseTerm(fields)), () => IsAtTerm && _scanner.Current is not ('-' or '~' or '"'))
        : ParseTerm(fields);

    private Clause? ParseField()
    {
        List<IndexField?> named = [_fields.ParseName()];
        while (_scanner.TryTake("|"u8))
        {
            _ = _scanner.TryTake("@"u8);
            named.Add(_fields.ParseName());
        }

        if (named is [var only] && ParseCondition(only) is { } condition)
        {
            return condition;
        }

        _scanner.Require(named.Count == 1 || _scanner.TryTake(":"u8));
        IndexField[] texts = [.. named.Select(one => _fields.As(one, FieldType.Text)).OfType<IndexField>().Distinct()];
        texts = _options.Fields is { } allowed ? Array.FindAll(texts, allowed.Contains) : texts;
        return IsLegacy ? ParseAny(() => ParseTerm(texts)) : ParseTerm(texts);
    }

    // Null if text follows the colon.
    private Clause? ParseCondition(IndexField? field) => !_scanner.TryTake(":"u8) ? _fields.ParseComparison(field)
        : _scanner.TryTake("{"u8) ? _terms.ParseTags(_fields.As(field, FieldType.Tag))
        : _scanner.TryTake("["u8) ? _fields.ParseRange(field)
        : null;

    private void ParseAttributes(Clause? clause)
    {
        while (_scanner.TryTakeArrow("{"u8))
        {
            for (; !_scanner.TryTake("}"u8); _ = _scanner.TryTake(";"u8))
            {
                _scanner.Expect("$"u8);
                string name = _scanner.TakeName().ToUpperInvariant();
                _scanner.Expect(":"u8);
                SetAttribute(clause, name, new ArgumentCursor(new[] { _scanner.TakeValue() }));
            }
        }
    }
}
